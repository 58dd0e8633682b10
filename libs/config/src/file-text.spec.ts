import { describe, expect, it } from 'vitest';
import { decodeFileText } from './file-text';

function bytes(...parts: readonly (string | number[])[]): Uint8Array {
  return Buffer.concat(parts.map((part) => Buffer.from(part as string)));
}

describe('decodeFileText', () => {
  it.each([
    ['UTF-8', bytes('磁盘 Straße'), '磁盘 Straße'],
    ['UTF-8 with a byte order mark', bytes([0xef, 0xbb, 0xbf], 'a: ß'), 'a: ß'],
    ['little-endian UTF-16', bytes([0xff, 0xfe], [0x61, 0, 0xdf, 0]), 'aß'],
    ['big-endian UTF-16', bytes([0xfe, 0xff], [0, 0x61, 0, 0xdf]), 'aß'],
    ['a replacement character', bytes('a\ufffd'), 'a\ufffd'],
    ['nothing', bytes(''), ''],
  ])('reads %s', (_, file, text) => expect(decodeFileText(file)).toBe(text));

  it.each([
    ['GBK', bytes('a: b\nc: ', [0xb4, 0xc5, 0xc5, 0xcc], '\n'), 2, 4],
    ['Latin-1 after valid characters', bytes('ä\r\n\r\nMa', [0xdf], 'e'), 3, 3],
    ['a character without its end', bytes('a\n', [0xe7, 0xa3]), 2, 1],
    ['half a character of UTF-16', bytes([0xff, 0xfe, 0x61]), 1, 1],
  ])('rejects %s and names the place', (_, file, line, column) => {
    const message = `line ${line} is not UTF-8: save the file with the encoding UTF-8`;
    expect(() => decodeFileText(file)).toThrow(expect.objectContaining({ line, column, message }));
  });
});
