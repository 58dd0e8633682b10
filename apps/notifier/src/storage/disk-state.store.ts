import { DiskDueQueue, type DiskDueQueueOptions } from '@tocsin/state/due-queue/disk-due-queue';
import { DiskAlertStore } from './alerts/disk-alert.store';
import { DiskNotificationLog } from './notifications/disk-notification-log.store';

/** The alerts, notification records, and queues of a single process. They share one store and its transactions. */
export interface DiskState {
  readonly alertStore: DiskAlertStore;
  readonly records: DiskNotificationLog;
  readonly flushQueue: DiskDueQueue;
  readonly deliveryQueue: DiskDueQueue;
}

/** Opens the state in `options.store`. `retentionMs` limits how long notification records are kept. */
export function openDiskState(options: Omit<DiskDueQueueOptions, 'queue'> & { retentionMs?: number }): DiskState {
  const flushQueue = new DiskDueQueue({ ...options, queue: 'groups' });
  const deliveryQueue = new DiskDueQueue({ ...options, queue: 'deliveries' });
  const alertStore = new DiskAlertStore(options.store, flushQueue, options.clock);
  const records = new DiskNotificationLog({
    ...options,
    flushQueue,
    deliveryQueue,
    position: () => alertStore.position,
  });
  return { alertStore, records, flushQueue, deliveryQueue };
}
