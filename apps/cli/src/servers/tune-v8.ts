import type { EventEmitter } from 'node:events';
import { setFlagsFromString } from 'node:v8';
import { runWithoutHeapFlag } from '@tocsin/common/lifecycle/heap.client';

/** Whether the process runs a notifier, which allocates in bursts, or only an evaluator, which allocates evenly. */
export type AllocationPattern = 'bursts' | 'even';

/** How far the old generation may grow beyond the live data. By default, V8 allows up to 300%. */
const HEAP_GROWTH_PERCENT = { bursts: 50, even: 25 };

/** See ADR 38. */
const FLAGS = [
  // After a burst of new alerts, V8 would create re-sent ones in the old generation, although they are short-lived.
  '--no-allocation-site-pretenuring',
  // V8 would optimize undici's HTTP parser during the first notifications, which costs more than it ever saves.
  '--no-wasm-dynamic-tiering',
  '--no-wasm-tier-up',
];

/**
 * Saves the code cache and sets V8's flags for all threads. Call it once, when the servers have started.
 *
 * V8 rejects code that was cached with other flags, including the code of Node.js's own modules. On the command line,
 * these flags would therefore slow down every start.
 */
export function tuneV8(pattern: AllocationPattern): void {
  // The launcher saves the cache when it gets this event, so the flags must not have changed yet.
  runWithoutHeapFlag(() => (process as EventEmitter).emit('tocsin:started'));
  setFlagsFromString(`--heap-growing-percent=${HEAP_GROWTH_PERCENT[pattern]}`);
  for (const flag of FLAGS) setFlagsFromString(flag);
}
