import { compress } from '@tocsin/common/snappy/snappy';
import { describe, expect, it } from 'vitest';
import { maskedCrc32c, readSnappyFrames } from './snappy-frames';
import { chunk, snappyFrames } from './testing/snappy-frames';

const IDENTIFIER = chunk(0xff, Buffer.from('sNaPpY'));

describe('readSnappyFrames', () => {
  it('computes checksums as the format says', () => {
    // CRC-32C of this text is 0xe3069283.
    expect(maskedCrc32c(Buffer.from('123456789'))).toBe(0xc78ab0e5);
  });

  it('reads chunks of all kinds', () => {
    const text = Buffer.from('x 1\n'.repeat(50_000));
    const read = readSnappyFrames(snappyFrames(text), text.length);
    expect(read.ok && text.equals(read.bytes)).toBe(true);
    const plain = Buffer.from('plain');
    const mixed = Buffer.concat([snappyFrames(plain), chunk(0xfe, plain), IDENTIFIER, snappyFrames(plain, false)]);
    expect(readSnappyFrames(mixed, 10)).toEqual({ ok: true, bytes: Buffer.concat([plain, plain]) });
  });

  it('limits the length of the text', () => {
    expect(readSnappyFrames(snappyFrames(Buffer.alloc(1_000)), 999)).toEqual({ ok: false, reason: 'too long' });
  });

  const valid = snappyFrames(Buffer.from('some text'));
  it.each([
    ['a block without frames', compress(Buffer.from('some text'))],
    ['another identifier', chunk(0xff, Buffer.from('snappy'))],
    ['no identifier', valid.subarray(IDENTIFIER.length)],
    ['a stream that is cut', valid.subarray(0, -1)],
    ['a header that is cut', valid.subarray(0, IDENTIFIER.length + 2)],
    ['a wrong checksum', Buffer.from(valid).fill(0, IDENTIFIER.length + 4, IDENTIFIER.length + 8)],
    ['an unknown type that must not be skipped', Buffer.concat([IDENTIFIER, chunk(0x02, Buffer.from('12345'))])],
    ['a chunk that is too long', Buffer.concat([IDENTIFIER, chunk(0x00, Buffer.from('0000\xff\xff\x7f', 'latin1'))])],
  ])('rejects %s', (_, stream) => expect(readSnappyFrames(stream, 1_000)).toEqual({ ok: false, reason: 'invalid' }));
});
