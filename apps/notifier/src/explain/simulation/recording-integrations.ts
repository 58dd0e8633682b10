import type { NotifierConfig } from '../../config/notifier-config';
import { type Integration, integrationKey, type Notification } from '../../notifications/integration';
import { maxAlertsOf } from '../../receivers/integration-kinds';
import { IntegrationRegistry } from '../../receivers/integration-registry';

/** The integrations of a configuration, except that they send nothing: each notification goes to `record` and counts as
 *  delivered. */
export function recordingIntegrations(
  config: NotifierConfig,
  record: (integration: Integration, notification: Notification) => void,
): IntegrationRegistry {
  const integrations = config.receivers.flatMap(({ name, integrations }) =>
    integrations.map(({ kind, index, config }): Integration => {
      const { sendResolved, onMuted, limits } = config;
      const integration: Integration = {
        kind,
        receiver: name,
        index,
        key: integrationKey(name, kind, index),
        sendResolved,
        onMuted,
        limits,
        maxAlerts: maxAlertsOf(config),
        notify: (notification) => {
          record(integration, notification);
          return ACCEPTED;
        },
        close: () => CLOSED,
      };
      return integration;
    }),
  );
  return new IntegrationRegistry(integrations);
}

const ACCEPTED = Promise.resolve({ kind: 'delivered' } as const);
const CLOSED = Promise.resolve();
