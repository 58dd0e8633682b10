import { filterEntries } from '@tocsin/common/records';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { toSampleNumber } from '@tocsin/promql/native-histogram';
import type { Sample } from '../datasource/datasource';
import type { AlertingRule } from '../rules/rule-group';
import { type Firing, toLabelsKey, type RuleAlerts, type TrackedAlert } from './alert-state';

/**
 * Alerts recovered from `ALERTS_FOR_STATE`, by rule ID. Such an alert is restored only if it is also in the rule's
 * current query result, because the series may have been written by another rule group or server.
 */
export type RestoredAlerts = ReadonlyMap<string, RuleAlerts>;

/** When the `ALERTS_FOR_STATE` series were last written, and what else is needed to restore alerts from them. */
interface RestoreContext {
  readonly writtenAtMs: number;
  /** The time without evaluations since `writtenAtMs`, in ms. It doesn't count toward `for`. */
  readonly unevaluatedMs: number;
  /** The external labels, which remote write may have added to the series and which must be removed again. */
  readonly externalLabels: Labels;
}

/**
 * Rebuilds a rule's candidate alerts from `ALERTS_FOR_STATE` series, whose value is the time the alert became active.
 *
 * Unlike Prometheus, it also restores rules with a short `for`.
 */
export function rebuildAlerts(rule: AlertingRule, series: readonly Sample[], context: RestoreContext): RuleAlerts {
  const { writtenAtMs, unevaluatedMs } = context;
  const alerts = new Map<string, TrackedAlert>();
  for (const { labels: given, value } of series) {
    const labels = ownLabels(given, context.externalLabels);
    const sinceMs = toSampleNumber(value) * 1000;
    if (!isOfRule(rule, labels) || !Number.isSafeInteger(sinceMs) || sinceMs > writtenAtMs) continue;
    const wasFiring = writtenAtMs - sinceMs >= rule.forMs;
    alerts.set(toLabelsKey(labels), {
      labels,
      annotations: {},
      annotationSource: null,
      value: Number.NaN,
      state: wasFiring ? firingSince(sinceMs, rule.forMs) : { phase: 'pending', activeAtMs: sinceMs + unevaluatedMs },
    });
  }
  return alerts;
}

function firingSince(activeAtMs: number, forMs: number): Firing {
  return { phase: 'firing', activeAtMs, firedAtMs: activeAtMs + forMs, lastSentMs: null, keepFiringSinceMs: null };
}

function ownLabels(labels: Labels, external: Labels): Labels {
  return filterEntries(labels, (name, value) => name !== '__name__' && labelValue(external, name) !== value);
}

/** Returns whether an alert's name and labels match the rule. A label whose value is a template matches any value. */
function isOfRule({ name, labels, labelTemplates }: AlertingRule, alert: Labels): boolean {
  if (alert['alertname'] !== name) return false;
  return labelTemplates.every(([label, template]) => {
    return typeof template !== 'string' || (labelValue(alert, label) ?? '') === labels[label];
  });
}
