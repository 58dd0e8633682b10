import type { AlertsMessage } from '@tocsin/state/queue/alerts.queue';

/** Sends alerts to notifiers. */
export interface AlertSender {
  /** Resolves when the message is sent or queued. If it rejects, the evaluation is repeated and sends the alerts
   *  again. */
  send(message: AlertsMessage): Promise<void>;
  /** Sends waiting alerts, as far as possible. */
  close(): Promise<void>;
}
