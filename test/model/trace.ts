import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { NO_BUILD } from '@tocsin/common/testing/no-build';
import type { Alert } from '@tocsin/labels/alert';
import type { ReplicatedRecord } from '@tocsin/notifier/cluster/replica/replicated-notification-log.store';
import { anAlert } from '@tocsin/notifier/app/testing/an-alert';
import type { NotifierConfig } from '@tocsin/notifier/config/notifier-config';
import { NotifierMetrics } from '@tocsin/notifier/dispatch/notifier.metrics';
import { randomFrom } from '../support/random';
import { ActualState } from './actual-state';
import { buildConfig, buildIntegrations, integrationKeys } from './build-config';
import { ModelNotifier } from './model-notifier';
import { CallersClock } from './ports';
import { Receivers } from './receivers';
import {
  type Action,
  ALERTS,
  BUSY_MS,
  type ClockJump,
  getQuietMs,
  QUIET_MS,
  type Scenario,
  START_MS,
} from './scenario';
import { settle } from './settle';
import { SharedState } from './shared-state';
import { StateObserver } from './state-observer';
import { MAX_PAUSE_MS, NO_FAULTS, SimulatedProcess, World } from './world';

const metrics = new NotifierMetrics(new MetricsRegistry(), NO_BUILD);

/** Timeout and retry interval of a sender, ms. */
const RESPONSE_TIMEOUT_MS = 3_000;
const TRY_AGAIN_MS = 500;
/** Minimum time between two outages of the shared state, ms. */
const REACHABLE_MS = 4_000;

/** Senders repeat their alerts at this interval after the clock was wrong. */
const REPEAT_MS = 15_000;

/** Runs a scenario: notifiers with a shared state, and all actions. */
export class Trace {
  readonly world: World;
  readonly shared: SharedState;
  readonly actual: ActualState;
  readonly receivers: Receivers;
  readonly observer: StateObserver;
  readonly notifiers: (ModelNotifier | null)[] = [];
  /** In the order of their times. */
  private readonly clock = new CallersClock();
  private readonly outside: SimulatedProcess;
  private readonly generations: number[] = [];
  private readonly isNew: boolean[];
  /** The previous configuration and the new one. They never change, so all notifiers share them. */
  private readonly configs: readonly [NotifierConfig, NotifierConfig];
  private sending: Promise<void> = Promise.resolve();
  private putting: Promise<void> = Promise.resolve();
  private poisoned = false;

  constructor(
    readonly scenario: Scenario,
    isVerbose: boolean,
  ) {
    this.world = new World(START_MS, START_MS, randomFrom(scenario.seed ^ 0x5eed), isVerbose);
    this.world.isSkewed = new Set(scenario.skewsMs).size > 1;
    this.outside = new SimulatedProcess(this.world, 'outside');
    this.clock.caller = this.outside;
    this.shared = new SharedState(this.clock);
    this.actual = new ActualState(scenario);
    this.receivers = new Receivers(this.world);
    this.observer = new StateObserver(scenario, this.world, this.shared, this.actual, this.receivers);
    this.isNew = scenario.skewsMs.map(() => false);
    this.configs = [buildConfig(scenario, false), buildConfig(scenario, true)];
    this.world.isDisturbed = () =>
      scenario.jump !== null || this.isOutageRecent() || this.world.nowMs < this.world.lostDataMs + REACHABLE_MS;
    this.world.onDisturbed = (process) => this.receivers.disturb(process);
    this.world.onCrash = (process) => this.restartLater(process);
    scenario.skewsMs.forEach((_, index) => this.start(index));
  }

  /** Runs all actions, then a quiet period. */
  async play(): Promise<void> {
    const { world, scenario } = this;
    await world.runUntil(START_MS);
    world.faults = scenario.faults;
    for (const action of scenario.actions) this.at(START_MS + action.atMs, () => this.act(action));
    if (scenario.jump !== null) this.jump(scenario.jump);
    await world.runUntil(START_MS + BUSY_MS);
    this.calm();
    await world.runUntil(world.nowMs + getQuietMs(scenario));
    if (this.poisoned) await world.runUntil(world.nowMs + QUIET_MS);
  }

