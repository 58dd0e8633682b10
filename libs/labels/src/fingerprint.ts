import { type Labels, sortedNames } from './label-set';

/**
 * Returns the fingerprint that identifies a label set in the API, as 16 hex digits. It is the 64-bit FNV-1a hash of
 * `name 0xFF value 0xFF` for all labels, sorted by name. Source: Prometheus's `model.LabelSet.Fingerprint`.
 */
export function fingerprint(labels: Labels): string {
  const names = sortedNames(labels);
  const texts = new Array<string>(2 * names.length);
  for (let at = 0; at < names.length; at++) {
    const name = names[at]!;
    texts[2 * at] = name;
    texts[2 * at + 1] = labels[name]!;
  }
  return fnv1a64(texts, true);
}

/** Returns the 64-bit FNV-1a hash of a string's UTF-8 bytes, as 16 hex digits. */
export function fnv1a64Hex(text: string): string {
  return fnv1a64([text], false);
}

const DIGITS = Array.from('0123456789abcdef', (digit) => digit.charCodeAt(0));
const digest = Array.from({ length: 16 }, () => 0);

/**
 * Hashes the texts, each followed by 0xFF if `isSeparated`. `areBytes` means that they are already UTF-8, one byte per
 * character.
 */
function fnv1a64(texts: readonly string[], isSeparated: boolean, areBytes = false): string {
  let upper = 0xcbf29ce4 | 0;
  let lower = 0x84222325 | 0;
  for (const text of texts) {
    const end = isSeparated ? text.length + 1 : text.length;
    for (let at = 0; at < end; at++) {
      const byte = at === text.length ? 0xff : text.charCodeAt(at);
      if (byte > 127 && at < text.length && !areBytes) return fnv1a64(texts.map(toByteString), isSeparated, true);
      // Xor, then multiply by 2^40 + 0x1b3 modulo 2^64. In 16-bit parts, so that all results are 32-bit integers.
      const mixed = lower ^ byte;
      const first = (mixed & 0xffff) * 0x1b3;
      const second = (mixed >>> 16) * 0x1b3 + (first >>> 16);
      upper = (Math.imul(upper, 0x1b3) + (second >>> 16) + (mixed << 8)) | 0;
      lower = (second << 16) | (first & 0xffff);
    }
  }
  // Build the string in one call. V8 stores a concatenated string as a tree, which takes 50% more memory and is twice
  // as slow as a map key.
  for (let at = 0; at < 8; at++) {
    const shift = 28 - 4 * at;
    digest[at] = DIGITS[(upper >>> shift) & 15]!;
    digest[at + 8] = DIGITS[(lower >>> shift) & 15]!;
  }
  return String.fromCharCode(...digest);
}

function toByteString(text: string): string {
  return Buffer.from(text).toString('latin1');
}
