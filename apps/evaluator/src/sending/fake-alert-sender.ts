import type { AlertsMessage } from '@tocsin/state/queue/alerts.queue';
import type { AlertSender } from './alerts-to-send';

/** Records all messages. */
export class FakeAlertSender implements AlertSender {
  readonly messages: AlertsMessage[] = [];
  failing = false;

  async send(message: AlertsMessage): Promise<void> {
    if (this.failing) throw new Error('sending failed');
    this.messages.push(message);
  }

  async close(): Promise<void> {}

  /** All sent alerts in order, as `<evaluation time> <alertname> firing|resolved`. */
  get sent(): string[] {
    return this.messages.flatMap(({ slotMs, alerts }) =>
      alerts.map(({ labels, endsAtMs }) => {
        return `${slotMs / 1000}s ${labels['alertname'] ?? ''} ${endsAtMs > slotMs ? 'firing' : 'resolved'}`;
      }),
    );
  }
}