  /** Resolves all alerts and waits until all work is done. */
  async end(): Promise<void> {
    const { world } = this;
    ALERTS.forEach((_, index) => this.actual.last(index) && this.send('resolve', [index]));
    await world.runUntil(world.nowMs + getQuietMs(this.scenario));
    if (this.poisoned) await world.runUntil(world.nowMs + QUIET_MS);
  }

  /** Stops all processes. */
  async close(): Promise<void> {
    this.world.onCrash = () => {};
    for (const notifier of this.notifiers) if (notifier !== null) this.world.crash(notifier.process);
    await settle();
  }

  /** Senders have clocks of their own, and repeat their alerts. */
  private jump({ atMs, forMs, byMs }: ClockJump): void {
    const { world } = this;
    const set = (aheadMs: number): void => {
      world.log(() => `the clock is ${aheadMs} ms ahead`);
      world.aheadMs = aheadMs;
    };
    const endMs = START_MS + atMs + forMs;
    this.at(START_MS + atMs, () => set(byMs));
    this.at(endMs, () => set(0));
    for (let sinceMs = 1_000; endMs + sinceMs < START_MS + BUSY_MS + QUIET_MS; sinceMs += REPEAT_MS) {
      this.at(endMs + sinceMs, () => this.repeat(ALERTS.map((_, index) => index)));
    }
  }

  private calm(): void {
    const { world, receivers } = this;
    world.log(() => 'no faults from here on');
    world.faults = NO_FAULTS;
    world.unavailableUntilMs = -Infinity;
    world.rejections.end();
    receivers.resetBehaviours();
    // A notifier with the old configuration would create groups that the others do not handle.
    if (!this.isNew.includes(true)) return;
    this.notifiers.forEach((notifier, index) => {
      if (notifier !== null && this.isNew[index] === false) this.rollAfterOutageMode(index);
    });
  }

  private at(atMs: number, run: () => void): void {
    this.world.addTimer(this.outside, atMs, run);
  }

  private start(index: number): void {
    const { world, scenario, shared } = this;
    const generation = (this.generations[index] ?? 0) + 1;
    this.generations[index] = generation;
    const process = new SimulatedProcess(world, `n${index}.${generation}`, scenario.skewsMs[index]);
    world.log(() => `${process.name} starts${this.isNew[index] ? ' on the new configuration' : ''}`);
    const notifier = new ModelNotifier({
      process,
      shared,
      config: this.configs[this.isNew[index] ? 1 : 0],
      integrations: buildIntegrations(scenario, (key, notification, signal) =>
        this.receivers.notify(process, key, notification, signal),
      ),
      metrics,
      notifiers: this.notifiers,
      notifierCount: scenario.skewsMs.length,
      clock: this.clock,
      onCall: this.observer.onCall,
      flushLoads: this.observer.flushLoads,
      onOutageModeChange: (isInOutageMode) => {
        process.isInOutageMode = isInOutageMode;
        if (isInOutageMode || world.inOutageMode.has(process)) world.lastOutageModeMs = world.nowMs;
        world.wasAnyInOutageMode ||= isInOutageMode;
        if (isInOutageMode) world.inOutageMode.add(process);
        else world.inOutageMode.delete(process);
        this.receivers.disturb(process);
      },
      onPoison: () => (this.poisoned = true),
    });
    this.notifiers[index] = notifier;
    void notifier.start();
  }

  private restartLater(process: SimulatedProcess): void {
    const index = this.notifiers.findIndex((notifier) => notifier?.process === process);
    this.notifiers[index] = null;
    this.at(this.world.nowMs + this.world.random.integer(0, 6_000), () => this.start(index));
  }

  private roll(index: number): void {
    this.isNew[index] = true;
    const notifier = this.notifiers[index];
    if (notifier) this.world.crash(notifier.process);
  }

  /** A notifier in outage mode may have the only copy of an alert, and this model's senders don't always repeat it. */
  private rollAfterOutageMode(index: number): void {
    if (!this.notifiers[index]?.process.isInOutageMode) return this.roll(index);
    this.at(this.world.nowMs + 1_000, () => this.rollAfterOutageMode(index));
  }

