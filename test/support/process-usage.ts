import { readdirSync, readFileSync } from 'node:fs';

/** Clock ticks a second in /proc/<pid>/stat; 100 on every Linux that matters here. */
const TICKS_PER_SECOND = 100;

/** Returns the user and system CPU time that all threads of a process have used so far, in seconds. */
export function cpuSeconds(pid: number): number {
  const fields = readStat(pid);
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
}

/** Returns the user and system CPU time that the main thread of a process has used so far, in seconds. */
export function mainThreadCpuSeconds(pid: number): number {
  const fields = readStat(`${pid}/task/${pid}`);
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
}

/** Returns the CPU time of the children of a process that have exited, in seconds. */
export function childCpuSeconds(pid: number): number {
  const fields = readStat(pid);
  return (Number(fields[13]) + Number(fields[14])) / TICKS_PER_SECOND;
}

/** Returns the fields of /proc/<pid>/stat after the program's name, which may contain spaces. */
function readStat(pid: number | string): string[] {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

/** How long the main thread of a process was runnable while other processes used all CPUs, ms. 0 if the system does not
 *  report it. */
export function waitedMs(pid: number): number {
  try {
    return Number(readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ')[1]) / 1e6;
  } catch {
    return 0;
  }
}

/** Returns `waitedMs` for each thread of a process, by thread ID. Empty if the process has ended. */
export function readWaitsByThread(pid: number): Map<number, number> {
  try {
    return new Map(readdirSync(`/proc/${pid}/task`).map((id) => [Number(id), waitedMs(Number(id))]));
  } catch {
    return new Map();
  }
}

export interface MemoryUse {
  /** Resident now. */
  rssBytes: number;
  /** The most that was ever resident. */
  peakBytes: number;
}

export function memoryUse(pid: number): MemoryUse {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return { rssBytes: kibibytes(status, 'VmRSS'), peakBytes: kibibytes(status, 'VmHWM') };
}

function kibibytes(status: string, field: string): number {
  const found = new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(status);
  if (!found) throw new Error(`no ${field} in /proc/<pid>/status`);
  return Number(found[1]) * 1024;
}
