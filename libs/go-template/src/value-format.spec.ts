import { describe, expect, it } from 'vitest';
import { chooseValueFormat, formatShortNumber } from './value-format';

describe('chooseValueFormat', () => {
  it.each([
    ['{{ $value | humanizePercentage }}', 0.082, '8.2%'],
    ['{{ humanize1024 $value }}', 2 ** 31, '2Gi'],
    ['{{ $value | humanizeTimestamp }}, {{ $value\n| humanizeDuration }}', 90, '1m 30s'],
    ['{{ $labels.limit | humanizePercentage }}', 0.082, '0.082'],
  ])('follows the annotation %j', (summary, value, text) => expect(chooseValueFormat({ summary })(value)).toBe(text));
});

describe('formatShortNumber', () => {
  it.each([
    [0, '0'],
    [-0.125, '-0.125'],
    [0.000_431_2, '0.0004312'],
    [0.000_001_234, '1.23e-6'],
    [999.96, '1000'],
    [12_500, '12.5 k'],
    [3.1e9, '3.1 G'],
    [2e20, '2.00e+20'],
  ])('formats %s as %s', (value, text) => expect(formatShortNumber(value)).toBe(text));
});
