import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compress, uncompress, readUncompressedLength } from './snappy';

/** Texts in which much is repeated, near and far. */
const texts = fc
  .array(fc.tuple(fc.uint8Array({ maxLength: 90 }), fc.integer({ min: 1, max: 40 })), { maxLength: 200 })
  .map((parts) => Buffer.concat(parts.flatMap(([bytes, times]) => Array.from({ length: times }, () => bytes))));

describe('snappy', () => {
  it('reads what it has written', () => {
    fc.assert(
      fc.property(texts, (text) => {
        const block = compress(text);
        expect(readUncompressedLength(block)).toBe(text.length);
        expect(Buffer.from(uncompress(block)!).equals(text)).toBe(true);
      }),
    );
  });

  it('compresses', () => expect(compress(Buffer.alloc(10_000, 'abcdefgh')).length).toBeLessThan(1_000));

  it.each([
    ['nothing', []],
    ['a length without end', [255, 255]],
    ['a length of more than 32 bits', [255, 255, 255, 255, 127]],
  ])('finds no length in %s', (_, block) => expect(readUncompressedLength(Uint8Array.from(block))).toBeNull());

  it('rejects a block that is shorter than it says', () => {
    expect(uncompress(Uint8Array.of(100, 0, 1))).toBeNull();
  });
});
