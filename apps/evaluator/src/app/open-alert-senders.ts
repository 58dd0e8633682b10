import { resultWithin } from '@tocsin/common/time/clock';
import type { RedisBackend } from '@tocsin/state/instance/backend.client';
import { isInstanceLive } from '@tocsin/state/instance/redis-instance-registry';
import { type AlertsMessage, alertsQueue } from '@tocsin/state/queue/alerts.queue';
import type { QueueProducer } from '@tocsin/state/queue/queue';
import { readAlertsQueueStatus } from '@tocsin/state/queue/queue-status.client';
import { observeAlertsQueue } from '@tocsin/state/queue/queue.metrics';
import { AlertmanagerAlertSender } from '../sending/alertmanager-alert.sender';
import { sentKey } from '../sending/alerts-to-send';
import { CombinedAlertSender } from '../sending/combined-alert.sender';
import { InstallationService } from '../sending/installation.service';
import { systemGroup } from '../system-alerts/system-rules';
import type { EvaluatorOptions } from './evaluator-options';
import type { ActiveFiles } from '../reload/evaluator-files.loader';
import type { EvaluatorMetrics } from '../metrics/evaluator.metrics';
import type { GroupStatesService } from '../state/group-states.service';
import type { EvaluatorStores } from './open-stores';
import type { HttpClientOptions } from '@tocsin/http/client/http-client.client';
import type { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';

export interface AlertSenders {
  /** Sends to the Alertmanagers and the notifiers. */
  readonly sender: CombinedAlertSender;
  readonly alertmanagers: AlertmanagerAlertSender;
}

interface SenderParts {
  readonly active: ActiveFiles;
  readonly http: HttpClientOptions;
  readonly stores: EvaluatorStores;
  readonly states: GroupStatesService;
  readonly registry: MetricsRegistry;
  readonly metrics: EvaluatorMetrics;
}

/** A scrape waits this long for Redis, ms. */
const SCRAPE_TIMEOUT_MS = 1_000;

/** Opens everything that alerts are sent to, and registers its metrics. The caller closes `sender`. */
export async function openAlertSenders(options: EvaluatorOptions, parts: SenderParts): Promise<AlertSenders> {
  const { backend, notifier, log } = options;
  const { active, http, stores, metrics } = parts;
  const installation = backend.kind === 'redis' ? createInstallation(options, backend, parts) : null;
  const alertmanagers = new AlertmanagerAlertSender(http, metrics, log, installation);
  alertmanagers.prepare(active.config.alertmanagers).use();
  const isEnabled = options.notifierQueue !== 'never';
  const sender = new CombinedAlertSender({
    alertmanagers,
    queue: isEnabled ? await openQueue(options) : null,
    inProcess: isEnabled && notifier ? (message) => notifier.receive(message) : null,
    isInOutageMode: () => stores.mode?.isAlone === true,
    relabelConfigs: () => active.config.alertRelabelConfigs,
    metrics,
    clock: backend.clock,
  });
  const senders = { sender, alertmanagers };
  observeSenders(options, parts, senders);
  return senders;
}

function createInstallation(options: EvaluatorOptions, backend: RedisBackend, parts: SenderParts): InstallationService {
  const { active, stores, states } = parts;
  const systemGroupId = systemGroup(options.systemAlerts ?? []).id;
  return new InstallationService({
    states,
    isNotifierLive: async (name) => stores.mode?.isAvailable === true && isInstanceLive(backend, 'notifier', name),
    hasGroup: (groupId) => groupId === systemGroupId || active.groups.some(({ id }) => id === groupId),
    toSentKey: (labels) => sentKey(labels, active.config.externalLabels, active.config.alertRelabelConfigs),
  });
}

/** Returns null without Redis. */
async function openQueue({ backend, log }: EvaluatorOptions): Promise<QueueProducer<AlertsMessage> | null> {
  if (backend.kind !== 'redis') return null;
  // Imported only if needed, because loading BullMQ takes as long as half of the start.
  const { openBullmqProducer } = await import('@tocsin/state/queue/bullmq-queue');
  return openBullmqProducer({ ...backend, definition: alertsQueue, log });
}

function observeSenders({ backend }: EvaluatorOptions, parts: SenderParts, senders: AlertSenders): void {
  const { stores, registry, metrics } = parts;
  const { sender, alertmanagers } = senders;
  const isRedisAvailable = (): boolean => stores.mode?.isAvailable === true;
  let hasHadNotifier = backend.kind !== 'redis';
  // Evaluators that only send to other Alertmanagers have no one to read their queue, which must not look like a problem.
  const expectsNotifier = async (): Promise<boolean> => {
    if (!sender.sendsToOwnNotifiers) return false;
    if (backend.kind === 'redis' && !hasHadNotifier && isRedisAvailable()) hasHadNotifier = await hasEpoch(backend);
    return hasHadNotifier || !alertmanagers.isConfigured;
  };
  registry.beforeScrape(async () => {
    const isCountedSeparately = (await expectsNotifier()) && !alertmanagers.hasQueueConsumer;
    metrics.all.alertmanagers.set(alertmanagers.count + (isCountedSeparately ? 1 : 0));
  });
  if (backend.kind !== 'redis') return;
  observeAlertsQueue(registry, async () => {
    const isReported = isRedisAvailable() && (await expectsNotifier());
    return isReported ? readAlertsQueueStatus(backend) : null;
  });
}

/** Returns whether a notifier has ever used this Redis and prefix: only notifiers write the epoch. False if Redis fails. */
async function hasEpoch({ redis, keys, clock }: RedisBackend): Promise<boolean> {
  const reading = redis.commands.exists(keys.epoch()).catch(() => 0);
  return (await resultWithin(clock, SCRAPE_TIMEOUT_MS, reading)) === 1;
}
