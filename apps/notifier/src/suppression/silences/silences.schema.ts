import { isRecord } from '@tocsin/common/json';
import { mapValues } from '@tocsin/common/records';
import { parseRfc3339 } from '@tocsin/go/time/rfc3339';
import { readPostedJson, unreadable, createWrongTypeError } from '@tocsin/http/requests/posted-body.schema';
import { type MatcherParsing, parseBoolean, parseMatcherList, type Query } from '@tocsin/http/requests/query.schema';
import { badRequest, ProblemError } from '@tocsin/http/server/http.errors';
import type { JsonBody } from '@tocsin/http/server/json-body';
import { type Labels, NO_LABELS } from '@tocsin/labels/label-set';
import { matcherFromApi } from '@tocsin/labels/matchers/api-matcher';
import type { SilenceDraft } from './change-silence';
import type { SilenceFilter, SilenceMatcher } from './silence';

/**
 * Parses the body of `POST /api/v2/silences`. Source: Alertmanager's API, also for error messages and codes, and for
 * which of several errors is thrown.
 */
export function parsePostedSilence(body: JsonBody | undefined): SilenceDraft {
  const value = readPostedJson('silence', body) ?? {};
  if (!isRecord(value))
    throw createWrongTypeError('silence', value, 'value of type struct { ID string "json:\\"id,omitempty\\"" }');
  return readDraft(value);
}

/** Throws a 400 error unless the silence ends after its start and in the future. Source: Alertmanager's API. */
export function checkPostedTimes(draft: SilenceDraft, nowMs: number): void {
  if (draft.startsAtMs >= draft.endsAtMs)
    throw badRequest('Failed to create silence: start time must be before end time');
  if (draft.endsAtMs < nowMs) throw badRequest("Failed to create silence: end time can't be in the past");
}

/** Returns the key in an `Idempotency-Key` header, without the optional quotes. Null if it is absent or empty. */
export function parseIdempotencyKey(header = ''): string | null {
  return header.replace(/^"(.*)"$/, '$1') || null;
}

/** Validates the body in Alertmanager's order: the ID's type, the times, all other types, and then required fields. */
function readDraft(body: Record<string, unknown>): SilenceDraft {
  const { id = '' } = readFields(body, '.', { id: text });
  const { startsAt, endsAt } = readFields(body, 'Silence.', { startsAt: time, endsAt: time });
  const fields = readFields(body, 'Silence.', {
    comment: text,
    createdBy: text,
    annotations: texts,
    matchers: matcherList,
  });
  const comment = required(fields.comment, 'comment');
  const createdBy = required(fields.createdBy, 'createdBy');
  const endsAtMs = required(endsAt, 'endsAt');
  const matchers = required(fields.matchers, 'matchers');
  if (matchers.length === 0) throw new ProblemError({ kind: 'too-few', where: 'matchers in body', least: 1 });
  const set = matchers.map((matcher, at) => readMatcher(matcher, `matchers.${at}`));
  const startsAtMs = required(startsAt, 'startsAt');
  return {
    id,
    matcherSets: [set],
    startsAtMs,
    endsAtMs,
    createdBy,
    comment,
    annotations: fields.annotations ?? NO_LABELS,
  };
}

function readMatcher(fields: ReturnType<typeof matcherList>[number], where: string): SilenceMatcher {
  // For null, Alertmanager crashes and closes the connection, so it has no error message for this.
  const { isRegex, isEqual = true, name, value } = required(fields, where);
  return matcherFromApi({
    isEqual,
    isRegex: required(isRegex, `${where}.isRegex`),
    name: required(name, `${where}.name`),
    value: required(value, `${where}.value`),
  });
}

function required<Value>(value: Value | undefined, where: string): Value {
  if (value === undefined) throw new ProblemError({ kind: 'required', where: `${where} in body` });
  return value;
}

/**
 * Like Go, reads fields in the order of the body, and accepts their names in any case. Null is the same as a missing
 * field.
 */
function readFields<Readers extends Record<string, (value: unknown, field: string) => unknown>>(
  item: Record<string, unknown>,
  prefix: string,
  readers: Readers,
) {
  const fields: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(item)) {
    const name = Object.keys(readers).find((known) => known.toLowerCase() === key.toLowerCase());
    if (name !== undefined) fields[name] = value === null ? undefined : readers[name]!(value, prefix + name);
  }
  return fields as { [Name in keyof Readers]?: ReturnType<Readers[Name]> };
}

function text(value: unknown, field: string): string {
  return typeof value === 'string' ? value : throwWrongType(value, field, 'string');
}

function flag(value: unknown, field: string): boolean {
  return typeof value === 'boolean' ? value : throwWrongType(value, field, 'bool');
}

function time(value: unknown, field: string): number {
  const parsed = parseRfc3339(text(value, field));
  if (!parsed.ok) throw unreadable('silence', parsed.error);
  return parsed.ms;
}

function texts(value: unknown, field: string): Labels {
  if (!isRecord(value)) return throwWrongType(value, field, 'models.LabelSet');
  return mapValues(value, (one) => text(one ?? '', field));
}

function matcherList(value: unknown, field: string) {
  if (!Array.isArray(value)) return throwWrongType(value, field, 'models.Matchers');
  return value.map((item: unknown) => {
    if (!isRecord(item)) return item === null ? undefined : throwWrongType(item, field, 'models.Matcher');
    return readFields(item, 'Matcher.matchers.', { name: text, value: text, isRegex: flag, isEqual: flag });
  });
}

function throwWrongType(value: unknown, field: string, type: string): never {
  throw createWrongTypeError('silence', value, `struct field ${field} of type ${type}`);
}

/** Parses the parameters of `GET /silences`. */
export function parseSilenceFilter(query: Query, parsing: MatcherParsing): SilenceFilter {
  const states = (['active', 'expired', 'pending'] as const).filter((name) => parseBoolean(query[name]));
  return { matchers: parseMatcherList(query['filter'], parsing), states: new Set(states) };
}
