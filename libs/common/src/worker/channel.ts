import type { MessagePort, Worker } from 'node:worker_threads';
import { describeError } from '../log/log';
import { toStackField, UnexpectedError } from '../log/stack';

/**
 * The methods that a thread serves, by name. Inputs and results are plain data. `signal` aborts if the caller cancels.
 */
export type Methods = Readonly<Record<string, (input: never, signal: AbortSignal) => unknown>>;

/** A function with which a worker thread calls a main-thread function by name. Rejects if that function throws. */
export type CallMain = (name: string, ...args: readonly unknown[]) => Promise<unknown>;

/** Functions of a worker. Arguments and results are copied between threads, so they are plain data. */
export type Tasks = Readonly<Record<string, (input: never, call: CallMain) => unknown>>;

/** The functions that the main thread offers to a worker, by name. */
export type Calls = Readonly<Record<string, (...args: never[]) => Promise<unknown>>>;

/** The result of a call to another thread. */
export type CallResult<Value> =
  | { readonly kind: 'done'; readonly value: Value }
  /** The thread has exited or is restarting. */
  | { readonly kind: 'unavailable'; readonly reason: string };

type Message = { readonly call: number } & (
  | { readonly kind: 'call'; readonly method: string; readonly value: unknown; readonly isCancelable: boolean }
  | { readonly kind: 'cancel' }
  | { readonly kind: 'done'; readonly value: unknown }
  /** Only a bug has a `stack`. */
  | { readonly kind: 'failed'; readonly reason: string; readonly stack?: string }
);

/** Shared by all calls that can't be canceled, because creating an `AbortController` costs more than a typical call. */
const NEVER_CANCELED = new AbortController();

/** One end of the connection between two threads. Each can call the methods of the other, many at the same time. */
export class Channel {
  private readonly pending = new Map<number, PromiseWithResolvers<CallResult<unknown>>>();
  private readonly cancelable = new Map<number, AbortController>();
  private lastCall = 0;
  /** Messages are batched per event loop turn, because waking the other thread costs more than most messages. */
  private waiting: Message[] = [];

  constructor(
    private readonly port: MessagePort | Worker,
    public methods: Methods = {},
  ) {
    port.on('message', (messages: readonly Message[]) => messages.forEach((message) => this.receive(message)));
  }

  /**
   * Calls a method of the other thread, and rejects if it throws. Buffers in `input` are transferred, so don't use them
   * afterward.
   */
  call(method: string, input?: unknown, signal?: AbortSignal): Promise<CallResult<unknown>> {
    const call = ++this.lastCall;
    const result = Promise.withResolvers<CallResult<unknown>>();
    this.pending.set(call, result);
    this.post({ kind: 'call', call, method, value: input, isCancelable: signal !== undefined });
    if (signal === undefined) return result.promise;
    const cancel = (): void => this.post({ kind: 'cancel', call });
    if (signal.aborted) cancel();
    signal.addEventListener('abort', cancel);
    return result.promise.finally(() => signal.removeEventListener('abort', cancel));
  }

  /** Resolves all pending calls as `unavailable`. Call it when the other thread has exited. */
  end(reason: string): void {
    for (const { resolve } of this.pending.values()) resolve({ kind: 'unavailable', reason });
    this.pending.clear();
  }

  /** Sends the batched messages immediately. */
  flush(): void {
    const messages = this.waiting;
    this.waiting = [];
    if (messages.length > 0) this.send(messages);
  }

  private post(message: Message): void {
    if (this.waiting.push(message) === 1) setImmediate(() => this.flush());
  }

  private send(messages: readonly Message[]): void {
    try {
      this.port.postMessage(messages, messages.flatMap(listTransferables));
    } catch (error) {
      // A message cannot be cloned. Send the messages one by one, so that only its call fails.
      if (messages.length > 1) return messages.forEach((message) => this.send([message]));
      const { kind, call } = messages[0]!;
      this[kind === 'call' ? 'receive' : 'post']({ kind: 'failed', call, reason: describeError(error) });
    }
  }

  private receive(message: Message): void {
    if (message.kind === 'call') return void this.serve(message);
    if (message.kind === 'cancel') return this.cancelable.get(message.call)?.abort();
    const result = this.pending.get(message.call);
    this.pending.delete(message.call);
    if (message.kind === 'done') result?.resolve({ kind: 'done', value: message.value });
    else if (message.stack === undefined) result?.reject(new Error(message.reason));
    else result?.reject(new UnexpectedError(message.reason, message.stack));
  }

  private async serve({ call, method, value, isCancelable }: Extract<Message, { kind: 'call' }>): Promise<void> {
    const canceling = isCancelable ? new AbortController() : NEVER_CANCELED;
    if (isCancelable) this.cancelable.set(call, canceling);
    try {
      const run = this.methods[method];
      if (run === undefined) throw new Error(`unknown method ${method}`);
      this.post({ kind: 'done', call, value: await run(value as never, canceling.signal) });
    } catch (error) {
      this.post({ kind: 'failed', call, reason: describeError(error), ...toStackField(error) });
    } finally {
      this.cancelable.delete(call);
    }
  }
}

/**
 * Returns the buffers to transfer instead of copying: those in the properties of an input or result. Small buffers
 * share pooled memory with others, so they are copied.
 */
function listTransferables(message: Message): ArrayBuffer[] {
  if (!('value' in message) || typeof message.value !== 'object' || message.value === null) return [];
  return Object.values(message.value).flatMap((value) => {
    const isOwner = value instanceof Uint8Array && value.byteLength === value.buffer.byteLength && value.length > 0;
    return isOwner && value.buffer instanceof ArrayBuffer ? [value.buffer] : [];
  });
}
