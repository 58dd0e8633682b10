import { Injectable } from '@nestjs/common';
import type { WebhookRequest } from '@tocsin/api/receivers';
import { unique } from '@tocsin/common/collections';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { Clock, type Timer } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import type { SentRequest } from '../../receivers/integration';
import { NotificationLog } from '../../storage/notifications/notification-log';
import { RetentionOptions } from '../../storage/shared-rows/retention-options';
import type { RowWrite } from '../../storage/shared-rows/row-store';
import {
  type FailedRequest,
  FailedRequestStore,
  listSurplus,
  type NotificationKey,
  toFailedRequestId,
} from './failed-request';

/** The least time between two writes, so that a flood of failures adds little load to the storage. */
const WRITE_INTERVAL_MS = 1_000;

/**
 * Keeps the requests that webhooks didn't accept, for as long as their notifications are pending or failed. It writes
 * in the background, so no delivery waits for it or fails because of it (ADR 67).
 */
@Injectable()
export class FailedRequestsService {
  /** The rows for the next write. They have the same limit as the table. */
  private readonly unwrittenById = new Map<string, FailedRequest>();
  private readonly maintenance: PeriodicTask;
  /** The latest write. Null once the pause after it has ended. */
  private writing: Promise<void> | null = null;
  private pause: Timer | null = null;
  private isStopped = false;

  constructor(
    options: RetentionOptions,
    private readonly store: FailedRequestStore,
    private readonly records: NotificationLog,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {
    const round = (): void => {
      if (store.size > 0) this.writeSoon();
    };
    this.maintenance = new PeriodicTask({ clock, delayMs: () => options.maintenanceIntervalMs, round });
  }

  @OnStart('workers')
  start(): void {
    this.maintenance.start();
  }

  @OnStop('queues', 'failed requests')
  async stop(): Promise<void> {
    this.isStopped = true;
    await this.maintenance.stop();
    await this.writing;
    this.pause?.cancel();
    if (this.unwrittenById.size > 0) await this.write();
  }

  /** Returns the last request of a notification. Undefined if none has failed, or if it is no longer kept. */
  get(key: NotificationKey): WebhookRequest | undefined {
    const id = toFailedRequestId(key);
    return (this.unwrittenById.get(id) ?? this.store.get(id))?.request;
  }

  /** Keeps a request that has failed. Call it for each attempt, because any notifier may later give up on them. */
  keep(key: NotificationKey, sent: SentRequest): void {
    if (this.get(key)?.messageId === sent.messageId) return;
    const { unwrittenById } = this;
    unwrittenById.set(toFailedRequestId(key), { ...key, request: sent.redact(), changedAtMs: this.clock.nowMs() });
    for (const row of listSurplus([...unwrittenById.values()])) unwrittenById.delete(toFailedRequestId(row));
    this.writeSoon();
  }

  private writeSoon(): void {
    if (this.writing !== null || this.isStopped) return;
    this.writing = this.write().then(() => {
      this.pause = this.clock.setTimer(WRITE_INTERVAL_MS, () => {
        this.writing = null;
        if (this.unwrittenById.size > 0) this.writeSoon();
      });
    });
  }

  /** Stores the new rows, and deletes those that are obsolete or don't fit. If the storage fails, it drops the new rows. */
  private async write(): Promise<void> {
    const addedById = new Map(this.unwrittenById);
    try {
      const writes = await this.planWrites(addedById);
      // After a conflict with another notifier, the rows wait for the next write.
      if (writes.length > 0 && (await this.store.write(writes)) === 'conflict') return;
    } catch (error) {
      this.log.warn('Cannot store the bodies of failed webhook requests', { err: error });
    }
    for (const [id, row] of addedById) if (this.unwrittenById.get(id) === row) this.unwrittenById.delete(id);
  }

  private async planWrites(addedById: ReadonlyMap<string, FailedRequest>): Promise<RowWrite<FailedRequest>[]> {
    const others = [...this.store.values()].filter((row) => !addedById.has(toFailedRequestId(row)));
    const rows = [...others, ...addedById.values()];
    const { pending, listed } = await this.findCurrent(rows);
    const wanted = [...others.filter((row) => pending.has(row) || listed.has(row)), ...addedById.values()];
    const kept = new Set(wanted);
    for (const row of listSurplus(wanted, listed)) kept.delete(row);
    const writes: RowWrite<FailedRequest>[] = [];
    for (const row of rows) {
      const id = toFailedRequestId(row);
      if (!kept.has(row)) writes.push({ kind: 'delete', id });
      else if (addedById.has(id))
        writes.push({ kind: 'store', expectedVersion: this.store.get(id)?.version ?? 0, row });
    }
    return writes;
  }

  /** Returns the rows whose notifications are still pending, and those whose notifications are listed as failed. */
  private async findCurrent(rows: readonly FailedRequest[]): Promise<Record<'pending' | 'listed', Set<FailedRequest>>> {
    const { records } = await this.records.load(unique(rows.map(({ groupId }) => groupId)));
    const getRecord = ({ groupId, integration }: FailedRequest) => records.get(groupId)?.byIntegration.get(integration);
    return {
      pending: new Set(rows.filter((row) => getRecord(row)?.pending?.sequence === row.sequence)),
      listed: new Set(rows.filter((row) => getRecord(row)?.lastFailed?.sequence === row.sequence)),
    };
  }
}
