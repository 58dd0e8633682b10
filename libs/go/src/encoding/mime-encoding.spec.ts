import { describe, expect, it } from 'vitest';
import { toCanonicalHeaderName, encodeHeader, encodePhrase, encodeQuotedPrintable } from './mime-encoding';

describe('encodeQuotedPrintable', () => {
  it.each([
    ['leaves printable ASCII', 'a b\tc', 'a b\tc'],
    ['ends lines with CRLF', 'a\nb\r\nc\rd\n', 'a\r\nb\r\nc\r\nd\r\n'],
    ['escapes =', 'a=b', 'a=3Db'],
    ['escapes other characters than ASCII', 'ä😀', '=C3=A4=F0=9F=98=80'],
    ['escapes white space at the end of a line', 'a \nb\t', 'a=20\r\nb=09'],
    ['leaves a line of 75 characters', 'x'.repeat(75), 'x'.repeat(75)],
    ['breaks longer lines', 'x'.repeat(160), `${'x'.repeat(75)}=\r\n${'x'.repeat(75)}=\r\n${'x'.repeat(10)}`],
    ['breaks before an escape, not within it', `${'x'.repeat(74)}ä`, `${'x'.repeat(74)}=\r\n=C3=A4`],
    ['breaks before a space at the end of a line', `${'x'.repeat(74)} `, `${'x'.repeat(74)}=\r\n=20`],
    ['replaces an unpaired surrogate', 'a\ud800', 'a=EF=BF=BD'],
  ])('%s', (_, text, expected) => expect(encodeQuotedPrintable(text)).toBe(expected));

  it('keeps lines within 76 characters', () => {
    const lines = encodeQuotedPrintable('😀ä=\t x'.repeat(1_000)).split('\r\n');
    expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(76);
  });
});

describe('encodeHeader', () => {
  it.each([
    ['leaves printable ASCII', '[FIRING:1] a = b? _', '[FIRING:1] a = b? _'],
    ['encodes other characters', 'ü a=b?_', '=?utf-8?q?=C3=BC_a=3Db=3F=5F?='],
    ['encodes line breaks, so that no header can be added', 'a\r\nBcc: b@x.org', '=?utf-8?q?a=0D=0ABcc:_b@x.org?='],
    [
      'breaks long texts between characters',
      'ä'.repeat(11),
      `=?utf-8?q?${'=C3=A4'.repeat(10)}?=\r\n =?utf-8?q?=C3=A4?=`,
    ],
  ])('%s', (_, value, expected) => expect(encodeHeader(value)).toBe(expected));

  it('folds a value that is too long for one line', () => {
    const lines = encodeHeader('x'.repeat(2_000)).split('\r\n');
    expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(76);
  });
});

describe('encodePhrase', () => {
  it.each([
    ['quotes printable ASCII', 'On Call', '"On Call"'],
    ['escapes quotes and backslashes', 'Joe "J" \\', '"Joe \\"J\\" \\\\"'],
    ['encodes other characters', 'Jürgen, M.', '=?utf-8?q?J=C3=BCrgen=2C_M=2E?='],
    ['leaves an encoded name', '=?utf-8?q?J=C3=BCrgen?=', '=?utf-8?q?J=C3=BCrgen?='],
  ])('%s', (_, name, expected) => expect(encodePhrase(name)).toBe(expected));
});

describe('toCanonicalHeaderName', () => {
  it.each([
    ['x-a-b', 'X-A-B'],
    ['SUBJECT', 'Subject'],
    ['d e', 'd e'],
  ])('turns %j into %j', (name, expected) => expect(toCanonicalHeaderName(name)).toBe(expected));
});
