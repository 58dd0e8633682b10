import { lookup as dnsLookup } from 'node:dns';
import { type LookupFunction, setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';
import { callListeners } from '../errors/isolate';

type LookupCallback = Parameters<LookupFunction>[2];

interface Lookup {
  readonly host: string;
  readonly start: () => void;
  readonly callbacks: LookupCallback[];
}

/**
 * The most concurrent DNS lookups per thread. It is well below the process's 32 (`UV_THREADPOOL_SIZE` in `bin/tocsin`),
 * so that hanging lookups for scrape targets in the metrics thread can't delay the lookups for notifications.
 */
const MAX_LOOKUPS = 12;
/** A name whose last lookup timed out is looked up only while fewer than this many lookups are running. */
const MAX_LOOKUPS_AFTER_TIMEOUT = 4;

/**
 * Wraps a DNS lookup function to limit concurrency and share lookups of the same name. A lookup that gets no response
 * takes many seconds, and must not delay the lookups of other names.
 */
export function limitLookups(lookup: LookupFunction): LookupFunction {
  const open = new Map<string, Lookup>();
  const waiting = new Set<Lookup>();
  const timedOutHosts = new Set<string>();
  let running = 0;
  const startNext = (): void => {
    for (const next of waiting) {
      if (running >= MAX_LOOKUPS) return;
      if (running >= MAX_LOOKUPS_AFTER_TIMEOUT && timedOutHosts.has(next.host)) continue;
      waiting.delete(next);
      running++;
      next.start();
    }
  };
  return (host, options, callback) => {
    const key = JSON.stringify([host, options]);
    const same = open.get(key);
    if (same !== undefined) return void same.callbacks.push(callback);
    const callbacks = [callback];
    const start = (): void =>
      lookup(host, options, (error, ...result) => {
        open.delete(key);
        running--;
        if (error?.code === 'EAI_AGAIN') timedOutHosts.add(host);
        else timedOutHosts.delete(host);
        callListeners(callbacks, error, ...result);
        startNext();
      });
    const added = { host, start, callbacks };
    open.set(key, added);
    waiting.add(added);
    startNext();
  };
}

/** The DNS lookup function for all connections of this thread. */
export const lookupName: LookupFunction = limitLookups(dnsLookup);

/**
 * Sets how long Node.js waits for one address of a host before it tries the next. The default of 250 ms would abandon a
 * working address after a single lost packet. Two seconds allows for TCP's retransmission after one second, and still
 * fits within the three-second timeout for connecting to Redis.
 */
setDefaultAutoSelectFamilyAttemptTimeout(2_000);
