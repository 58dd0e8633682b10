import { hasPassed } from '@tocsin/common/time/set-back';

/** The index that stands for "no key". It is also the head of the predicted key order: see `followers`. */
export const ROOT = 0;

/**
 * The longest probe sequence. Colliding keys, which an attacker could send on purpose, evict each other instead of
 * slowing down lookups.
 */
const MAX_DISTANCE = 32;

/** A fixed-size hash table of series keys, stored in columns. A key is identified by its index in the columns. */
export class SeriesKeyTable {
  readonly text: DataView;
  readonly starts: Uint32Array;
  readonly lengths: Int32Array;
  readonly series: Int32Array;
  /** For each key, the key that came right after it last time, or `ROOT`. */
  readonly followers: Uint32Array;
  readonly usedAtMs: Float64Array;
  private readonly hashes: Int32Array;
  /** The hash table's buckets. Each holds a key's index, or `ROOT` if it is empty. */
  private readonly slots: Uint32Array;
  private readonly bytes: Uint8Array;
  private bytesUsed = 0;
  /** The number of keys, including `ROOT`. */
  length = 1;

  constructor(keys: number, bytes: number) {
    this.bytes = new Uint8Array(bytes);
    this.text = new DataView(this.bytes.buffer);
    this.starts = new Uint32Array(keys + 1);
    this.lengths = new Int32Array(keys + 1);
    // Give the "no key" entry an impossible length, so that it never matches.
    this.lengths[ROOT] = -1;
    this.series = new Int32Array(keys + 1);
    this.followers = new Uint32Array(keys + 1);
    this.usedAtMs = new Float64Array(keys + 1);
    this.hashes = new Int32Array(keys + 1);
    this.slots = new Uint32Array(2 ** Math.ceil(Math.log2(2 * keys)));
  }

  hasRoomFor(length: number): boolean {
    return this.length < this.starts.length && this.bytesUsed + length <= this.bytes.length;
  }

  /** Whether this key consists of the bytes from `start` to `end`. */
  isAt(key: number, bytes: DataView, start: number, end: number): boolean {
    const length = end - start;
    if (this.lengths[key] !== length) return false;
    const { text } = this;
    const from = this.starts[key]!;
    if (length < 4) {
      for (let at = 0; at < length; at++) if (text.getUint8(from + at) !== bytes.getUint8(start + at)) return false;
      return true;
    }
    // Four bytes at a time. The last four may overlap with those before.
    for (let at = 0; at < length - 4; at += 4) {
      if (text.getInt32(from + at, true) !== bytes.getInt32(start + at, true)) return false;
    }
    return text.getInt32(from + length - 4, true) === bytes.getInt32(end - 4, true);
  }

  /** The key that consists of these bytes, or `ROOT`. */
  find(bytes: DataView, start: number, end: number): number {
    const hash = hashBytes(bytes, start, end);
    const mask = this.slots.length - 1;
    for (let slot = hash & mask, distance = 0; distance < MAX_DISTANCE; slot = (slot + 1) & mask, distance++) {
      const key = this.slots[slot]!;
      if (key === ROOT) return ROOT;
      if (this.hashes[key] === hash && this.isAt(key, bytes, start, end)) return key;
    }
    return ROOT;
  }

  /** Adds a new key and returns its index. The caller must check `hasRoomFor` first. */
  add(bytes: DataView, start: number, end: number, series: number): number {
    const key = this.length++;
    this.bytes.set(new Uint8Array(bytes.buffer, bytes.byteOffset + start, end - start), this.bytesUsed);
    this.starts[key] = this.bytesUsed;
    this.lengths[key] = end - start;
    this.bytesUsed += end - start;
    this.series[key] = series;
    this.hashes[key] = hashBytes(bytes, start, end);
    this.slots[this.slotFor(this.hashes[key])] = key;
    return key;
  }

  usedWithin(durationMs: number, nowMs: number): { readonly keys: readonly number[]; readonly bytes: number } {
    const keys: number[] = [];
    let bytes = 0;
    for (let key = ROOT + 1; key < this.length; key++) {
      if (hasPassed(durationMs, this.usedAtMs[key]!, nowMs)) continue;
      keys.push(key);
      bytes += this.lengths[key]!;
    }
    return { keys, bytes };
  }

  /** Returns the first free slot for a hash, or else the last slot that a lookup would probe. */
  private slotFor(hash: number): number {
    const mask = this.slots.length - 1;
    let slot = hash & mask;
    for (let distance = 1; distance < MAX_DISTANCE && this.slots[slot] !== ROOT; distance++) slot = (slot + 1) & mask;
    return slot;
  }
}

/** Returns a fast 32-bit hash of the bytes from `start` to `end` (exclusive). */
export function hashBytes(bytes: DataView, start: number, end: number): number {
  let hash = end - start;
  let at = start;
  for (; at <= end - 4; at += 4) hash = mix(hash, bytes.getInt32(at, true));
  for (; at < end; at++) hash = mix(hash, bytes.getUint8(at));
  return hash;
}

function mix(hash: number, value: number): number {
  const mixed = Math.imul(hash ^ value, 0x9e3779b1);
  return mixed ^ (mixed >>> 15);
}
