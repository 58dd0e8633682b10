import { Injectable } from '@nestjs/common';
import { type Log, createFailureLog, describeError } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { hasPassed } from '@tocsin/common/time/set-back';
import { runToCompletion, runInSlices, type Sliced } from '@tocsin/common/time/slices';
import type { Labels } from '@tocsin/labels/label-set';
import type { MetricMetadata } from '@tocsin/series-store/metric-metadata';
import type { SeriesSink } from '@tocsin/series-store/series-sink';
import { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { MetricIndex } from './metric-index';
import { PushBudget } from './push-budget';
import {
  getGroupExpiryMs,
  groupId,
  type KnownPushedGroup,
  pickLaterGroup,
  toMetadataEntry,
  listGroupMetrics,
  type Push,
  type PushedGroup,
  checkGroupSize,
  applyPush,
  applyRejectedPush,
} from './pushed-group';
import { decodePushedGroup, encodePushedGroup } from './pushed-group-codec';
import type { GroupWriteResult, PushedGroupRow, PushedGroupStore } from './pushed-group.store';
import { findOrCreateSeries, GroupWriter, hasAll, type PushedSeries } from './pushed-series';

interface PushedGroupsOptions {
  /** Time between two samples of a pushed value, in milliseconds. */
  readonly intervalMs: number;
  /** How long groups are kept after their last push. Defaults to 0, which means forever. */
  readonly retentionMs?: number;
  /** The heap that all groups together may take. Defaults to no limit. */
  readonly maxBytes?: number;
  /** Returns the label value length limit; see `checkLabelLimits`. */
  readonly valueLimit?: () => number;
}

/**
 * The result of a push or deletion:
 *
 * - `inconsistent`: the metrics conflict with each other or with other groups.
 * - `series_limit`: the store has no room for the new series; existing series got their new values.
 * - `memory_limit`: the group doesn't fit into the memory for pushed groups, and keeps its old values.
 * - `not_stored`: the change may be lost on a restart, or had no effect at all.
 */
export type PushOutcome =
  | { readonly kind: 'accepted' | 'series_limit' }
  | { readonly kind: 'inconsistent' | 'memory_limit' | 'not_stored'; readonly reason: string };

/** The next state of a group (undefined to delete it), and the outcome to report for it. */
interface Change extends KnownPushedGroup {
  readonly outcome: PushOutcome;
}

/** The in-memory state of one stored group. */
interface Known extends KnownPushedGroup {
  readonly revision: number;
  readonly series: PushedSeries;
}

/** Interval at which changes of other instances are read, in milliseconds. */
const FOLLOW_MS = 1_000;

/** How many times to try a change that conflicts with other instances' changes to the same group. */
const MAX_ATTEMPTS = 100;

const SHORTAGE_LOG_MS = 5 * 60_000;

const ACCEPTED: PushOutcome = { kind: 'accepted' };
const FULL: PushOutcome = { kind: 'series_limit' };
const REMOVED: Change = { group: undefined, metrics: [], outcome: ACCEPTED };

/** Holds pushed metrics, and appends their values to the series store on each push and again at every interval. */
@Injectable()
export class PushedGroupsService {
  private readonly known = new Map<string, Known>();
  private readonly index = new MetricIndex();
  private readonly budget: PushBudget;
  private readonly writer: GroupWriter;
  /** The last queued change of each group that has changes in progress. */
  private readonly turns = new Map<string, Promise<unknown>>();
  /** Groups whose last push is in memory only, because the shared store was unavailable. */
  private readonly inMemoryOnly = new Set<string>();
  private readonly unreadable: UnreadableRows;
  private readonly failure;
  private readonly writes: PeriodicTask;
  private readonly reads: PeriodicTask;
  private shortageLoggedAtMs = -Infinity;
  private position: number | null = null;

  constructor(
    private readonly options: PushedGroupsOptions,
    private readonly store: PushedGroupStore,
    private readonly sink: SeriesSink,
    /** Receives the `TYPE` and `HELP` of pushed metrics. */
    private readonly metadata: Pick<MetricMetadata, 'add'>,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {
    this.budget = new PushBudget(this.maxBytes);
    this.writer = new GroupWriter(sink, log);
    this.unreadable = new UnreadableRows(log);
    this.failure = createFailureLog(log);
    const { intervalMs } = options;
    const report = { log, failed: 'Writing pushed metrics failed', recovered: 'Pushed metrics are written again' };
    this.writes = new PeriodicTask({ clock, delayMs: () => intervalMs, round: () => this.writeAll(), report });
    this.reads = new PeriodicTask({ clock, delayMs: () => FOLLOW_MS, round: () => this.follow() });
  }

  get groups(): PushedGroup[] {
    return Array.from(this.known.values(), ({ group }) => group).filter((group) => group !== undefined);
  }

  /** The heap that all groups together may take. */
  get maxBytes(): number {
    return this.options.maxBytes ?? Infinity;
  }

  get size(): number {
    return this.known.size;
  }

  get unreadableCount(): number {
    return this.unreadable.count;
  }

  /** Loads the groups. If their store is unavailable, this resolves without them, and loading is retried. */
  async start(): Promise<void> {
    await this.follow();
    this.writes.start();
    if (this.store.isShared || this.position === null) this.reads.start();
  }

  /** Stops the timers, and waits for changes in progress. */
  async stop(): Promise<void> {
    void this.writes.stop();
    // Not awaited: the store may be unavailable.
    void this.reads.stop();
    await Promise.allSettled(this.turns.values());
  }

  async push(push: Push): Promise<PushOutcome> {
    const nowMs = this.clock.nowMs();
    const id = groupId(push.labels);
    const outcome = await this.change(id, (known) => runInSlices(this.checkAndReserve(id, push, known?.group, nowMs)));
    // Undo the reservation, in case the group wasn't stored.
    if (outcome.kind !== 'accepted') this.budget.set(id, this.known.get(id)?.group);
    return outcome;
  }

  /** Checks a push, and reserves its memory right away, so that concurrent pushes can't exceed the budget together. */
  private *checkAndReserve(id: string, push: Push, before: PushedGroup | undefined, nowMs: number): Sliced<Change> {
    function* reject(outcome: PushOutcome): Sliced<Change> {
      const rejected = applyRejectedPush(before, push, nowMs);
      return { group: rejected, metrics: yield* listGroupMetrics(rejected), outcome };
    }
    function* rejectForSize(outcome: PushOutcome): Sliced<Change> {
      // Don't create a group just to record the rejection, because even an empty one may exceed the limit.
      return before === undefined ? { ...REMOVED, outcome } : yield* reject(outcome);
    }

    const group = applyPush(before, push, nowMs);
    const tooLarge = yield* checkGroupSize(group, this.options.valueLimit?.() ?? 0);
    if (tooLarge !== null) return yield* rejectForSize({ kind: 'inconsistent', reason: tooLarge });
    if (!this.budget.tryReserve(id, group)) return yield* rejectForSize(this.reportShortage(nowMs));
    const metrics = yield* listGroupMetrics(group);
    const conflict = yield* this.index.findConflict(before, group, metrics);
    if (conflict !== null) return yield* reject({ kind: 'inconsistent', reason: conflict });
    return { group, metrics, outcome: ACCEPTED };
  }

  /** Returns the outcome of a push that doesn't fit. Also logs it now and then, because scripts often ignore responses. */
  private reportShortage(nowMs: number): PushOutcome {
    const reason = this.budget.describeShortage();
    if (hasPassed(SHORTAGE_LOG_MS, this.shortageLoggedAtMs, nowMs)) {
      this.shortageLoggedAtMs = nowMs;
      this.log.error('Pushed metrics have used up their memory; pushes are rejected', { reason });
    }
    return { kind: 'memory_limit', reason };
  }

  /** Removes a group. It need not exist. */
  remove(labels: Labels): Promise<PushOutcome> {
    return this.change(groupId(labels), () => REMOVED);
  }

  async removeAll(): Promise<PushOutcome> {
    const outcomes = await Promise.all([...this.known.keys()].map((id) => this.change(id, () => REMOVED)));
    return outcomes.find(({ kind }) => kind !== 'accepted') ?? ACCEPTED;
  }

  /**
   * Queues a change to a pushed group. `decide` computes the new state, and runs again if another Tocsin instance
   * modified the group in the meantime.
   */
  private change(id: string, decide: (before: Known | undefined) => Change | Promise<Change>): Promise<PushOutcome> {
    return this.enqueue(id, async () => {
      for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
        const known = this.known.get(id);
        const { group, metrics, outcome } = await decide(known);
        const series = await runInSlices(findOrCreateSeries(metrics, this.sink));
        // Reject a new group if none of its series fit in the store. Otherwise nothing would limit the number of
        // groups.
        const isRejected = known === undefined && !series.isComplete && series.values.size === 0;
        if (isRejected) return outcome.kind === 'accepted' ? FULL : outcome;
        const result = await this.write(id, known?.revision ?? 0, group);
        if (result.kind === 'outdated') {
          this.adopt(id, result.stored);
          continue;
        }
        if (result.kind === 'written') {
          this.replace(id, group && { revision: result.revision, group, metrics, series });
          this.inMemoryOnly.delete(id);
        } else if (group && group !== known?.group && this.store.isShared) {
          // Redis is down, but rules are still evaluated. Keep the push in memory, or they would report the job as
          // dead.
          this.replace(id, { revision: known?.revision ?? 0, group, metrics, series });
          this.inMemoryOnly.add(id);
        }
        if (outcome.kind !== 'accepted') return outcome;
        if (result.problem !== null) return { kind: 'not_stored', reason: result.problem };
        return series.isComplete ? ACCEPTED : FULL;
      }
      return { kind: 'not_stored', reason: `other instances changed the group ${MAX_ATTEMPTS} times in a row` };
    });
  }

  private async write(
    id: string,
    revision: number,
    group: PushedGroup | undefined,
  ): Promise<GroupWriteResult | { readonly kind: 'failed'; readonly problem: string }> {
    try {
      return await this.store.write(id, revision, group ? encodePushedGroup(group) : null);
    } catch (error) {
      return { kind: 'failed', problem: describeError(error) };
    }
  }

  /** Runs `work` after all earlier work on the same group. */
  private enqueue<T>(id: string, work: () => Promise<T>): Promise<T> {
    const turn = (this.turns.get(id) ?? Promise.resolve()).then(work);
    const ended = turn
      .catch(() => undefined)
      .then(() => {
        if (this.turns.get(id) === ended) this.turns.delete(id);
      });
    this.turns.set(id, ended);
    return turn;
  }

  /** Replaces the in-memory group with its stored version. Null means that the group was deleted. */
  private adopt(id: string, stored: Omit<PushedGroupRow, 'id'> | null): void {
    const { text = null, revision = 0 } = stored ?? {};
    if (text === null) return this.replace(id, undefined);
    const group = this.unreadable.read('pushed-groups', id, () => decodePushedGroup(text)) ?? undefined;
    const metrics = runToCompletion(listGroupMetrics(group));
    const series = runToCompletion(findOrCreateSeries(metrics, this.sink));
    this.replace(id, { revision, group, metrics, series });
  }

  private replace(id: string, after: Known | undefined): void {
    const before = this.known.get(id);
    if (after) this.known.set(id, after);
    else this.known.delete(id);
    this.writer.replace(before?.series, after?.series, this.clock.nowMs());
    this.index.replace(before, after);
    this.budget.set(id, after?.group);
    this.watchEnd(id);
    for (const family of after?.group?.families.values() ?? []) {
      this.metadata.add(family.name, toMetadataEntry(family));
    }
  }

  /** Schedules the group's deletion if it expires before the next interval. */
  private watchEnd(id: string): void {
    const { clock } = this;
    const { intervalMs, retentionMs = 0 } = this.options;
    const leftMs = (known?: Known) =>
      known?.group ? getGroupExpiryMs(known.group, retentionMs) - clock.nowMs() : Infinity;
    const delayMs = leftMs(this.known.get(id));
    if (delayMs > intervalMs) return;
    clock.setTimer(Math.max(0, delayMs), () => {
      if (this.writes.isStopped || leftMs(this.known.get(id)) > 0) return;
      // Another instance may have received a push in the meantime, so check again.
      void this.change(id, (known) => (known && leftMs(known) > 0 ? { ...known, outcome: ACCEPTED } : REMOVED));
    });
  }

  private writeAll(): void {
    const { sink, clock } = this;
    const series: PushedSeries[] = [];
    for (const [id, known] of this.known) {
      const found = hasAll(sink, known.series)
        ? known.series
        : runToCompletion(findOrCreateSeries(known.metrics, sink));
      if (found !== known.series) this.known.set(id, { ...known, series: found });
      series.push(found);
      this.watchEnd(id);
    }
    this.writer.writeAll(series, clock.nowMs());
  }

  /** Applies the changes that other instances have made. */
  private async follow(): Promise<void> {
    try {
      const { kind, groups, position, unreadable = 0 } = await this.store.read(this.position);
      if (this.reads.isStopped) return;
      this.failure.recovered('Pushed groups can be read again');
      if (kind === 'lost') return await this.restore();
      if (this.inMemoryOnly.size > 0) return void (await this.storeAgain([...this.inMemoryOnly]));
      for (const group of groups) {
        // The revision of a corrupt row can be 0.
        if (group.revision > (this.known.get(group.id)?.revision ?? -1)) this.adopt(group.id, group);
      }
      this.unreadable.addLost(unreadable);
      if (kind === 'all') this.removeOthers(groups, position);
      this.position = position;
    } catch (error) {
      this.failure.failed('Pushed groups cannot be read', error);
    }
  }

  /** Drops in-memory groups that the store no longer has, except those written after the read at `position`. */
  private removeOthers(groups: readonly PushedGroupRow[], position: number): void {
    const stored = new Set(groups.map(({ id }) => id));
    for (const [id, { revision }] of this.known) {
      if (revision <= position && !stored.has(id)) this.replace(id, undefined);
    }
  }

  /** Stores all groups again after the store has lost its data. */
  private async restore(): Promise<void> {
    this.log.warn('The pushed groups in Redis were lost, they are stored again', { groups: this.known.size });
    for (const [id, known] of this.known) this.known.set(id, { ...known, revision: 0 });
    if (await this.storeAgain([...this.known.keys()])) this.position = null;
  }

  /** Writes these groups again, keeping the more recently pushed version of each. Returns whether all were stored. */
  private async storeAgain(ids: readonly string[]): Promise<boolean> {
    const changes = ids.map((id) => {
      const own = this.known.get(id)?.group;
      return this.change(id, (stored) => {
        const group = pickLaterGroup(own, stored?.group);
        return { group, metrics: runToCompletion(listGroupMetrics(group)), outcome: ACCEPTED };
      });
    });
    return (await Promise.all(changes)).every(({ kind }) => kind !== 'not_stored');
  }
}
