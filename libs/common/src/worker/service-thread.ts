import { callIsolated } from '../errors/isolate';
import type { Log } from '../log/log';
import { type Backoff, getBackoffMs } from '../time/backoff';
import { type Clock, resultWithin, type Timer } from '../time/clock';
import type { CallResult, Calls, Methods } from './channel';
import { Thread } from './worker-thread';

interface ServiceThreadOptions {
  /** The name of the worker's file, as passed to `getWorkerUrl`. */
  readonly name: string;
  /** Returns the plain data to start the thread with. Called again for each restart. */
  readonly data: () => unknown;
  /** The functions that the thread can call in the main thread. Defaults to none. */
  readonly calls?: Calls;
  /** The logger for restarts and for the thread's own log lines. */
  readonly log: Log;
  readonly clock: Clock;
  /** Called when the thread exits unexpectedly. */
  readonly onCrash: () => void;
  /** Called when the thread serves calls again after a crash. */
  readonly onRestart: () => void;
}

/** The delay before a restart. It doubles each time the thread crashes soon after starting. */
const RESTART_BACKOFF: Backoff = { firstMs: 1_000, maxMs: 60_000 };

/** A thread that ran at least this long is restarted immediately. */
const STABLE_MS = 60_000;

const STOP_LIMIT_MS = 15_000;

/** A worker thread that serves calls for as long as the process runs, and is restarted with backoff if it crashes. */
export class ServiceThread<Served extends Methods> {
  private thread: Thread | null = null;
  private isServing = false;
  private isStopping = false;
  private earlyCrashes = 0;
  private restart: Timer | null = null;

  constructor(private readonly options: ServiceThreadOptions) {}

  /** Resolves when the thread serves calls. Rejects if it cannot start. */
  async start(): Promise<void> {
    this.isServing = false;
    const { name, data, calls, log, clock } = this.options;
    const startedAtMs = clock.nowMs();
    const thread = (this.thread = new Thread(name, { workerData: data() }, log, () => this.absence));
    thread.handleCall = (asked, args) => calls?.[asked]?.(...args);
    const ended = thread.ended.then((error) => error ?? new Error(`the ${name} thread ended`));
    this.isServing = await thread.started;
    if (!this.isServing) throw await ended;
    void ended.then((error) => this.crashed(error, clock.nowMs() - startedAtMs));
  }

  /** Calls a method as `Channel.call` does. Resolves with `unavailable` while the thread isn't running. */
  call<Name extends keyof Served & string>(
    method: Name,
    input: Parameters<Served[Name]>[0],
    signal?: AbortSignal,
  ): Promise<CallResult<Awaited<ReturnType<Served[Name]>>>> {
    const { thread } = this;
    if (!this.isServing || thread === null || thread.hasEnded)
      return Promise.resolve({ kind: 'unavailable', reason: this.absence });
    return thread.channel.call(method, input, signal) as Promise<CallResult<Awaited<ReturnType<Served[Name]>>>>;
  }

  /** Terminates the thread. If `last` is given, first calls that method and waits up to 15 seconds for it. */
  async stop(last?: keyof Served & string): Promise<void> {
    this.isStopping = true;
    this.restart?.cancel();
    if (last !== undefined) await resultWithin(this.options.clock, STOP_LIMIT_MS, this.call(last, undefined as never));
    await this.thread?.worker.terminate();
  }

  private get absence(): string {
    return this.isStopping ? 'the server shuts down' : `the ${this.options.name} thread is starting again`;
  }

  private crashed(error: unknown, ranMs: number): void {
    if (this.isStopping) return;
    const { name, log, onCrash, onRestart, clock } = this.options;
    callIsolated(onCrash);
    this.earlyCrashes = ranMs >= STABLE_MS ? 0 : this.earlyCrashes + 1;
    const waitMs = getBackoffMs(this.earlyCrashes, RESTART_BACKOFF);
    log.error('Thread ended unexpectedly, starting it again', {
      thread: name,
      err: error,
      waitMs,
    });
    this.restart = clock.setTimer(waitMs, () => {
      this.start().then(
        () => {
          log.info('Thread started again', { thread: name });
          onRestart();
        },
        (failure: unknown) => this.crashed(failure, 0),
      );
    });
  }
}
