import type { MatrixSeries } from '@tocsin/api/queries';

/** Epoch ms. */
export interface Period {
  readonly startMs: number;
  readonly endMs: number;
}

/** The time range of a graph. Epoch ms, multiples of `stepMs`. */
export interface TimeRange extends Period {
  readonly stepMs: number;
}

/** Ranges to choose from, ms by their name in the address. */
export const RANGES: ReadonlyMap<string, number> = new Map([
  ['5m', 300_000],
  ['15m', 900_000],
  ['1h', 3_600_000],
  ['6h', 21_600_000],
  ['1d', 86_400_000],
  ['1w', 604_800_000],
]);
export const DEFAULT_RANGE = '1h';

/** Enough for a wide screen. */
const POINTS = 300;

/** The range that ends at a time. Steps are whole seconds. Aligned, so that a graph that is refreshed does not flicker. */
export function timeRange(rangeMs: number, endMs: number): TimeRange {
  const stepMs = Math.max(1, Math.round(rangeMs / POINTS / 1_000)) * 1_000;
  const end = Math.floor(endMs / stepMs) * stepMs;
  return { startMs: end - Math.ceil(rangeMs / stepMs) * stepMs, endMs: end, stepMs };
}

/** The range in the address: one of `RANGES`, or seconds after the reader zoomed in. */
export function rangeMsOf(text: string): number {
  const seconds = Number(text);
  return RANGES.get(text) ?? (seconds > 0 ? seconds * 1_000 : RANGES.get(DEFAULT_RANGE)!);
}

/** Shows how a new alert began, and the samples since. */
const MIN_RANGE_MS = 15 * 60_000;
const USUAL_RANGE_MS = 3 * 3_600_000;
const MAX_RANGE_MS = 7 * 86_400_000;

/** The range that shows when an alert was firing: a third of it while that is short, later most of it. Without periods: the last
 *  hours. */
export function rangeAround(periods: readonly Period[], nowMs: number): TimeRange {
  if (periods.length === 0) return timeRange(USUAL_RANGE_MS, nowMs);
  const startMs = Math.min(...periods.map((period) => period.startMs));
  const lastMs = Math.max(...periods.map((period) => period.endMs));
  const firingMs = lastMs - startMs;
  const wantedMs = Math.max(Math.min(firingMs * 3, USUAL_RANGE_MS), firingMs * 1.25);
  const lengthMs = Math.min(Math.max(wantedMs, MIN_RANGE_MS), MAX_RANGE_MS);
  return timeRange(lengthMs, Math.min(nowMs, lastMs + lengthMs / 10));
}

/** Values of several series at the same times, as uPlot needs them. */
export interface ChartData {
  /** Unix seconds. */
  readonly times: readonly number[];
  /** A column for each series. Null: no value, or one that cannot be drawn. */
  readonly columns: readonly (readonly (number | null)[])[];
}

export function chartData(series: readonly MatrixSeries[], { startMs, endMs, stepMs }: TimeRange): ChartData {
  const length = Math.round((endMs - startMs) / stepMs) + 1;
  const columns = series.map(({ values = [] }) => {
    const column = new Array<number | null>(length).fill(null);
    for (const [time, text] of values) {
      const value = Number(text);
      if (Number.isFinite(value)) column[Math.round((time * 1_000 - startMs) / stepMs)] = value;
    }
    return column;
  });
  return { times: Array.from({ length }, (_, at) => (startMs + at * stepMs) / 1_000), columns };
}

/** Four significant digits, with a unit if the number is large: `0.125`, `12.5 k`, `3.1 G`. */
export function shortNumber(value: number): string {
  const size = Math.abs(value);
  if (size === 0) return '0';
  if (size < 0.00001 || size >= 1e15) return value.toExponential(2);
  const [unit, name] = UNITS.find(([least]) => size >= least) ?? [1, ''];
  const number = Number((value / unit).toPrecision(4));
  return name === '' ? String(number) : `${number} ${name}`;
}

const UNITS: readonly (readonly [unit: number, name: string])[] = [
  [1e12, 'T'],
  [1e9, 'G'],
  [1e6, 'M'],
  [1e3, 'k'],
];
