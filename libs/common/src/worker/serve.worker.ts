import { parentPort, workerData } from 'node:worker_threads';
import { type Log, type LogFields, createLog, stringifyErrors } from '../log/log';
import { mapValues } from '../records';
import { type CallMain, Channel, type Methods, type Tasks } from './channel';

/**
 * Serves concurrent calls from a `ServiceThread` in the main thread. `start` receives the worker's data and returns the
 * methods; if it throws, the thread exits.
 */
export async function serveMethods<Data>(
  start: (data: Data, log: Log, callMain: CallMain) => Promise<Methods>,
): Promise<void> {
  if (parentPort === null) throw new Error('not in a worker thread');
  const channel = new Channel(parentPort);
  const log = createLog((level, message, fields, findSite) => {
    // The JSON round trip makes the fields cloneable and redacts secrets.
    void channel.call('log', {
      level,
      message,
      fields: JSON.parse(JSON.stringify(stringifyErrors(fields))) as LogFields,
      site: findSite(),
    });
    // Send the log line immediately, because the thread may be about to exit.
    channel.flush();
  });
  const callMain: CallMain = async (name, ...args) => {
    const result = await channel.call('ask', { name, args });
    return result.kind === 'done' ? result.value : undefined;
  };
  channel.methods = await start(workerData as Data, log, callMain);
  await channel.call('started');
}

/** Runs tasks for the `WorkerThread` of the main thread, one after another. */
export function serveTasks(tasks: Tasks): void {
  void serveMethods(async (_data, _log, callMain) =>
    mapValues(tasks, (task) => (input: never) => task(input, callMain)),
  );
}
