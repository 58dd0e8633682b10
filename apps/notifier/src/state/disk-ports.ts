import { type Clock } from '@tocsin/common/time/clock';
import { type DiskStore } from '@tocsin/state/disk/disk-store.client';
import { DiskDueQueue } from '@tocsin/state/due-queue/disk-due-queue';
import { DiskAlertStore } from '../alerts/disk-alert.store';
import { DiskLiveness } from '../alerts/liveness.store';
import { DiskNotificationLog } from '../notifications/disk-notification-log.store';
import { DiskRowStore } from '../shared-rows/disk-row.store';
import type { AnyRowKind } from '../shared-rows/row-tables';
import { openRows } from './state-ports';

/** Opens the state in the storage directory of a single process. */
export function openDiskPorts(
  store: DiskStore,
  clock: Clock,
  recordRetentionMs: number,
  tables: readonly AnyRowKind[],
) {
  const flushQueue = new DiskDueQueue({ queue: 'groups', store, clock });
  const deliveryQueue = new DiskDueQueue({ queue: 'deliveries', store, clock });
  const alertStore = new DiskAlertStore(store, flushQueue, clock);
  return {
    alertStore,
    ...openRows(tables, (kind) => new DiskRowStore(kind, store)),
    records: new DiskNotificationLog({
      store,
      clock,
      flushQueue,
      deliveryQueue,
      position: () => alertStore.position,
      retentionMs: recordRetentionMs,
    }),
    flushQueue,
    deliveryQueue,
    liveness: new DiskLiveness(store),
  };
}
