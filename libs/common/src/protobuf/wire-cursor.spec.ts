import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bytesTag, WireCursor, WireError } from './wire-cursor';

function varint(value: bigint): Buffer {
  const bytes: number[] = [];
  let rest = BigInt.asUintN(64, value);
  for (; rest > 127n; rest >>= 7n) bytes.push(Number(rest & 127n) | 128);
  return Buffer.from([...bytes, Number(rest)]);
}

describe('WireCursor', () => {
  it('reads numbers', () => {
    const numbers = fc.bigInt({ min: -(2n ** 53n), max: 2n ** 53n });
    fc.assert(
      fc.property(numbers, (value) => {
        expect(new WireCursor(varint(value)).int64()).toBe(Number(value));
      }),
    );
  });

  it('skips fields', () => {
    const fields = Buffer.concat([
      Buffer.of(8),
      varint(-1n),
      Buffer.of(9),
      Buffer.alloc(8),
      Buffer.of(13, 0, 0, 0, 0, bytesTag(2), 2, 9, 9),
    ]);
    const cursor = new WireCursor(fields);
    const tags: number[] = [];
    while (cursor.at < fields.length) {
      tags.push(cursor.varint());
      cursor.skip(tags.at(-1)!, fields.length);
    }
    expect(tags).toEqual([8, 9, 13, 18]);
  });

  it.each([
    ['a number that is cut', [128], 'the message ends too early'],
    ['a number of eleven bytes', Array.from({ length: 11 }, () => 128), 'a number is longer than ten bytes'],
  ])('rejects %s', (_, bytes, message) => {
    expect(() => new WireCursor(Uint8Array.from(bytes)).varint()).toThrow(new WireError(message));
  });

  it.each([
    ['a value that is cut', [bytesTag(1), 5, 0], 'the message ends too early'],
    ['an unknown wire type', [11], 'unknown wire type 3'],
  ])('rejects %s', (_, bytes, message) => {
    const cursor = new WireCursor(Uint8Array.from(bytes));
    expect(() => cursor.skip(cursor.varint(), bytes.length)).toThrow(new WireError(message));
  });
});
