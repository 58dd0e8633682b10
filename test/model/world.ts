import { type Clock, type Timer } from '@tocsin/common/time/clock';
import { type Random } from '../support/random';
import { CommandRejections } from './command-rejections';
import { settle } from './settle';

/** The shared state is unavailable. */
export class Unreachable extends Error {
  constructor(label: string) {
    super(`out of reach: ${label}`);
  }
}

/** The shared state does not allow a command, as Redis without a permission. */
export class Forbidden extends Error {
  constructor(label: string) {
    super(`NOPERM no permissions to run ${label}`);
  }
}

/** Probabilities of faults at an await, per 1 000. */
export interface FaultRates {
  readonly crash: number;
  readonly pause: number;
  readonly error: number;
  /** The shared state rejects a command. */
  readonly rejection: number;
  readonly delay: number;
}

export const NO_FAULTS: FaultRates = { crash: 0, pause: 0, error: 0, rejection: 0, delay: 0 };

/** Longest pause of a process, ms. */
export const MAX_PAUSE_MS = 12_000;

/** A process that waits at an await. */
interface Wait {
  readonly process: SimulatedProcess;
  readonly label: string;
  /** Earliest world time at which it continues. */
  readyAtMs: number;
  /** Whether it can continue. */
  readonly isReady: () => boolean;
  /** Possible faults: only `state` calls may fail; `quiet` ones have no faults except delays. */
  readonly kind: 'state' | 'send' | 'quiet';
  wasDelayed: boolean;
  readonly resume: () => void;
  readonly fail: (error: Error) => void;
}

/** Polling takes most of the time of a trace, so it waits while there is nothing to find. */
interface Poll {
  readonly plannedMs: number;
  /** World time before which there is nothing to find. */
  readonly nextWorkMs: () => number;
}

interface WorldTimer {
  readonly process: SimulatedProcess;
  dueMs: number;
  /** Null if it does not only look for work. */
  readonly poll: Poll | null;
  readonly run: () => void;
}

/**
 * Time, and the order of events. The seed alone decides which process continues next at which await, and which faults happen
 * there. Time moves only when no process can continue.
 */
export class World {
  faults: FaultRates = NO_FAULTS;
  /** The shared state is unavailable until this time. */
  unavailableUntilMs = -Infinity;
  /** Returns whether the shared state works for the moment, although `unavailableUntilMs` hasn't passed. */
  isBrieflyUp: () => boolean = () => false;
  readonly rejections: CommandRejections;
  /** When the shared state lost its data last. */
  lostDataMs = -Infinity;
  /** Called for faults that may cause a notification in flight to be repeated. */
  onDisturbed: (process: SimulatedProcess) => void = () => {};
  onCrash: (process: SimulatedProcess) => void = () => {};
  /** Something has happened that notifiers only notice by polling. */
  isDisturbed: () => boolean = () => true;
  /** How long polls can be postponed, ms. */
  maxIdleMs = 60_000;
  /** Number of events so far. It orders all events. */
  step = 0;
  readonly events: string[] = [];
  private waits: Wait[] = [];
  private timers: WorldTimer[] = [];
  /** Used by `pickNext` only. */
  private readonly ready: (Wait | WorldTimer)[] = [];

  constructor(
    public nowMs: number,
    private readonly startMs: number,
    readonly random: Random,
    private readonly isVerbose: boolean,
  ) {
    this.rejections = new CommandRejections(random);
  }

  /** Whether any process has been in outage mode. */
  wasAnyInOutageMode = false;
  /** When a process last entered or left outage mode. */
  lastOutageModeMs = -Infinity;
  /** Processes in outage mode. */
  readonly inOutageMode = new Set<SimulatedProcess>();

  /** How far the shared clock is ahead of the time of the world, ms. */
  aheadMs = 0;

  /** Clocks of processes differ. */
  isSkewed = false;

  get isUnavailable(): boolean {
    return this.nowMs < this.unavailableUntilMs && !this.isBrieflyUp();
  }

