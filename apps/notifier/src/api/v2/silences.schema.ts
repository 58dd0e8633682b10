import { isRecord } from '@tocsin/common/json';
import { parseRfc3339 } from '@tocsin/go/time/rfc3339';
import { badRequest, ProblemError } from '@tocsin/http/server/http.errors';
import type { JsonBody } from '@tocsin/http/server/json-body';
import { type Labels, labelsOf, NO_LABELS } from '@tocsin/labels/label-set';
import type { SilenceDraft } from '../../silences/change-silence';
import type { SilenceMatcher } from '../../silences/silence';

/** Parses the body of `POST /api/v2/silences`. Source: Alertmanager's API, also for error messages and codes, and for which of
 *  several errors is thrown. */
export function parsePostedSilence(body: JsonBody | undefined, nowMs: number): SilenceDraft {
  if (body === undefined || body.kind === 'empty')
    throw new ProblemError({ kind: 'required', where: 'silence in body' });
  if (body.kind === 'malformed') throw unreadable(body.error);
  const value = body.value ?? {};
  if (!isRecord(value)) throw wrongType(value, 'value of type struct { ID string "json:\\"id,omitempty\\"" }');
  const draft = draftOf(new FieldReader().read(value));
  // Alertmanager checks the times before the rest of the silence.
  if (draft.startsAtMs >= draft.endsAtMs)
    throw badRequest('Failed to create silence: start time must be before end time');
  if (draft.endsAtMs < nowMs) throw badRequest("Failed to create silence: end time can't be in the past");
  return draft;
}

/** Null: not set. */
interface Fields {
  id: string;
  comment: string | null;
  createdBy: string | null;
  startsAtMs: number | null;
  endsAtMs: number | null;
  annotations: Labels | null;
  /** Null elements were null in the request. */
  matchers: readonly (MatcherFields | null)[] | null;
}

interface MatcherFields {
  name: string | null;
  value: string | null;
  isRegex: boolean | null;
  isEqual: boolean | null;
}

/** Reads all fields. Like Go, it returns the first wrong type, but an invalid time takes precedence. */
class FieldReader {
  private problem: ProblemError | null = null;

  read(body: Readonly<Record<string, unknown>>): Fields {
    const fields: Fields = {
      id: '',
      comment: null,
      createdBy: null,
      startsAtMs: null,
      endsAtMs: null,
      annotations: null,
      matchers: null,
    };
    for (const [name, value] of fieldsOf(body)) if (name === 'id') fields.id = this.text(value, '.id') ?? fields.id;
    // Alertmanager parses the ID before the other fields.
    this.throwProblem();
    for (const [name, value] of fieldsOf(body)) {
      if (name === 'comment') fields.comment = this.text(value, 'Silence.comment');
      else if (name === 'createdby') fields.createdBy = this.text(value, 'Silence.createdBy');
      else if (name === 'startsat') fields.startsAtMs = readTime(value, 'Silence.startsAt');
      else if (name === 'endsat') fields.endsAtMs = readTime(value, 'Silence.endsAt');
      else if (name === 'annotations') fields.annotations = this.annotations(value);
      else if (name === 'matchers') fields.matchers = this.matchers(value);
    }
    this.throwProblem();
    return fields;
  }

  private throwProblem(): void {
    if (this.problem !== null) throw this.problem;
  }

  private wrong(value: unknown, field: string, type: string): null {
    this.problem ??= wrongType(value, `struct field ${field} of type ${type}`);
    return null;
  }

  private text(value: unknown, field: string): string | null {
    if (value === null || typeof value === 'string') return value;
    return this.wrong(value, field, 'string');
  }

  private flag(value: unknown, field: string): boolean | null {
    if (value === null || typeof value === 'boolean') return value;
    return this.wrong(value, field, 'bool');
  }

  private annotations(value: unknown): Labels | null {
    if (value === null) return null;
    if (!isRecord(value)) return this.wrong(value, 'Silence.annotations', 'models.LabelSet');
    return labelsOf(Object.entries(value).map(([name, text]) => [name, this.text(text, 'Silence.annotations') ?? '']));
  }

  private matchers(value: unknown): Fields['matchers'] {
    if (value === null) return null;
    if (!Array.isArray(value)) return this.wrong(value, 'Silence.matchers', 'models.Matchers');
    return value.map((item: unknown) => {
      if (item === null) return null;
      return isRecord(item) ? this.matcher(item) : this.wrong(item, 'Silence.matchers', 'models.Matcher');
    });
  }

  private matcher(item: Readonly<Record<string, unknown>>): MatcherFields {
    const fields: MatcherFields = { name: null, value: null, isRegex: null, isEqual: null };
    for (const [name, value] of fieldsOf(item)) {
      if (name === 'name') fields.name = this.text(value, 'Matcher.matchers.name');
      else if (name === 'value') fields.value = this.text(value, 'Matcher.matchers.value');
      else if (name === 'isregex') fields.isRegex = this.flag(value, 'Matcher.matchers.isRegex');
      else if (name === 'isequal') fields.isEqual = this.flag(value, 'Matcher.matchers.isEqual');
    }
    return fields;
  }
}

/** Checks required fields in the same order as Alertmanager. */
function draftOf(fields: Fields): SilenceDraft {
  const comment = required(fields.comment, 'comment');
  const createdBy = required(fields.createdBy, 'createdBy');
  const endsAtMs = required(fields.endsAtMs, 'endsAt');
  const matchers = required(fields.matchers, 'matchers');
  if (matchers.length === 0) throw new ProblemError({ kind: 'too-few', where: 'matchers in body', least: 1 });
  const set = matchers.map((matcher, at) => matcherOf(matcher, `matchers.${at}`));
  const startsAtMs = required(fields.startsAtMs, 'startsAt');
  const annotations = fields.annotations ?? NO_LABELS;
  return { id: fields.id, matcherSets: [set], startsAtMs, endsAtMs, createdBy, comment, annotations };
}

function matcherOf(fields: MatcherFields | null, where: string): SilenceMatcher {
  // For null, Alertmanager crashes and closes the connection, so it has no error message for this.
  const { isRegex, isEqual, name, value } = required(fields, where);
  const hasRegex = required(isRegex, `${where}.isRegex`);
  const op = hasRegex ? (isEqual === false ? '!~' : '=~') : isEqual === false ? '!=' : '=';
  return { name: required(name, `${where}.name`), op, value: required(value, `${where}.value`) };
}

function required<Value>(value: Value | null, where: string): Value {
  if (value === null) throw new ProblemError({ kind: 'required', where: `${where} in body` });
  return value;
}

function readTime(value: unknown, field: string): number | null {
  if (value === null) return null;
  if (typeof value !== 'string') throw wrongType(value, `struct field ${field} of type string`);
  const parsed = parseRfc3339(value);
  if (!parsed.ok) throw unreadable(parsed.error);
  return parsed.ms;
}

/** Like Go, accepts field names in any case. */
function fieldsOf(item: Readonly<Record<string, unknown>>): (readonly [name: string, value: unknown])[] {
  return Object.entries(item).map(([name, value]) => [name.toLowerCase(), value]);
}

/** Go's error message for a wrong JSON type. */
function wrongType(value: unknown, target: string): ProblemError {
  const kind = Array.isArray(value) ? 'array' : typeof value === 'boolean' ? 'bool' : typeof value;
  return unreadable(`json: cannot unmarshal ${kind} into Go ${target}`);
}

function unreadable(reason: string): ProblemError {
  return new ProblemError({ kind: 'unreadable-body', name: 'silence', reason });
}
