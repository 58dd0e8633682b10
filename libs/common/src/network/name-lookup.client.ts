import { lookup as dnsLookup } from 'node:dns';
import { type LookupFunction, setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';

type LookupCallback = Parameters<LookupFunction>[2];

interface Lookup {
  readonly host: string;
  readonly start: () => void;
  readonly callbacks: LookupCallback[];
}

/**
 * The most concurrent DNS lookups in one thread. The whole process can run 32 (see `UV_THREADPOOL_SIZE` in
 * `bin/tocsin`), so dead scrape targets can't starve the notifier.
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
        for (const notify of callbacks) notify(error, ...result);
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
 * Sets how long Node.js waits for one address of a host before it tries the next. With the default of 250 ms, it
 * abandons the only working address if a packet is lost, the server is far away, or this thread is busy. TCP
 * retransmits after one second, and connecting to Redis may take three seconds for all addresses together.
 */
setDefaultAutoSelectFamilyAttemptTimeout(2_000);
