import type { MatrixSeries } from '@tocsin/api/queries';
import { clamp } from '@tocsin/common/order';

/** A period between two times in epoch ms. */
export interface Period {
  readonly startMs: number;
  readonly endMs: number;
}

/** The time range of a graph. Its start and end are multiples of `stepMs`. */
export interface TimeRange extends Period {
  readonly stepMs: number;
}

/** The selectable time ranges in ms, keyed by their name in the URL. */
export const RANGES: ReadonlyMap<string, number> = new Map([
  ['5m', 300_000],
  ['15m', 900_000],
  ['1h', 3_600_000],
  ['6h', 21_600_000],
  ['1d', 86_400_000],
  ['1w', 604_800_000],
]);
export const DEFAULT_RANGE = '1h';

/** The approximate number of points per series, which is enough for a wide screen. */
const POINTS = 300;

/**
 * Returns a graph range of `rangeMs` that ends at about `endMs`. The range is aligned to its step, so that a refresh
 * samples the same timestamps and the lines don't flicker.
 */
export function createTimeRange(rangeMs: number, endMs: number): TimeRange {
  const stepMs = Math.max(1, Math.round(rangeMs / POINTS / 1_000)) * 1_000;
  const end = Math.floor(endMs / stepMs) * stepMs;
  return { startMs: end - Math.ceil(rangeMs / stepMs) * stepMs, endMs: end, stepMs };
}

/** Parses the URL's `range` into ms. It is a key of `RANGES`, or a number of seconds after the user has zoomed in. */
export function parseRangeMs(text: string): number {
  const seconds = Number(text);
  return RANGES.get(text) ?? (seconds > 0 ? seconds * 1_000 : RANGES.get(DEFAULT_RANGE)!);
}

/** The shortest range of an alert's graph, which still shows the lead-up to a new alert. */
const MIN_RANGE_MS = 15 * 60_000;
const USUAL_RANGE_MS = 3 * 3_600_000;
const MAX_RANGE_MS = 7 * 86_400_000;

/**
 * Chooses a graph range around the periods when an alert was firing. A short alert takes up a third of the range, and
 * a long one most of it. With no periods, the range is the last three hours.
 */
export function chooseRangeAround(periods: readonly Period[], nowMs: number): TimeRange {
  if (periods.length === 0) return createTimeRange(USUAL_RANGE_MS, nowMs);
  const startMs = Math.min(...periods.map((period) => period.startMs));
  const lastMs = Math.max(...periods.map((period) => period.endMs));
  const firingMs = lastMs - startMs;
  const wantedMs = Math.max(Math.min(firingMs * 3, USUAL_RANGE_MS), firingMs * 1.25);
  const lengthMs = clamp(wantedMs, MIN_RANGE_MS, MAX_RANGE_MS);
  return createTimeRange(lengthMs, Math.min(nowMs, lastMs + lengthMs / 10));
}

/** Values of several series at the same times, as uPlot needs them. */
export interface ChartData {
  /** Unix seconds. */
  readonly times: readonly number[];
  /** One column per series. A value is null if the sample is missing, NaN, or infinite. */
  readonly columns: readonly (readonly (number | null)[])[];
}

/** Converts the result of a range query to uPlot's format, with one entry for each step of the range. */
export function toChartData(series: readonly MatrixSeries[], { startMs, endMs, stepMs }: TimeRange): ChartData {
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
