import type { NotifierConfig } from '../../config/notifier-config';
import { isNotifiedAsFiring } from '../../notifications/notification-record';
import type { NotifierMetrics } from '../../pipeline/notifier.metrics';
import { SimulatedNotifier } from '../simulation/simulated-notifier.service';
import type { Scenario } from '../simulation/simulation';
import { messageTexts } from './message-texts';
import type { ActualNotification } from './notification-test';

/** The notifications that a notifier would send, with their texts. */
export async function simulateNotifications(
  config: NotifierConfig,
  scenario: Scenario,
  metrics: NotifierMetrics,
): Promise<ActualNotification[]> {
  const { notifications } = await new SimulatedNotifier(config, scenario, metrics).run();
  const sent = new Map<string, ActualNotification & { texts: string[] }>();
  for (const notification of notifications) {
    const { atMs, receiver, groupKey, alerts } = notification;
    const states = alerts.map((alert) => [alert.fingerprint, isNotifiedAsFiring(alert)]);
    const key = JSON.stringify([atMs, receiver, groupKey, states]);
    const labelsOf = (isFiring: boolean) => {
      return alerts.filter((alert) => isNotifiedAsFiring(alert) === isFiring).map(({ labels }) => labels);
    };
    const known = sent.get(key) ?? {
      atMs: atMs - scenario.startMs,
      receiver,
      firing: labelsOf(true),
      resolved: labelsOf(false),
      texts: [],
    };
    known.texts.push(...messageTexts(config, notification));
    sent.set(key, known);
  }
  return [...sent.values()];
}
