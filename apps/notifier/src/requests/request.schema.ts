import * as z from 'zod';

/** A query parameter that may be given once; null without it. `parse` returns null for an invalid value. */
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

const DEFAULT_LIMIT = 100;
const MAX_LIMIT = 1_000;

export const limitParameter = parameter(`a number from 1 to ${MAX_LIMIT}`, (text) => {
  const limit = /^\d{1,9}$/.test(text) ? Number(text) : 0;
  return limit >= 1 && limit <= MAX_LIMIT ? limit : null;
})
  .transform((limit) => limit ?? DEFAULT_LIMIT)
  .describe(`Number of items on a page, up to ${MAX_LIMIT}. Default: ${DEFAULT_LIMIT}.`);
