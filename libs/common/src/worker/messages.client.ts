import type { Worker } from 'node:worker_threads';
import { type Log, type LogFields, reasonOf } from '../log/log';

/** What a service thread answers. Arguments and results are plain data. `signal`: the caller has stopped waiting. */
export type Methods = Readonly<Record<string, (input: never, signal: AbortSignal) => unknown>>;

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

export type ToService =
  | {
      readonly kind: 'call';
      readonly call: number;
      readonly method: string;
      readonly input: unknown;
      /** Whether a `cancel` may follow. */
      readonly isCancelable: boolean;
    }
  | { readonly kind: 'cancel'; readonly call: number }
  | Answer;

export type FromService =
  | { readonly kind: 'started' }
  /** The thread asks the main thread. */
  | { readonly kind: 'ask'; readonly call: number; readonly name: string; readonly args: readonly unknown[] }
  | Answer
  | { readonly kind: 'log'; readonly level: LogLevel; readonly message: string; readonly fields: LogFields };

/** The result of a call, in either direction. */
export type Answer =
  | { readonly kind: 'done'; readonly call: number; readonly value: unknown }
  /** What was called threw an error. */
  | { readonly kind: 'failed'; readonly call: number; readonly reason: string };

/** The buffers of a message that are handed over instead of copied: those of its own properties. Small ones share their
 *  memory with others, and are copied. */
export function buffersOf(message: unknown): ArrayBuffer[] {
  if (typeof message !== 'object' || message === null) return [];
  return Object.values(message).flatMap((value) => {
    const isOwner = value instanceof Uint8Array && value.byteLength === value.buffer.byteLength && value.length > 0;
    return isOwner && value.buffer instanceof ArrayBuffer ? [value.buffer] : [];
  });
}

/** A log that hands its lines to another thread. */
export function forwardedLog(send: (line: FromService) => void, common: LogFields = {}): Log {
  const at = (level: LogLevel) => (message: string, fields: LogFields) => {
    send({ kind: 'log', level, message, fields: plain({ ...common, ...fields }) });
  };
  return {
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (fields) => forwardedLog(send, { ...common, ...fields }),
  };
}

/** What can be copied to another thread, with secrets hidden. */
function plain(fields: LogFields): LogFields {
  const shown = Object.entries(fields).map(([name, value]) => [name, value instanceof Error ? reasonOf(value) : value]);
  return JSON.parse(JSON.stringify(Object.fromEntries(shown))) as LogFields;
}

/** Asks the main thread for something that the worker does not have. The main thread decides which names exist. Rejects if the call
 *  does. */
export type CallMain = (name: string, ...args: readonly unknown[]) => Promise<unknown>;

/** Functions of a worker. Arguments and results are copied between threads, so they are plain data. */
export type Tasks = Readonly<Record<string, (input: never, call: CallMain) => unknown>>;

/** What tasks can ask the main thread for. */
export type Calls = Readonly<Record<string, (...args: never[]) => Promise<unknown>>>;

interface Posted<Message> {
  readonly message: Message;
  readonly buffers: readonly ArrayBuffer[];
}

/** Hands the messages of one turn of the event loop to another thread as one array: waking the thread costs more than most
 *  messages. */
export class Outbox<Message> {
  private waiting: Posted<Message>[] = [];

  constructor(
    private readonly port: Pick<Worker, 'postMessage'>,
    /** Called for a message that cannot be copied. The others of its turn are still handed over. */
    private readonly refused: (message: Message, error: unknown) => void,
  ) {}

  /** `payload`: the part of the message whose buffers are handed over instead of copied. */
  post(message: Message, payload?: unknown): void {
    if (this.waiting.push({ message, buffers: buffersOf(payload) }) === 1) setImmediate(() => this.flush());
  }

  /** Hands over at once what is waiting. */
  flush(): void {
    const posted = this.waiting;
    this.waiting = [];
    if (posted.length > 0) this.send(posted);
  }

  private send(posted: readonly Posted<Message>[]): void {
    try {
      this.port.postMessage(
        posted.map(({ message }) => message),
        posted.flatMap(({ buffers }) => buffers),
      );
    } catch (error) {
      if (posted.length === 1) return this.refused(posted[0]!.message, error);
      for (const one of posted) this.send([one]);
    }
  }
}