  /** Returns the error for a rejected command, or null if the command is allowed. */
  findRejection(process: SimulatedProcess, command: string): Forbidden | null {
    if (!this.chance(this.faults.rejection) && !this.rejections.isRejected(command, this.nowMs)) return null;
    this.log(() => `${process.name} is not allowed ${command}`);
    this.onDisturbed(process);
    process.onForbidden();
    return new Forbidden(command);
  }

  /** Adds a line to the events of a verbose trace. */
  log(line: () => string): void {
    if (this.isVerbose) this.events.push(`${((this.nowMs - this.startMs) / 1_000).toFixed(3).padStart(8)}  ${line()}`);
  }

  chance(ofThousand: number): boolean {
    return ofThousand > 0 && this.random.integer(1, 1_000) <= ofThousand;
  }

  /** Waits for its turn. */
  gate(
    process: SimulatedProcess,
    label: string,
    kind: Wait['kind'],
    isReady: () => boolean = () => true,
    readyAtMs = this.nowMs,
  ): Promise<void> {
    if (!process.isAlive) return new Promise(() => {});
    return new Promise((resume, fail) => {
      this.waits.push({ process, label, kind, isReady, readyAtMs, wasDelayed: false, resume, fail });
    });
  }

  addTimer(process: SimulatedProcess, dueMs: number, run: () => void, poll: Poll | null = null): Timer {
    const timer = { process, dueMs, poll, run };
    this.timers.push(timer);
    return { cancel: () => this.dropTimer(timer) };
  }

  crash(process: SimulatedProcess): void {
    this.log(() => `${process.name} is killed`);
    process.isAlive = false;
    this.inOutageMode.delete(process);
    this.waits = this.waits.filter((wait) => wait.process !== process);
    this.timers = this.timers.filter((timer) => timer.process !== process);
    this.onDisturbed(process);
    this.onCrash(process);
  }

  pause(process: SimulatedProcess, forMs: number): void {
    this.log(() => `${process.name} is paused for ${forMs} ms`);
    process.pausedUntilMs = this.nowMs + forMs;
    this.onDisturbed(process);
  }

  /** Runs all events up to this time. */
  async runUntil(untilMs: number): Promise<void> {
    await settle();
    for (;;) {
      const next = this.pickNext();
      if (next === null) {
        this.postponePolls();
        const nextMs = this.nextMs();
        if (nextMs > untilMs) break;
        // Polls that need not wait any longer may be overdue.
        this.nowMs = Math.max(this.nowMs, nextMs);
        continue;
      }
      this.step++;
      if ('run' in next) this.fire(next);
      else this.resumeWait(next);
      await settle();
    }
    this.nowMs = Math.max(this.nowMs, untilMs);
  }

  /** One of the processes that can continue, or of the timers that are due. Null if there is none. */
  private pickNext(): Wait | WorldTimer | null {
    const { ready } = this;
    ready.length = 0;
    for (const wait of this.waits) if (this.canRun(wait.process, wait.readyAtMs) && wait.isReady()) ready.push(wait);
    for (const timer of this.timers) if (this.canRun(timer.process, timer.dueMs)) ready.push(timer);
    return ready.length === 0 ? null : (ready[this.random.integer(0, ready.length - 1)] ?? null);
  }

  private postponePolls(): void {
    const isDisturbed = this.isDisturbed();
    for (const timer of this.timers) {
      const { process, poll } = timer;
      if (poll === null) continue;
      const { plannedMs, nextWorkMs } = poll;
      const mustRun = isDisturbed || process.isInOutageMode;
      timer.dueMs = mustRun ? plannedMs : Math.max(plannedMs, Math.min(nextWorkMs(), plannedMs + this.maxIdleMs));
    }
  }

  private canRun(process: SimulatedProcess, atMs: number): boolean {
    return atMs <= this.nowMs && process.pausedUntilMs <= this.nowMs;
  }

