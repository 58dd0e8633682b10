import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { NO_BUILD } from '@tocsin/common/testing/no-build';
import type { NotifierConfig } from '@tocsin/notifier/config/notifier-config';
import { NotifierMetrics } from '@tocsin/notifier/dispatch/notifier.metrics';
import { IntegrationRegistry } from '@tocsin/notifier/receivers/configured.integration';
import type { Integration } from '@tocsin/notifier/receivers/integration';
import { LEASE_MS, POISON_INTERVAL_MS } from '@tocsin/state/due-queue/due-queue';
import { STEADY_MS } from '@tocsin/state/redis/grace-period';
import { randomFrom } from '../../support/random';
import { GRACE_MS } from '../connection';
import { type Flapping, isBrieflyUp } from '../flapping';
import { ModelNotifier } from '../model-notifier';
import type { Installation } from '../model-reloads';
import { CallersClock, type PortCall } from '../ports';
import { SharedState } from '../shared-state';
import { SimulatedProcess, World } from '../world';
import { NightLinks } from './links';
import { HOUR_MS, MINUTE_MS, SECOND_MS, type Span, START_MS } from './night';
import { NightTimeline } from './night-timeline';

/** A period in which notifiers may have done nothing: after crashes and errors, and until they enter outage mode. */
export interface Disturbance extends Span {
  /** Null if an event says it. */
  readonly what: string | null;
}

const NOTIFIERS = 2;
const metrics = new NotifierMetrics(new MetricsRegistry(), NO_BUILD);

/** A run with more flushes is in an endless loop. */
const MAX_FLUSHES = 5_000;
const RESPONSE_TIMEOUT_MS = 3 * SECOND_MS;
/** After a crash, another process starts within this time. */
const RESTART_MS = 6 * SECOND_MS;
/** Until other notifiers continue the work of one that crashed, or the same one after an error. */
const RECOVERY_MS = LEASE_MS + RESTART_MS + 2 * SECOND_MS;

/** Two notifiers, with their shared state and the faults that hit them. A subclass adds their receivers. */
export abstract class ModelCluster {
  readonly world: World;
  readonly clock = new CallersClock();
  readonly outside: SimulatedProcess;
  readonly shared: SharedState;
  readonly links: NightLinks;
  readonly timeline = new NightTimeline();
  readonly notifiers: (ModelNotifier | null)[] = Array.from({ length: NOTIFIERS }, () => null);
  private readonly installation: Installation = {
    usedConfigsByHash: new Map(),
    listRunningConfigs: () => this.notifiers.flatMap((notifier) => notifier?.active.config ?? []),
  };
  readonly disturbed: Disturbance[] = [];
  /** The names of the processes that are in outage mode and have never loaded the stored state. */
  readonly withoutState = new Set<string>();
  /** Until when no notifier starts, epoch ms. */
  private blackoutMs = -Infinity;
  private flushes = 0;
  private starts = 0;
  /** When polls can be postponed again, epoch ms. */
  private calmMs = -Infinity;

  constructor(
    seed: number,
    public config: NotifierConfig,
  ) {
    this.world = new World(START_MS, START_MS, randomFrom(seed ^ 0x5eed), false);
    const { world } = this;
    this.outside = new SimulatedProcess(world, 'outside');
    this.clock.caller = this.outside;
    this.shared = new SharedState(this.clock);
    this.links = new NightLinks(this.outside);
    world.maxIdleMs = HOUR_MS;
    world.isDisturbed = () => world.nowMs < this.calmMs;
    world.onDisturbed = ({ name, isAlive, pausedUntilMs }) => {
      const pausedMs = Math.max(0, pausedUntilMs - world.nowMs);
      const what = !isAlive ? 'crashes' : pausedMs > 0 ? 'is paused' : 'gets an error from Redis';
      // Errors during a Redis outage excuse no further delay. Otherwise, flapping could stop all pages unnoticed.
      if (isAlive && pausedMs === 0 && world.isUnavailable) return;
      this.disturb(pausedMs + RECOVERY_MS, `${name} ${what}`);
    };
    world.onCrash = ({ name }) => {
      const index = this.notifiers.findIndex((notifier) => notifier?.process.name === name);
      this.notifiers[index] = null;
      this.after(Math.max(0, this.blackoutMs - world.nowMs) + world.random.integer(0, RESTART_MS), () =>
        this.start(index),
      );
    };
  }

  /** Returns the integrations of a process that starts as the notifier with this index. */
  protected abstract createIntegrations(process: SimulatedProcess, index: number): Integration[];

  /** Called before each command to the shared state. */
  protected onPortCall?(call: PortCall): void;

  /** Whether the notifiers were stopped because they flushed endlessly. */
  get isLooping(): boolean {
    return this.flushes > MAX_FLUSHES;
  }

  startAll(): void {
    this.notifiers.forEach((_, index) => this.start(index));
  }

