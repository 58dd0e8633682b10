import { clamp } from '@tocsin/common/order';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { HOUR_MS, MINUTE_MS } from '@tocsin/common/time/units';
import { type Comparison, findComparison, OPERATOR_WORDS } from '@tocsin/promql/condition';
import type { AlertGraph } from '../../evaluator-api/datasource.client';
import type { QueryRange } from '../../evaluator-api/pending-periods';
import type { DrawnTrend } from '../../receivers/templates/message';

const BAR_COUNT = 30;
/** The heights of bars in pixels. Even zero has a bar, so that it doesn't look like missing data. */
const BAR_HEIGHT = { min: 2, max: 84 };

const BLOCK_COUNT = 12;
/** The full block is left out, because it would touch the line above. */
const BLOCKS = '▁▂▃▄▅▆▇';
const GAP = '·';

/** With fewer values, a series is a state, such as up or down, and its trend says nothing that the alert doesn't. */
const MIN_DISTINCT_VALUES = 3;

const INEQUALITIES = {
  '>': (value: number, threshold: number) => value > threshold,
  '>=': (value: number, threshold: number) => value >= threshold,
  '<': (value: number, threshold: number) => value < threshold,
  '<=': (value: number, threshold: number) => value <= threshold,
};

/** A comparison that bars can show. */
export interface TrendCondition extends Comparison {
  readonly operator: keyof typeof INEQUALITIES;
}

/** Returns the condition of an alerting expression. Null unless it is one inequality with a constant of 0 or more. */
export function findTrendCondition(expr: string): TrendCondition | null {
  const comparison = findComparison(expr);
  if (comparison === null) return null;
  const { operator, threshold } = comparison;
  if (operator === '==' || operator === '!=') return null;
  return Number.isFinite(threshold) && threshold >= 0 ? { operator, threshold } : null;
}

/** Returns the hour before `endMs`, in 60 steps. */
export function getTrendRange(endMs: number): QueryRange {
  return { startMs: endMs - HOUR_MS, endMs, stepMs: MINUTE_MS };
}

type TrendGraph = Omit<AlertGraph, 'thresholds'>;

/** Draws an alert's values as bars that start at zero. Null if a value is negative, or if too few of them differ. */
export function drawTrend(graph: TrendGraph, { operator, threshold }: TrendCondition): DrawnTrend | null {
  const { points, format, startMs, endMs } = graph;
  const values = points.map(([, value]) => value);
  if (values.some((value) => value < 0) || new Set(values).size < MIN_DISTINCT_VALUES) return null;

  const highest = Math.max(threshold, ...values);
  const toHeight = (value: number): number => Math.round(BAR_HEIGHT.max * (value / highest));
  const thresholdHeight = toHeight(threshold);
  const bars = listWorstValues(graph, operator, BAR_COUNT).map((value) => {
    const height = value === null ? 0 : Math.max(BAR_HEIGHT.min, toHeight(value));
    const below = Math.min(height, thresholdHeight);
    return { above: height - below, below, fires: value !== null && INEQUALITIES[operator](value, threshold) };
  });
  const blocks = listWorstValues(graph, operator, BLOCK_COUNT).map((value) =>
    value === null ? GAP : BLOCKS[toIndex(value / highest, BLOCKS.length)],
  );

  const [firstMs, first] = points[0]!;
  const [lastMs, last] = points.at(-1)!;
  const duration = formatPrometheusDuration(Math.round((lastMs - Math.max(firstMs, startMs)) / MINUTE_MS) * MINUTE_MS);
  return {
    line: `${blocks.join('')} ${format(first)} → ${format(last)} in ${duration}`,
    first: { value: format(first), atMs: firstMs },
    last: { value: format(last), atMs: lastMs },
    startMs,
    endMs,
    condition: `${OPERATOR_WORDS[operator]} ${format(threshold)}`,
    threshold: format(threshold),
    thresholdHeight,
    bars,
  };
}

/** Returns the worst value of each of `count` periods, so that no spike is averaged away. Null stands for no data. */
function listWorstValues(
  { points, startMs, endMs }: TrendGraph,
  operator: TrendCondition['operator'],
  count: number,
): (number | null)[] {
  const pickWorse = operator.startsWith('<') ? Math.min : Math.max;
  const worst = new Array<number | null>(count).fill(null);
  for (const [atMs, value] of points) {
    const index = toIndex((atMs - startMs) / (endMs - startMs), count);
    worst[index] = pickWorse(worst[index] ?? value, value);
  }
  return worst;
}

/** Returns which of `count` equal parts a fraction between 0 and 1 falls into. */
function toIndex(fraction: number, count: number): number {
  return clamp(Math.floor(fraction * count), 0, count - 1);
}
