import { getHeapStatistics } from 'node:v8';
import { createContext, Script } from 'node:vm';
import { Injectable } from '@nestjs/common';
import { getErrorCode } from '@tocsin/common/errors/error-code';
import { gauge } from '@tocsin/common/metrics/metric-definition';
import { type MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';
import type { Clock } from '@tocsin/common/time/clock';
import { runInSlices, SLICE_MS, type Sliced } from '@tocsin/common/time/slices';

export interface QueryLimits {
  /** How long a query may run. The flag defaults to 2 minutes. */
  readonly timeoutMs: number;
  /** How many client queries may run at the same time; the rest wait. The flag defaults to 20. */
  readonly maxConcurrency: number;
}

/** A result together with how long it took to compute. */
export interface Timed<Result> {
  readonly result: Result;
  readonly durationMs: number;
}

/**
 * A function that starts work for a client. The work may be killed anywhere and restarted, so it must not change shared
 * state.
 */
export type Work<Result> = () => Sliced<Result>;

/** How long client work may run without yielding. */
const MAX_STEP_MS = 1_000;

/** Runs queries in slices, giving rule evaluations priority over client requests. */
@Injectable()
export class QueryRunner {
  private readonly turns = new Turns();
  private running = 0;
  private readonly waiting = new Set<() => void>();

  constructor(
    private readonly clock: Clock,
    readonly limits: QueryLimits,
    /**
     * Returns whether a query may be killed mid-step. False while samples are still being loaded from disk, because a
     * query can then trigger loading, and killing it would leave the store inconsistent.
     */
    private readonly mayInterrupt = () => true,
  ) {}

  /** The number of running and waiting queries of clients. */
  get active(): number {
    return this.running + this.waiting.size;
  }

  /** Runs the evaluations of a rule group one after the other. The query timeout applies to each one separately. */
  runForRules<Result>(
    evaluations: Iterable<Sliced<Result>>,
    signal: AbortSignal,
  ): Promise<readonly Timed<Result | StoppedEvaluation>[]> {
    const { clock, limits, turns } = this;
    const all = function* (): Sliced<readonly Timed<Result | StoppedEvaluation>[]> {
      const results: Timed<Result | StoppedEvaluation>[] = [];
      for (const evaluation of evaluations) {
        const startMs = clock.nowMs();
        const result = yield* stoppable(evaluation, clock, startMs + limits.timeoutMs, signal);
        results.push({ result, durationMs: clock.nowMs() - startMs });
        yield;
      }
      return results;
    };
    return runInSlices(all(), { nowMs: () => clock.nowMs(), pause: () => turns.wait(true) });
  }

  /** Runs client work other than PromQL, such as a series search. As in Prometheus, it doesn't queue behind queries. */
  runSearch<Result>(work: Work<Result>, signal: AbortSignal): Promise<Result | StoppedEvaluation> {
    return this.runUntil(this.clock.nowMs() + this.limits.timeoutMs, work, signal);
  }

  /** Runs a client's query once a slot is free. `timeoutMs` is the client's own timeout, or null if it set none. */
  async run<Result>(
    work: Work<Result>,
    timeoutMs: number | null,
    signal: AbortSignal,
  ): Promise<Result | StoppedEvaluation> {
    const deadlineMs = this.clock.nowMs() + Math.min(timeoutMs ?? Infinity, this.limits.timeoutMs);
    while (this.running >= this.limits.maxConcurrency) {
      const stopped = checkStopped('query queue', this.clock, deadlineMs, signal);
      if (stopped !== null) return stopped;
      await this.untilFree(deadlineMs, signal);
    }
    this.running++;
    try {
      return await this.runUntil(deadlineMs, work, signal);
    } finally {
      this.running--;
      const [next] = this.waiting;
      next?.();
    }
  }

  private async runUntil<Result>(
    deadlineMs: number,
    work: Work<Result>,
    signal: AbortSignal,
  ): Promise<Result | StoppedEvaluation> {
    const pacing = { nowMs: () => this.clock.nowMs(), pause: () => this.turns.wait(false) };
    await pacing.pause();
    return runInSlices(stoppable(this.interruptible(work, deadlineMs), this.clock, deadlineMs, signal), pacing);
  }

  /**
   * Runs work slice by slice, and kills it if it doesn't yield in time or uses half of the free heap. We can't foresee
   * everything that is slow in a query, so V8 terminates it wherever it is.
   */
  private *interruptible<Result>(start: Work<Result>, deadlineMs: number): Sliced<Result | StoppedEvaluation> {
    let work = start();
    let limitMs = MAX_STEP_MS;
    const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
    const slice = (): IteratorResult<void, Result> => {
      for (const endMs = this.clock.nowMs() + SLICE_MS; ;) {
        const step = work.next();
        if (step.done === true || this.clock.nowMs() >= endMs) return step;
      }
    };
    while (getHeapStatistics().used_heap_size < (used + limit) / 2) {
      const before = process.threadCpuUsage();
      const leftMs = Math.max(1, Math.ceil(deadlineMs - this.clock.nowMs()));
      const step = within(this.mayInterrupt() ? Math.min(limitMs, leftMs) : undefined, slice);
      if (step?.done === true) return step.value;
      if (step === null) {
        if (leftMs <= limitMs)
          return { ok: false, reason: 'timeout', error: 'query timed out in expression evaluation' };
        const { user, system } = process.threadCpuUsage(before);
        if ((user + system) / 1_000 > MAX_STEP_MS / 2) return tooLarge('would keep rules waiting');
        // The work used little CPU time, so the machine is busy. Start over with a longer limit.
        [work, limitMs] = [start(), 2 * limitMs];
      }
      yield;
    }
    return tooLarge('needs too much memory');
  }

  /** Resolves when another query has ended, at the deadline, or when the signal is aborted. */
  private untilFree(deadlineMs: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        this.waiting.delete(end);
        timer.cancel();
        signal.removeEventListener('abort', end);
        resolve();
      };
      const timer = this.clock.setTimer(Math.max(0, deadlineMs - this.clock.nowMs()), end);
      signal.addEventListener('abort', end);
      this.waiting.add(end);
    });
  }
}

