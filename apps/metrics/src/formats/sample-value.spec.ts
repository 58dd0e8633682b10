import { parseFloat64 } from '@tocsin/go/number/parse-number';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { normalizeFloatLabel, readValue } from './sample-value';

const read = (text: string) => readValue(Buffer.from(`x${text} 7`), 1, text.length + 1);

describe('readValue', () => {
  it.each([
    ['1', 1],
    ['-0', -0],
    ['+.5', 0.5],
    ['5.', 5],
    ['1e+06', 1e6],
    ['1.5E-3', 0.0015],
    ['0.1', 0.1],
    ['9007199254740993', 9007199254740992],
    ['123456789012345678901234567890', 1.2345678901234568e29],
    ['1e-400', 0],
    ['nan', NaN],
    ['+Inf', Infinity],
    ['-INFINITY', -Infinity],
  ])('reads %s', (text, value) => expect(read(text)).toBe(value));

  it.each(['', '-', '.', '1e', '1e+', '1x', '1_000', '0x1p4', '1e999', '1,5', '--1', '1\r', 'é'])(
    'rejects %j',
    (text) => expect(read(text)).toBeNull(),
  );

  it('rounds as Go does', () => {
    const digits = fc.stringMatching(/^-?[0-9]{0,18}\.?[0-9]{0,18}(e[-+]?[0-9]{1,3})?$/);
    const numbers = fc.oneof(digits, fc.double().map(String), fc.integer().map(String));
    fc.assert(
      fc.property(numbers, (text) => {
        const expected = parseFloat64(text);
        expect(read(text)).toBe(expected.ok ? expected.value : null);
      }),
      { numRuns: 5_000 },
    );
  });
});

describe('normalizeFloatLabel', () => {
  it.each([
    ['1', '1.0'],
    ['0.50', '0.5'],
    ['+Inf', '+Inf'],
    ['Inf', '+Inf'],
    ['1e6', '1e+06'],
    ['-0', '0.0'],
    ['nan', 'NaN'],
    ['x', 'x'],
    ['', ''],
  ])('writes %j as %j', (text, expected) => expect(normalizeFloatLabel(text)).toBe(expected));
});
