import type { RulesHealth } from '@tocsin/api/health';
import { countIf, findMax } from '@tocsin/common/collections';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { getRuleHealth } from './prometheus-rules';
import type { PrometheusGroup } from './prometheus.schema';

const MISSED_INTERVALS = 3;
/** How far the server's clock may be behind the notifier's before its rules look overdue. */
const CLOCK_TOLERANCE_MS = 60_000;

/** Counts the rules of Prometheus or vmalert that are waiting for their first evaluation, are overdue, or fail. */
export function summarizeRules(groups: readonly PrometheusGroup[], nowMs: number): RulesHealth {
  const rules = groups.flatMap((group) => group.rules);
  const failing = rules.filter((rule) => getRuleHealth(rule) === 'err');
  const [first] = failing;
  return {
    total: rules.length,
    pending: countIf(rules, (rule) => getRuleHealth(rule) === 'unknown'),
    overdue: groups.flatMap((group) => listOverdueRules(group, nowMs)).length,
    failing: failing.length,
    firstFailure: first === undefined ? null : { rule: first.name, error: first.lastError },
    withoutData: 0,
    evaluatedAt: findLatestTime(rules.map(({ lastEvaluation }) => lastEvaluation)),
  };
}

function listOverdueRules({ rules, interval }: PrometheusGroup, nowMs: number): PrometheusGroup['rules'] {
  const oldestMs = nowMs - MISSED_INTERVALS * interval * 1_000 - CLOCK_TOLERANCE_MS;
  return rules.filter((rule) => getRuleHealth(rule) !== 'unknown' && Date.parse(rule.lastEvaluation) < oldestMs);
}

/** Returns the latest of the times in UTC. Null if there are none, or if all are Go's zero time. */
function findLatestTime(times: readonly string[]): string | null {
  const latestMs = findMax(times, (time) => Date.parse(time));
  return latestMs > 0 ? formatRfc3339Millis(latestMs) : null;
}
