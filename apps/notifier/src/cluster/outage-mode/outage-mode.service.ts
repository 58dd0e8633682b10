import { Injectable } from '@nestjs/common';
import { clamp } from '@tocsin/common/order';
import { Clock, resultWithin, sleep } from '@tocsin/common/time/clock';
import { IGNORE_FAILURES, PeriodicTask } from '@tocsin/common/time/periodic-task';
import { GracePeriod } from '@tocsin/state/redis/grace-period';
import type { LuaPrecondition } from '@tocsin/state/redis/lua-command.loader';
import type { StateStatus } from '../../storage/connection/state-status';
import { LocalStateService } from './local-state.service';
import type { LocalState } from './local-state.store';
import { MergeBackService } from './merge-back.service';
import { OutageReportService } from './outage-report.service';
import { SharedDataSet } from './shared-data-set';
import {
  hasLostData,
  type KnownRedis,
  getKnownRedis,
  planNextStep,
  applyCheck,
  type RedisCheck,
  type StartingPhase,
  type StatePhase,
} from './state-phase';
import { SwitchedState } from './switched-state.store';

/** The interval between health checks of Redis. The fast one applies while the notifier is switching states. */
const CHECK_INTERVAL_MS = 1_000;
const FAST_CHECK_INTERVAL_MS = 200;
/** Timeout of a check, ms. It gets shorter as the end of the grace period approaches. */
const MIN_CHECK_TIMEOUT_MS = 500;
const MAX_CHECK_TIMEOUT_MS = 2_000;
/** Pause after a failed attempt to merge the local state, ms. */
const RETRY_MS = 5_000;
/**
 * How long to hold back flushes and deliveries on an empty Redis or after outage mode. The pause lets the other
 * notifiers first restore lost data, or record the notifications that they sent during the outage.
 */
const MERGE_PAUSE_MS = 2_000;
/**
 * How long to hold back flushes and deliveries after Redis stopped responding. Another notifier may have just sent a
 * notification and needs time to reconnect and record it; otherwise, this notifier would send it again.
 */
const RECORD_PAUSE_MS = 4_000;
/** Reading the shared state fails if it makes no progress for this long. */
const READ_STALL_MS = 30_000;
/** How often the restore lock is renewed. */
const RENEW_INTERVAL_MS = 3_000;

/**
 * A placeholder for the ID of the Redis data set ("epoch"). It never matches, so Redis rejects every Lua command until
 * this notifier has read the real ID.
 */
const NO_EPOCH = 'unknown';

export abstract class RedisStateOptions {
  /**
   * How long Redis may be unavailable before this notifier enters outage mode, ms. Default 30 000. Source:
   * `--redis.outage-grace`.
   */
  abstract readonly redisOutageGraceMs: number;
}

/**
 * Decides whether this notifier uses the shared state in Redis or, during an outage, a local copy (see `StatePhase`).
 *
 * Each Lua command carries the ID of the data set ("epoch") and the change stream position that this notifier expects,
 * and Redis rejects the command on a mismatch. The notifier therefore never acts on a Redis that has lost data, even
 * before a health check notices the loss.
 */
@Injectable()
export class OutageModeService {
  private state: StatePhase;
  private redis: Pick<StateStatus, 'isAvailable' | 'reachedAtMs' | 'replicaLag'> = {
    isAvailable: false,
    reachedAtMs: null,
    replicaLag: 0,
  };
  /**
   * The ID of the Redis data set ("epoch") that Lua commands require. During a merge, it is the ID of the merge's
   * target.
   */
  private expectedEpoch = NO_EPOCH;
  private readonly grace: GracePeriod;
  /** When Redis last passed a check before the grace period began, epoch ms. Null if it has never passed one. */
  private steadyAtMs: number | null = null;
  private readonly stopping = new AbortController();
  /** Ends the pause until the next check of Redis. */
  private pause = new AbortController();
  private running: Promise<void> = Promise.resolve();
  private readonly listeners: ((status: StateStatus) => void)[] = [];
  private resolveStarted: () => void = () => undefined;
  /** Resolves when there is a state to work on, shared or local. */
  readonly started = new Promise<void>((resolve) => (this.resolveStarted = resolve));

