import { listTemplates } from '../../../config/lint-templates';
import type { NotifierConfig } from '../../../config/notifier-config';
import { loadEngines } from '../../../receivers/configured.integration';
import { DefaultText } from '../../../receivers/templates/default-text';
import { NotificationFacts } from '../../../receivers/templates/notification-facts';
import { renderMessage } from '../../../receivers/templates/rendering';
import { integrationKey } from '../../../receivers/integration';
import { isNotifiedAsFiring } from '../../../storage/notifications/notification-record';
import { SimulatedNotifier } from '../simulation/simulated-notifier.task';
import { type Scenario, SIMULATED_URL, type SimulatedNotification } from '../simulation/simulation';
import type { ActualNotification } from './notification-test';

/** Simulates a scenario, and returns the notifications that a notifier would send, with their message texts. */
export async function simulateNotifications(config: NotifierConfig, scenario: Scenario): Promise<ActualNotification[]> {
  const { notifications } = await new SimulatedNotifier(config, scenario).run();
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
    known.texts.push(...(await messageTexts(config, notification)));
    sent.set(key, known);
  }
  return [...sent.values()];
}

/**
 * Returns the texts of a notification's message: its integration's rendered templates, or their errors. For an
 * integration without templates, such as most webhooks, returns the alerts' label and annotation values.
 */
async function messageTexts(config: NotifierConfig, notification: SimulatedNotification): Promise<string[]> {
  for (const { name, integrations } of config.receivers) {
    const integration = integrations.find(
      ({ kind, index }) => integrationKey(name, kind, index) === notification.integration,
    );
    if (integration === undefined) continue;
    const isForPerson = config.people.includes(name);
    const facts = new NotificationFacts({ ...notification, ...(isForPerson && { isForPerson }) }, name, SIMULATED_URL);
    const { templates, library } = await loadEngines(integration, config, isForPerson);
    const defaults = Object.values(integration.config).filter((value) => value instanceof DefaultText);
    const texts = listTemplates(integration).flatMap(({ source, form, isSecret }) => {
      if (isSecret) return [];
      const setting = defaults.find(({ template }) => template === source) ?? source;
      const rendered = renderMessage(facts, templates, (rendering) => rendering[form](setting), null, library);
      return [rendered.ok ? (rendered.fallbackReason ?? rendered.message) : rendered.error];
    });
    if (texts.length > 0) return texts;
    return notification.alerts.flatMap(({ labels, annotations }) => Object.values({ ...labels, ...annotations }));
  }
  return [];
}
