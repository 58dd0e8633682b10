import { LONG_DOWNTIME_MS } from '@tocsin/labels/alert';
import type { AlertingRule } from '../rules/rule-group';
import { getLifetimeMs } from '../sending/alerts-to-send';
import type { RuleAlerts, TrackedAlert } from '../state/alert-state';
import type { GroupEvaluation } from './evaluation';
import type { EvaluationOptions } from './evaluation-options';

/**
 * Marks the firing alerts whose reported end passed during a long downtime, so that they aren't sent until a query
 * returns them. Returns `alerts` itself if there are none. Failed evaluations aren't downtime.
 *
 * With `on_no_data: keep` or `alert`, the user has asked for alerts to fire without evidence, so none is marked.
 */
export function markUnconfirmedAlerts(
  rule: AlertingRule,
  alerts: RuleAlerts,
  { group, evaluationTimeMs, unevaluatedMs }: GroupEvaluation,
  { onNoData, resendDelayMs }: EvaluationOptions,
): RuleAlerts {
  const policy = rule.missingData.onNoData ?? onNoData;
  if (unevaluatedMs <= LONG_DOWNTIME_MS || policy === 'keep' || policy === 'alert') return alerts;
  const lifetimeMs = getLifetimeMs(group.intervalMs, resendDelayMs);
  let marked: Map<string, TrackedAlert> | null = null;
  for (const [key, alert] of alerts) {
    const { state } = alert;
    if (state.phase !== 'firing' || (state.lastSentMs ?? -Infinity) + lifetimeMs > evaluationTimeMs) continue;
    marked ??= new Map(alerts);
    marked.set(key, { ...alert, state: { ...state, isUnconfirmed: true } });
  }
  return marked ?? alerts;
}
