import type { RangeQueryData } from '@tocsin/api/queries';
import { findMax } from '@tocsin/common/collections';
import { clamp } from '@tocsin/common/order';
import { filterEntries, hasEntries } from '@tocsin/common/records';
import { DAY_MS, HOUR_MS } from '@tocsin/common/time/units';
import type { Labels } from '@tocsin/labels/label-set';
import { restrictToSeries } from '@tocsin/promql/condition';
import { listSeriesLabels } from './rule-data';
import type { EvaluatedRule } from './rule-lookup';

/** How often an alert was pending recently, without reaching its rule's `for` duration. Times are epoch ms. */
export interface PendingPeriods {
  /** The number of periods that ended without firing, for the series that had the most. */
  readonly count: number;
  /** The length of the longest of these periods. */
  readonly longestMs: number;
  /** The start of the time that was searched. */
  readonly fromMs: number;
  /** Since when the alert had been pending at the end of the searched time. Null if it wasn't pending then. */
  readonly currentSinceMs: number | null;
  /** The rule's `for` duration. */
  readonly forMs: number;
  /**
   * False if the datasource has no `ALERTS` series for the rule, so that the periods come from evaluating its
   * expression again. They may then include times before the rule existed.
   */
  readonly isRecorded: boolean;
}

/** The period and the resolution of a range query. */
export interface QueryRange {
  readonly startMs: number;
  readonly endMs: number;
  readonly stepMs: number;
}

/** The range queries that find an alert's pending periods. */
interface PendingQueries extends QueryRange {
  /** A query for the alert's `ALERTS` series. */
  readonly recorded: string;
  /** The rule's expression, for a datasource that has no such series. */
  readonly replayed: string;
  readonly forMs: number;
}

const MAX_POINTS = 2_000;

/** Builds the queries for the time up to `endMs`: twelve times `for`, but between one hour and one day. */
export function buildPendingQueries(rule: EvaluatedRule, labels: Labels, endMs: number): PendingQueries {
  const stepMs = rule.interval * 1_000;
  const forMs = rule.duration * 1_000;
  const wantedMs = clamp(12 * forMs, HOUR_MS, DAY_MS);
  const steps = Math.min(Math.floor(wantedMs / stepMs), MAX_POINTS);
  const own = listSeriesLabels(rule, labels);
  // The fixed labels tell this rule's series from those of other rules with its name.
  const fixed = filterEntries(rule.labels, (_, value) => !value.includes('{{'));
  const matchers = Object.entries({ ...fixed, alertname: rule.name, ...own });
  const selector = matchers.map(([name, value]) => `${quoteName(name)}=${JSON.stringify(value)}`).join(',');
  return {
    recorded: `max without (alertstate) (ALERTS{${selector}})`,
    replayed: !hasEntries(own) ? rule.query : restrictToSeries(rule.query, own),
    startMs: endMs - steps * stepMs,
    endMs,
    stepMs,
    forMs,
  };
}

function quoteName(name: string): string {
  return /^[a-z_]\w*$/i.test(name) ? name : JSON.stringify(name);
}

/** Finds the pending periods in the result of one of `queries`. Returns null if there are none. */
export function readPendingPeriods(
  { result }: RangeQueryData,
  { startMs, endMs, stepMs, forMs }: PendingQueries,
  isRecorded: boolean,
): PendingPeriods | null {
  let found: PendingPeriods | null = null;
  for (const { values = [] } of result) {
    const runs = listRuns(
      values.map(([seconds]) => seconds * 1_000),
      stepMs,
    );
    // An alert fires at the first evaluation that is at least `for` after its first one.
    const sinceFiring = runs.slice(runs.findLastIndex(({ firstMs, lastMs }) => lastMs - firstMs >= forMs) + 1);
    const current = sinceFiring.find(({ lastMs }) => lastMs > endMs - stepMs / 2);
    const ended = sinceFiring.filter((run) => run !== current);
    if (sinceFiring.length === 0 || ended.length <= (found?.count ?? -1)) continue;
    const longestMs = findMax(ended, ({ firstMs, lastMs }) => lastMs - firstMs + stepMs);
    const currentSinceMs = current?.firstMs ?? null;
    found = { count: ended.length, longestMs, fromMs: startMs, currentSinceMs, forMs, isRecorded };
  }
  return found;
}

/** Splits ascending times into runs without a missing step. */
function listRuns(timesMs: readonly number[], stepMs: number): { firstMs: number; lastMs: number }[] {
  const runs: { firstMs: number; lastMs: number }[] = [];
  for (const timeMs of timesMs.map(Math.round)) {
    const run = runs.at(-1);
    if (run !== undefined && timeMs - run.lastMs < 1.5 * stepMs) run.lastMs = timeMs;
    else runs.push({ firstMs: timeMs, lastMs: timeMs });
  }
  return runs;
}
