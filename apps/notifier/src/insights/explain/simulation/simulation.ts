import type { AcknowledgementDetail } from '@tocsin/api/timeline';
import type { Alert } from '@tocsin/labels/alert';
import type { NewAcknowledgement } from '../../../on-call/acknowledgements/acknowledgements.service';
import type { Notification } from '../../../receivers/integration';
import type { TimelineEvent } from '../../../storage/timeline/timeline-event';
import type { StoredSilence } from '../../../suppression/silences/silence';

/** The external URL of a simulated notifier, for links in messages. */
export const SIMULATED_URL = 'http://localhost:9093';

/** What a simulated notifier receives. */
export interface Scenario {
  readonly startMs: number;
  readonly endMs: number;
  /** In the order in which they are received. */
  readonly alerts: readonly ReceivedAlert[];
  readonly silences: readonly StoredSilence[];
  /** In the order of their times. */
  readonly acknowledgements: readonly SimulatedResponse[];
  /** When the notifier flushes all escalations, as it does after a reload or an override. Epoch ms, oldest first. */
  readonly rechecksAtMs?: readonly number[];
}

/** Something that a person does about firing alerts at `atMs`, such as acknowledging them. */
export interface SimulatedResponse extends NewAcknowledgement {
  readonly action: AcknowledgementDetail['action'];
  /** The person to whom the alerts are reassigned. Absent for other responses. */
  readonly to?: string;
  readonly atMs: number;
  /**
   * The alerts that it is about. It applies to each alert's groups, except those of `exceptReceivers`. If absent, it
   * applies to every group and, like an API request that lists no alerts, covers those in the latest notifications.
   */
  readonly alerts?: readonly { readonly fingerprint: string; readonly exceptReceivers: readonly string[] }[];
}

/** An alert that the simulated notifier receives at a given time. */
export interface ReceivedAlert {
  /** When the alert is received, epoch ms. */
  readonly atMs: number;
  readonly alert: Alert;
}

/**
 * The work limit for a scenario sent to the API. Each processed alert counts as one, and each flush or delivery as ten.
 */
export const MAX_WORK = 250_000;

/** The result of a simulation: what the notifier would have sent and recorded. */
export interface Simulation {
  readonly startMs: number;
  readonly endMs: number;
  /** Oldest first. */
  readonly notifications: readonly SimulatedNotification[];
  /** Oldest first. */
  readonly events: readonly TimelineEvent[];
}

/** A notification that an integration would send. Simulated receivers accept every notification immediately. */
export interface SimulatedNotification extends Notification {
  readonly atMs: number;
  readonly receiver: string;
  /** `receiver/kind/index`. */
  readonly integration: string;
  /** `firing` if any of its alerts is. */
  readonly status: 'firing' | 'resolved';
}
