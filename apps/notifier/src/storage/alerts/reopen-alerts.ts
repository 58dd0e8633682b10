import { isResolved } from '@tocsin/labels/alert';
import type { Arm } from '@tocsin/state/due-queue/due-queue';
import { type AlertStore, type AlertWrite, getAlerts, type StoredAlert } from './alert-store';
import { batchWrites } from './plan-writes';

/** The maximum number of attempts when other notifiers change the same alerts concurrently. */
const MAX_ATTEMPTS = 10;

/**
 * Commits the write that `plan` returns for each alert. Retries alerts with a conflict, and gives up silently after 10
 * attempts.
 */
export async function rewriteAlerts(
  store: Pick<AlertStore, 'alerts' | 'commit'>,
  fingerprints: readonly string[],
  plan: (alert: StoredAlert) => AlertWrite | null,
  arms: readonly Arm[] = [],
): Promise<void> {
  let left = fingerprints;
  for (let attempt = 0; left.length > 0 && attempt < MAX_ATTEMPTS; attempt++) {
    const writes = getAlerts(store.alerts, left).flatMap((alert) => plan(alert) ?? []);
    const refused: string[] = [];
    for (const batch of batchWrites(writes)) refused.push(...(await store.commit({ writes: batch, arms })));
    left = refused;
  }
}

/**
 * Puts resolved alerts back into groups that they have left, so that the next flush can send a resolved notification.
 */
export function reopenAlerts(
  store: Pick<AlertStore, 'alerts' | 'commit'>,
  fingerprints: readonly string[],
  nowMs: number,
  arms: readonly Arm[] = [],
): Promise<void> {
  const plan = (alert: StoredAlert): AlertWrite | null =>
    isResolved(alert, nowMs) ? { kind: 'store', expected: alert, alert } : null;
  return rewriteAlerts(store, fingerprints, plan, arms);
}
