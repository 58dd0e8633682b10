import { callListeners } from '@tocsin/common/errors/isolate';
import { describeRedisProblem } from '@tocsin/common/errors/redis-unreachable';
import { type Clock, sleep, type Timer } from '@tocsin/common/time/clock';
import { isImplausiblyInFuture } from '@tocsin/common/time/set-back';
import { isPreconditionError } from '@tocsin/state/redis/lua-command.loader';
import { StateUnavailableError } from '../../storage/connection/state.errors';
import type { StatePorts } from '../ports/state-ports';

/** How long a read or write waits while access to the state is paused (for a merge) before it fails. */
const WAIT_LIMIT_MS = 10_000;

/**
 * The number of attempts, and the delay between them, for a command that Redis rejects because it has lost data. The
 * notifier may switch to its local state between attempts.
 */
const MAX_ATTEMPTS = 20;
const RETRY_MS = 100;

/**
 * Routes state operations either to the shared state in Redis or to the local state of outage mode.
 *
 * The switch is paused while the local state is merged into Redis, so that the data can't change: operations wait, and
 * no flush or delivery starts.
 */
export class StateSwitch {
  private isPaused = true;
  private claimsFromMs = 0;
  private switches = 0;
  private readonly waiting = new Set<(error: Error | null) => void>();
  private readonly listeners: ((before: StatePorts, after: StatePorts) => void)[] = [];
  private readonly failureListeners: (() => void)[] = [];

  /** The switch is paused until `resume` is called. */
  constructor(
    private ports: StatePorts,
    private readonly clock: Clock,
  ) {}

  /**
   * The state in use, shared or local. Use it for reads from memory, which don't have to wait while the switch is
   * paused.
   */
  get current(): StatePorts {
    return this.ports;
  }

  mayClaim(): boolean {
    const nowMs = this.clock.nowMs();
    return !this.isPaused && (nowMs >= this.claimsFromMs || isImplausiblyInFuture(this.claimsFromMs, nowMs));
  }

  /**
   * Returns when flushes and deliveries may start again after `pauseClaims`, epoch ms. Null if that time has passed.
   */
  getClaimPauseEndMs(): number | null {
    return this.claimsFromMs > this.clock.nowMs() ? this.claimsFromMs : null;
  }

  /** Keeps flushes and deliveries from starting until `untilMs` (epoch ms), which must be only a few seconds away. */
  pauseClaims(untilMs: number): void {
    this.claimsFromMs = untilMs;
  }

  /** Runs work on the state in use. Waits while the switch is paused, and throws if that takes too long. */
  async run<T>(work: (ports: StatePorts) => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      if (this.isPaused) await this.wait();
      try {
        return await work(this.ports);
      } catch (error) {
        const problem = describeRedisProblem(error);
        if (problem !== null) {
          callListeners(this.failureListeners);
          throw new StateUnavailableError(problem, { cause: error });
        }
        if (!isPreconditionError(error) || attempt === MAX_ATTEMPTS) throw error;
        await sleep(this.clock, RETRY_MS);
      }
    }
  }

  /**
   * Like `run`, but repeats the work if the state was switched while it ran, because the new state may lack its result.
   * `isRepeated` tells the work that it may already have taken effect.
   */
  async runDurably<T>(work: (ports: StatePorts, isRepeated: boolean) => Promise<T>): Promise<T> {
    for (let isRepeated = false; ; isRepeated = true) {
      const { switches } = this;
      const result = await this.run((ports) => work(ports, isRepeated));
      if (this.switches === switches) return result;
    }
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.endWaiting(null);
  }

  /** Rejects all waiting operations. */
  stop(): void {
    this.endWaiting(new StateUnavailableError('the notifier is shutting down'));
  }

  switchTo(ports: StatePorts): void {
    const before = this.ports;
    if (before === ports) return;
    this.ports = ports;
    this.switches++;
    callListeners(this.listeners, before, ports);
  }

  onSwitch(listener: (before: StatePorts, after: StatePorts) => void): void {
    this.listeners.push(listener);
  }

  /** Calls `listener` whenever an operation fails because of Redis. */
  onRedisFailure(listener: () => void): void {
    this.failureListeners.push(listener);
  }

  private wait(): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer: Timer = this.clock.setTimer(WAIT_LIMIT_MS, () =>
        end(new StateUnavailableError('the state is being restored')),
      );
      const end = (error: Error | null): void => {
        timer.cancel();
        this.waiting.delete(end);
        if (error === null) resolve();
        else reject(error);
      };
      this.waiting.add(end);
    });
  }

  private endWaiting(error: Error | null): void {
    for (const end of [...this.waiting]) end(error);
  }
}
