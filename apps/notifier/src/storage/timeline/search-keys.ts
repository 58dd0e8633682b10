// The keys by which a search skips blocks. They are stored, so a new kind of key needs a new block version.
import { crc32 } from 'node:zlib';
import { type EndedAlert, getDeliveryDetail, listEndedAlerts } from '@tocsin/api/timeline';
import type { TimelineEvent } from './timeline-event';

/** Up to this many keys, searching a block for each one is faster than looking up each key of the block. */
const FEW_KEYS = 8;

/** The low bits of a checksum, by which a table rules out most keys several times faster than a `Set` does. */
const LOW_BITS = 0xffff;

/** Returns the search key of a label. */
export function toLabelKey(name: string, value: string): string {
  return `${name}=${value}`;
}

/** Returns the search key of an alert's events other than its notifications, which are in many more blocks. */
export function toChangeKey(fingerprint: string): string {
  return `change ${fingerprint}`;
}

/** Returns the alerts whose labels a `received` or `rejected` event has. */
export function listLabeledAlerts(event: TimelineEvent): readonly Pick<EndedAlert, 'fingerprint' | 'labels'>[] {
  if (event.kind !== 'rejected') return listEndedAlerts(event);
  const { fingerprints = [], detail } = event;
  return (detail?.labelSets ?? []).map((labels, index) => ({ fingerprint: fingerprints[index] ?? '', labels }));
}

/** Returns the checksums of the kinds, groups, receivers, integrations, alerts, and labels in these events. */
export function collectKeys(events: readonly TimelineEvent[]): Int32Array {
  const keys = new Set<string>();
  for (const event of events) {
    const { kind, group, receiver, integration, fingerprints = [] } = event;
    for (const key of [kind, group, receiver, integration, getDeliveryDetail(event).groupReceiver]) {
      if (typeof key === 'string') keys.add(key);
    }
    for (const fingerprint of fingerprints) keys.add(fingerprint);
    if (integration === undefined) for (const fingerprint of fingerprints) keys.add(toChangeKey(fingerprint));
    for (const { labels } of listLabeledAlerts(event)) {
      for (const name in labels) keys.add(toLabelKey(name, labels[name]!));
    }
  }
  return Int32Array.from(keys, toChecksum);
}

/** Returns a test for whether a block may have one of these keys. A collision only opens a block in vain. */
export function createKeyTest(keys: Iterable<string>): (blockKeys: Int32Array) => boolean {
  const checksums = Array.from(keys, toChecksum);
  if (checksums.length <= FEW_KEYS) return (blockKeys) => checksums.some((checksum) => blockKeys.includes(checksum));
  const wanted = new Set(checksums);
  const mayBeWanted = new Uint8Array(LOW_BITS + 1);
  for (const checksum of wanted) mayBeWanted[checksum & LOW_BITS] = 1;
  return (blockKeys) => {
    for (const checksum of blockKeys) {
      if (mayBeWanted[checksum & LOW_BITS] === 1 && wanted.has(checksum)) return true;
    }
    return false;
  };
}

function toChecksum(key: string): number {
  return crc32(key) | 0;
}
