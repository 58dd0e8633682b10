import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatFloat, type FloatVerb } from './format-float';

describe('formatFloat', () => {
  // Printed by Go's strconv.FormatFloat.
  it.each<[number, FloatVerb, number, string]>([
    [0, 'g', -1, '0'],
    [-0, 'g', -1, '-0'],
    [0.95, 'g', -1, '0.95'],
    [100000, 'g', -1, '100000'],
    [999999, 'g', -1, '999999'],
    [1e6, 'g', -1, '1e+06'],
    [1.2345678e6, 'g', -1, '1.2345678e+06'],
    [1.353755652e9, 'g', -1, '1.353755652e+09'],
    [0.0001, 'g', -1, '0.0001'],
    [1e-5, 'g', -1, '1e-05'],
    [Number.MIN_VALUE, 'g', -1, '5e-324'],
    [Number.MAX_VALUE, 'g', -1, '1.7976931348623157e+308'],
    [1.2345, 'g', 4, '1.234'],
    [59.99999, 'g', 4, '60'],
    [1.23456789e8, 'g', 4, '1.235e+08'],
    [1000, 'g', 4, '1000'],
    [9999.5, 'g', 4, '1e+04'],
    [0.5, 'g', 0, '0.5'],
    [100, 'g', 3, '100'],
    [2.5, 'g', 1, '2'],
    [1e20, 'g', 25, '100000000000000000000'],
    [1e21, 'G', 4, '1E+21'],
    [0, 'f', 2, '0.00'],
    [0.5, 'f', 0, '0'],
    [1.5, 'f', 0, '2'],
    [2.5, 'f', 0, '2'],
    [0.125, 'f', 2, '0.12'],
    [0.375, 'f', 2, '0.38'],
    [1.005, 'f', 2, '1.00'],
    [9.995, 'f', 2, '9.99'],
    [0.996, 'f', 2, '1.00'],
    [0.04, 'f', 1, '0.0'],
    [0.05, 'f', 1, '0.1'],
    [1e21, 'f', -1, '1000000000000000000000'],
    [1e-7, 'f', -1, '0.0000001'],
    [1e22, 'f', 1, '10000000000000000000000.0'],
    [0.1, 'f', 20, '0.10000000000000000555'],
    [-1.5, 'f', 3, '-1.500'],
    [0, 'e', -1, '0e+00'],
    [0, 'e', 2, '0.00e+00'],
    [1234.5678, 'e', -1, '1.2345678e+03'],
    [1234.5678, 'e', 3, '1.235e+03'],
    [9.9999, 'E', 2, '1.00E+01'],
    [1e100, 'e', 0, '1e+100'],
    [1, 'b', -1, '4503599627370496p-52'],
    [0, 'b', -1, '0p-1074'],
    [1, 'x', -1, '0x1p+00'],
    [0.1, 'x', -1, '0x1.999999999999ap-04'],
    [-1.999, 'x', 1, '-0x1.0p+01'],
    [15.99, 'X', 0, '0X1P+04'],
    [0, 'x', 2, '0x0.00p+00'],
    [0.1, 'g', -1, '0.1'],
    [NaN, 'g', -1, 'NaN'],
    [Infinity, 'f', 2, '+Inf'],
    [-Infinity, 'x', 2, '-Inf'],
  ])('%d %%%s %d (%d bits)', (value, verb, precision, text) => {
    expect(formatFloat(value, verb, precision)).toBe(text);
  });

  it('treats F like f', () => expect(formatFloat(2.5, 'F', 1)).toBe('2.5'));

  it('rounds the same with a number of digits as with a number of decimal places', () => {
    const ties = fc.tuple(fc.maxSafeNat(), fc.nat(12)).map(([mantissa, bits]) => mantissa / 2 ** bits);
    const nearTies = fc.tuple(fc.nat(), fc.nat(8)).map(([digits, places]) => Number(`${digits}5e-${places}`));
    fc.assert(
      fc.property(fc.oneof(ties, nearTies), fc.nat(6), (value, places) => {
        fc.pre(value >= 1);
        const digits = String(Math.trunc(value)).length + places;
        const rounded = Number(formatFloat(value, 'f', places));
        expect(Number(formatFloat(value, 'e', digits - 1))).toBe(rounded);
      }),
    );
  });

  it('writes digits that identify the number', () => {
    fc.assert(
      fc.property(fc.double({ noNaN: true, noDefaultInfinity: true }), (value) => {
        for (const verb of ['g', 'e', 'f'] as const) expect(Number(formatFloat(value, verb, -1))).toBe(value);
      }),
    );
  });
});
