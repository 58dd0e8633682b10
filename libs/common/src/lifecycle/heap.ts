import { getHeapStatistics } from 'node:v8';

const MIB = 1_024 * 1_024;

/** V8 reserves three semi-spaces for new objects, each of at most 64 MiB by default. */
const SEMI_SPACES = 3;
const MAX_DEFAULT_SEMI_SPACE_BYTES = 64 * MIB;

/** Returns how much long-lived data fits into this thread's heap. V8 ends the process if there is more. */
export function readHeapLimitBytes(): number {
  const flags = [process.env['NODE_OPTIONS'] ?? '', ...process.execArgv].join(' ');
  return findOldSpaceBytes(flags, getHeapStatistics().heap_size_limit);
}

/** Returns the limit of the old generation. V8 only reports `totalBytes`, which includes the space for new objects. */
export function findOldSpaceBytes(flags: string, totalBytes: number): number {
  const oldSpaceBytes = findSizeFlag(flags, /--max[-_]old[-_]space[-_]size=(\d+)/g);
  if (oldSpaceBytes !== null) return oldSpaceBytes;
  const semiSpaceBytes = findSizeFlag(flags, /--max[-_]semi[-_]space[-_]size=(\d+)/g);
  if (semiSpaceBytes !== null) return totalBytes - SEMI_SPACES * semiSpaceBytes;
  return Math.max(totalBytes - SEMI_SPACES * MAX_DEFAULT_SEMI_SPACE_BYTES, totalBytes / 2);
}

/** Returns the last value of a flag in bytes. Null if it is missing or 0, which selects V8's default. */
function findSizeFlag(flags: string, pattern: RegExp): number | null {
  const mebibytes = Number([...flags.matchAll(pattern)].at(-1)?.[1] ?? 0);
  return mebibytes === 0 ? null : mebibytes * MIB;
}
