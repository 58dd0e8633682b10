import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compress, decodeBlock, literalBlock, uncompress, uncompressedLength } from './snappy';

/** Texts in which much is repeated, near and far. */
const texts = fc
  .array(fc.tuple(fc.uint8Array({ maxLength: 90 }), fc.integer({ min: 1, max: 40 })), { maxLength: 200 })
  .map((parts) => Buffer.concat(parts.flatMap(([bytes, times]) => Array.from({ length: times }, () => bytes))));

describe('snappy', () => {
  it('reads with the own decoder what the package writes, and the other way round', () => {
    fc.assert(
      fc.property(texts, (text) => {
        const block = compress(text);
        expect(uncompressedLength(block)).toBe(text.length);
        expect(Buffer.from(decodeBlock(block)!).equals(text)).toBe(true);
        expect(Buffer.from(uncompress(literalBlock(text))!).equals(text)).toBe(true);
      }),
    );
  });

  it('compresses', () => expect(compress(Buffer.alloc(10_000, 'abcdefgh')).length).toBeLessThan(1_000));

  it('refuses random bytes as the package does', () => {
    const damaged = fc.tuple(texts, fc.nat(), fc.integer({ min: 0, max: 255 })).map(([text, at, byte]) => {
      const block = Buffer.from(compress(text));
      block[at % block.length] = byte;
      return block;
    });
    fc.assert(
      fc.property(fc.oneof(fc.uint8Array(), damaged), (block) => {
        const length = uncompressedLength(block);
        if (length !== null && length > 1_000_000) return;
        const expected = uncompress(block);
        const decoded = decodeBlock(block);
        expect(decoded && Buffer.from(decoded)).toEqual(expected && Buffer.from(expected));
      }),
    );
  });

  it.each([
    ['nothing', []],
    ['a length without end', [255, 255]],
    ['a length of more than 32 bits', [255, 255, 255, 255, 127]],
  ])('finds no length in %s', (_, block) => expect(uncompressedLength(Uint8Array.from(block))).toBeNull());

  it('reserves no memory for a length that the block cannot contain', () => {
    expect(decodeBlock(Uint8Array.of(255, 255, 255, 255, 15, 0, 1))).toBeNull();
  });
});
