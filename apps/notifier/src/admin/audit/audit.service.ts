import { randomBytes } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import type { AuditEntries } from '@tocsin/api/access';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { createFailureLog, Log } from '@tocsin/common/log/log';
import { Clock, resultWithin, type Timer } from '@tocsin/common/time/clock';
import { type Actor, type AuditedChange, type AuditLog, logChange } from '@tocsin/http/server/access/audit-log';
import pLimit from 'p-limit';
import { StateConnection } from '../../storage/connection/state-connection';
import { toHistoryStart } from '../../storage/timeline/event-json';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import {
  type AuditQuery,
  AuditSearch,
  decodeBatches,
  getAuditKey,
  limitFields,
  toAuditEntry,
  toAuditEvent,
} from './audit-entry';
import { AuditStore } from './audit.store';

/** The command-line settings of the audit log. */
export abstract class AuditOptions {
  /** How long entries are kept, ms. Default: 400 days. Source: `--audit.retention`. */
  abstract readonly auditRetentionMs: number;
}

/** The maximum number of entries that wait for the store. Later ones are only logged. */
const MAX_WAITING = 50_000;
/** The maximum number of entries that a notifier can write again if Redis loses its data. */
const MAX_REMEMBERED = 10_000;
/** The maximum number of events that the store takes in one call. */
const MAX_BATCH = 256;
/** How long a response waits for a store that hangs. */
const WRITE_LIMIT_MS = 2_000;
const RETRY_DELAY_MS = 2_000;

/**
 * Stores each change before its response is sent. While the store fails, entries wait in memory. If Redis loses its
 * data, each notifier writes its own latest entries again.
 */
@Injectable()
export class AuditService implements AuditLog {
  private readonly waiting: TimelineEvent[] = [];
  /** The latest entries that this notifier has stored, oldest first. */
  private remembered: TimelineEvent[] = [];
  private mayHaveLostEntries = false;
  private writing: Promise<void> = Promise.resolve();
  private retry: Timer | null = null;
  private isStopped = false;
  private readonly failure;
  /** Every running search delays each turn of the event loop. */
  private readonly searchTurns = pLimit(2);

  constructor(
    private readonly options: AuditOptions,
    private readonly store: AuditStore,
    connection: StateConnection,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {
    this.failure = createFailureLog(log);
    connection.onSwitch((isShared) => {
      if (!isShared || this.remembered.length === 0) return;
      this.mayHaveLostEntries = true;
      void this.write();
    });
  }

  async record(actor: Actor, change: AuditedChange): Promise<void> {
    const limited = limitFields(actor, change);
    logChange(this.log, limited, limited);
    if (this.waiting.length >= MAX_WAITING) return;
    this.waiting.push(toAuditEvent(limited, this.clock.nowMs(), randomBytes(9).toString('base64url')));
    await resultWithin(this.clock, WRITE_LIMIT_MS, this.write());
  }

  /** Returns the matching entries, including those that wait on this notifier. Throws if the store is unavailable. */
  async list(query: AuditQuery, signal?: AbortSignal): Promise<AuditEntries> {
    const search = new AuditSearch(query);
    search.add(this.waiting.toReversed());
    await this.searchTurns(async () => {
      for await (const batches of this.store.batches({ fromMs: query.fromMs, toMs: query.toMs, signal })) {
        search.add(decodeBatches(batches));
        if (search.isCompleteAt(batches.at(-1)?.keptAtMs ?? Infinity)) break;
      }
    });
    // The store deletes old entries only in whole blocks.
    const retentionMs = this.options.auditRetentionMs;
    const kept = search.events.filter(({ atMs }) => atMs >= this.clock.nowMs() - retentionMs);
    const hasMore = kept.length > query.limit;
    const start = hasMore ? null : await this.store.readStart();
    const beginsAtMs = start && Math.max(start.atMs, this.clock.nowMs() - retentionMs);
    return {
      entries: kept.slice(0, query.limit).map(toAuditEntry),
      hasMore,
      retentionMs,
      ...toHistoryStart(beginsAtMs, query.fromMs),
    };
  }

  /** Makes a last attempt to store the waiting entries. */
  @OnStop('queues', 'audit log')
  async stop(): Promise<void> {
    this.isStopped = true;
    this.retry?.cancel();
    await this.write();
    const entries = this.waiting.length;
    if (entries > 0) this.log.error('Audit entries were not stored; only their log lines remain', { entries });
  }

  private write(): Promise<void> {
    this.writing = this.writing.then(() => this.writeWaiting());
    return this.writing;
  }

  private async writeWaiting(): Promise<void> {
    try {
      if (this.mayHaveLostEntries) await this.requeueLostEntries();
      while (this.waiting.length > 0) {
        const batch = this.waiting.slice(0, MAX_BATCH);
        await this.store.append(batch);
        this.waiting.splice(0, batch.length);
        this.remembered.push(...batch);
        this.remembered.splice(0, this.remembered.length - MAX_REMEMBERED);
        this.failure.recovered('The audit log can be written again');
      }
    } catch (error) {
      this.failure.failed('Cannot write the audit log; entries wait in memory', error);
      this.retry?.cancel();
      if (!this.isStopped) this.retry = this.clock.setTimer(RETRY_DELAY_MS, () => void this.write());
    }
  }

  /** Makes the remembered entries that the store no longer has wait again. Throws if the store is unavailable. */
  private async requeueLostEntries(): Promise<void> {
    const oldestMs = Math.min(...this.remembered.map(({ atMs }) => atMs));
    const lostByKey = new Map(this.remembered.map((event) => [getAuditKey(event), event]));
    for await (const batches of this.store.batches()) {
      for (const event of decodeBatches(batches)) lostByKey.delete(getAuditKey(event));
      if (lostByKey.size === 0 || batches.some(({ keptAtMs }) => keptAtMs < oldestMs)) break;
    }
    this.mayHaveLostEntries = false;
    this.remembered = this.remembered.filter((event) => !lostByKey.has(getAuditKey(event)));
    this.waiting.unshift(...lostByKey.values());
  }
}
