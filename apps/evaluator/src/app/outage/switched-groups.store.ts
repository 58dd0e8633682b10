import { type Log, createLoggedAttempt, createFailureLog } from '@tocsin/common/log/log';
import { type Clock, resultWithin } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { DiskDueQueue } from '@tocsin/state/due-queue/disk-due-queue';
import { LEASE_MS } from '@tocsin/state/due-queue/due-queue';
import { getLatestEvaluationTime, getSchedule } from '../../evaluation/scheduling/group-schedule';
import type { EvaluationQueue } from '../../state/evaluation-queue';
import type { RuleGroupsService } from '../../evaluation/system-alerts/rule-groups.service';
import { DiskRuleStateStore } from '../../state/disk-rule-state.store';
import { EVALUATION_PARTITION } from '../../state/evaluation-queue-names';
import { GroupStatesService } from '../../state/group-states.service';
import type { GroupChange, LoadedGroup, RuleStateStore, StoredGroup } from '../../state/rule-state.store';
import { mergeStates } from './merge-states';
import type { OutageDetector } from './outage-detector.task';

const COPY_INTERVAL_MS = 60_000;

/** How long to wait for summaries from Redis before using the local copy. */
const SUMMARIES_LIMIT_MS = 1_000;

/** The evaluation schedule and the stored states of rule groups. */
export interface GroupStores {
  readonly evaluations: EvaluationQueue;
  readonly states: RuleStateStore;
}

/**
 * Stores the due times and states of rule groups in Redis, and switches to memory during a Redis outage (ADR 6).
 *
 * Each group switches separately, when the scheduler sets its due time or locks it for evaluation. The group isn't
 * being evaluated at that moment, so no evaluation loads from one store and saves to the other.
 */
export class SwitchedGroups implements GroupStores {
  /** The in-memory stores. Outside of outage mode, they hold a periodic copy of the states in Redis. */
  private readonly local: GroupStores;
  /** The groups that use the in-memory stores, each with the time of its first evaluation there (null until then). */
  private readonly outageModeFromMs = new Map<string, number | null>();
  private copied: readonly string[] = [];
  private readonly copies: PeriodicTask;
  private readonly copyFailure;
  /** Logs a failed merge into Redis. The group is then evaluated in memory once more. */
  private readonly tryToReturn;

  constructor(
    /** The stores in Redis. */
    private readonly shared: GroupStores,
    private readonly mode: Pick<OutageDetector, 'isAvailable' | 'isInOutageMode'>,
    private readonly groups: Pick<RuleGroupsService, 'find'>,
    private readonly forOutageToleranceMs: number,
    private readonly clock: Clock,
    log: Log,
  ) {
    const store = new MemoryStore();
    this.local = {
      evaluations: new DiskDueQueue({ queue: 'evaluations', store, clock }),
      states: new DiskRuleStateStore(store, clock),
    };
    this.copies = new PeriodicTask({ clock, delayMs: () => COPY_INTERVAL_MS, round: () => this.copyAll() });
    this.copyFailure = createFailureLog(log);
    this.tryToReturn = createLoggedAttempt(
      log,
      'Merging the state of a rule group into Redis failed',
      'States of rule groups are merged into Redis again',
    );
  }

  start(): void {
    void this.copyAll();
    this.copies.start();
  }

  stop(): void {
    // Not awaited, because Redis may hang.
    void this.copies.stop();
  }

