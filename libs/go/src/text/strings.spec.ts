import { anyCharacter } from '@tocsin/go/testing/any-character';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  byteAt,
  byteLength,
  getInvalidByte,
  compareBytes,
  firstRunes,
  fromBytes,
  decodeSplitUtf8,
  runeCount,
  sliceBytes,
  toBytes,
  toWellFormed,
} from './strings';

describe('toBytes and fromBytes', () => {
  it.each([
    ['', []],
    ['aé', [0x61, 0xc3, 0xa9]],
    ['\udcff', [0xff]],
    ['\udce2\udc82a', [0xe2, 0x82, 0x61]],
    ['€', [0xe2, 0x82, 0xac]],
    ['😀', [0xf0, 0x9f, 0x98, 0x80]],
    ['\udced\udca0\udc80', [0xed, 0xa0, 0x80]],
    ['\udcc0\udc80', [0xc0, 0x80]],
    ['\udcf4\udc90\udc80\udc80', [0xf4, 0x90, 0x80, 0x80]],
    ['\ufeffa', [0xef, 0xbb, 0xbf, 0x61]],
  ])('%j', (text, bytes) => {
    expect([...toBytes(text)]).toEqual(bytes);
    expect(fromBytes(Uint8Array.from(bytes))).toBe(text);
  });

  it('preserve any bytes', () => {
    fc.assert(
      fc.property(fc.uint8Array(), (bytes) => {
        expect(toBytes(fromBytes(bytes))).toEqual(bytes);
      }),
    );
  });

  it('take other unpaired surrogates for U+FFFD', () => expect([...toBytes('\ud800')]).toEqual([0xef, 0xbf, 0xbd]));
});

describe('getInvalidByte', () => {
  it.each([
    ['\udc80', 0x80],
    ['\udcff', 0xff],
    ['\udc7f', null],
    ['a', null],
    ['', null],
  ])('%j is %j', (char, byte) => expect(getInvalidByte(char)).toBe(byte));
});

describe('decodeSplitUtf8', () => {
  it('decodes bytes that form a character', () => expect(decodeSplitUtf8('a\udcc3\udca9\udcc3')).toBe('aé\udcc3'));
});

describe('toWellFormed', () => {
  it('replaces invalid bytes and unpaired surrogates', () => {
    expect(toWellFormed('a\udcc3\udca9\udcff😀\ud800')).toBe('aé\ufffd😀\ufffd');
  });
});

describe('lengths and indexes', () => {
  it.each([
    ['', 0, 0],
    ['abc', 3, 3],
    ['é😀', 6, 2],
    ['a\udcff', 2, 2],
  ])('%j has %d bytes and %d characters', (text, bytes, runes) => {
    expect([byteLength(text), runeCount(text)]).toEqual([bytes, runes]);
  });

  it('split characters between their bytes', () => {
    expect(sliceBytes('aéb', 1, 2)).toBe('\udcc3');
    expect(sliceBytes('aéb', 1, 3)).toBe('é');
    expect(byteAt('aéb', 2)).toBe(0xa9);
  });

  it('do not split surrogate pairs', () => expect(firstRunes('😀a😀b', 3)).toBe('😀a😀'));
});

describe('compareBytes', () => {
  it('orders as Buffer.compare does', () => {
    const nearTheEdge = fc.string({
      unit: fc.constantFrom(
        'a',
        'é',
        '€',
        '\ud7ff',
        '\ue000',
        '\uffff',
        '\u{10000}',
        '😀',
        '\udcff',
        '\udce2',
        '\udc82',
      ),
    });
    const text = fc.oneof(fc.string({ unit: anyCharacter }), nearTheEdge);
    fc.assert(
      fc.property(text, text, (a, b) => {
        expect(Math.sign(compareBytes(a, b))).toBe(Math.sign(Buffer.compare(toBytes(a), toBytes(b))));
      }),
    );
  });

  it('puts U+FFFD before an emoji, unlike JavaScript', () => {
    expect(compareBytes('\ufffd', '😀')).toBeLessThan(0);
    expect('\ufffd' < '😀').toBe(false);
  });
});