/** An evaluation that was not completed. */
interface StoppedEvaluation {
  readonly ok: false;
  readonly reason: 'canceled' | 'timeout' | 'execution';
  readonly error: string;
}

function tooLarge(why: string): StoppedEvaluation {
  return { ok: false, reason: 'execution', error: `the request ${why}: make it smaller or simpler` };
}

const context = createContext({});
const script = new Script('work()');

/** Runs `work`, and returns null if V8 terminated it after `timeout` ms. */
function within<Result>(timeout: number | undefined, work: () => Result): Result | null {
  try {
    return script.runInContext(Object.assign(context, { work }), { timeout }) as Result;
  } catch (error) {
    if (getErrorCode(error) === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return null;
    throw error;
  } finally {
    context['work'] = null;
  }
}

/** Wraps a synchronous function as `Work` that runs in a single step. */
export function oneStep<Result>(work: () => Result): Work<Result> {
  return function* () {
    return work();
  };
}

/** Ends an evaluation at its deadline (epoch ms), or when the signal is aborted. */
function* stoppable<Result>(
  evaluation: Sliced<Result>,
  clock: Clock,
  deadlineMs: number,
  signal: AbortSignal,
): Sliced<Result | StoppedEvaluation> {
  for (;;) {
    const stopped = checkStopped('expression evaluation', clock, deadlineMs, signal);
    if (stopped !== null) return stopped;
    const step = evaluation.next();
    if (step.done === true) return step.value;
    yield;
  }
}

/**
 * Returns the result for a canceled or timed-out evaluation, or null if it may continue. `phase` goes into the message.
 * Source: Prometheus's `promql/engine.go`.
 */
function checkStopped(phase: string, clock: Clock, deadlineMs: number, signal: AbortSignal): StoppedEvaluation | null {
  if (signal.aborted) return { ok: false, reason: 'canceled', error: `query was canceled in ${phase}` };
  if (clock.nowMs() < deadlineMs) return null;
  return { ok: false, reason: 'timeout', error: `query timed out in ${phase}` };
}

/**
 * A scheduler that runs one time slice of one query per event loop iteration, so that messages and timers are handled
 * promptly however many queries are running.
 */
class Turns {
  private readonly rules: (() => void)[] = [];
  private readonly others: (() => void)[] = [];
  private isScheduled = false;

  /** Resolves when it is this work's turn. Rules come before everything else. */
  wait(isRule: boolean): Promise<void> {
    return new Promise((resolve) => {
      (isRule ? this.rules : this.others).push(resolve);
      this.schedule();
    });
  }

  private schedule(): void {
    if (this.isScheduled || this.rules.length + this.others.length === 0) return;
    this.isScheduled = true;
    setImmediate(() => {
      this.isScheduled = false;
      (this.rules.shift() ?? this.others.shift())?.();
      this.schedule();
    });
  }
}

export const queryingMetrics = {
  active: gauge('prometheus_engine_queries', 'Client queries that are running or waiting.'),
  limit: gauge('prometheus_engine_queries_concurrent_max', 'Maximum number of concurrent client queries.'),
} as const;

/** Registers gauges for the runner's concurrency limit and its active queries, which are counted at each scrape. */
export function registerQueryingMetrics(registry: MetricsRegistry, runner: QueryRunner): void {
  const metrics = registerMetrics(registry, queryingMetrics);
  metrics.limit.set(runner.limits.maxConcurrency);
  registry.beforeScrape(() => metrics.active.set(runner.active));
}