  /** Ends all notifiers for good. */
  stopAll(): void {
    this.world.onCrash = () => {};
    this.world.onDisturbed = () => {};
    this.crashAll();
  }

  /** Crashes all notifiers, and starts none for `forMs`. Does nothing during a Redis outage. */
  blackOut(forMs: number): void {
    const { world } = this;
    if (world.isUnavailable || this.notifiers.some((one) => one?.process.isInOutageMode)) return;
    this.blackoutMs = world.nowMs + forMs;
    this.disturb(forMs + RECOVERY_MS, 'all notifiers are down');
    this.crashAll();
  }

  /** With `flapping`, the outage includes the time for which Redis must work before the notifiers trust it again. */
  beginRedisOutage(forMs: number, flapping?: Flapping): void {
    const { world } = this;
    const fromMs = world.nowMs;
    world.unavailableUntilMs = fromMs + forMs - (flapping ? STEADY_MS : 0);
    world.isBrieflyUp = () => isBrieflyUp(flapping, world.nowMs - fromMs);
    this.disturb(Math.min(forMs, GRACE_MS) + RECOVERY_MS);
    this.calmMs = world.nowMs + forMs;
    this.after(forMs, () => this.disturb(RECOVERY_MS));
  }

  /** Keeps the simulation from postponing the notifiers' polls for this long. */
  keepPolling(forMs: number): void {
    this.calmMs = Math.max(this.calmMs, this.world.nowMs + forMs);
  }

  after(delayMs: number, run: () => void): void {
    this.world.addTimer(this.outside, this.world.nowMs + delayMs, run);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  disturb(forMs: number, what: string | null = null): void {
    const fromMs = this.world.nowMs - START_MS;
    this.disturbed.push({ fromMs, toMs: fromMs + forMs, what });
    this.keepPolling(forMs);
  }

  /** Asks all notifiers, until at least one responds in time. Returns whether all of them did. */
  async ask(question: (notifier: ModelNotifier) => Promise<boolean>): Promise<boolean> {
    for (;;) {
      const ready = this.notifiers.filter((notifier) => notifier?.isReady === true);
      const late = this.sleep(RESPONSE_TIMEOUT_MS).then(() => false);
      const answers = ready.map((notifier) => Promise.race([question(notifier!).catch(() => false), late]));
      const accepted = await Promise.all(answers);
      if (accepted.includes(true)) return !accepted.includes(false);
      await late;
    }
  }

  /** Asks each notifier to load this configuration, until it has. */
  reload(config: NotifierConfig): void {
    this.config = config;
    const reload = async (notifier: ModelNotifier): Promise<void> => {
      while (notifier.process.isAlive && !(await notifier.reload(this.config))) await this.sleep(SECOND_MS);
      await this.agreeOnIds();
    };
    for (const notifier of this.notifiers) if (notifier !== null) void reload(notifier);
  }

  /** Notifiers that start or reload at the same moment, with different pasts, can give a route different IDs. */
  private hasDifferentIds(): boolean {
    const configs = this.notifiers.flatMap((notifier) => notifier?.active.config ?? []);
    const current = configs.filter(({ hash }) => hash === this.config.hash);
    return new Set(current.map(({ routes }) => routes.partition)).size > 1;
  }

  /** Real notifiers compare their IDs every 15 seconds. */
  private async agreeOnIds(): Promise<void> {
    while (this.hasDifferentIds()) {
      await this.sleep(15 * SECOND_MS);
      for (const notifier of this.notifiers) void notifier?.useStoredIds();
    }
  }

  private start(index: number): void {
    const { world, shared, clock, config } = this;
    const process = new SimulatedProcess(world, `n${index}.${++this.starts}`);
    const notifier: ModelNotifier = new ModelNotifier({
      process,
      shared,
      config,
      integrations: new IntegrationRegistry(this.createIntegrations(process, index)),
      metrics,
      notifiers: this.notifiers,
      notifierCount: NOTIFIERS,
      timeline: this.timeline,
      clock,
      onCall: (call, hasReturned) => {
        if (!hasReturned) this.onPortCall?.(call);
      },
      actions: this.links,
      flushLoads: new WeakSet(),
      onOutageModeChange: (isInOutageMode) => {
        process.isInOutageMode = isInOutageMode;
        if (isInOutageMode && !notifier.isReady) this.withoutState.add(process.name);
        else this.withoutState.delete(process.name);
      },
      onPoison: () => this.disturb(POISON_INTERVAL_MS + RECOVERY_MS),
      onFlush: (groups) => {
        this.flushes += groups;
        if (this.flushes > MAX_FLUSHES) notifier.isReady = false;
      },
      installation: this.installation,
      retention: { intervalMs: 30 * MINUTE_MS, keptMs: 20 * MINUTE_MS },
    });
    this.notifiers[index] = notifier;
    void notifier.start().then(() => this.agreeOnIds());
  }

  private crashAll(): void {
    for (const notifier of this.notifiers) if (notifier !== null) this.world.crash(notifier.process);
  }
}
