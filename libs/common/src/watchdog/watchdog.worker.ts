// The half of the watchdog that runs in another thread. It can't use `Log`, `process.stderr` or `process.exit`, because
// in a worker they need the main thread or end only the worker.
import { write } from 'node:fs';
import type { Session } from 'node:inspector/promises';
import { toLogfmtLine } from '../log/logfmt';
import type { LoggerOptions } from '../log/logger';
import { machineClock, resultWithin, sleep } from '../time/clock';
import { readCpuMs } from './cpu-time';

/** The message that tells a thread to call `watchMainThread`. */
export interface WatchdogMessage {
  /**
   * Shared memory with two numbers. The first is the main thread's CPU time at its last heartbeat in ms, plus the result
   * of `getAllowanceMs`, or `STOPPED`. The second is that result alone. Only the log uses it, because the two can't be
   * read atomically.
   */
  readonly heartbeat: BigInt64Array;
  /** The main thread's result of `openThreadStat`. */
  readonly statFile: number | null;
  /** How much CPU time the main thread may use without returning to its event loop. */
  readonly limitMs: number;
  readonly logFormat: LoggerOptions['format'];
}

/** The heartbeat that ends the watch. */
export const STOPPED = -1n;

/** The main thread may work normally for this long after its last heartbeat, so that time doesn't count. */
const HEARTBEAT_INTERVAL_MS = 1_000;
const MIN_CHECK_INTERVAL_MS = 250;

/** The conventional code for an internal error, `EX_SOFTWARE`. */
const EXIT_CODE = 70;

/** The timeout of each step: reading the stack, logging it, and exiting. */
const STEP_TIMEOUT_MS = 5_000;

const STANDARD_ERROR = 2;

/**
 * Logs the main thread's stack and ends the process once that thread has used too much CPU time since its last
 * heartbeat. A thread that is paused, starved, or waiting uses none. Resolves when the watchdog is stopped.
 */
export async function watchMainThread({ heartbeat, statFile, limitMs, logFormat }: WatchdogMessage): Promise<void> {
  for (;;) {
    // Read the CPU time first. If this thread is delayed between the two reads, the difference can then only shrink.
    const cpuMs = readCpuMs(statFile);
    const heartbeatCpuMs = Atomics.load(heartbeat, 0);
    if (heartbeatCpuMs === STOPPED) return;
    const countedMs = cpuMs - Number(heartbeatCpuMs) - HEARTBEAT_INTERVAL_MS;
    if (countedMs >= limitMs) return endProcess(countedMs + Number(Atomics.load(heartbeat, 1)), logFormat);
    // A thread can't use CPU time faster than time passes, so an earlier check would find nothing.
    await sleep(machineClock, Math.max(limitMs - Math.max(countedMs, 0), MIN_CHECK_INTERVAL_MS));
  }
}

async function endProcess(stuckMs: number, logFormat: WatchdogMessage['logFormat']): Promise<void> {
  const connecting = connectToMainThread();
  const stack = await attempt(connecting.then(readStack));
  await attempt(logStuckThread(stuckMs, stack || 'unknown', logFormat));
  // If the stack couldn't be read, the thread is in native code, and can't be made to exit either.
  if (stack !== null) await attempt(connecting.then(exit));
  process.kill(process.pid, 'SIGKILL');
}

/** Resolves with null if the step fails or takes too long. */
function attempt<Result>(step: Promise<Result>): Promise<Result | null> {
  return resultWithin(machineClock, STEP_TIMEOUT_MS, step).catch(() => null);
}

/** Opens an inspector session, which can run code in the middle of any JavaScript loop. It opens no port. */
async function connectToMainThread(): Promise<Session> {
  const { Session } = await import('node:inspector/promises');
  const session = new Session();
  session.connectToMainThread();
  return session;
}

/** Returns the main thread's stack frames, innermost first. Empty if the thread was between two promise callbacks. */
async function readStack(session: Session): Promise<string> {
  const expression = 'Error.stackTraceLimit = 30, new Error().stack';
  const { result } = await session.post('Runtime.evaluate', { expression });
  // The first two lines are the error's name and the expression itself.
  const frames = String(result.value).split('\n').slice(2);
  return frames.map((frame) => frame.trim()).join('\n');
}

function logStuckThread(stuckMs: number, stack: string, format: WatchdogMessage['logFormat']): Promise<unknown> {
  const json = JSON.stringify({
    level: 'ERROR',
    time: new Date().toISOString(),
    source: 'watchdog',
    msg: 'Main thread is stuck, exiting so that Tocsin can be restarted',
    cpuSeconds: Math.floor(stuckMs / 1_000),
    stack,
  });
  const line = format === 'json' ? `${json}\n` : toLogfmtLine(json);
  // The write is asynchronous, because it would block forever if no one reads the log.
  return new Promise((resolve) => write(STANDARD_ERROR, line, resolve));
}

function exit(session: Session): Promise<unknown> {
  // Standard error is redirected first, or Node.js would add "Waiting for the debugger to disconnect..." to the log.
  const expression = `try {
    const fs = process.getBuiltinModule('node:fs');
    fs.closeSync(${STANDARD_ERROR});
    fs.openSync('/dev/null', 'w');
  } finally {
    process.exit(${EXIT_CODE});
  }`;
  return session.post('Runtime.evaluate', { expression });
}
