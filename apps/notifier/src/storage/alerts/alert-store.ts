import type { Alert } from '@tocsin/labels/alert';
import type { Arm } from '@tocsin/state/due-queue/due-queue';

/** An alert with the bookkeeping fields that the alert store adds. */
export interface StoredAlert extends Alert {
  /** Position in the change stream of the last write that changed more than the times. */
  readonly version: number;
  /**
   * The IDs of the groups that this alert has left. An alert leaves a group (is "settled" there) once it has resolved
   * and the group owes no further notification about it.
   */
  readonly settledIn: readonly string[];
}

/**
 * The state that a write expects the stored alert to be in, as in a compare-and-set. Null if the write expects no
 * alert. The annotations aren't compared; only the timeline uses them.
 */
export type ExpectedAlert =
  | (Pick<StoredAlert, 'version' | 'endsAtMs' | 'updatedAtMs' | 'settledIn'> & Partial<Pick<Alert, 'annotations'>>)
  | null;

/** A conditional change to one alert. */
export type AlertWrite =
  /** Replaces the whole alert, and puts it back into any groups that it had left. */
  | { kind: 'store'; expected: ExpectedAlert; alert: Alert }
  /**
   * Refreshes the alert's timestamps without changing its version. Rejected if the alert has left a group since
   * `expected` was read, because only a `store` puts the alert back into its groups.
   */
  | { kind: 'touch'; fingerprint: string; expected: ExpectedAlert; endsAtMs: number; updatedAtMs: number }
  /** Removes a resolved alert from one group. Ignored if the alert's version or end time has changed. */
  | { kind: 'settle'; fingerprint: string; version: number; endsAtMs: number; groupId: string }
  /** Deletes the alert. Ignored if it has changed. */
  | { kind: 'forget'; fingerprint: string; expected: ExpectedAlert };

/**
 * A batch of writes that is sent as one command. Use `batchWrites` to limit its size.
 *
 * It may have at most one `store`, `touch`, or `forget` per fingerprint. An empty commit waits until all earlier writes
 * are durable.
 */
export interface AlertCommit {
  writes: readonly AlertWrite[];
  /** The flush times to schedule for the groups of these alerts, atomically with the writes. */
  arms: readonly Arm[];
  /**
   * Whether a client waits for the result. If so, the commit fails on a full disk, even though the alerts are in
   * memory.
   */
  isAwaited?: boolean;
}

/** A change to one alert. `before` is null for a new alert, and `after` is null for a deleted one. */
export interface AlertChange {
  fingerprint: string;
  before: StoredAlert | null;
  after: StoredAlert | null;
}

/** The alerts in memory. */
export interface AlertView {
  get(fingerprint: string): StoredAlert | undefined;
  values(): IterableIterator<StoredAlert>;
  readonly size: number;
}

/** The store of all alerts by fingerprint, which all notifiers share. Each notifier keeps a full copy in memory. */
export abstract class AlertStore {
  abstract readonly alerts: AlertView;

  /**
   * Applies the writes, and resolves when they are durable.
   *
   * Returns the fingerprints of the `store` and `touch` writes that were rejected because the stored alert had changed.
   * By then, `alerts` has the current version of each, so the caller can merge again and retry.
   */
  abstract commit(commit: AlertCommit): Promise<readonly string[]>;

  /**
   * Waits until this notifier has applied the change stream up to `position`. Resolves with false if that takes longer
   * than `timeoutMs`.
   */
  abstract reached(position: number, timeoutMs: number): Promise<boolean>;

  /**
   * Registers a listener that runs when changes by any notifier have been applied to the alerts in memory. The changes
   * to each alert arrive in order.
   */
  abstract onChange(listener: (changes: readonly AlertChange[]) => void): void;
}

/** Returns the alerts with these fingerprints, in their order. Leaves out those that aren't stored. */
export function getAlerts(alerts: Pick<AlertView, 'get'>, fingerprints: Iterable<string>): StoredAlert[] {
  const found: StoredAlert[] = [];
  for (const fingerprint of fingerprints) {
    const alert = alerts.get(fingerprint);
    if (alert !== undefined) found.push(alert);
  }
  return found;
}
