import type { Clock } from '@tocsin/common/time/clock';
import type { AlertsMessage } from '@tocsin/state/queue/alerts.queue';
import type { QueueProducer } from '@tocsin/state/queue/queue';
import type { EvaluatorMetrics } from '../metrics/evaluator.metrics';
import type { AlertSender } from './alert-sender';

/** Stands for the notifier of the installation in metrics, instead of the URL of an Alertmanager. */
const NOTIFIER = 'queue';

/** Sends alerts to the notifier of the installation, by the queue `alerts` or in the same process. */
export class QueueAlertSender implements AlertSender {
  constructor(
    private readonly producer: QueueProducer<AlertsMessage>,
    private readonly metrics: EvaluatorMetrics,
    private readonly clock: Clock,
    /** While true, messages are dropped, so that evaluations do not wait for Redis. Their alerts are sent again when Redis is back. */
    private readonly isCutOff: () => boolean = () => false,
  ) {
    metrics.createSendCounters(NOTIFIER);
  }

  async send(message: AlertsMessage): Promise<void> {
    const startedAtMs = this.clock.nowMs();
    let isAccepted = false;
    try {
      if (this.isCutOff()) return;
      await this.producer.add(message);
      isAccepted = true;
    } finally {
      this.metrics.requestEnded(NOTIFIER, message.alerts.length, isAccepted, this.clock.nowMs() - startedAtMs);
    }
  }

  close(): Promise<void> {
    return this.producer.close();
  }
}
