import { type Contender, type MeasuredFigure } from './workload';

/** The runs of one contender. */
export interface Summary {
  readonly median: number;
  /** Half the distance between the lowest and the highest run, as a fraction of the median. Null for a single run. */
  readonly spread: number | null;
  /** The median divided by the peer's. Null for the peer itself, and if the peer has no result above zero. */
  readonly ratio: number | null;
}

export interface Section {
  readonly title: string;
  readonly figures: readonly MeasuredFigure[];
}

/** Programs whose medians differ by at most this factor count as even. */
const TIE_FACTOR = 1.1;

const TITLES = {
  loss: 'Where the peer does better',
  tie: 'Where the two are about even',
  win: 'Where a single Tocsin process does better',
  unknown: 'Not compared',
} as const;

/** Summarizes the runs of a contender. Returns null if it has none. */
export function summarize({ samples }: MeasuredFigure, contender: Contender): Summary | null {
  const values = samples.get(contender) ?? [];
  if (values.length === 0) return null;
  const median = findMedian(values);
  const range = Math.max(...values) - Math.min(...values);
  const peerMedian = findMedian(samples.get('peer') ?? []);
  return {
    median,
    spread: values.length > 1 && median > 0 ? range / 2 / median : null,
    ratio: contender !== 'peer' && peerMedian > 0 ? median / peerMedian : null,
  };
}

/** Groups the figures by how Tocsin in one process compares with the peer. Losses come first; no section is empty. */
export function groupByOutcome(figures: readonly MeasuredFigure[]): Section[] {
  const figuresByTitle = Map.groupBy(figures, (figure) => TITLES[judge(figure)]);
  return Object.values(TITLES)
    .map((title) => ({ title, figures: figuresByTitle.get(title) ?? [] }))
    .filter((section) => section.figures.length > 0);
}

function judge(figure: MeasuredFigure): keyof typeof TITLES {
  const ratio = summarize(figure, 'tocsin')?.ratio ?? null;
  if (ratio === null) return 'unknown';
  if (ratio > TIE_FACTOR) return 'loss';
  return ratio < 1 / TIE_FACTOR ? 'win' : 'tie';
}

/** Returns NaN for an empty list. */
function findMedian(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  const lower = sorted[Math.floor(middle)] ?? Number.NaN;
  const upper = sorted[Math.ceil(middle)] ?? Number.NaN;
  return (lower + upper) / 2;
}
