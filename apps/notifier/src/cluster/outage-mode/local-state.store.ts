import { chunk } from '@tocsin/common/collections';
import type { Clock } from '@tocsin/common/time/clock';
import type { Alert } from '@tocsin/labels/alert';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import type { DiskDueQueue } from '@tocsin/state/due-queue/disk-due-queue';
import type { AlertWrite, StoredAlert } from '../../storage/alerts/alert-store';
import type { DiskAlertStore } from '../../storage/alerts/disk-alert.store';
import { DiskLiveness } from '../../storage/alerts/liveness.store';
import { createSettleWrite } from '../../storage/alerts/plan-writes';
import { getRemainingLifetimeMs } from '../../storage/alerts/restore-lifetime';
import { openDiskState } from '../../storage/disk-state.store';
import type { DiskNotificationLog } from '../../storage/notifications/disk-notification-log.store';
import type { RecordWrite } from '../../storage/notifications/notification-log';
import { DiskRowStore } from '../../storage/shared-rows/disk-row.store';
import { type ChangedRows, trackChangedRows } from '../../storage/shared-rows/merge-rows.task';
import type { RememberedDueTimes } from './remembered-due-times';
import { type NotificationReplica, ReplicatedNotificationLog } from '../replica/replicated-notification-log.store';
import { type KnownGroups, openRows, type StatePorts } from '../ports/state-ports';

/** The in-memory state of a notifier in outage mode, with everything needed to merge it into the shared state. */
export interface LocalState {
  readonly ports: StatePorts;
  /** When the shared state was last available, epoch ms. */
  readonly reachedAtMs: number;
  /** When this state was opened, epoch ms. */
  readonly openedAtMs: number;
  /** The time of the last notification before this state was opened, epoch ms, by group ID and integration. */
  readonly lastKnownMs: ReadonlyMap<string, ReadonlyMap<string, number>>;
  /** The alerts whose timeout is suspended during the outage, by fingerprint. */
  readonly suspendedTimeouts: ReadonlyMap<string, SuspendedTimeout>;
  /** The fingerprints and IDs of everything that has changed since this state was opened. */
  readonly changed: {
    readonly alerts: ReadonlySet<string>;
    readonly groups: ReadonlySet<string>;
    readonly rows: ChangedRows;
  };
}

interface LocalStateOptions {
  readonly shared: StatePorts;
  readonly replica: NotificationReplica;
  readonly dueTimes: RememberedDueTimes;
  readonly groups: KnownGroups;
  /** When the shared state was last available, epoch ms. */
  readonly reachedAtMs: number;
  /**
   * When Redis last worked reliably, epoch ms. Refreshes may be missing from then on, even if it was briefly available
   * in between.
   */
  readonly steadyAtMs: number;
  readonly clock: Clock;
  /** Called with the number of notifications that were sent. */
  readonly onNotified: (count: number) => void;
}

/**
 * The first fencing token of the in-memory queues that are used in outage mode. Work that began in outage mode may
 * finish after the switch back to Redis, and Redis must not mistake its token for a valid one. Tokens in Redis start at
 * the time in microseconds, which is far lower than this value.
 */
const FIRST_TOKEN = 2 ** 52;

/** The number of items to copy before yielding to the event loop. */
const SLICE = 1_000;

/** A store that discards all writes, so that the SQLite adapters can be reused as purely in-memory ones. */
class DiscardingStore extends MemoryStore {
  protected override write(): void {}
}

/** Creates the state for outage mode from this notifier's in-memory copy of the state in Redis. */
export async function openLocalState(options: LocalStateOptions): Promise<LocalState> {
  const { shared, replica, reachedAtMs, clock, onNotified } = options;
  const openedAtMs = clock.nowMs();
  const store = new DiscardingStore();
  const {
    alertStore,
    records: log,
    flushQueue,
    deliveryQueue,
  } = openDiskState({ store, clock, numbersFrom: FIRST_TOKEN });
  const tables = openRows(shared.rows.kinds, (kind) => new DiskRowStore(kind, store, shared.rows.of(kind).values()));

  const suspendedTimeouts = await copyAlerts(alertStore, options);
  const lastKnownMs = lastNotifiedMs(replica);
  await copyRecords(log, replica);
  armGroups(flushQueue, options);

  const changed = {
    alerts: new Set<string>(),
    groups: new Set<string>(),
    rows: trackChangedRows(tables.rows, clock),
  };
  alertStore.onChange((changes) => changes.forEach(({ fingerprint }) => changed.alerts.add(fingerprint)));
  const replicatedLog = new ReplicatedNotificationLog(log, replica, (records, sent) => {
    for (const { groupId } of records) changed.groups.add(groupId);
    if (sent > 0) onNotified(sent);
  });
  const liveness = new DiskLiveness(store);
  const ports = { alertStore, ...tables, records: replicatedLog, flushQueue, deliveryQueue, liveness };
  return { ports, reachedAtMs, openedAtMs, lastKnownMs, suspendedTimeouts, changed };
}

