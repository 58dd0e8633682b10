import { Worker, type WorkerOptions } from 'node:worker_threads';
import { reasonOf } from '../log/log';
import type { Calls, FromService, Tasks, ToService } from './messages.client';
import { workerFile } from './worker-file';

export type TaskResult<Value> =
  | { readonly kind: 'done'; readonly value: Value }
  /** Too many tasks are waiting. */
  | { readonly kind: 'busy' }
  /** The task took too long or needed too much memory. */
  | { readonly kind: 'stopped'; readonly reason: string };

export interface WorkerLimits {
  /** Time for a task without its calls to the main thread, ms. */
  readonly deadlineMs: number;
  /** Default 16. */
  readonly maxWaiting?: number;
  /** Default 512. */
  readonly maxMemoryMib?: number;
}

interface Run {
  readonly message: ToService;
  readonly calls: Calls;
  readonly resolve: (result: TaskResult<unknown>) => void;
  readonly reject: (error: Error) => void;
}

/**
 * Runs tasks in another thread, one after another, so that none of them delays the main thread.
 *
 * The thread starts with the first task and then waits for more. A task that exceeds a limit ends with its thread; the
 * next one gets a new thread.
 */
export class WorkerThread<Served extends Tasks> {
  private worker: Worker | null = null;
  /** Whether the worker has loaded its code. That does not count towards the deadline. */
  private hasStarted = false;
  private readonly waiting: Run[] = [];
  private running: Run | null = null;
  private timer: NodeJS.Timeout | undefined;
  private isClosed = false;

  /** `name`: see `workerFile`. */
  constructor(
    private readonly name: string,
    private readonly limits: WorkerLimits,
  ) {}

  /** Rejects if the task throws an error. */
  run<Name extends keyof Served & string>(
    task: Name,
    input: Parameters<Served[Name]>[0],
    calls: Calls = {},
  ): Promise<TaskResult<Awaited<ReturnType<Served[Name]>>>> {
    if (this.isClosed || this.waiting.length >= (this.limits.maxWaiting ?? 16))
      return Promise.resolve({ kind: 'busy' });
    const result = new Promise<TaskResult<unknown>>((resolve, reject) => {
      this.waiting.push({
        message: { kind: 'call', call: 0, method: task, input, isCancelable: false },
        calls,
        resolve,
        reject,
      });
    });
    this.startNext();
    return result as Promise<TaskResult<Awaited<ReturnType<Served[Name]>>>>;
  }

  /** Stops the running task and refuses the waiting ones. */
  async close(): Promise<void> {
    this.isClosed = true;
    for (const { resolve } of this.waiting.splice(0)) resolve({ kind: 'busy' });
    await this.worker?.terminate();
  }

  private startNext(): void {
    if (this.running !== null) return;
    this.running = this.waiting.shift() ?? null;
    if (this.running === null) return;
    try {
      this.post(this.running.message);
    } catch (error) {
      // The input cannot be copied.
      this.end(error as Error);
    }
  }

  private post(message: ToService): void {
    this.worker ??= this.open();
    this.worker.postMessage([message]);
    if (this.hasStarted) this.startTimer();
  }

  private open(): Worker {
    const { maxMemoryMib = 512 } = this.limits;
    const worker = startWorker(this.name, { resourceLimits: { maxOldGenerationSizeMb: maxMemoryMib } });
    worker.unref();
    worker.on('message', (messages: readonly FromService[]) => messages.forEach((message) => this.receive(message)));
    worker.on('error', (error) => {
      const isMemory = 'code' in error && error.code === 'ERR_WORKER_OUT_OF_MEMORY';
      if (isMemory) this.running?.resolve({ kind: 'stopped', reason: `needs more than ${maxMemoryMib} MiB of memory` });
      else this.running?.reject(error);
    });
    worker.on('exit', () => {
      this.worker = null;
      this.hasStarted = false;
      this.end({ kind: 'stopped', reason: 'the server shuts down' });
    });
    return worker;
  }

  private receive(message: FromService): void {
    switch (message.kind) {
      case 'started':
        this.hasStarted = true;
        return this.running === null ? undefined : this.startTimer();
      case 'ask':
        return void this.answer(message.call, message.name, message.args);
      case 'done':
        return this.end({ kind: 'done', value: message.value });
      case 'failed':
        return this.end(new Error(message.reason));
    }
  }

  private async answer(call: number, name: string, args: readonly unknown[]): Promise<void> {
    const { running, worker } = this;
    clearTimeout(this.timer);
    const post = (message: ToService): void => {
      // The thread may have ended meanwhile.
      if (worker === this.worker) this.post(message);
    };
    try {
      post({ kind: 'done', call, value: await running?.calls[name]?.(...(args as never[])) });
    } catch (error) {
      // The call failed, or its result cannot be copied.
      post({ kind: 'failed', call, reason: reasonOf(error) });
    }
  }

  private startTimer(): void {
    const { deadlineMs } = this.limits;
    clearTimeout(this.timer);
    this.timer = setTimeout(() => {
      this.running?.resolve({ kind: 'stopped', reason: `takes longer than ${deadlineMs / 1000} s` });
      void this.worker?.terminate();
    }, deadlineMs);
  }

  /** Does nothing to a task that already has a result. */
  private end(result: TaskResult<unknown> | Error): void {
    clearTimeout(this.timer);
    if (result instanceof Error) this.running?.reject(result);
    else this.running?.resolve(result);
    this.running = null;
    this.startNext();
  }
}

/** `name`: see `workerFile`. */
export function startWorker(name: string, options: WorkerOptions = {}): Worker {
  return new Worker(workerFile(name), { name, execArgv: [], ...options });
}
