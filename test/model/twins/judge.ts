// Compares what Tocsin has sent with what its twin with Prometheus's logic has sent. It sees no state of either.
import { MINUTE_MS } from '@tocsin/common/time/units';
import type { Firing } from './model-receiver';
import { DROPPED_HOST, type Scenario, START_MS, STEADY } from './scenario';

/** One evaluation of a rule, with the alerts that its query would have returned if nothing had failed. */
export interface TrueResult {
  readonly name: string;
  readonly atMs: number;
  readonly intervalMs: number;
  readonly keepFiringForMs: number;
  readonly ids: ReadonlySet<string>;
}

/** What happened in one scenario. Times are epoch ms. */
export interface Outcome {
  readonly scenario: Scenario;
  readonly tocsin: readonly Firing[];
  readonly prometheus: readonly Firing[];
  readonly results: readonly TrueResult[];
  /** When an evaluator was reloaded or restarted, which makes its running checks start over. */
  readonly editTimesMs: readonly number[];
}

/** The most queries that one check sends one after the other, including its waits for other checks. */
const QUERIES_PER_CHECK = 10;

export function formatTime(atMs: number): string {
  return `${(atMs - START_MS) / 1_000}s`;
}

/** Returns a sentence for each broken promise. */
export function listViolations(outcome: Outcome): string[] {
  // While relabeling drops an alert, no one can see when it starts or ends.
  const isVisible = ({ id }: Firing) => !id.endsWith(` ${DROPPED_HOST}`);
  const describe = ({ id, startMs }: Firing, problem: string | null) =>
    problem === null ? [] : [`${id}, firing since ${formatTime(startMs)}, ${problem}`];
  return [
    ...outcome.prometheus.filter(isVisible).flatMap((firing) => describe(firing, checkCovered(firing, outcome))),
    ...outcome.tocsin.filter(isVisible).flatMap((firing) => describe(firing, checkFiring(firing, outcome))),
  ];
}

/** Whenever an alert fires with Prometheus's logic, it must fire in Tocsin. */
function checkCovered({ id, name, startMs, endMs }: Firing, { tocsin, scenario }: Outcome): string | null {
  if (name in STEADY && scenario.outage !== null) return null;
  const own = tocsin.findLast((other) => other.id === id && other.startMs <= startMs);
  return own !== undefined && (own.endMs >= endMs || own.isRuleRemoved)
    ? null
    : 'starts later or ends earlier in Tocsin';
}

function checkFiring(firing: Firing, outcome: Outcome): string | null {
  const { id, name, startMs, endMs, noData, isRuleRemoved } = firing;
  const { outage } = outcome.scenario;
  const results = outcome.results.filter((result) => result.name === name && result.atMs <= endMs);
  if (endMs < Infinity && !isRuleRemoved && results.at(-1)?.ids.has(id)) {
    return `resolves at ${formatTime(endMs)}, although the problem goes on`;
  }
  if (name in STEADY && outage !== null) return null;
  if (!outcome.prometheus.some((other) => other.id === id && other.startMs === startMs)) {
    return "doesn't start then with Prometheus's logic";
  }
  if (outage?.of === 'store' && (name === 'Sum' || name === 'Vanishing') && endMs > START_MS + outage.atMs) return null;
  if (noData !== undefined) return `has no data: ${noData}`;
  return checkDelay(
    firing,
    results.filter(({ atMs }) => atMs >= startMs && atMs < endMs),
    outcome,
  );
}

/** Checks each evaluation after which the alert still fired, although its rule didn't return it. */
function checkDelay({ id }: Firing, results: readonly TrueResult[], outcome: Outcome): string | null {
  const { checks, queryMs } = outcome.scenario;
  let missing: TrueResult[] = [];
  for (const result of results) {
    missing = result.ids.has(id) ? [] : [...missing, result];
    const [first] = missing;
    if (first === undefined) continue;
    const { atMs, keepFiringForMs } = result;
    const intervalMs = Math.max(...missing.map((one) => one.intervalMs));
    const editMs = outcome.editTimesMs.findLast((timeMs) => timeMs < atMs) ?? 0;
    const checkedMs = Math.max(first.atMs, editMs + intervalMs) + 2 * (QUERIES_PER_CHECK * queryMs + intervalMs);
    // A series that has ended, or that has no new sample yet, needs two checks, and each of them can fail.
    const failingMs = (checks === 'fail at times' ? 2 : 1) * 5 * MINUTE_MS;
    const givenUpMs = first.atMs + failingMs + (editMs > first.atMs ? 2 : 1) * intervalMs;
    const latestMs = (checks === 'work' ? checkedMs : givenUpMs) + keepFiringForMs;
    if (atMs >= latestMs) return `has been missing since ${formatTime(first.atMs)}, and fires at ${formatTime(atMs)}`;
  }
  return null;
}