  readonly evaluations: EvaluationQueue = {
    arm: async (arms) => {
      await this.takeOverInOutageMode(arms.map(({ id }) => id));
      await this.ask(
        arms,
        ({ id }) => id,
        async ({ evaluations }, some) => (await evaluations.arm(some), []),
      );
    },
    claimMembers: async (partition, ids, leaseMs) => {
      await this.takeOverInOutageMode(ids);
      for (const id of ids)
        if (this.mode.isAvailable && this.outageModeFromMs.has(id))
          await this.tryToReturn(() => this.returnToRedis(id));
      return this.ask(ids, String, ({ evaluations }, some) => evaluations.claimMembers(partition, some, leaseMs));
    },
    dueTimes: async (partition, ids) => {
      await this.takeOverInOutageMode(ids);
      return this.ask(ids, String, ({ evaluations }, some) => evaluations.dueTimes(partition, some));
    },
    extend: async (claims, leaseMs) => {
      const lost = claims.map((claim) => this.getStores(claim.id).evaluations.extend([claim], leaseMs));
      return (await Promise.all(lost)).flat();
    },
    complete: async (completions) => {
      const results = completions.map((one) => this.getStores(one.claim.id).evaluations.complete([one]));
      return (await Promise.all(results)).flat();
    },
    bringForward: (partitions, latest, ids) =>
      this.getStores(ids?.[0] ?? '').evaluations.bringForward(partitions, latest, ids),
    members: (partition) => (this.mode.isInOutageMode ? this.local : this.shared).evaluations.members(partition),
  };

  readonly states: RuleStateStore = {
    load: async (groupId, knownTimeMs) => {
      if (this.outageModeFromMs.has(groupId) || this.mode.isInOutageMode) return this.loadLocal(groupId, knownTimeMs);
      const loaded = await this.available().states.load(groupId, knownTimeMs);
      return loaded.kind === 'missing' ? this.restoreFromCopy(groupId, knownTimeMs) : loaded;
    },
    summaries: async (groupIds) => {
      const { mode, shared, clock } = this;
      const reading = mode.isAvailable ? shared.states.summaries(groupIds).catch(() => null) : null;
      const read = reading && (await resultWithin(clock, SUMMARIES_LIMIT_MS, reading));
      return read ?? this.local.states.summaries(groupIds);
    },
    save: (groupId, change) => {
      if (this.outageModeFromMs.get(groupId) === null) this.outageModeFromMs.set(groupId, change.evaluationTimeMs);
      return this.getStores(groupId).states.save(groupId, change);
    },
    remove: (groupId) => this.getStores(groupId).states.remove(groupId),
  };

  private getStores(groupId: string): GroupStores {
    return this.outageModeFromMs.has(groupId) ? this.local : this.shared;
  }

  /** Returns the Redis stores. Throws if Redis is unavailable, so that the caller doesn't hang waiting for it. */
  private available(): GroupStores {
    if (!this.mode.isAvailable) throw new Error('Redis is unavailable');
    return this.shared;
  }

  /**
   * Makes one call for the groups in memory and one for those in Redis. Returns the results in the order of `items`.
   */
  private async ask<Item, Result>(
    items: readonly Item[],
    getGroupId: (item: Item) => string,
    call: (stores: GroupStores, items: readonly Item[]) => Promise<readonly Result[]>,
  ): Promise<Result[]> {
    const isLocal = items.map((item) => this.outageModeFromMs.has(getGroupId(item)));
    const own = items.filter((_, at) => isLocal[at]);
    const others = items.filter((_, at) => !isLocal[at]);
    const local = (own.length > 0 ? await call(this.local, own) : []).values();
    const shared = (others.length > 0 ? await call(this.available(), others) : []).values();
    return isLocal.map((is) => (is ? local : shared).next().value as Result);
  }

  /** Moves groups to memory. They are due immediately, because their latest evaluation may have been missed. */
  private async takeOverInOutageMode(ids: readonly string[]): Promise<void> {
    const { mode, groups, clock } = this;
    if (!mode.isInOutageMode) return;
    const arms = ids
      .filter((id) => !this.outageModeFromMs.has(id))
      .map((id) => {
        this.outageModeFromMs.set(id, null);
        const group = groups.find(id);
        const dueMs = group ? getLatestEvaluationTime(getSchedule(group), clock.nowMs()) : clock.nowMs();
        return { partition: EVALUATION_PARTITION, id, dueMs, mode: 'set' } as const;
      });
    await this.local.evaluations.arm(arms);
  }

