import { AppError } from '@tocsin/common/errors/app-error';
import { buildIntegration, IntegrationRegistry, loadEngines } from '../receivers/configured.integration';
import { importSender } from '../receivers/integration-kinds';
import { toSectionKey } from '../receivers/receiver.schema';
import type { OutgoingContext } from '../receivers/sending/sender';
import { showsTrend } from '../receivers/shows-trend';
import { type Integration, integrationKey } from '../receivers/integration';
import type { NotifierConfig } from './notifier-config';
import { listUsedReceivers } from './used-receivers';

/** The error code for an integration that can't be built, for example because a certificate file is missing. */
const RECEIVER_UNUSABLE = 'receivers.unusable';

/**
 * Builds the integrations of all receivers. Throws if an integration that a route, escalation policy, or schedule uses
 * can't be built; the message lists every such integration.
 *
 * Unused receivers are built, too, so that users can send test notifications to them. Their errors don't prevent
 * startup, because Alertmanager ignores unused receivers.
 */
export async function buildIntegrations(
  config: NotifierConfig,
  outgoing: OutgoingContext,
): Promise<IntegrationRegistry> {
  const used = listUsedReceivers(config);
  const built: Integration[] = [];
  const errors: string[] = [];
  const unusable = new Map<string, string>();
  for (const { name, integrations } of config.receivers) {
    for (const integration of integrations) {
      const isForPerson = config.people.includes(name);
      const context = { ...outgoing, ...(await loadEngines(integration, config, isForPerson)) };
      const { kind, index } = integration;
      const sender = await importSender(kind);
      try {
        built.push({
          ...buildIntegration(name, integration, context, sender),
          showsTrend: showsTrend(integration, config, isForPerson),
        });
      } catch (error) {
        const { message } = error as Error;
        unusable.set(integrationKey(name, kind, index), message);
        if (used.has(name))
          errors.push(`receiver ${JSON.stringify(name)}, ${toSectionKey(kind)}[${index}]: ${message}`);
      }
    }
  }
  const registry = new IntegrationRegistry(built, unusable);
  if (errors.length === 0) return registry;
  void registry.close();
  throw new AppError(RECEIVER_UNUSABLE, errors.join('; '));
}