  constructor(
    private readonly options: RedisStateOptions,
    private readonly switched: SwitchedState,
    private readonly dataSet: SharedDataSet,
    private readonly localState: LocalStateService,
    private readonly merging: MergeBackService,
    private readonly report: OutageReportService,
    private readonly clock: Clock,
  ) {
    this.state = { phase: 'starting', sinceMs: clock.nowMs() };
    this.grace = new GracePeriod(options.redisOutageGraceMs);
    switched.stateSwitch.onRedisFailure(() => this.recordFailure());
  }

  /** Counts a failed command toward the grace period. A Redis that is nearly full still passes the small checks. */
  recordFailure(): void {
    this.grace.recordFailure(this.clock.nowMs());
  }

  /** Calls `listener` when the phase or the availability of Redis changes. */
  onChange(listener: (status: StateStatus) => void): void {
    this.listeners.push(listener);
  }

  start(): void {
    this.running = this.run();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    this.pause.abort();
    await this.running;
    this.switched.stateSwitch.stop();
  }

  status(): StateStatus {
    const { phase, sinceMs } = this.state;
    return { phase, sinceMs, ...this.redis, epoch: getKnownRedis(this.state)?.epoch ?? '' };
  }

  /** Returns the precondition that Redis checks before it runs a Lua command on the shared state. */
  getPrecondition(keys: { epoch: string; position: string }): LuaPrecondition {
    return {
      epochKey: keys.epoch,
      positionKey: keys.position,
      epoch: this.expectedEpoch,
      position: this.switched.shared.alertStore.position,
      onRejected: () => this.pause.abort(),
    };
  }

  private async run(): Promise<void> {
    while (!this.stopping.signal.aborted) {
      this.pause = new AbortController();
      const pauseMs = await this.checkOnce();
      if (!this.stopping.signal.aborted) await sleep(this.clock, pauseMs, this.pause.signal);
    }
  }

  /** Returns the time until the next check, ms. */
  private async checkOnce(): Promise<number> {
    const { position } = this.switched.shared.alertStore;
    const startedAtMs = this.clock.nowMs();
    const found = await this.checkRedis();
    const usable = this.grace.isRelapsing ? null : found;
    this.noteAvailability(usable, startedAtMs);
    if (this.stopping.signal.aborted) return 0;
    const hadLostData = hasLostData(this.state);
    this.state = applyCheck(this.state, { found, position });
    if (!hadLostData && hasLostData(this.state)) {
      this.report.logLostData(getKnownRedis(this.state)?.epoch, this.countAlerts());
    }
    try {
      return await this.takeStep(usable);
    } catch (error) {
      if (this.stopping.signal.aborted) return 0;
      this.report.logMergeFailure(error);
      return this.continueAfterFailure();
    }
  }

  /** Checks Redis, and updates the grace period. Returns null if the check failed. */
  private async checkRedis(): Promise<RedisCheck | null> {
    const { clock, grace } = this;
    const startedAtMs = clock.nowMs();
    // A short timeout could make a slow response look like a relapse, so it applies only while the checks are failing.
    const isWaiting = !this.redis.isAvailable && this.state.phase !== 'outage';
    const timeoutMs = clamp(isWaiting ? grace.leftMs : Infinity, MIN_CHECK_TIMEOUT_MS, MAX_CHECK_TIMEOUT_MS);
    const response = this.dataSet.check().catch(() => null);
    const found = await resultWithin(clock, timeoutMs, response);
    grace.recordCheck({ hasPassed: found !== null, startedAtMs, timeoutMs }, clock.nowMs());
    if (found !== null && (!grace.hasBegun || this.steadyAtMs === null)) this.steadyAtMs = startedAtMs;
    return found;
  }

  /** Returns whether the notifier has waited long enough for Redis to work, or to be loaded or restored. */
  private isGraceOver(): boolean {
    const { phase, sinceMs } = this.state;
    if (phase === 'shared') return this.grace.isOver;
    return this.grace.isRelapsing || this.clock.nowMs() - sinceMs >= this.options.redisOutageGraceMs;
  }

