import { type Labels, sortedNames } from './label-set';

/**
 * Returns the hash that identifies an alert in Alertmanager's notification log, as 16 hex digits. It is the xxHash64 of
 * `name 0xFF value 0xFF` for all labels, sorted by name. Source: Alertmanager's `notify.hashAlert`.
 */
export function labelHash(labels: Labels): string {
  const parts: Buffer[] = [];
  for (const name of sortedNames(labels)) {
    parts.push(Buffer.from(name), SEPARATOR, Buffer.from(labels[name] ?? ''), SEPARATOR);
  }
  return xxHash64(Buffer.concat(parts)).toString(16).padStart(16, '0');
}

const SEPARATOR = Buffer.from([0xff]);

const PRIME_1 = 0x9e3779b185ebca87n;
const PRIME_2 = 0xc2b2ae3d27d4eb4fn;
const PRIME_3 = 0x165667b19e3779f9n;
const PRIME_4 = 0x85ebca77c2b2ae63n;
const PRIME_5 = 0x27d4eb2f165667c5n;

/** Computes XXH64 with seed 0. It is slow, but only importing Alertmanager's state uses it. Source: the xxHash spec. */
function xxHash64(bytes: Buffer): bigint {
  let at = 0;
  let hash: bigint;
  if (bytes.length >= 32) {
    const accumulators = [u64(PRIME_1 + PRIME_2), PRIME_2, 0n, u64(-PRIME_1)];
    for (; at + 32 <= bytes.length; at += 32) {
      for (const [index, accumulator] of accumulators.entries())
        accumulators[index] = round(accumulator, bytes.readBigUInt64LE(at + index * 8));
    }
    const [a = 0n, b = 0n, c = 0n, d = 0n] = accumulators;
    hash = u64(rotate(a, 1n) + rotate(b, 7n) + rotate(c, 12n) + rotate(d, 18n));
    for (const accumulator of accumulators) hash = u64((hash ^ round(0n, accumulator)) * PRIME_1 + PRIME_4);
  } else {
    hash = PRIME_5;
  }
  hash = u64(hash + BigInt(bytes.length));
  for (; at + 8 <= bytes.length; at += 8) {
    hash = u64(rotate(hash ^ round(0n, bytes.readBigUInt64LE(at)), 27n) * PRIME_1 + PRIME_4);
  }
  if (at + 4 <= bytes.length) {
    hash = u64(rotate(hash ^ u64(BigInt(bytes.readUInt32LE(at)) * PRIME_1), 23n) * PRIME_2 + PRIME_3);
    at += 4;
  }
  for (; at < bytes.length; at++) hash = u64(rotate(hash ^ u64(BigInt(bytes[at] ?? 0) * PRIME_5), 11n) * PRIME_1);
  hash = u64((hash ^ (hash >> 33n)) * PRIME_2);
  hash = u64((hash ^ (hash >> 29n)) * PRIME_3);
  return hash ^ (hash >> 32n);
}

function round(accumulator: bigint, input: bigint): bigint {
  return u64(rotate(u64(accumulator + u64(input * PRIME_2)), 31n) * PRIME_1);
}

function rotate(value: bigint, bits: bigint): bigint {
  return u64((value << bits) | (value >> (64n - bits)));
}

function u64(value: bigint): bigint {
  return BigInt.asUintN(64, value);
}
