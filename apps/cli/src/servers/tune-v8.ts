import type { EventEmitter } from 'node:events';
import { setFlagsFromString } from 'node:v8';

/** The V8 flags that every server runs with. See ADR 38. */
const FLAGS = [
  // By default, V8 lets the old generation grow up to 300% beyond the live data.
  '--heap-growing-percent=50',
  // When many new alerts survive garbage collection, V8 starts to allocate all alert objects in the old generation.
  // That wastes memory on re-sent alerts, which are discarded right away.
  '--no-allocation-site-pretenuring',
  // V8 would optimize undici's HTTP parser during the first notifications, which costs more than it ever saves.
  '--no-wasm-dynamic-tiering',
  '--no-wasm-tier-up',
  // By default, V8 fully optimizes a function after about 3,000 calls. In a burst of notifications, many functions
  // reach that threshold, but the burst ends before optimizing them pays off.
  '--invocation-count-for-turbofan=30000',
];

/**
 * Saves V8's code cache and then sets V8's flags for all threads. Call it once, when the servers have started.
 *
 * The flags are set late rather than on the command line, because V8 discards code that was cached with different
 * flags. Every start would then have to recompile that code, including Node.js's own modules.
 */
export function tuneV8(): void {
  // Tocsin's launcher script saves V8's code cache on this event. Emit it before the flags change, or the next start
  // would reject the cache.
  (process as EventEmitter).emit('tocsin:started');
  for (const flag of FLAGS) setFlagsFromString(flag);
  // The heap size that `bin/tocsin` gives a notifier would override the lower limit of each new worker thread. The main
  // thread's heap keeps its size.
  const hasLauncherHeap = process.execArgv.some((flag) => flag.startsWith('--max-old-space-size='));
  if (hasLauncherHeap) setFlagsFromString('--max-old-space-size=0');
}
