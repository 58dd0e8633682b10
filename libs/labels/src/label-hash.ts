import createXxHash, { type XXHashAPI } from 'xxhash-wasm';
import { type Labels, sortedNames } from './label-set';

const SEPARATOR = Buffer.from([0xff]);

let xxHash: XXHashAPI | undefined;

/** Compiles the WebAssembly that `labelHash` needs. Further calls in the same thread do nothing. */
export async function loadLabelHash(): Promise<void> {
  xxHash ??= await createXxHash();
}

/**
 * Returns the hash that identifies an alert in Alertmanager's notification log, as 16 hex digits. It is the xxHash64 of
 * `name 0xFF value 0xFF` for all labels, sorted by name. Source: Alertmanager's `notify.hashAlert`.
 *
 * Throws if `loadLabelHash` hasn't finished.
 */
export function labelHash(labels: Labels): string {
  if (xxHash === undefined) throw new Error('await loadLabelHash() before calling labelHash()');
  const parts: Buffer[] = [];
  for (const name of sortedNames(labels)) {
    parts.push(Buffer.from(name), SEPARATOR, Buffer.from(labels[name] ?? ''), SEPARATOR);
  }
  return xxHash.h64Raw(Buffer.concat(parts)).toString(16).padStart(16, '0');
}
