import { templatesOf } from '../../config/lint-templates';
import type { NotifierConfig } from '../../config/notifier-config';
import { integrationKey } from '../../notifications/integration';
import { NotificationFacts } from '../../receivers/templates/notification-facts';
import { SIMULATED_URL, type SimulatedNotification } from '../simulation/simulation';

/** The texts of a notification's message: the rendered templates of its integration, or their errors. Without
 *  templates, as for most webhooks, they are the labels and annotations of the alerts. */
export function messageTexts(
  { receivers, templates }: Pick<NotifierConfig, 'receivers' | 'templates'>,
  { integration: key, notification }: Pick<SimulatedNotification, 'integration' | 'notification'>,
): string[] {
  for (const { name, integrations, templateLanguage } of receivers) {
    const integration = integrations.find(({ kind, index }) => integrationKey(name, kind, index) === key);
    if (integration === undefined) continue;
    const run = templates[templateLanguage].of(new NotificationFacts(notification, name, SIMULATED_URL));
    const texts = templatesOf(integration).flatMap(({ source, form, isSecret }) => {
      if (isSecret) return [];
      const rendered = run[form](source);
      return [rendered.ok ? rendered.text : rendered.error];
    });
    if (texts.length > 0) return texts;
    return notification.alerts.flatMap(({ labels, annotations }) => Object.values({ ...labels, ...annotations }));
  }
  return [];
}
