import { lookup as dnsLookup } from 'node:dns';
import { type LookupFunction, setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';

type LookupCallback = Parameters<LookupFunction>[2];

interface Lookup {
  readonly host: string;
  readonly start: () => void;
  readonly callbacks: LookupCallback[];
}

/** Lookups at a time in a thread. All threads of the process together can do 32 (see `UV_THREADPOOL_SIZE` in `bin/tocsin`), so dead
 *  scrape targets leave some to the notifier. */
const MAX_LOOKUPS = 12;
/** Names that DNS did not answer last time are looked up only while fewer lookups than this are running. */
const MAX_FOR_UNANSWERED = 4;

/**
 * Limits concurrent lookups, and combines those of the same name. A lookup that DNS does not answer takes many seconds, and must not
 * delay those of other names.
 */
export function limitLookups(lookup: LookupFunction): LookupFunction {
  const open = new Map<string, Lookup>();
  const waiting = new Set<Lookup>();
  const unanswered = new Set<string>();
  let running = 0;
  const startNext = (): void => {
    for (const next of waiting) {
      if (running >= MAX_LOOKUPS) return;
      if (running >= MAX_FOR_UNANSWERED && unanswered.has(next.host)) continue;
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
      lookup(host, options, (error, ...answer) => {
        open.delete(key);
        running--;
        if (error?.code === 'EAI_AGAIN') unanswered.add(host);
        else unanswered.delete(host);
        for (const answered of callbacks) answered(error, ...answer);
        startNext();
      });
    const added = { host, start, callbacks };
    open.set(key, added);
    waiting.add(added);
    startNext();
  };
}

/** Used for all connections of this thread. */
export const lookupName: LookupFunction = limitLookups(dnsLookup);

/**
 * How long to wait for an address of a host before trying the next one, ms. With the default of Node.js, 250 ms, the only address that
 * works is abandoned if a packet is lost, the server is on another continent, or this thread is busy. A lost packet is repeated after a
 * second. Connecting to Redis takes at most three seconds, for all addresses together.
 */
setDefaultAutoSelectFamilyAttemptTimeout(2_000);
