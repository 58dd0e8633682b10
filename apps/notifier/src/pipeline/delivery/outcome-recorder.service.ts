import { type Clock, sleep } from '@tocsin/common/time/clock';
import {
  type Claim,
  type DueQueue,
  LEASE_MS,
  type MemberRevision,
  type NextDue,
} from '@tocsin/state/due-queue/due-queue';
import type { AlertStore, AlertWrite } from '../../alerts/alert-store';
import { MAX_BATCH_WRITES, settleWrite } from '../../alerts/plan-writes';
import { reopenAlerts } from '../../alerts/reopen-alerts';
import type {
  LoadedRecords,
  NotificationLog,
  RecordWrite,
  RecordWriteResult,
} from '../../notifications/notification-log';
import {
  earliestExpiryMs,
  isNotifiedAsFiring,
  isStillDue,
  latestRecordExpiryMs,
  NO_RECORD,
  type NotificationRecord,
  type PendingNotification,
  recordExpiryMs,
} from '../../notifications/notification-record';
import { type ActiveConfig, integrationsFor } from '../active-config';
import { alertsToSettle } from './record-transitions';

const MAX_BATCH = 128;

/**
 * How long to retry storing an outcome while the state is unavailable. With default settings, the notifier has entered
 * outage mode by then and writes to memory.
 */
const RETRY_FOR_MS = 60_000;
const RETRY_INTERVAL_MS = 100;

/** Changes a notification record after an attempt. */
type RecordUpdate = (current: NotificationRecord) => NotificationRecord;

/** Stores the outcome of attempts in notification records, and completes the claims of the deliveries. */
export class OutcomeRecorder {
  private readonly writes: MicroBatch<RecordWrite, RecordWriteResult>;
  private isStopping = false;

  constructor(
    private readonly clock: Clock,
    private readonly alertStore: Pick<AlertStore, 'alerts' | 'commit' | 'reached'>,
    private readonly records: NotificationLog,
  ) {
    this.writes = new MicroBatch((items) => records.write(items), MAX_BATCH);
  }

  /** Stops retrying, for shutdown. Outcomes that can't be stored immediately are lost. */
  stopRetrying(): void {
    this.isStopping = true;
  }

  /**
   * Stores `next` and completes the claim. The write is rejected if the record has changed or another notifier holds
   * the claim. If `due` is null, the claim is neither checked nor completed.
   */
  tryWrite(
    claim: Claim,
    current: NotificationRecord,
    next: NotificationRecord,
    due: NextDue | null,
  ): Promise<RecordWriteResult> {
    const fence: RecordWrite['fence'] = due && { queue: 'deliveries', claim, next: due };
    const change = { integration: claim.partition, expectedRevision: current.revision, record: next };
    return this.writes.add({
      groupId: claim.id,
      fence,
      changes: next === current ? [] : [change],
      arms: [],
      keepsExpiry: true,
    });
  }

  /** Like `tryWrite`, but retries while the state is unavailable. */
  writeWithRetries(
    claim: Claim,
    current: NotificationRecord,
    next: NotificationRecord,
    due: NextDue,
  ): Promise<RecordWriteResult> {
    return this.retry(() => this.tryWrite(claim, current, next, due));
  }

  /**
   * Records that the receiver has accepted a notification, or may have. On a conflict, `update` is applied again to the
   * current record. Returns `lost` if another notifier holds the claim and so may have sent a duplicate.
   */
  recordAccepted(
    claim: Claim,
    record: NotificationRecord,
    sent: PendingNotification,
    update: RecordUpdate,
  ): Promise<'held' | 'lost'> {
    return this.retry(() => this.updateRecord(claim, record, sent, update));
  }

  /** Retries a write, because an outcome that isn't stored causes a duplicate or a missing notification. */
  private async retry<Result>(write: () => Promise<Result>): Promise<Result> {
    const untilMs = this.clock.nowMs() + RETRY_FOR_MS;
    for (;;) {
      try {
        return await write();
      } catch (error) {
        if (this.isStopping || this.clock.nowMs() >= untilMs) throw error;
        await sleep(this.clock, RETRY_INTERVAL_MS);
      }
    }
  }

  private async updateRecord(
    claim: Claim,
    record: NotificationRecord,
    sent: PendingNotification,
    update: RecordUpdate,
  ): Promise<'held' | 'lost'> {
    let isHeld = true;
    let current = record;
    for (;;) {
      const next = update(current);
      const nowMs = this.clock.nowMs();
      const due = { unchanged: next.pending === null ? null : nowMs, changed: nowMs };
      const result = await this.tryWrite(claim, current, next, isHeld ? due : null);
      if (result === 'written') {
        if (isHeld) return 'held';
        // Do this again, because the notifier may have entered or left outage mode since the first time.
        await this.unsettle(claim.id, sent);
        return 'lost';
      }
      if (result === 'lost') isHeld = false;
      let loaded: LoadedRecords;
      do loaded = await this.records.load([claim.id]);
      while (!isHeld && !(await this.alertStore.reached(loaded.position, LEASE_MS)));
      current = loaded.records.get(claim.id)?.get(claim.partition) ?? NO_RECORD;
      if (!isHeld) await this.unsettle(claim.id, sent);
    }
  }

