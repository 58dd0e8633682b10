import type { EventEmitter } from 'node:events';
import { setFlagsFromString } from 'node:v8';

/** See ADR 38. */
const FLAGS = [
  // Each re-send or evaluation replaces objects in the old generation, which V8 would let grow to four times the live data.
  '--heap-growing-percent=50',
  // After a burst of new alerts, V8 would create all later ones in the old generation, although a re-sent one is short-lived.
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
export function tuneV8(): void {
  // The launcher saves the cache when it gets this event, so the flags must not have changed yet.
  (process as EventEmitter).emit('tocsin:started');
  for (const flag of FLAGS) setFlagsFromString(flag);
}
