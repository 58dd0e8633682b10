import { parentPort, workerData } from 'node:worker_threads';
import { type Log, reasonOf } from '../log/log';
import {
  type Answer,
  type CallMain,
  forwardedLog,
  type FromService,
  type Methods,
  Outbox,
  type Tasks,
  type ToService,
} from './messages.client';

/** Creating one for each call would take longer than many calls. */
const NEVER_CANCELED = new AbortController();

/** Serves the calls of the `ServiceThread` of the main thread, many at the same time. `start` gets the data of the
 *  thread; if it fails, the thread ends. It must not use `callMain` itself: the main thread answers only once calls are served. */
export async function serveMethods<Data>(
  start: (data: Data, log: Log, callMain: CallMain) => Promise<Methods>,
): Promise<void> {
  const port = parentPort;
  if (port === null) throw new Error('not in a worker thread');
  const outbox = new Outbox<FromService>(port, (message, error) => {
    if (message.kind === 'done') outbox.post({ kind: 'failed', call: message.call, reason: reasonOf(error) });
  });
  const log = forwardedLog((line) => {
    outbox.post(line);
    // The thread may be about to end.
    outbox.flush();
  });
  const asked = new Map<number, (answer: Answer) => void>();
  let lastAsked = 0;
  const callMain: CallMain = async (name, ...args) => {
    const call = ++lastAsked;
    outbox.post({ kind: 'ask', call, name, args });
    const answer = await new Promise<Answer>((resolve) => asked.set(call, resolve));
    if (answer.kind === 'failed') throw new Error(answer.reason);
    return answer.value;
  };
  const methods = await start(workerData as Data, log, callMain);
  const calls = new Map<number, AbortController>();

  const answer = async (message: Extract<ToService, { kind: 'call' }>): Promise<void> => {
    const { call, method, input, isCancelable } = message;
    const canceling = isCancelable ? new AbortController() : NEVER_CANCELED;
    if (isCancelable) calls.set(call, canceling);
    try {
      const run = methods[method] as ((input: unknown, signal: AbortSignal) => unknown) | undefined;
      if (run === undefined) throw new Error(`unknown method ${method}`);
      const value = await run(input, canceling.signal);
      outbox.post({ kind: 'done', call, value }, value);
    } catch (error) {
      outbox.post({ kind: 'failed', call, reason: reasonOf(error) });
    } finally {
      calls.delete(call);
    }
  };

  port.on('message', (messages: readonly ToService[]) => {
    for (const message of messages) {
      if (message.kind === 'call') void answer(message);
      else if (message.kind === 'cancel') calls.get(message.call)?.abort();
      else {
        asked.get(message.call)?.(message);
        asked.delete(message.call);
      }
    }
  });
  outbox.post({ kind: 'started' });
}

/** Runs tasks for the `WorkerThread` of the main thread, one after another. */
export function serveTasks(tasks: Tasks): void {
  void serveMethods(async (_data, _log, callMain) =>
    Object.fromEntries(Object.entries(tasks).map(([name, task]) => [name, (input: never) => task(input, callMain)])),
  );
}
