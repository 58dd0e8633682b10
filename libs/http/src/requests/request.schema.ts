import { parseRfc3339 } from '@tocsin/go/time/rfc3339';
import { parseMatchers } from '@tocsin/labels/matchers/parse-matchers';
import * as z from 'zod';
import { checkFilterLength } from './query.schema';

/**
 * Creates the schema of a non-repeatable query parameter, which is null if absent. `parse` returns null to reject a
 * value.
 */
export function parameter<Value>(expected: string, parse: (text: string) => Value | null) {
  return z
    .string('given more than once')
    .transform((text, context) => {
      const value = parse(text);
      if (value === null) context.addIssue(`expected ${expected}, got '${text}'`);
      return value;
    })
    .default(null);
}

export const textParameter = parameter('a text', (text) => text);

/** A time in RFC 3339 format, as epoch ms. */
export const timeParameter = parameter('a time such as 2026-01-31T12:00:00Z', (text) => {
  const parsed = parseRfc3339(text);
  return parsed.ok && text !== '' ? parsed.ms : null;
}).meta({ format: 'date-time' });

export const booleanParameter = parameter('true or false', (text) =>
  text === 'true' || text === 'false' ? text === 'true' : null,
).meta({ type: 'boolean' });

/** Creates the schema of a whole number from 1 to `maximum`, which is `byDefault` if absent. */
export function countParameter(maximum: number, byDefault: number) {
  return parameter(`a number from 1 to ${maximum}`, (text) => {
    const count = /^\d{1,9}$/.test(text) ? Number(text) : 0;
    return count >= 1 && count <= maximum ? count : null;
  })
    .transform((count) => count ?? byDefault)
    .meta({ type: 'integer', minimum: 1, maximum, default: byDefault });
}

/** Label matchers, which still have to be compiled. */
export const matchersParameter = parameter('matchers such as {severity="critical"}', (text) => {
  checkFilterLength(text);
  const parsed = parseMatchers(text, 'fallback', 'unchecked');
  return parsed.ok ? parsed.matchers : null;
});

const DEFAULT_LIMIT = 100;
const MAX_LIMIT = 1_000;

export const limitParameter = countParameter(MAX_LIMIT, DEFAULT_LIMIT).describe('Number of items on a page.');
