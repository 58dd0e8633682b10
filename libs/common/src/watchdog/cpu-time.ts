// cspell:ignore utime stime
import { openSync, readSync } from 'node:fs';

/** The unit of the times in `/proc`, which is the same on all architectures that Node.js supports. */
const TICK_MS = 10;

/** The positions of `utime` and `stime` among the fields that follow the thread's name. See proc_pid_stat(5). */
const USER_TIME_FIELD = 11;
const SYSTEM_TIME_FIELD = 12;

const statBuffer = Buffer.alloc(1_024);

/**
 * Opens the calling thread's statistics, so that any thread can pass the file descriptor to `readCpuMs`. Returns null
 * if the system doesn't have Linux's `/proc`.
 */
export function openThreadStat(): number | null {
  try {
    return openSync('/proc/thread-self/stat', 'r');
  } catch {
    return null;
  }
}

/** Returns the CPU time of the thread that opened `statFile`, in whole ms. For null, returns that of the process. */
export function readCpuMs(statFile: number | null): number {
  if (statFile === null) {
    const { user, system } = process.cpuUsage();
    return Math.floor((user + system) / 1_000);
  }
  const length = readSync(statFile, statBuffer, { position: 0 });
  const stat = statBuffer.toString('latin1', 0, length);
  // The name is in parentheses, and may itself contain spaces and parentheses.
  const fields = stat.slice(stat.lastIndexOf(') ') + 2).split(' ');
  return (Number(fields[USER_TIME_FIELD]) + Number(fields[SYSTEM_TIME_FIELD])) * TICK_MS;
}
