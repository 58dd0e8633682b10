import { isImplausiblyInFuture } from '@tocsin/common/time/set-back';
import { isResolved } from '@tocsin/labels/alert';
import type { AlertWrite, StoredAlert } from './alert-store';

/** A time in which no notifier received alerts. */
export interface Downtime {
  /** The last heartbeat, epoch ms. Alerts may have been received for up to one heartbeat interval after it. */
  readonly sinceMs: number;
  /** The first heartbeat afterwards, epoch ms. From then on alerts are received again. */
  readonly noticedMs: number;
  /** Whether Tocsin itself, and not only its Redis, was down for longer than `LONG_DOWNTIME_MS`. Defaults to false. */
  readonly isLong?: boolean;
}

/** The longest lifetime of an unconfirmed alert, because its group's resolved notification waits for it. */
const MAX_UNCONFIRMED_MS = 3_600_000;

/**
 * Returns the write that extends an alert after downtime. The alert gets back the lifetime that it had left when the
 * downtime began, because its sender couldn't refresh it. Returns null if the alert needs no extension.
 *
 * If its end passed during a long downtime, a rule engine's alert is also marked as unconfirmed. An alert without a
 * `generatorURL` isn't, because a script may never send it again.
 *
 * `updatedAtMs` doesn't change, so that a message that was sent during the downtime still counts as newer.
 */
export function restoreLifetime(alert: StoredAlert, outage: Downtime, nowMs: number): AlertWrite | null {
  const leftMs = getRemainingLifetimeMs(alert, outage);
  if (leftMs === null) return null;
  if (outage.isLong && alert.generatorURL !== '' && isResolved(alert, outage.noticedMs)) {
    // Its sender gets as much time as it has asked for between two messages.
    const endsAtMs = nowMs + Math.min(alert.endsAtMs - alert.updatedAtMs, MAX_UNCONFIRMED_MS);
    return { kind: 'store', expected: alert, alert: { ...alert, endsAtMs, isUnconfirmed: true } };
  }
  const { fingerprint, updatedAtMs } = alert;
  return { kind: 'touch', fingerprint, expected: alert, endsAtMs: nowMs + leftMs, updatedAtMs };
}

/**
 * Returns the lifetime that an alert had left when the downtime began, ms. Null if the alert had already resolved, has
 * left a group, or has been refreshed since.
 */
export function getRemainingLifetimeMs(alert: StoredAlert, { sinceMs, noticedMs }: Downtime): number | null {
  const { endsAtMs, updatedAtMs, settledIn } = alert;
  if (endsAtMs <= sinceMs || updatedAtMs >= noticedMs || settledIn.length > 0) return null;
  const leftMs = endsAtMs - Math.max(sinceMs, updatedAtMs);
  return leftMs <= 0 ? null : leftMs;
}

/** An alert's end time before (`beforeMs`) and after (`endsAtMs`) it was extended to make up for downtime, epoch ms. */
export interface LifetimeExtension {
  readonly beforeMs: number;
  readonly endsAtMs: number;
  /** Lifetime that was left, ms. */
  readonly leftMs: number;
}

/**
 * Returns the write that corrects an alert after the clock was set back, or null if the alert needs no correction.
 *
 * - An alert without an explicit end time restarts its timeout now.
 * - An alert that was extended, because the forward jump looked like downtime, gets its previous end time back, and is
 *   no longer unconfirmed.
 * - An alert that resolved only because the clock was ahead returns to its groups.
 */
export function correctLifetime(
  alert: StoredAlert,
  extended: LifetimeExtension | undefined,
  nowMs: number,
): AlertWrite | null {
  const { fingerprint, endsAtMs, updatedAtMs } = alert;
  const touch = { kind: 'touch', fingerprint, expected: alert } as const;
  const isTimeoutAhead = alert.timeout && isImplausiblyInFuture(updatedAtMs, nowMs);
  const times = isTimeoutAhead ? { endsAtMs: nowMs + endsAtMs - updatedAtMs, updatedAtMs: nowMs } : {};
  if (alert.settledIn.length > 0) {
    const corrected = { ...alert, ...times };
    return isResolved(corrected, nowMs) ? null : { kind: 'store', expected: alert, alert: corrected };
  }
  if (isTimeoutAhead) return { ...touch, endsAtMs, updatedAtMs, ...times };
  if (extended?.endsAtMs !== endsAtMs) return null;
  const previousMs = Math.max(extended.beforeMs, nowMs + extended.leftMs);
  if (previousMs >= endsAtMs) return null;
  if (!alert.isUnconfirmed) return { ...touch, endsAtMs: previousMs, updatedAtMs };
  return { kind: 'store', expected: alert, alert: { ...alert, endsAtMs: previousMs, isUnconfirmed: undefined } };
}
