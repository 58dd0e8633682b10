// To a notifier, an alert with other labels is another alert. So when external labels or relabeling change, the alert
// with the old labels must be ended, or it would time out as if its evaluator had died. See ADR 75.
import { NO_DATA } from '@tocsin/labels/alert';
import type { Labels } from '@tocsin/labels/label-set';
import type { RelabelConfig } from '@tocsin/labels/relabel/relabel';
import type { AlertMessage } from '@tocsin/state/queue/alerts.queue';
import { toLabelsKey } from '../state/alert-state';
import type { WaitingAlert } from './alert-backlog';
import { relabelAlerts } from './alerts-to-send';

/** Ends a firing alert because it is now sent with the labels `continuedBy`, or dropped if that is null. */
export function endRelabeled(alert: AlertMessage, continuedBy: Labels | null, atMs: number): AlertMessage {
  if (alert.endsAtMs <= atMs) return alert;
  const { labels, startsAtMs, generatorURL } = alert;
  // With this annotation, the end would be reported as a timeout.
  const { [NO_DATA]: _, ...annotations } = alert.annotations;
  const reason = continuedBy
    ? { value: 'external labels or alert relabeling changed', continuedBy }
    : { value: 'alert relabeling now drops it' };
  const resolution = { because: 'rule-relabelled', ...reason } as const;
  return { labels, annotations, startsAtMs, endsAtMs: atMs, generatorURL, resolution };
}

/**
 * Keeps one message for each label set: the first that is firing at `atMs`, or else the first. Old and new settings
 * often give an alert the same labels, and an end must never override a message that says that it fires.
 */
export function preferFiring(alerts: readonly AlertMessage[], atMs: number): AlertMessage[] {
  const byLabels = Map.groupBy(alerts, ({ labels }) => toLabelsKey(labels));
  return Array.from(byLabels.values(), (same) => same.find(({ endsAtMs }) => endsAtMs > atMs) ?? same[0]!);
}

/** Applies the relabeling of one Alertmanager, and adds the ends of the alerts that its `earlier` ones produced. */
export function relabelForAlertmanager(
  waiting: readonly WaitingAlert[],
  configs: readonly RelabelConfig[],
  earlier: readonly (readonly RelabelConfig[])[],
): WaitingAlert[] {
  const relabeled = waiting.flatMap((one) => {
    const current = relabelAlerts([one.alert], configs);
    const old = earlier.flatMap((oldConfigs) => relabelAlerts([one.alert], oldConfigs));
    const ends = old.map((alert) => endRelabeled(alert, current[0]?.labels ?? null, one.evaluationTimeMs));
    return [...current, ...ends].map((alert) => ({ ...one, alert }));
  });
  if (earlier.length === 0 || relabeled.length === 0) return relabeled;
  const alerts = relabeled.map(({ alert }) => alert);
  const kept = new Set(preferFiring(alerts, relabeled[0]!.evaluationTimeMs));
  return relabeled.filter(({ alert }) => kept.delete(alert));
}
