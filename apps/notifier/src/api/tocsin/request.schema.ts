import { inputErrorLines, inputErrors } from '@tocsin/common/errors/input-errors';
import type { JsonBody } from '@tocsin/http/server/json-body';
import { z } from 'zod';

/** `error`: one line for each error. */
export type Parsed<Value> = { ok: true; value: Value } | { ok: false; error: string };

export function parseBody<Schema extends z.ZodType>(
  body: JsonBody | undefined,
  schema: Schema,
): Parsed<z.output<Schema>> {
  if (body === undefined || body.kind === 'empty') return { ok: false, error: 'expected a JSON object, got no body' };
  if (body.kind === 'malformed') return { ok: false, error: `the body is not JSON: ${body.error}` };
  const parsed = schema.safeParse(body.value);
  return parsed.success
    ? { ok: true, value: parsed.data }
    : { ok: false, error: inputErrorLines(inputErrors(parsed.error)) };
}

/** Without a body, all fields have their defaults. */
export function parseOptionalBody<Schema extends z.ZodType>(
  body: JsonBody | undefined,
  schema: Schema,
): Parsed<z.output<Schema>> {
  const isEmpty = body === undefined || body.kind === 'empty';
  return parseBody(isEmpty ? { kind: 'value', value: {} } : body, schema);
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

/** `error` is the first one. */
export function parseQuery<Shape extends z.core.$ZodLooseShape>(
  query: unknown,
  schema: z.ZodObject<Shape>,
): Parsed<z.output<z.ZodObject<Shape>>> {
  const parsed = schema.safeParse(query);
  if (parsed.success) return { ok: true, value: parsed.data };
  const [issue] = parsed.error.issues;
  if (issue?.code !== 'unrecognized_keys') {
    return { ok: false, error: `parameter ${String(issue?.path[0])}: ${issue?.message ?? ''}` };
  }
  const names = Object.keys(schema.shape).join(', ');
  return { ok: false, error: `unknown parameter ${issue.keys.join(', ')}; available: ${names}` };
}