  /**
   * Puts alerts that were sent as firing, and have resolved since, back into their group, so that the next flush sends
   * them as resolved.
   *
   * After this notifier lost the claim, another one may have removed the alerts from the group without knowing that
   * the receiver was notified. Call this before writing the record, or a crash in between would leave them removed.
   */
  private async unsettle(groupId: string, { alerts, group }: PendingNotification): Promise<void> {
    const nowMs = this.clock.nowMs();
    const firing = alerts.filter(isNotifiedAsFiring).map(({ fingerprint }) => fingerprint);
    const arm = { partition: group.partition, id: groupId, dueMs: nowMs, mode: 'earlier' as const };
    await reopenAlerts(this.alertStore, firing, nowMs, [arm]);
  }
}

type Records = ReadonlyMap<string, NotificationRecord>;
type Expiry = Parameters<NotificationLog['expire']>[0][number];

/**
 * Settles resolved alerts, which removes them from their group, once all of the group's integrations have been
 * notified. Removes the group when it is empty.
 */
export class SettleDeliveredService {
  private readonly loads = new MicroBatch<string, Records>(async (groupIds) => {
    const { records } = await this.records.load(groupIds);
    return groupIds.map((groupId) => records.get(groupId) ?? new Map<string, NotificationRecord>());
  }, MAX_BATCH);
  private readonly writes = new MicroBatch<AlertWrite, void>(async (writes) => {
    await this.alertStore.commit({ writes, arms: [] });
  }, MAX_BATCH_WRITES);
  private readonly expiries = new MicroBatch<Expiry, void>((groups) => this.records.expire(groups), MAX_BATCH);
  private readonly removals = new MicroBatch<MemberRevision, void>(
    (all) => this.flushQueue.removeUnchanged(all),
    MAX_BATCH,
  );

  constructor(
    private readonly active: Pick<ActiveConfig, 'config' | 'integrations' | 'groups'>,
    private readonly alertStore: Pick<AlertStore, 'commit'>,
    private readonly records: NotificationLog,
    private readonly flushQueue: Pick<DueQueue, 'removeUnchanged'>,
  ) {}

  /** Removes the notification's resolved alerts from the group if possible. Call it after recording the delivery. */
  async settle(groupId: string, delivered: PendingNotification, nowMs: number): Promise<void> {
    const { alerts, isGroupEmpty } = alertsToSettle(delivered);
    if (alerts.length === 0) return;
    const records = await this.loads.add(groupId);
    if (this.isAnyStillDue(records, delivered, alerts, nowMs)) return;
    await Promise.all(alerts.map((alert) => this.writes.add(settleWrite(alert, groupId))));
    if (!isGroupEmpty) return;

    const { partition, revision } = delivered.group;
    const { active } = this;
    const route = active.groups.group(groupId)?.route;
    // Redis may execute this late, when the group has new alerts. The records must outlive their next flush.
    const usualMs = route
      ? recordExpiryMs(nowMs, route)
      : latestRecordExpiryMs(nowMs, active.config.routes.byId.values());
    const expiresAtMs = Math.max(usualMs, earliestExpiryMs(nowMs, records.values()));
    await this.expiries.add({ groupId, expiresAtMs });
    // This comes last. As long as the group has a due time, the next flush repeats all of this after a crash.
    await this.removals.add({ partition, id: groupId, revision });
  }

  private isAnyStillDue(
    records: Records,
    delivered: PendingNotification,
    alerts: readonly { readonly fingerprint: string }[],
    nowMs: number,
  ): boolean {
    const fingerprints = new Set(alerts.map(({ fingerprint }) => fingerprint));
    const hasFiring = delivered.alerts.some(isNotifiedAsFiring);
    return integrationsFor(this.active, delivered.group.receiver, records, nowMs).some(({ key, sendResolved }) => {
      const record = records.get(key);
      // While other alerts fire, an integration without `send_resolved` is never told about these, so there is nothing to wait for.
      const awaited = hasFiring && !sendResolved ? new Set<string>() : fingerprints;
      return record !== undefined && isStillDue(record, awaited);
    });
  }
}

/** Combines calls made in the same turn of the event loop into one. */
export class MicroBatch<Item, Result> {
  private waiting: { item: Item; resolve: (result: Result) => void; reject: (error: unknown) => void }[] = [];

  /** `run` gets at most `max` items and returns a result for each, in the same order, or nothing. */
  constructor(
    private readonly run: (items: readonly Item[]) => Promise<readonly Result[] | void>,
    private readonly max: number,
  ) {}

  add(item: Item): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.waiting.push({ item, resolve, reject });
      if (this.waiting.length === 1) setImmediate(() => this.flush());
    });
  }

  private flush(): void {
    const all = this.waiting;
    this.waiting = [];
    for (let start = 0; start < all.length; start += this.max) {
      const batch = all.slice(start, start + this.max);
      this.run(batch.map(({ item }) => item)).then(
        (results) => batch.forEach(({ resolve }, index) => resolve(results?.[index] as Result)),
        (error: unknown) => batch.forEach(({ reject }) => reject(error)),
      );
    }
  }
}