  private async loadLocal(groupId: string, knownTimeMs: number | null): Promise<LoadedGroup> {
    const { states } = this.local;
    const loaded = await states.load(groupId, knownTimeMs);
    if (loaded.kind === 'newer')
      return { ...loaded, group: { ...loaded.group, isCopy: !this.outageModeFromMs.get(groupId) } };
    // The caller has a newer state and will save all of it. Delete the in-memory copy, so that no stale rules remain.
    if (loaded.kind === 'missing' && this.outageModeFromMs.get(groupId) === null) await states.remove(groupId);
    return loaded;
  }

  /** Writes the local copy of a group back to Redis, in case Redis lost its data in a quick restart. */
  private async restoreFromCopy(groupId: string, knownTimeMs: number | null): Promise<LoadedGroup> {
    const copy = await this.loadLocal(groupId, knownTimeMs);
    if (copy.kind !== 'newer') return { kind: 'missing' };
    await this.shared.states.save(groupId, toGroupChange(copy.group));
    return copy;
  }

  /** Locks a group in Redis and merges its in-memory state into it. Does nothing if another evaluator has the lock. */
  private async returnToRedis(id: string): Promise<void> {
    const { shared, forOutageToleranceMs } = this;
    const partition = EVALUATION_PARTITION;
    const own = await new GroupStatesService(this.local.states).stored(id);
    const [nextMs] = await this.local.evaluations.dueTimes(partition, [id]);
    if (own !== null && nextMs != null) {
      await shared.evaluations.arm([{ partition, id, dueMs: own.evaluationTimeMs, mode: 'set' }]);
      const [result] = await shared.evaluations.claimMembers(partition, [id], LEASE_MS);
      if (result?.kind !== 'claimed') return;
      const states = new GroupStatesService(shared.states);
      const stored = await states.load(id);
      const outageModeFromMs = this.outageModeFromMs.get(id) ?? own.evaluationTimeMs;
      const merged = mergeStates(own, stored, { outageModeFromMs, forOutageToleranceMs });
      const ruleIds = [merged.alerts, merged.series, stored?.series].flatMap((rules) => [...(rules?.keys() ?? [])]);
      const saved = await states.save({ id }, merged, new Map(ruleIds.map((ruleId) => [ruleId, 'all'])), []);
      if (saved === 'outdated') return;
      await shared.evaluations.complete([{ claim: result.claim, unchanged: nextMs, changed: nextMs }]);
    }
    this.outageModeFromMs.delete(id);
  }

  /** Copies the states that have changed in Redis, one group after the other. */
  private async copyAll(): Promise<void> {
    const { shared, mode } = this;
    const { states } = this.local;
    if (!mode.isAvailable) return;
    try {
      const ids = await shared.evaluations.members(EVALUATION_PARTITION);
      const current = new Set(ids);
      for (const id of this.copied) if (!current.has(id) && !this.outageModeFromMs.has(id)) await states.remove(id);
      this.copied = ids;
      for (const id of ids) {
        if (this.copies.isStopped) return;
        const [known] = await states.summaries([id]);
        const loaded = await shared.states.load(id, known?.evaluationTimeMs ?? null);
        if (loaded.kind !== 'newer' || this.outageModeFromMs.has(id)) continue;
        await Promise.all([states.remove(id), states.save(id, toGroupChange(loaded.group))]);
      }
      this.copyFailure.recovered('States of rule groups are copied from Redis again');
    } catch (error) {
      if (!this.copies.isStopped)
        this.copyFailure.failed('States of rule groups could not be copied from Redis', error);
    }
  }
}

function toGroupChange({ evaluationTimeMs, summary, rules }: StoredGroup): GroupChange {
  return { evaluationTimeMs, summary, written: rules, removed: [] };
}
