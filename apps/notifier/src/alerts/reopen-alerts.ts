import { isResolved } from '@tocsin/labels/alert';
import type { Arm } from '@tocsin/state/due-queue/due-queue';
import type { AlertStore, AlertWrite, StoredAlert } from './alert-store';
import { batchWrites } from './plan-writes';

/** Attempts to write alerts that other notifiers change at the same time. */
const MAX_ATTEMPTS = 10;

/** Writes what `plan` makes of each of these alerts. If another notifier has changed one meanwhile, it is planned again. */
export async function rewriteAlerts(
  store: Pick<AlertStore, 'alerts' | 'commit'>,
  fingerprints: readonly string[],
  plan: (alert: StoredAlert) => AlertWrite | null,
  arms: readonly Arm[] = [],
): Promise<void> {
  let left = fingerprints;
  for (let attempt = 0; left.length > 0 && attempt < MAX_ATTEMPTS; attempt++) {
    const writes = left.flatMap((fingerprint) => {
      const alert = store.alerts.get(fingerprint);
      return (alert && plan(alert)) ?? [];
    });
    const refused: string[] = [];
    for (const batch of batchWrites(writes)) refused.push(...(await store.commit({ writes: batch, arms })));
    left = refused;
  }
}

/** Puts resolved alerts back into their groups, although they may have been settled there: the next flush notifies that they are
 *  resolved. Firing alerts are in their groups anyway. */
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
