import type { Clock } from '@tocsin/common/time/clock';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { DiskDueQueue } from '@tocsin/state/due-queue/disk-due-queue';
import { DiskAlertStore } from '../../storage/alerts/disk-alert.store';
import { DiskLiveness } from '../../storage/alerts/liveness.store';
import { DiskNotificationLog } from '../../storage/notifications/disk-notification-log.store';
import { DiskRowStore } from '../../storage/shared-rows/disk-row.store';
import type { AnyRowKind } from '../../storage/shared-rows/row-tables';
import { openRows, type StatePorts } from '../ports/state-ports';

/** A state in memory that takes the place of the shared one. */
export function diskPorts(clock: Clock, tables: readonly AnyRowKind[] = []): StatePorts {
  const store = new MemoryStore();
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
    }),
    flushQueue,
    deliveryQueue,
    liveness: new DiskLiveness(store),
  };
}
