import { findUnitFormat } from '@tocsin/go-template/value-format';
import type { Labels } from '@tocsin/labels/label-set';

/**
 * Returns the reason why an alert resolved, such as "the value is now 71, threshold 80".
 *
 * If the rule's annotations show `$value` as a percentage, a binary size, or a duration, the numbers are formatted the
 * same way, so that "3.9% free" isn't followed by "0.9107". `threshold` is null if the rule doesn't compare the value
 * with a constant.
 */
export function describeValue(value: number, threshold: number | null, annotations: Labels): string {
  const format = findUnitFormat(annotations);
  if (threshold === null) return `the value is now ${format?.(value) ?? round(value, 4)}`;
  if (format !== undefined && format(value) !== format(threshold)) {
    return `the value is now ${format(value)}, threshold ${format(threshold)}`;
  }
  // Use as many digits as it takes to tell the two numbers apart.
  const digits = [4, 8].find((count) => round(value, count) !== round(threshold, count));
  return `the value is now ${round(value, digits ?? 15)}, threshold ${round(threshold, 15)}`;
}

function round(value: number, digits: number): number {
  return Math.abs(value) >= 10 ** digits ? Math.round(value) : Number(value.toPrecision(digits));
}
