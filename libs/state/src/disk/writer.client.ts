import { isMainThread, MessageChannel, type MessagePort, type Worker } from 'node:worker_threads';
import { describeError } from '@tocsin/common/log/log';
import { startWorker } from '@tocsin/common/worker/worker-thread.client';
import type { Write } from './disk-table';

/** Asks the thread to serve a file on this port. `isNew`: the first transaction creates the file, or replaces it. */
export interface Opening {
  readonly file: string;
  readonly isNew: boolean;
  readonly port: MessagePort;
}

export type Request =
  | { readonly kind: 'write' | 'close'; readonly writes: readonly Write[] }
  | { readonly kind: 'read'; readonly table: string; readonly keys: readonly string[] };

export type WriterReply = { readonly values: readonly (string | undefined)[] } | { readonly problem: string };

export const WRITER_ENDED = 'state is not persisted until a restart, because the thread for --storage.path has ended';

/** A thread takes 10 MB, so all stores of this thread share one. */
let thread: Worker | null = null;
let endedBecause = '';

/** Starts the thread that writes, unless it runs. Otherwise the first write does, which then waits for it. */
export function startWriterThread(): Worker {
  if (thread !== null) return thread;
  // Its young generation would grow to 190 MB while many alerts arrive.
  thread = startWorker('disk-writer', { resourceLimits: { maxYoungGenerationSizeMb: 12 } });
  thread.on('error', (error) => {
    // The metrics thread ends with it, because it is started again. The process goes on, and fails its health check.
    if (!isMainThread) throw error;
    endedBecause = `: ${describeError(error)}`;
  });
  thread.on('exit', () => (thread = null));
  thread.unref();
  return thread;
}

/** Sends requests to the only connection to a file. That is in another thread, so that a slow disk stops nothing else. Requests are
 *  served in their order. They reject with a sentence for the user. */
export class DiskWriter {
  private port: MessagePort | null = null;
  private readonly asked: ((answer: WriterReply) => void)[] = [];
  private hasEnded = false;

  constructor(
    private readonly file: string,
    private readonly isNew: boolean,
  ) {}

  /** Commits them in one transaction. If that fails, they are part of the next one. */
  async write(writes: readonly Write[]): Promise<void> {
    await this.ask({ kind: 'write', writes });
  }

  read(table: string, keys: readonly string[]): Promise<readonly (string | undefined)[]> {
    return this.ask({ kind: 'read', table, keys });
  }

  /** Closes the file, also if these last writes fail. */
  async close(writes: readonly Write[]): Promise<void> {
    if (this.hasEnded || (this.port === null && writes.length === 0)) return;
    await this.ask({ kind: 'close', writes }).finally(() => (this.hasEnded = true));
  }

  private async ask(request: Request): Promise<readonly (string | undefined)[]> {
    if (this.hasEnded) throw new Error(WRITER_ENDED + endedBecause);
    const port = (this.port ??= this.connect());
    // Keeps the process alive until the answer.
    port.ref();
    port.postMessage(request);
    const answer = await new Promise<WriterReply>((resolve) => this.asked.push(resolve));
    if (this.asked.length === 0) port.unref();
    if ('problem' in answer) throw new Error(answer.problem);
    return answer.values;
  }

  private connect(): MessagePort {
    const { port1, port2 } = new MessageChannel();
    const opening: Opening = { file: this.file, isNew: this.isNew, port: port2 };
    startWriterThread().postMessage(opening, [port2]);
    port1.on('message', (answer: WriterReply) => this.asked.shift()?.(answer));
    port1.on('close', () => {
      this.hasEnded = true;
      for (const answer of this.asked.splice(0)) answer({ problem: WRITER_ENDED + endedBecause });
    });
    return port1;
  }
}