  private act(action: Action): void {
    const { world, actual } = this;
    switch (action.kind) {
      case 'fire':
        return this.send('fire', action.alerts, action.forMs, action.isOld);
      case 'resolve':
        return this.send('resolve', action.alerts);
      case 'resend':
        return this.repeat(action.alerts.filter((index) => actual.last(index)?.isTimeout === false));
      case 'silence':
        return this.silence(action.name, action.value, action.forMs);
      case 'unsilence': {
        const last = actual.silences.filter(({ endsAtMs }) => endsAtMs > world.nowMs).at(-1);
        if (last !== undefined)
          this.storeSilence(Object.assign(last, { endsAtMs: world.nowMs, endBegunStep: world.step }));
        return;
      }
      case 'receiver': {
        const keys = integrationKeys(this.scenario);
        return this.receivers.behave(keys[action.integration % keys.length] ?? '', action.behavior);
      }
      case 'outage':
        if (this.isOutageRecent()) return;
        world.log(() => `the shared state is unavailable for ${action.forMs} ms`);
        world.unavailableUntilMs = world.nowMs + action.forMs;
        return this.receivers.disturb(null);
      case 'rejection': {
        if (this.isOutageRecent()) return;
        const { forMs, kinds, share } = action;
        world.log(() => `${share} % of ${kinds} % of the commands are rejected for ${forMs} ms`);
        return world.rejections.begin({ untilMs: world.nowMs + forMs, kinds, share });
      }
      case 'empty':
        void this.loseData();
        return;
      case 'damage':
        void this.damageRecord(action.record);
        return;
      case 'kill': {
        const notifier = this.notifiers[action.notifier];
        return notifier && !notifier.process.isInOutageMode ? world.crash(notifier.process) : undefined;
      }
      case 'roll':
        return this.notifiers[action.notifier]?.process.isInOutageMode ? undefined : this.roll(action.notifier);
    }
  }

  private async loseData(): Promise<void> {
    const { world, shared, receivers, observer } = this;
    // One of these notifiers may restore the state. Then it repeats what it did not know.
    for (const record of await shared.records()) if (this.isNewToSome(record)) observer.forgotten(record, false);
    world.log(() => 'the shared state loses its data');
    shared.empty();
    world.lostDataMs = world.nowMs;
    receivers.forget();
    receivers.disturb(null);
  }

  /** Whether some notifiers do not know the last notification of this record yet. The one that sent it must know it. */
  private isNewToSome(record: ReplicatedRecord): boolean {
    const running = this.notifiers.filter((notifier) => notifier !== null);
    const unaware = running.filter(({ replica }) => replica.isNew(record));
    return unaware.length > 0 && unaware.length < running.length;
  }

  private async damageRecord(choice: number): Promise<void> {
    const corrupt = await this.shared.damageRecord(choice);
    if (corrupt === null) return;
    this.world.log(() => `the record of ${corrupt.integration} ${corrupt.groupId} is corrupt`);
    this.observer.corrupted(corrupt);
    // A notifier that does not know the last notification yet, or is in outage mode, may replace the record by its own.
    // Then the notification is repeated, or no one knows that its alerts are open.
    const isAnyInOutageMode = this.world.inOutageMode.size > 0;
    if (isAnyInOutageMode || this.isNewToSome(corrupt)) this.observer.forgotten(corrupt, true);
  }

  /** Two outages in a row would count as a longer one. */
  private isOutageRecent(): boolean {
    const { nowMs, unavailableUntilMs, rejections } = this.world;
    return nowMs < Math.max(unavailableUntilMs, rejections.untilMs) + REACHABLE_MS;
  }

  private silence(name: string, value: string, forMs: number): void {
    const startsAtMs = this.world.nowMs;
    const id = `silence ${this.actual.silences.length}`;
    const silence = {
      id,
      name,
      value,
      startsAtMs,
      endsAtMs: startsAtMs + forMs,
      ackedStep: null,
      endBegunStep: Infinity,
    };
    this.actual.silences.push(silence);
    this.storeSilence(silence);
  }

  private storeSilence(silence: ActualState['silences'][number]): void {
    const { id, name, value, startsAtMs, endsAtMs } = silence;
    const put = (notifier: ModelNotifier): Promise<boolean> =>
      notifier.putSilence({
        id,
        matcherSets: [[{ name, op: '=', value }]],
        startsAtMs,
        endsAtMs,
        updatedAtMs: notifier.process.nowMs(),
        createdBy: '',
        comment: '',
        annotations: {},
      });
    const begin = async (): Promise<void> => {
      await this.untilAccepted(() => `${id} is sent to`, put);
      silence.ackedStep ??= this.world.step;
      this.world.log(() => `${id} silences ${name}=${value} until ${(endsAtMs - START_MS) / 1_000}`);
    };
    this.putting = this.putting.then(begin);
  }

