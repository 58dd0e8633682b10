import { type Labels, sortedNames } from './label-set';

/** The identity of a label set: FNV-1a 64 over `name 0xFF value 0xFF` of all labels by name, as 16 hex digits. The API shows it. Source:
 *  Prometheus `model.LabelSet.Fingerprint`. */
export function fingerprint(labels: Labels): string {
  const names = sortedNames(labels);
  return fingerprintOfAscii(labels, names) ?? fingerprintOfAny(labels, names);
}

/** Null if there are characters beyond ASCII. Twice as fast as the functions below, because it uses only local variables. Every
 *  received alert is hashed. */
function fingerprintOfAscii(labels: Labels, names: readonly string[]): string | null {
  let upper = 0xcbf29ce4 | 0;
  let lower = 0x84222325 | 0;
  for (let part = 0; part < 2 * names.length; part++) {
    const name = names[part >> 1]!;
    const text = (part & 1) === 0 ? name : labels[name]!;
    for (let at = 0; at <= text.length; at++) {
      const byte = at === text.length ? 0xff : text.charCodeAt(at);
      if (byte > 127 && at < text.length) return null;
      const mixed = lower ^ byte;
      const first = (mixed & 0xffff) * 0x1b3;
      const second = (mixed >>> 16) * 0x1b3 + (first >>> 16);
      upper = (Math.imul(upper, 0x1b3) + (second >>> 16) + (mixed << 8)) | 0;
      lower = (second << 16) | (first & 0xffff);
    }
  }
  return hex16(upper, lower);
}

function fingerprintOfAny(labels: Labels, names: readonly string[]): string {
  reset();
  for (const name of names) {
    addText(name);
    addByte(0xff);
    addText(labels[name]!);
    addByte(0xff);
  }
  return digest();
}

/** FNV-1a 64 of the UTF-8 bytes of a text, as 16 hex digits. */
export function fnv1a64Hex(text: string): string {
  reset();
  addText(text);
  return digest();
}

// The two halves of the hash are module variables, because returning both would allocate an object for every character.
let high = 0;
let low = 0;

function reset(): void {
  high = 0xcbf29ce4 | 0;
  low = 0x84222325 | 0;
}

/** Xor, then multiply by 2^40 + 0x1b3 modulo 2^64. Uses 16-bit parts, so that all results are 32-bit integers. */
function addByte(byte: number): void {
  const mixed = low ^ byte;
  const first = (mixed & 0xffff) * 0x1b3;
  const second = (mixed >>> 16) * 0x1b3 + (first >>> 16);
  high = (Math.imul(high, 0x1b3) + (second >>> 16) + (mixed << 8)) | 0;
  low = (second << 16) | (first & 0xffff);
}

function addText(text: string): void {
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit > 127) {
      for (const byte of Buffer.from(text.slice(at))) addByte(byte);
      return;
    }
    addByte(unit);
  }
}

function digest(): string {
  return hex16(high, low);
}

const DIGITS = Uint8Array.from('0123456789abcdef', (digit) => digit.charCodeAt(0));

/** Both halves in hex. Creates the string in one call: V8 stores concatenated strings as a tree, which needs 50% more memory, and
 *  twice the time as a key of a map. */
function hex16(upper: number, lower: number): string {
  const digit = (half: number, shift: number): number => DIGITS[(half >>> shift) & 15]!;
  return String.fromCharCode(
    digit(upper, 28),
    digit(upper, 24),
    digit(upper, 20),
    digit(upper, 16),
    digit(upper, 12),
    digit(upper, 8),
    digit(upper, 4),
    digit(upper, 0),
    digit(lower, 28),
    digit(lower, 24),
    digit(lower, 20),
    digit(lower, 16),
    digit(lower, 12),
    digit(lower, 8),
    digit(lower, 4),
    digit(lower, 0),
  );
}
