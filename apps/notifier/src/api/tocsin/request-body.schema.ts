import { inputErrorLines, inputErrors } from '@tocsin/common/errors/input-errors';
import type { JsonBody } from '@tocsin/http/server/json-body';
import type { z } from 'zod';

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
