import { getHeapStatistics } from 'node:v8';
import type { Worker } from 'node:worker_threads';
import type { Log } from '../log/log';
import type { LoggerOptions } from '../log/logger';
import { getMsUntilNextSecond, machineClock } from '../time/clock';
import { PeriodicTask } from '../time/periodic-task';
import { getAllowanceMs } from './allowance';
import { openThreadStat, readCpuMs } from './cpu-time';
import { STOPPED, type WatchdogMessage } from './watchdog.worker';

/** How much CPU time the main thread may use without returning to its event loop. */
const DEFAULT_LIMIT_MS = 20_000;

/** A running watchdog. */
export interface Watchdog {
  /** Ends the higher limit that applies during startup. */
  endStartup(): void;
  stop(): Promise<void>;
}

interface WatchdogOptions {
  /**
   * Returns the thread that runs the watchdog, and starts one if the last has ended. The thread must pass the
   * `WatchdogMessage` to `watchMainThread`.
   */
  readonly getThread: () => Worker;
  readonly log: Log;
  readonly logFormat: LoggerOptions['format'];
  /** Defaults to 20 seconds. */
  readonly limitMs?: number;
}

/**
 * Has another thread end the process if the main thread is stuck, so that a supervisor can restart it (ADR 48). Call it
 * on the main thread.
 */
export function startWatchdog(options: WatchdogOptions): Watchdog {
  const { getThread, log, logFormat, limitMs = DEFAULT_LIMIT_MS } = options;
  const statFile = openThreadStat();
  const heartbeat = new BigInt64Array(new SharedArrayBuffer(2 * BigInt64Array.BYTES_PER_ELEMENT));
  let watchingThread: Worker | null = null;
  let isStarting = true;

  const writeHeartbeat = (): void => {
    const cpuMs = readCpuMs(statFile);
    const allowanceMs = getAllowanceMs({ isStarting, cpuMs, heapBytes: getHeapStatistics().used_heap_size });
    Atomics.store(heartbeat, 0, BigInt(cpuMs + allowanceMs));
    Atomics.store(heartbeat, 1, BigInt(allowanceMs));
  };
  const sendHeartbeat = (): void => {
    writeHeartbeat();
    const thread = getThread();
    if (thread === watchingThread) return;
    thread.postMessage({ heartbeat, statFile, limitMs, logFormat } satisfies WatchdogMessage);
    watchingThread = thread;
  };
  const heartbeats = new PeriodicTask({
    clock: machineClock,
    delayMs: () => getMsUntilNextSecond(machineClock.nowMs()),
    round: sendHeartbeat,
    report: { log, failed: 'Cannot start the watchdog; retrying', recovered: 'Started the watchdog' },
  });
  heartbeats.startNow();

  return {
    endStartup: () => {
      isStarting = false;
      if (!heartbeats.isStopped) writeHeartbeat();
    },
    stop: async () => {
      await heartbeats.stop();
      Atomics.store(heartbeat, 0, STOPPED);
    },
  };
}