  private nextMs(): number {
    let nextMs = Infinity;
    for (const { process, readyAtMs, isReady } of this.waits) {
      const atMs = Math.max(readyAtMs, process.pausedUntilMs);
      if (atMs > this.nowMs && atMs < nextMs && isReady()) nextMs = atMs;
    }
    for (const { process, dueMs } of this.timers) nextMs = Math.min(nextMs, Math.max(dueMs, process.pausedUntilMs));
    return nextMs;
  }

  private fire(timer: WorldTimer): void {
    this.dropTimer(timer);
    timer.run();
  }

  private resumeWait(wait: Wait): void {
    const { process, label, kind } = wait;
    // Data known only to this process would be lost.
    const mayCrash = kind !== 'quiet' && !process.isInOutageMode;
    if (mayCrash && this.chance(this.faults.crash)) return this.crashAt(wait);
    if (kind !== 'quiet' && this.chance(this.faults.pause)) return this.pauseAt(wait);
    if (!wait.wasDelayed && this.chance(this.faults.delay)) {
      wait.wasDelayed = true;
      // Longer delays of claims and epoch checks would count as lost claims and outages.
      wait.readyAtMs =
        this.nowMs + this.random.integer(1, label.endsWith(' claim') || label === 'epoch' ? 1_000 : 6_000);
      this.log(() => `${process.name} waits long at ${label}`);
      return;
    }
    this.waits.splice(this.waits.indexOf(wait), 1);
    if (kind === 'state' && (this.isUnavailable || this.chance(this.faults.error))) {
      this.log(() => `${process.name} gets an error at ${label}`);
      this.onDisturbed(process);
      return wait.fail(new Unreachable(label));
    }
    wait.resume();
  }

  private crashAt({ process, label }: Wait): void {
    this.log(() => `at ${label}:`);
    this.crash(process);
  }

  private pauseAt({ process, label }: Wait): void {
    this.log(() => `at ${label}:`);
    this.pause(process, this.random.integer(500, MAX_PAUSE_MS));
  }

  private dropTimer(timer: WorldTimer): void {
    const at = this.timers.indexOf(timer);
    if (at >= 0) this.timers.splice(at, 1);
  }
}

/** Interval in which notifiers look for work and check the shared state, ms. */
const POLL_MS = 1_000;

/** A simulated process. It can be killed or paused, and its clock can be wrong. */
export class SimulatedProcess implements Clock {
  isAlive = true;
  /** Whether the process is in outage mode, or was until a moment ago. */
  isInOutageMode = false;
  pausedUntilMs = -Infinity;
  /** Called when the shared state rejects a command. */
  onForbidden: () => void = () => {};
  /** Whether it sends no commands to the shared state, because one was rejected. */
  isForbidden: () => boolean = () => false;

  constructor(
    readonly world: World,
    readonly name: string,
    readonly skewMs = 0,
  ) {}

  nowMs(): number {
    return this.world.nowMs + this.skewMs + this.world.aheadMs;
  }

  setTimer(delayMs: number, run: () => void): Timer {
    return this.addTimer(delayMs, run, null);
  }

  /** The clock for a part that looks for work every second. `nextWorkMs`: when there will be some, by this clock. */
  polling(nextWorkMs: () => number): Clock {
    return {
      nowMs: () => this.nowMs(),
      setTimer: (delayMs, run) => this.addTimer(delayMs, run, delayMs === POLL_MS ? nextWorkMs : null),
    };
  }

  private addTimer(delayMs: number, run: () => void, nextWorkMs: (() => number) | null): Timer {
    const { world, skewMs } = this;
    if (!this.isAlive) return { cancel: () => {} };
    const dueMs = world.nowMs + Math.max(0, Math.ceil(delayMs));
    const poll = nextWorkMs && { plannedMs: dueMs, nextWorkMs: () => nextWorkMs() - skewMs - world.aheadMs };
    return world.addTimer(this, dueMs, run, poll);
  }
}
