import type { Log } from '../../log/log';
import type { CallMain } from '../channel';
import { serveMethods } from '../serve.worker';

interface SampleData {
  /** The thread does not start. */
  readonly isBroken?: boolean;
}

async function start({ isBroken = false }: SampleData, log: Log, callMain: CallMain) {
  if (isBroken) throw new Error('the directory is locked');
  let canceled = 0;
  return {
    double: (value: number) => value * 2,
    fail: () => {
      throw new Error('no luck');
    },
    newFunction: () => () => 1,
    /** Ends when the call is canceled. */
    wait: (_: undefined, signal: AbortSignal) =>
      new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve(void canceled++))),
    canceled: () => canceled,
    crash: () => new Promise<void>(() => queueMicrotask(() => void Promise.reject(new Error('crashed')))),
    reverse: ({ body }: { body: Uint8Array }) => ({ body: Uint8Array.from(body).reverse() }),
    ask: async (question: string) => `${question} ${String(await callMain('answer', question))}`,
    log: (text: string) => log.child({ part: 'sample' }).warn('Sample line', { text, err: new Error('why') }),
  };
}

/** The methods of the worker `sample-service`, which only tests have. */
export type SampleMethods = Awaited<ReturnType<typeof start>>;

void serveMethods(start);
