import type { ShutdownService } from '@tocsin/common/lifecycle/shutdown.service';
import type { HttpClientOptions } from '@tocsin/http/client/http-client.client';
import { type AlertsMessage, alertsQueue } from '@tocsin/state/queue/alerts.queue';
import { InProcessQueue } from '@tocsin/state/queue/in-process-queue';
import type { QueueProducer } from '@tocsin/state/queue/queue';
import type { EvaluatorMetrics } from '../metrics/evaluator.metrics';
import type { OutageModeService } from '../outage/outage-mode.service';
import type { ActiveFiles } from '../reload/active-files';
import { AlertmanagerAlertSender } from '../sending/alertmanager-alert.sender';
import { CombinedAlertSender } from '../sending/combined-alert.sender';
import { QueueAlertSender } from '../sending/queue-alert.sender';
import type { EvaluatorOptions } from './evaluator-options';

export interface AlertSenders {
  /** Sends to the Alertmanagers and the notifier. */
  readonly sender: CombinedAlertSender;
  readonly alertmanagers: AlertmanagerAlertSender;
}

interface SenderParts {
  readonly active: ActiveFiles;
  readonly http: HttpClientOptions;
  readonly metrics: EvaluatorMetrics;
  readonly shutdown: ShutdownService;
  /** Null without Redis. */
  readonly mode: OutageModeService | null;
}

export async function openAlertSenders(options: EvaluatorOptions, parts: SenderParts): Promise<AlertSenders> {
  const { active, http, metrics, shutdown, mode } = parts;
  const alertmanagers = new AlertmanagerAlertSender(http, metrics, options.log);
  alertmanagers.prepare(active.config.alertmanagers).use();
  const producer = await openProducer(options, parts);
  const isCutOff = (): boolean => !options.notifier && mode !== null && mode.isAlone;
  const sender = new CombinedAlertSender({
    alertmanagers,
    notifier: producer && new QueueAlertSender(producer, metrics, options.backend.clock, isCutOff),
    // Who starts a notifier in this process wants it to notify, also if prometheus.yml still names the old Alertmanager.
    queueUse: options.notifier && options.notifierQueue === 'auto' ? 'always' : options.notifierQueue,
    relabelConfigs: () => active.config.alertRelabelConfigs,
  });
  metrics.observeAlertmanagers(sender);
  shutdown.add('queues', 'alerts', () => sender.close());
  return { sender, alertmanagers };
}

/** Sends to the notifier of this installation; null if there is none. */
async function openProducer(
  options: EvaluatorOptions,
  { shutdown, mode }: SenderParts,
): Promise<QueueProducer<AlertsMessage> | null> {
  const { backend, log } = options;
  const inProcess = openInProcess(options, shutdown);
  if (backend.kind !== 'redis') return inProcess;
  // Imported only if needed, because loading BullMQ takes as long as half of the start.
  const { openBullmqProducer } = await import('@tocsin/state/queue/bullmq-queue');
  const queue = openBullmqProducer({ ...backend, definition: alertsQueue, log });
  return {
    add: (message) => ((mode?.isAlone && inProcess) || queue).add(message),
    close: () => queue.close(),
  };
}

function openInProcess(
  { backend, notifier, log }: EvaluatorOptions,
  shutdown: ShutdownService,
): QueueProducer<AlertsMessage> | null {
  if (!notifier) return null;
  const queue = new InProcessQueue({ definition: alertsQueue, clock: backend.clock, log });
  queue.consume((message) => notifier.receive(message));
  // In the same phase as the evaluations, because they wait until this queue ends its retries.
  shutdown.add('workers', 'alerts in process', () => queue.close());
  return queue;
}
