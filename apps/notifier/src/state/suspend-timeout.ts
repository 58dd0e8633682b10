import type { Alert } from '@tocsin/labels/alert';
import type { StoredAlert } from '../alerts/alert-store';
import { leftLifetimeMs } from '../alerts/restore-lifetime';

/** End of an alert that does not time out, epoch ms. */
export const SUSPENDED_END_MS = Date.UTC(2200, 0, 1);

/** How an alert would have ended if its timeout had not been suspended. */
export interface SuspendedTimeout {
  /** The lifetime it had left, ms. */
  readonly leftMs: number;
  readonly timeout: boolean;
}

/**
 * Prevents an alert from timing out while this notifier works alone: its sender may reach only another notifier.
 *
 * Null for alerts that were already resolved at `reachedAtMs`, when the shared state was last available: they stay as they are. The
 * next message about the alert replaces the suspended end, because every reported end takes precedence over a later timeout.
 */
export function suspendTimeout(
  alert: StoredAlert,
  reachedAtMs: number,
  nowMs: number,
): { alert: Alert; suspended: SuspendedTimeout } | null {
  const leftMs = leftLifetimeMs(alert, { sinceMs: reachedAtMs, noticedMs: nowMs + 1 });
  if (leftMs === null) return null;
  const { timeout } = alert;
  return { alert: { ...alert, endsAtMs: SUSPENDED_END_MS, timeout: true }, suspended: { leftMs, timeout } };
}

/** Gives an alert the lifetime back that it had left, unless a message has replaced the suspended end. That end may have become even
 *  later: `OutageGuardService` extends alerts after this process was suspended. */
export function resumeTimeout(alert: StoredAlert, suspended: SuspendedTimeout | undefined, nowMs: number): StoredAlert {
  if (alert.endsAtMs < SUSPENDED_END_MS || suspended === undefined) return alert;
  return { ...alert, endsAtMs: nowMs + suspended.leftMs, timeout: suspended.timeout };
}
