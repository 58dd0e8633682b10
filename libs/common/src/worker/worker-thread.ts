import { Worker, type WorkerOptions } from 'node:worker_threads';
import pLimit from 'p-limit';
import { type Log, type LogFields, type LogLevel, nullLog } from '../log/log';
import type { CallSite } from '../log/stack';
import { type Calls, Channel, type Tasks } from './channel';
import { getWorkerUrl } from './worker-file';

/** The result of `WorkerThread.run`. */
export type TaskResult<Value> =
  | { readonly kind: 'done'; readonly value: Value }
  /** Too many tasks are waiting. */
  | { readonly kind: 'busy' }
  /** The task took too long or needed too much memory. */
  | { readonly kind: 'stopped'; readonly reason: string };

export interface WorkerLimits {
  /** How long a task may run. Time spent in calls to the main thread doesn't count. */
  readonly deadlineMs: number;
  /** The most tasks that may be queued. Defaults to 16. */
  readonly maxWaiting?: number;
  /** The thread's heap limit. Defaults to 512. */
  readonly maxMemoryMib?: number;
}

/**
 * Runs tasks in another thread, one after another, so that none of them delays the main thread.
 *
 * The thread is started for the first task, and reused for later tasks. If a task exceeds the time or memory limit, the
 * thread is terminated, and the next task gets a new thread.
 */
export class WorkerThread<Served extends Tasks> {
  private thread: Thread | null = null;
  private readonly oneAtATime = pLimit(1);
  private isClosed = false;

  /** `name` identifies the worker's bundle; see `getWorkerUrl`. */
  constructor(
    private readonly name: string,
    private readonly limits: WorkerLimits,
  ) {}

  /** Rejects if the task throws an error. */
  async run<Name extends keyof Served & string>(
    task: Name,
    input: Parameters<Served[Name]>[0],
    calls: Calls = {},
  ): Promise<TaskResult<Awaited<ReturnType<Served[Name]>>>> {
    if (this.oneAtATime.pendingCount >= (this.limits.maxWaiting ?? 16)) return { kind: 'busy' };
    const result = await this.oneAtATime(() => this.runNow(task, input, calls));
    return result as TaskResult<Awaited<ReturnType<Served[Name]>>>;
  }

  /** Terminates the running task. Queued tasks resolve with `busy`. */
  async close(): Promise<void> {
    this.isClosed = true;
    await this.thread?.worker.terminate();
  }

  private async runNow(task: string, input: unknown, calls: Calls): Promise<TaskResult<unknown>> {
    if (this.isClosed) return { kind: 'busy' };
    const { deadlineMs, maxMemoryMib = 512 } = this.limits;
    if (this.thread === null || this.thread.hasEnded)
      this.thread = new Thread(this.name, { resourceLimits: { maxOldGenerationSizeMb: maxMemoryMib } });
    const { thread } = this;
    // Loading the code does not count towards the deadline.
    if (await thread.started) {
      let asked = 0;
      let isOverdue = false;
      const timer = setTimeout(() => {
        isOverdue = asked === 0;
        if (isOverdue) void thread.worker.terminate();
      }, deadlineMs);
      thread.handleCall = async (name, args) => {
        asked++;
        try {
          return await calls[name]?.(...args);
        } finally {
          asked--;
          timer.refresh();
        }
      };
      const result = await thread.channel.call(task, input).finally(() => clearTimeout(timer));
      if (result.kind === 'done' && !isOverdue) return result;
      await thread.ended;
      if (isOverdue) return { kind: 'stopped', reason: `takes longer than ${deadlineMs / 1000} s` };
    }
    const error = await thread.ended;
    if (error !== null && error.code !== 'ERR_WORKER_OUT_OF_MEMORY') throw error;
    return {
      kind: 'stopped',
      reason: error ? `needs more than ${maxMemoryMib} MiB of memory` : 'the server shuts down',
    };
  }
}

/** One run of a worker that calls `serveMethods`, from its start until it exits. */
export class Thread {
  readonly worker: Worker;
  readonly channel: Channel;
  /** Resolves with true once the worker serves calls, or with false if it exits first. */
  readonly started: Promise<boolean>;
  /** Resolves when the worker exits, with the error that caused the exit or with null. */
  readonly ended: Promise<NodeJS.ErrnoException | null>;
  hasEnded = false;
  /** Handles the worker's calls to the main thread. */
  handleCall: (name: string, args: never[]) => unknown = () => undefined;

  /** `log` receives the worker's log lines. `whyUnavailable` supplies the reason for calls that are pending on exit. */
  constructor(name: string, options: WorkerOptions, log: Log = nullLog, whyUnavailable = () => '') {
    const started = Promise.withResolvers<boolean>();
    this.started = started.promise;
    this.worker = startWorker(name, options);
    this.channel = new Channel(this.worker, {
      started: () => started.resolve(true),
      ask: (asked: { name: string; args: never[] }) => this.handleCall(asked.name, asked.args),
      log: (line: { level: LogLevel; message: string; fields: LogFields; site: CallSite }) =>
        log[line.level](line.message, line.fields, line.site),
    });
    this.ended = new Promise((resolve) => {
      let cause: Error | null = null;
      this.worker.on('error', (error: Error) => (cause = error));
      this.worker.on('exit', () => {
        this.hasEnded = true;
        started.resolve(false);
        resolve(cause);
        this.channel.end(whyUnavailable());
      });
    });
  }
}

/** Starts the worker with this name; see `getWorkerUrl`. */
export function startWorker(name: string, options: WorkerOptions = {}): Worker {
  return new Worker(getWorkerUrl(name), { name, execArgv: [], ...options });
}
