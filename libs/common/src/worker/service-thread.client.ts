import type { Worker } from 'node:worker_threads';
import { type Log, reasonOf } from '../log/log';
import type { Clock, Timer } from '../time/clock';
import { type Calls, type FromService, type Methods, Outbox, type ToService } from './messages.client';
import { startWorker } from './worker-thread.client';

export type CallResult<Value> =
  | { readonly kind: 'done'; readonly value: Value }
  /** The thread has ended, or starts again. */
  | { readonly kind: 'unavailable'; readonly reason: string };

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

interface Call {
  readonly resolve: (result: CallResult<unknown>) => void;
  readonly reject: (error: Error) => void;
}

/** A thread that serves calls for as long as the process runs. If it ends, it is started again. */
export class ServiceThread<Served extends Methods> {
  private worker: Worker | null = null;
  /** What the worker gets; null while it does not serve calls. */
  private outbox: Outbox<ToService> | null = null;
  private isStopping = false;
  private readonly calls = new Map<number, Call>();
  private lastCall = 0;
  private pauseMs = 0;
  private restart: Timer | null = null;

  constructor(private readonly options: ServiceThreadOptions) {}

  /** Resolves when the thread serves calls. Rejects if it cannot start. */
  start(): Promise<void> {
    return this.open();
  }

  /** Rejects if the method throws an error. Buffers of the input are handed over: do not use them any more. */
  call<Name extends keyof Served & string>(
    method: Name,
    input: Parameters<Served[Name]>[0],
    signal?: AbortSignal,
  ): Promise<CallResult<Awaited<ReturnType<Served[Name]>>>> {
    const { outbox } = this;
    if (outbox === null) return Promise.resolve({ kind: 'unavailable', reason: this.absence });
    const call = ++this.lastCall;
    const result = new Promise<CallResult<unknown>>((resolve, reject) => this.calls.set(call, { resolve, reject }));
    outbox.post({ kind: 'call', call, method, input, isCancelable: signal !== undefined }, input);
    const settled = signal === undefined ? result : this.cancelable(call, result, signal);
    return settled as Promise<CallResult<Awaited<ReturnType<Served[Name]>>>>;
  }

  /** Ends the thread after `last`, its last call. */
  async stop(last?: keyof Served & string): Promise<void> {
    this.isStopping = true;
    this.restart?.cancel();
    const { worker, options } = this;
    if (worker === null) return;
    if (last !== undefined && this.outbox !== null) {
      let limit: Timer | undefined;
      const overdue = new Promise<void>((resolve) => (limit = options.clock.setTimer(STOP_LIMIT_MS, resolve)));
      await Promise.race([this.call(last, undefined as never), overdue]).finally(() => limit?.cancel());
    }
    await worker.terminate();
  }

  private cancelable<T>(call: number, result: Promise<T>, signal: AbortSignal): Promise<T> {
    const cancel = (): void => this.outbox?.post({ kind: 'cancel', call });
    if (signal.aborted) cancel();
    signal.addEventListener('abort', cancel);
    return result.finally(() => signal.removeEventListener('abort', cancel));
  }

  private get absence(): string {
    return this.isStopping ? 'the server shuts down' : `the ${this.options.name} thread is starting again`;
  }

  private open(): Promise<void> {
    const { name, data, clock } = this.options;
    const startedAtMs = clock.nowMs();
    const worker = startWorker(name, { workerData: data() });
    this.worker = worker;
    return new Promise((resolve, reject) => {
      let reason = `the ${name} thread ended`;
      worker.on('message', (messages: readonly FromService[]) => {
        for (const message of messages) {
          if (message.kind !== 'started') this.receive(message);
          else {
            const outbox = new Outbox<ToService>(worker, ({ kind, call }, error) => {
              if (kind === 'call') this.settle(call, error as Error);
              else outbox.post({ kind: 'failed', call, reason: reasonOf(error) });
            });
            this.outbox = outbox;
            resolve();
          }
        }
      });
      worker.on('error', (error) => (reason = reasonOf(error)));
      worker.on('exit', () => {
        const wasReady = this.outbox !== null;
        this.worker = null;
        this.outbox = null;
        for (const { resolve: end } of this.calls.values()) end({ kind: 'unavailable', reason: this.absence });
        this.calls.clear();
        if (!wasReady) reject(new Error(reason));
        else if (!this.isStopping) this.crashed(reason, clock.nowMs() - startedAtMs);
      });
    });
  }

  private crashed(reason: string, ranMs: number): void {
    const { name, log, onCrash, onRestart, clock } = this.options;
    onCrash();
    this.pauseMs = ranMs >= STABLE_MS ? 0 : Math.min(Math.max(this.pauseMs * 2, MIN_PAUSE_MS), MAX_PAUSE_MS);
    log.error('Thread ended unexpectedly, starting it again', { thread: name, err: reason, waitMs: this.pauseMs });
    this.restart = clock.setTimer(this.pauseMs, () => {
      this.open().then(
        () => {
          log.info('Thread started again', { thread: name });
          onRestart();
        },
        (error: unknown) => {
          if (!this.isStopping) this.crashed(reasonOf(error), 0);
        },
      );
    });
  }

  private receive(message: Exclude<FromService, { kind: 'started' }>): void {
    if (message.kind === 'log') {
      const { name, log } = this.options;
      return log[message.level](message.message, { source: name, ...message.fields });
    }
    if (message.kind === 'ask') return void this.answer(message.call, message.name, message.args);
    this.settle(
      message.call,
      message.kind === 'done' ? { kind: 'done', value: message.value } : new Error(message.reason),
    );
  }

  private async answer(call: number, name: string, args: readonly unknown[]): Promise<void> {
    const { outbox } = this;
    try {
      const value = await this.options.calls?.[name]?.(...(args as never[]));
      outbox?.post({ kind: 'done', call, value });
    } catch (error) {
      outbox?.post({ kind: 'failed', call, reason: reasonOf(error) });
    }
  }

  private settle(number: number, result: CallResult<unknown> | Error): void {
    const call = this.calls.get(number);
    this.calls.delete(number);
    if (result instanceof Error) call?.reject(result);
    else call?.resolve(result);
  }
}
