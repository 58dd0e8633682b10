import type { StoredAlert } from '../alerts/alert-store';
import type { DeliveredNotification } from '../notifications/notification-record';
import type { EndedOnArrival } from '../pipeline/ingest/ended-on-arrival.service';
import { openAlerts } from '../pipeline/steps/notify-of-changes';
import type { Sentence } from './sentence';
import type { GroupTrace, IntegrationTrace } from './trace-group';

export type AnswerState =
  | 'notified'
  /** A notification is due, or is being sent. */
  | 'scheduled'
  | 'suppressed'
  /** The receiver did not accept the notification. */
  | 'failing'
  /** A setting, or the early end of the alert, prevented the notification. */
  | 'not sent'
  /** The alert is not firing. The sentence says what would happen if it were. */
  | 'not firing'
  /** The record of this notification was replaced by that of a later one. */
  | 'unknown';

/** Whether an integration was notified of an alert, and why or why not. */
export interface Answer {
  readonly state: AnswerState;
  readonly sentence: Sentence;
}

/** What an answer is about. */
export interface Subject {
  readonly nowMs: number;
  readonly alert: StoredAlert;
  /** See `Explanation`. */
  readonly ended: EndedOnArrival | null;
  readonly group: GroupTrace;
  readonly integration: IntegrationTrace;
  /** Why the alert is suppressed at this route. Null: it is not. */
  readonly suppression: Sentence | null;
}

/** Whether the receiver believes that the alert is firing. */
export function isOpen(last: DeliveredNotification, alert: StoredAlert): boolean {
  return openAlerts(last, [alert]).length > 0;
}

/** Whether the alert is one of these of a notification. */
export function isListed(last: DeliveredNotification, fingerprints: readonly string[], alert: StoredAlert): boolean {
  return isOpen({ ...last, open: fingerprints }, alert);
}