  private noteAvailability(found: RedisCheck | null, atMs: number): void {
    const isAvailable = found !== null;
    const hasChanged = this.redis.isAvailable !== isAvailable;
    const { position } = this.switched.shared.alertStore;
    this.redis = isAvailable
      ? { isAvailable, reachedAtMs: atMs, replicaLag: Math.max(0, found.position - position) }
      : { ...this.redis, isAvailable };
    if (!hasChanged) return;
    if (this.state.phase !== 'starting') this.report.recordAvailability(isAvailable, atMs);
    this.emitChange();
  }

  /** Acts on a check, and returns the time until the next one, ms. `found` is null if Redis is unavailable. */
  private async takeStep(found: RedisCheck | null): Promise<number> {
    const { dataSet, clock } = this;
    const { stateSwitch } = this.switched;
    const step = planNextStep(this.state, found, { restoring: dataSet.restoring, isGraceOver: this.isGraceOver() });
    switch (step.kind) {
      case 'stay':
        return CHECK_INTERVAL_MS;
      case 'wait':
        if (this.state.phase === 'shared') stateSwitch.pauseClaims(clock.nowMs() + RECORD_PAUSE_MS);
        break;
      case 'enter outage mode':
        await this.enterOutageMode();
        break;
      case 'start restoring':
        await this.startRestoring(step.known);
        return this.takeStep(found);
      case 'merge':
        await this.returnToShared(step.into, false);
        return CHECK_INTERVAL_MS;
      case 'restore':
        // Restart the change stream at the current time in microseconds. The stream gains less than one position per
        // microsecond, so this position is higher than any that was used before the data loss.
        if (await dataSet.take(step.into.epoch, clock.nowMs() * 1_000)) {
          await this.returnToShared(step.into, true);
          return CHECK_INTERVAL_MS;
        }
        await this.enterOutageModeAfterGrace();
        break;
    }
    return found === null && this.state.phase !== 'restoring' ? CHECK_INTERVAL_MS : FAST_CHECK_INTERVAL_MS;
  }

  /** Returns the time until the next check, ms. */
  private async continueAfterFailure(): Promise<number> {
    if (this.state.phase === 'outage') {
      this.switched.stateSwitch.resume();
      return RETRY_MS;
    }
    await this.enterOutageModeAfterGrace();
    return FAST_CHECK_INTERVAL_MS;
  }

  /** Enters outage mode once the grace period is over, so that a reachable but unusable Redis isn't retried forever. */
  private async enterOutageModeAfterGrace(): Promise<void> {
    if (this.state.phase !== 'outage' && this.isGraceOver()) await this.enterOutageMode();
  }

  private async enterOutageMode(): Promise<void> {
    const { clock } = this;
    const { stateSwitch } = this.switched;
    const local = this.state.phase === 'restoring' ? this.state.local : await this.switchToLocal();
    this.enter({
      phase: 'outage',
      sinceMs: clock.nowMs(),
      redis: getKnownRedis(this.state),
      local,
      lostData: hasLostData(this.state),
    });
    stateSwitch.pauseClaims(clock.nowMs());
    stateSwitch.resume();
    this.resolveStarted();
    this.report.logOutageMode(this.redis.reachedAtMs, this.countAlerts());
  }

  /** Switches from Redis to a local state, which is built from this notifier's in-memory copy of the shared state. */
  private async switchToLocal(): Promise<LocalState> {
    const { stateSwitch } = this.switched;
    stateSwitch.pause();
    const reachedAtMs = this.redis.reachedAtMs ?? this.clock.nowMs();
    const local = await this.localState.open(reachedAtMs, this.steadyAtMs ?? reachedAtMs);
    stateSwitch.switchTo(local.ports);
    return local;
  }

  /**
   * Saves this notifier's in-memory copy of the shared state as a local state, so that it can be written back to Redis.
   */
  private async startRestoring(redis: KnownRedis): Promise<void> {
    const local = await this.switchToLocal();
    this.enter({ phase: 'restoring', sinceMs: this.clock.nowMs(), redis, local });
  }

