import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** The JavaScript heap of this thread. */
export interface Heap {
  /** How much long-lived data fits. V8 ends the process if there is more. */
  readonly limitBytes: number;
  /** Returns the size of all objects, including garbage. */
  readUsedBytes(): number;
  /** Runs a full garbage collection, which blocks for about a second per gigabyte. */
  collect(): void;
}

const MIB = 1_024 * 1_024;

/** V8 reserves three semi-spaces for new objects, each of at most 64 MiB by default. */
const SEMI_SPACES = 3;
const MAX_DEFAULT_SEMI_SPACE_BYTES = 64 * MIB;

let isWholeHeapAllowed = false;

/**
 * Sets a V8 flag that lets the process use all of its heap. By default, V8 aborts at 80% of the limit if garbage
 * collection dominates, as it does in an alert storm and while a large state is loading.
 */
export function allowWholeHeap(): void {
  setFlagsFromString('--no-detect-ineffective-gcs-near-heap-limit');
  isWholeHeapAllowed = true;
}

/**
 * Runs `work` with the V8 flag from `allowWholeHeap` temporarily reset. Use it to write a compile cache: V8 only
 * accepts cached code that was created with the same flags, and the next start loads the cache before that flag is set.
 */
export function runWithoutHeapFlag(work: () => void): void {
  setFlagsFromString('--detect-ineffective-gcs-near-heap-limit');
  work();
  if (isWholeHeapAllowed) allowWholeHeap();
}

/** Returns access to V8's heap: its limit, its usage, and garbage collection. It also calls `allowWholeHeap`. */
export function openHeap(): Heap {
  allowWholeHeap();
  let collect: (() => void) | undefined;
  return {
    limitBytes: readHeapLimitBytes(),
    readUsedBytes: () => getHeapStatistics().used_heap_size,
    collect: () => {
      collect ??= exposeCollector();
      collect();
    },
  };
}

/** Returns how much long-lived data fits into the heap, in bytes. V8 ends the process if there is more. */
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

function exposeCollector(): () => void {
  // Only contexts that are created after this flag is set have the function.
  setFlagsFromString('--expose-gc');
  return runInNewContext('gc') as () => void;
}