  /** Sends one message after the other and repeats each until it is accepted, as Prometheus does. */
  private send(kind: 'fire' | 'resolve', alerts: readonly number[], forMs = 0, isOld = false): void {
    const begin = async (): Promise<void> => {
      // The last message must also be the latest one by the clocks of all notifiers.
      const slackMs = this.scenario.isOutage ? 1 : 2 * Math.max(...this.scenario.skewsMs.map(Math.abs));
      await this.sleep(slackMs);
      const message = alerts.flatMap((index) => this.report(kind, index, forMs, isOld) ?? []);
      if (message.length > 0) await this.sendNow(kind, message, alerts);
    };
    this.sending = this.sending.then(begin);
  }

  private report(kind: 'fire' | 'resolve', index: number, forMs: number, isOld: boolean): Alert | null {
    const { actual, world } = this;
    const { nowMs } = world;
    const last = actual.last(index);
    const fires = actual.fires(index, nowMs);
    if (kind === 'resolve' && !fires) return null;
    const startsAtMs = fires && last ? last.startsAtMs : isOld && last === undefined ? nowMs - 60_000 : nowMs;
    const endsAtMs = kind === 'resolve' ? nowMs : Math.max(nowMs + forMs, fires && last ? last.endsAtMs : 0);
    actual.reports[index]?.push({
      startsAtMs,
      endsAtMs,
      begunStep: world.step,
      ackedStep: null,
      isTimeout: kind === 'fire',
    });
    return this.messageOf(index);
  }

  /** The latest report of an alert, as its sender posts it now. */
  private messageOf(index: number): Alert {
    const { startsAtMs = 0, endsAtMs = 0, isTimeout = false } = this.actual.last(index) ?? {};
    const { labels, fingerprint } = ALERTS[index] as (typeof ALERTS)[number];
    return anAlert(fingerprint, {
      labels,
      annotations: {},
      startsAtMs,
      endsAtMs,
      updatedAtMs: this.world.nowMs,
      generatorURL: '',
      timeout: isTimeout,
    });
  }

  private async sendNow(kind: string, message: readonly Alert[], alerts: readonly number[]): Promise<void> {
    const { world } = this;
    const names = alerts.map((index) => ALERTS[index]?.name).join(' ');
    const attempts = await this.untilAccepted(
      () => `${kind} ${names} is posted to`,
      (notifier) => notifier.post(message).then(() => true),
    );
    world.log(() => `${kind} ${names} is acknowledged`);
    for (const index of alerts) {
      const last = this.actual.last(index);
      if (last !== undefined) last.ackedStep ??= world.step;
    }
    if (attempts > 1) this.at(world.nowMs + MAX_PAUSE_MS, () => this.repeat(alerts));
  }

  /** A notifier that was paused may handle an old message after newer ones. So senders repeat the latest state, as Prometheus does. */
  private repeat(alerts: readonly number[]): void {
    const known = alerts.filter((index) => this.actual.last(index) !== undefined);
    const begin = (): Promise<void> =>
      this.sendNow(
        'repeated',
        known.map((index) => this.messageOf(index)),
        known,
      );
    this.sending = this.sending.then(begin);
  }

  /** Sends a request to random notifiers until one accepts it in time. Returns the number of attempts. */
  private async untilAccepted(what: () => string, ask: (notifier: ModelNotifier) => Promise<boolean>): Promise<number> {
    const { world } = this;
    for (let attempts = 1; ; attempts++) {
      const ready = this.notifiers.filter((notifier) => notifier?.isReady === true);
      if (ready.length > 0) {
        const notifier = world.random.pick(ready) as ModelNotifier;
        world.log(() => `${what()} ${notifier.process.name}`);
        const answer = await Promise.race([
          ask(notifier).catch(() => false),
          this.sleep(RESPONSE_TIMEOUT_MS).then(() => false),
        ]);
        if (answer) return attempts;
      }
      await this.sleep(TRY_AGAIN_MS);
    }
  }

  private sleep(ms: number): Promise<void> {
    if (ms === 0) return Promise.resolve();
    return new Promise((resolve) => this.at(this.world.nowMs + ms, resolve));
  }
}