  /**
   * Merges the local state into Redis and switches back to it. With `lacksData`, the caller must hold the restore lock.
   */
  private async returnToShared(found: RedisCheck, lacksData: boolean): Promise<void> {
    const { dataSet, clock } = this;
    const { stateSwitch } = this.switched;
    this.expectedEpoch = lacksData ? dataSet.restoring : found.epoch;
    let newEpoch = found.epoch;
    if (lacksData) newEpoch = await this.restore();
    else await this.merge();
    this.expectedEpoch = newEpoch;

    const wasInOutageMode = this.state.phase === 'outage';
    const isNewRedis = lacksData && this.state.phase === 'starting';
    if (wasInOutageMode || isNewRedis) stateSwitch.pauseClaims(clock.nowMs() + MERGE_PAUSE_MS);
    const nowMs = clock.nowMs();
    this.redis = { ...this.redis, reachedAtMs: nowMs };
    stateSwitch.switchTo(this.switched.shared);
    const redis = { epoch: newEpoch, checks: found.checks };
    this.enter({ phase: 'shared', sinceMs: nowMs, redis, lostData: false });
    stateSwitch.resume();
    this.resolveStarted();
    this.report.logMergeRecovery();
  }

  /**
   * Writes this notifier's state to a Redis that lacks data, while renewing the restore lock. Returns the new ID of the
   * data set. Throws if another notifier has taken the lock.
   */
  private async restore(): Promise<string> {
    const { dataSet, clock } = this;
    const renewLock = async (): Promise<void> => void (await dataSet.take(dataSet.restoring, 0));
    const renewing = new PeriodicTask({
      clock,
      delayMs: () => RENEW_INTERVAL_MS,
      round: renewLock,
      report: IGNORE_FAILURES,
    });
    renewing.start();
    try {
      await this.merge();
      if (hasLostData(this.state)) await this.endOutage();
      const published = await dataSet.publish();
      if (published === null) throw new Error('another notifier is restoring Redis');
      return published;
    } finally {
      void renewing.stop();
    }
  }

  /**
   * Records a fresh heartbeat in Redis. The merge has already extended the alerts' end times by the outage; an old
   * heartbeat would look like downtime and extend them a second time.
   */
  private async endOutage(): Promise<void> {
    const { shared } = this.switched;
    const owner = this.dataSet.instance;
    const nowMs = this.clock.nowMs();
    await shared.liveness.acquireRestoreLock({ owner, nowMs, ttlMs: RENEW_INTERVAL_MS, doneTo: '' });
    await shared.liveness.recovered(owner, nowMs);
  }

  private async merge(): Promise<void> {
    // Outage mode continues during the read, which stalls if Redis fails again.
    await this.readShared();
    this.switched.stateSwitch.pause();
    if (this.state.phase !== 'restoring' && this.state.phase !== 'outage') return;
    const merged = await this.merging.mergeBack(this.state.local, hasLostData(this.state));
    this.report.logMerge(merged);
  }

  private async readShared(): Promise<void> {
    const { clock } = this;
    const done = new AbortController();
    const ended = AbortSignal.any([done.signal, this.stopping.signal]);
    let deadlineMs = clock.nowMs() + READ_STALL_MS;
    const failWhenStalled = async (): Promise<void> => {
      do await sleep(clock, Math.min(deadlineMs - clock.nowMs(), READ_STALL_MS), ended);
      while (!ended.aborted && clock.nowMs() < deadlineMs);
      if (!done.signal.aborted) throw new Error('reading the state from Redis has stalled');
    };
    const reading = this.dataSet.load(() => void (deadlineMs = clock.nowMs() + READ_STALL_MS));
    await Promise.race([reading, failWhenStalled()]).finally(() => done.abort());
  }

  private enter(state: Exclude<StatePhase, StartingPhase>): void {
    const isStart = this.state.phase === 'starting' && state.phase === 'shared';
    this.state = state;
    if (!isStart) this.report.recordPhase(state.phase, state.sinceMs);
    this.emitChange();
  }

  private emitChange(): void {
    for (const listener of this.listeners) listener(this.status());
  }

  private countAlerts(): number {
    return this.switched.stateSwitch.current.alertStore.alerts.size;
  }
}
