import { inputErrorLines, inputErrors } from '@tocsin/common/errors/input-errors';
import { badRequest } from '@tocsin/http/server/http.errors';
import type { JsonBody } from '@tocsin/http/server/json-body';
import * as z from 'zod';

/** Throws a `ProblemError` with one line for each error. */
export function parseBody<Schema extends z.ZodType>(body: JsonBody | undefined, schema: Schema): z.output<Schema> {
  if (!body || body.kind === 'empty') throw badRequest('expected a JSON object, got no body');
  if (body.kind === 'malformed') throw badRequest(`the body is not JSON: ${body.error}`);
  const parsed = schema.safeParse(body.value);
  if (!parsed.success) throw badRequest(inputErrorLines(inputErrors(parsed.error)));
  return parsed.data;
}

/** Without a body, all fields have their defaults. */
export function parseOptionalBody<Schema extends z.ZodType>(body: JsonBody | undefined, schema: Schema) {
  return parseBody(!body || body.kind === 'empty' ? { kind: 'value', value: {} } : body, schema);
}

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

/** Number of items on a page. */
export const limitParameter = parameter(`a number from 1 to ${MAX_LIMIT}`, (text) => {
  const limit = /^\d{1,9}$/.test(text) ? Number(text) : 0;
  return limit >= 1 && limit <= MAX_LIMIT ? limit : null;
}).transform((limit) => limit ?? DEFAULT_LIMIT);

/** Throws a `ProblemError` with the first error. */
export function parseQuery<Shape extends z.core.$ZodLooseShape>(query: unknown, schema: z.ZodObject<Shape>) {
  const parsed = schema.safeParse(query);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  if (issue?.code !== 'unrecognized_keys')
    throw badRequest(`parameter ${String(issue?.path[0])}: ${issue?.message ?? ''}`);
  throw badRequest(`unknown parameter ${issue.keys.join(', ')}; available: ${Object.keys(schema.shape).join(', ')}`);
}
