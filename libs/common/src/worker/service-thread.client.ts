import { type Log, reasonOf } from '../log/log';
import { type Clock, resultWithin, type Timer } from '../time/clock';
import type { CallResult, Calls, Methods } from './channel.client';
import { Thread } from './worker-thread.client';

export interface ServiceThreadOptions {
  /** See `workerFile`. */
  readonly name: string;
  /** Plain data for the start of the thread; called for each start. */
  readonly data: () => unknown;
  /** What the thread can ask the main thread for, by name: the opposite direction of `call`. Default: nothing. */
  readonly calls?: Calls;
  /** Also gets the lines of the thread. */
  readonly log: Log;
  readonly clock: Clock;
  /** Called when the thread has ended although nobody stopped it. */
  readonly onCrash: () => void;
  /** Called when it serves calls again after that. */
  readonly onRestart: () => void;
}

/** Time before another start, ms. It doubles with each start that fails soon. */
const MIN_PAUSE_MS = 1_000;
const MAX_PAUSE_MS = 60_000;

/** A thread that ran for this long, ms, is started again at once. */
const STABLE_MS = 60_000;

const STOP_LIMIT_MS = 15_000;

/** A thread that serves calls for as long as the process runs. If it ends, it is started again. */
export class ServiceThread<Served extends Methods> {
  private thread: Thread | null = null;
  private isServing = false;
  private isStopping = false;
  private pauseMs = 0;
  private restart: Timer | null = null;

  constructor(private readonly options: ServiceThreadOptions) {}

  /** Resolves when the thread serves calls. Rejects if it cannot start. */
  async start(): Promise<void> {
    this.isServing = false;
    const { name, data, calls, log, clock } = this.options;
    const startedAtMs = clock.nowMs();
    const thread = (this.thread = new Thread(name, { workerData: data() }, log, () => this.absence));
    thread.answer = (asked, args) => calls?.[asked]?.(...args);
    const ended = thread.ended.then((error) => error ?? new Error(`the ${name} thread ended`));
    this.isServing = await thread.started;
    if (!this.isServing) throw await ended;
    void ended.then((error) => this.crashed(error, clock.nowMs() - startedAtMs));
  }

  /** See `Channel.call`. */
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

  /** Ends the thread after `last`, its last call. */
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
    onCrash();
    this.pauseMs = ranMs >= STABLE_MS ? 0 : Math.min(Math.max(this.pauseMs * 2, MIN_PAUSE_MS), MAX_PAUSE_MS);
    log.error('Thread ended unexpectedly, starting it again', {
      thread: name,
      err: reasonOf(error),
      waitMs: this.pauseMs,
    });
    this.restart = clock.setTimer(this.pauseMs, () => {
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