function lastNotifiedMs(replica: NotificationReplica): LocalState['lastKnownMs'] {
  return new Map(
    [...replica.groups()].map(([groupId, records]) => [
      groupId,
      new Map([...records].map(([integration, { lastNotified }]) => [integration, lastNotified?.atMs ?? 0])),
    ]),
  );
}

/** Copies all alerts with their timeouts suspended, and returns what is needed to resume those timeouts. */
async function copyAlerts(
  alertStore: DiskAlertStore,
  { shared, steadyAtMs, clock }: LocalStateOptions,
): Promise<LocalState['suspendedTimeouts']> {
  const suspendedTimeouts = new Map<string, SuspendedTimeout>();
  const nowMs = clock.nowMs();
  const known = [...shared.alertStore.alerts.values()];
  for (const part of chunk(known, SLICE)) {
    const stores = part.map((alert): AlertWrite => {
      const copy = suspendTimeout(alert, steadyAtMs, nowMs);
      if (copy !== null) suspendedTimeouts.set(alert.fingerprint, copy.suspended);
      return { kind: 'store', expected: null, alert: copy?.alert ?? alert };
    });
    await alertStore.commit({ writes: stores, arms: [] });
    const settles = part.flatMap(({ fingerprint, settledIn }) => {
      const { version = 0, endsAtMs = 0 } = alertStore.alerts.get(fingerprint) ?? {};
      return settledIn.map((groupId) => createSettleWrite({ fingerprint, version, endsAtMs }, groupId));
    });
    if (settles.length > 0) await alertStore.commit({ writes: settles, arms: [] });
  }
  return suspendedTimeouts;
}

async function copyRecords(log: DiskNotificationLog, replica: NotificationReplica): Promise<void> {
  const writes = [...replica.groups()].map(([groupId, records]): RecordWrite => {
    const changes = [...records].map(([integration, record]) => ({ integration, expectedRevision: 0, record }));
    return { groupId, fence: null, changes, arms: [] };
  });
  for (const batch of chunk(writes, SLICE)) await log.write(batch);
}

/** Schedules each group at its last known flush time. `GroupTimersService` schedules the groups that have none. */
function armGroups(queue: DiskDueQueue, { dueTimes, groups, replica, clock }: LocalStateOptions): void {
  const nowMs = clock.nowMs();
  for (const id of groups.ids()) {
    const dueMs = replica.hasPending(id) ? nowMs : dueTimes.get(id);
    if (dueMs !== undefined) queue.armNow([{ partition: groups.partition, id, dueMs, mode: 'keep' }]);
  }
}

/** The end time of an alert whose timeout is suspended, epoch ms. */
export const SUSPENDED_END_MS = Date.UTC(2200, 0, 1);

/** How an alert would have ended if its timeout had not been suspended. */
interface SuspendedTimeout {
  /** The lifetime it had left, ms. */
  readonly leftMs: number;
  readonly timeout: boolean;
}

/**
 * Keeps an alert from timing out in outage mode, because its sender may be refreshing it only at another notifier.
 *
 * Returns a copy of the alert that ends far in the future, or null if the alert had already resolved at `steadyAtMs`,
 * before Redis began to fail. The copy is marked as ending by timeout, so the next message from the alert's sender
 * replaces that end time.
 */
function suspendTimeout(
  alert: StoredAlert,
  steadyAtMs: number,
  nowMs: number,
): { alert: Alert; suspended: SuspendedTimeout } | null {
  const leftMs = getRemainingLifetimeMs(alert, { sinceMs: steadyAtMs, noticedMs: nowMs + 1 });
  // The timeout of an unconfirmed alert notifies no one, and its group's resolved notification waits for it.
  if (leftMs === null || alert.isUnconfirmed) return null;
  const { timeout } = alert;
  return { alert: { ...alert, endsAtMs: SUSPENDED_END_MS, timeout: true }, suspended: { leftMs, timeout } };
}

/**
 * Gives an alert its remaining lifetime back when outage mode ends, unless its sender has set a new end time since.
 *
 * The placeholder end time can be later than `SUSPENDED_END_MS`, because `DowntimeRecoveryService` extends all alerts
 * if this process was paused.
 */
export function resumeTimeout(alert: StoredAlert, suspended: SuspendedTimeout | undefined, nowMs: number): StoredAlert {
  if (alert.endsAtMs < SUSPENDED_END_MS || suspended === undefined) return alert;
  return { ...alert, endsAtMs: nowMs + suspended.leftMs, timeout: suspended.timeout };
}
