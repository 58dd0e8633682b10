import { isResolved } from '@tocsin/labels/alert';
import type { Arm } from '@tocsin/state/due-queue/due-queue';
import type { AlertStore, AlertWrite } from './alert-store';
import { batchWrites } from './plan-writes';

/** Attempts to write alerts that other notifiers change at the same time. */
const MAX_ATTEMPTS = 10;

/** Puts resolved alerts back into their groups, although they may have been settled there: the next flush notifies that they are
 *  resolved. Firing alerts are in their groups anyway. */
export async function reopenAlerts(
  store: Pick<AlertStore, 'alerts' | 'commit'>,
  fingerprints: readonly string[],
  nowMs: number,
  arms: readonly Arm[] = [],
): Promise<void> {
  let left = fingerprints;
  for (let attempt = 0; left.length > 0 && attempt < MAX_ATTEMPTS; attempt++) {
    const writes = left.flatMap((fingerprint): AlertWrite[] => {
      const alert = store.alerts.get(fingerprint);
      return alert !== undefined && isResolved(alert, nowMs) ? [{ kind: 'store', expected: alert, alert }] : [];
    });
    const refused: string[] = [];
    for (const batch of batchWrites(writes)) refused.push(...(await store.commit({ writes: batch, arms })));
    left = refused;
  }
}
