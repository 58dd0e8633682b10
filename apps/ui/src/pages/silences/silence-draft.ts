import type { Me } from '@tocsin/api/access';
import {
  hasSchedule,
  isUntilResolved,
  omitSchedule,
  type PostableSilence,
  REPEAT,
  REPEAT_LOCATION,
  REPEAT_UNTIL,
  type Silence,
  SOURCE,
  UNTIL_RESOLVED,
} from '@tocsin/api/silences';
import { filterEntries } from '@tocsin/common/records';
import { formatPrometheusDuration, parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { toFailure } from '@tocsin/go/failure';
import type { Labels } from '@tocsin/labels/label-set';
import { matcherFromApi, matcherToApi, type PlainMatcher } from '@tocsin/labels/matchers/api-matcher';
import {
  createMatcher,
  type Matcher,
  formatMatchers,
  formatMatcher,
  type MatchOp,
} from '@tocsin/labels/matchers/matcher';
import { parseMatchers } from '@tocsin/labels/matchers/parse-matchers';
import { proposeMatchers } from '../../access/only';
import { param, type Params, timeParam } from '../../browser/address';
import { buildAlternativesRegex, parseAlternatives } from '../../features/filter/facets';
import { toIsoTime } from '../../time/format-time';
import { getLengthMs, parseRepeat, type Repeat, toScheduleAnnotations } from './repeat';

/** The operators that the form offers. `one of` and `none of` stand for regexes of literal alternatives, like `a|b`. */
export const conditions = {
  is: '= is',
  'is not': '!= is not',
  'one of': '=~ is one of',
  'none of': '!~ is none of',
  matches: '=~ matches regex',
  'matches not': '!~ does not match regex',
} as const;
export type Condition = keyof typeof conditions;

/** A matcher in the form. */
export interface MatcherRow {
  readonly name: string;
  readonly condition: Condition;
  /** Holds exactly one value, unless the condition is `one of` or `none of`. */
  readonly values: readonly string[];
}

export const EMPTY_ROW: MatcherRow = { name: '', condition: 'is', values: [''] };

const ops: Readonly<Record<Condition, MatchOp>> = {
  is: '=',
  'is not': '!=',
  'one of': '=~',
  'none of': '!~',
  matches: '=~',
  'matches not': '!~',
};

/** Returns whether the form's operator takes several values, as "is one of" does. */
export function hasValueList(condition: Condition): boolean {
  return condition === 'one of' || condition === 'none of';
}

/** Converts a matcher to a form row. `matcherFromRow` converts the row back to exactly the same matcher. */
export function rowFromMatcher({ name, op, value }: PlainMatcher): MatcherRow {
  if (op === '=' || op === '!=') return { name, condition: op === '=' ? 'is' : 'is not', values: [value] };
  const values = parseAlternatives(value);
  if (values !== null && values.length > 1) return { name, condition: op === '=~' ? 'one of' : 'none of', values };
  return { name, condition: op === '=~' ? 'matches' : 'matches not', values: [value] };
}

export function matcherFromRow({ name, condition, values }: MatcherRow): PlainMatcher {
  const value = hasValueList(condition) ? buildAlternativesRegex(values) : (values[0] ?? '');
  return { name, op: ops[condition], value };
}

/** Changes the operator of a matcher in the form, converting its values between a list and a single text if needed. */
export function withCondition(row: MatcherRow, condition: Condition): MatcherRow {
  if (hasValueList(condition) === hasValueList(row.condition)) return { ...row, condition };
  if (hasValueList(condition)) return { ...row, condition, values: row.values.filter((value) => value !== '') };
  const isRegex = condition === 'matches' || condition === 'matches not';
  return { ...row, condition, values: [isRegex ? matcherFromRow(row).value : (row.values[0] ?? '')] };
}

type CheckedRows =
  | { ok: true; matchers: readonly Matcher[] }
  /** `errors` has one entry per row, which is null if the row is valid. */
  | { ok: false; errors: readonly (string | null)[] };

/** Validates the silence form's matcher rows. Returns the compiled matchers, or an error for each invalid row. */
export function checkRows(rows: readonly MatcherRow[]): CheckedRows {
  const checked = rows.map((row) => {
    const { name, op, value } = matcherFromRow(row);
    if (name === '') return toFailure('Label is required.');
    if (hasValueList(row.condition) && row.values.length === 0) {
      return toFailure('Value is required.');
    }
    return createMatcher(name, op, value, 'silence');
  });
  const matchers = checked.flatMap((one) => (one.ok ? [one.matcher] : []));
  if (matchers.length === rows.length) return { ok: true, matchers };
  return { ok: false, errors: checked.map((one) => (one.ok ? null : one.error)) };
}

/** The content of the silence form. */
export interface Draft {
  /** The ID of the silence being edited, or null for a new silence. */
  readonly id: string | null;
  readonly rows: readonly MatcherRow[];
  /** The start in epoch ms, or null to start now. */
  readonly startsAt: number | null;
  /** A duration from the start, like `2h`, or epoch ms. */
  readonly end: { readonly kind: 'after'; readonly text: string } | { readonly kind: 'at'; readonly ms: number };
  readonly createdBy: string;
  readonly comment: string;
  /** The annotations other than those of the schedule. */
  readonly annotations?: Labels;
  /** The schedule, which replaces `startsAt` and `end`. Absent if the silence doesn't repeat. */
  readonly repeat?: Repeat | undefined;
  /** The saved schedule and next start of the series being edited. Absent for any other silence. */
  readonly pending?: { readonly repeat: Repeat; readonly startMs: number } | undefined;
  /** When the silence being edited was last changed, in RFC 3339. Absent for a new silence. */
  readonly updatedAt?: string;
}

const DEFAULT_DURATION = '2h';
const DEFAULT_DURATION_MS = 7_200_000;

/** The URL parameters that hold a schedule, by the name of their annotation. */
const SCHEDULE_PARAMS = { [REPEAT]: 'repeat', [REPEAT_LOCATION]: 'location', [REPEAT_UNTIL]: 'repeat_until' };

/** The unsaved content of the silence form, as it is kept in the browser's local storage. */
export interface StoredDraft {
  readonly draft: Draft;
  /** When the user last edited the draft. */
  readonly atMs: number;
}

const DRAFT_LIFETIME_MS = 12 * 3_600_000;

/**
 * Returns the unsaved form content from local storage. Null if there is none, if it is over 12 hours old, or if the
 * silence being edited (`initial`) has been updated since.
 */
export function restoreDraft(stored: Partial<StoredDraft> | null, initial: Draft, nowMs: number): Draft | null {
  const { draft, atMs = 0 } = stored ?? {};
  if (draft === undefined || draft.updatedAt !== initial.updatedAt) return null;
  return nowMs - atMs < DRAFT_LIFETIME_MS ? draft : null;
}

/** Returns the current version of the edited silence if someone changed it after editing began, and null otherwise. */
export function findConcurrentChange(
  { id, updatedAt }: Pick<Draft, 'id' | 'updatedAt'>,
  silences: ReadonlyMap<string, Silence>,
): Silence | null {
  const current = id === null ? undefined : silences.get(id);
  return current === undefined || current.updatedAt === updatedAt ? null : current;
}

/**
 * Prefills the silence form from the URL's `filter`, `start`, `duration` or `end`, `until`, `comment`, `author`, and
 * `SCHEDULE_PARAMS`.
 */
export function createSilenceFormFromUrl(params: Params, author: string): Draft {
  const filters = params.filter(([name]) => name === 'filter').map(([, value]) => parseMatchers(value, 'fallback'));
  const matchers = filters.flatMap((parsed) => (parsed.ok ? parsed.matchers : []));
  const endMs = timeParam(params, 'end');
  return {
    id: null,
    rows: matchers.length === 0 ? [EMPTY_ROW] : matchers.map(rowFromMatcher),
    startsAt: timeParam(params, 'start'),
    end:
      endMs === null
        ? { kind: 'after', text: param(params, 'duration') || DEFAULT_DURATION }
        : { kind: 'at', ms: endMs },
    createdBy: param(params, 'author') || author,
    comment: param(params, 'comment'),
    ...(param(params, 'until') === 'resolved' && { annotations: UNTIL_RESOLVED }),
    ...(param(params, 'repeat') !== '' && { repeat: readRepeatParams(params) }),
  };
}

function readRepeatParams(params: Params): Repeat {
  const pairs = Object.entries(SCHEDULE_PARAMS).map(([annotation, name]) => [annotation, param(params, name)] as const);
  const duration = parsePrometheusDuration(param(params, 'duration'));
  const annotations = Object.fromEntries(pairs.filter(([, value]) => value !== ''));
  return parseRepeat(annotations, duration.ok ? duration.ms : DEFAULT_DURATION_MS);
}

function toRepeatParams(repeat: Repeat): Params {
  const annotations = toScheduleAnnotations(repeat);
  return [
    ...Object.entries(SCHEDULE_PARAMS).map(([annotation, name]) => [name, annotations[annotation] ?? ''] as const),
    ['duration', formatPrometheusDuration(getLengthMs(repeat) ?? DEFAULT_DURATION_MS)],
  ];
}

/**
 * Prefills the silence form to edit a silence or, with `isNew`, to copy it with the same duration starting now. A copy
 * doesn't keep the "until resolved" option, because the alerts that the original silenced have already resolved. It
 * doesn't keep the mark of `tocsin silence apply` either, or that command would expire it.
 */
export function draftFromSilence(silence: Silence, isNew: boolean, author: string): Draft {
  const startsAt = Date.parse(silence.startsAt);
  const endsAt = Date.parse(silence.endsAt);
  const rows = silence.matchers.map((matcher) => rowFromMatcher(matcherFromApi(matcher)));
  const { comment, annotations } = silence;
  const { [SOURCE]: _, ...copied } = withoutUntilResolved(annotations);
  // A series that was stopped has a length of zero.
  const repeat = hasSchedule(silence) ? parseRepeat(annotations ?? {}, endsAt - startsAt || DEFAULT_DURATION_MS) : null;
  const shared = {
    rows,
    comment,
    ...(annotations && { annotations: omitSchedule(isNew ? copied : annotations) }),
    ...(repeat && { repeat }),
  };
  if (isNew) {
    const minutes = Math.max(1, Math.round((endsAt - startsAt) / 60_000));
    const end = { kind: 'after', text: formatPrometheusDuration(minutes * 60_000) } as const;
    return { ...shared, id: null, startsAt: null, end, createdBy: author };
  }
  const { id, createdBy, updatedAt } = silence;
  const pending = repeat && startsAt < endsAt ? { repeat, startMs: startsAt } : undefined;
  return { ...shared, id, startsAt, end: { kind: 'at', ms: endsAt }, createdBy, updatedAt, pending };
}

/** Removes the annotation that makes a silence expire when its alerts resolve. */
export function withoutUntilResolved(annotations: Labels = {}): Labels {
  return filterEntries(annotations, (name) => !Object.hasOwn(UNTIL_RESOLVED, name));
}

/** Returns the end of the silence in epoch ms, or null if the entered duration is invalid. */
export function getDraftEndMs({ startsAt, end }: Draft, nowMs: number): number | null {
  if (end.kind === 'at') return end.ms;
  const duration = parsePrometheusDuration(end.text.trim());
  return duration.ok ? Math.max(startsAt ?? nowMs, nowMs) + duration.ms : null;
}

export function toPostableSilence(draft: Draft, nowMs: number): PostableSilence {
  const { id, rows, startsAt, createdBy, comment, annotations } = draft;
  return {
    ...(id !== null && { id }),
    matchers: rows.map((row) => matcherToApi(matcherFromRow(row))),
    startsAt: toIsoTime(startsAt ?? nowMs),
    endsAt: toIsoTime(getDraftEndMs(draft, nowMs) ?? nowMs),
    // Keep an existing author unchanged, because tools find the silences they created by the exact author string.
    createdBy: id === null ? createdBy.trim() : createdBy,
    comment: comment.trim(),
    ...(annotations && { annotations }),
  };
}

/** Returns the URL parameters for a link that opens the silence form with this content. See `createSilenceFormFromUrl`. */
export function toLinkParams(draft: Draft): Params {
  const { rows, startsAt, end, comment, repeat } = draft;
  const filter = formatMatchers(rows.map(matcherFromRow));
  if (repeat) return [['filter', filter], ...toRepeatParams(repeat), ['comment', comment]];
  return [
    ['filter', filter],
    ['start', startsAt === null ? '' : toIsoTime(startsAt)],
    end.kind === 'at' ? ['end', toIsoTime(end.ms)] : ['duration', end.text],
    ['until', isUntilResolved(draft) ? 'resolved' : ''],
    ['comment', comment],
  ];
}

/** Formats a silence's matchers as `node="db-3", job=~"a|b"`. */
export function formatSilenceMatchers({ matchers }: Silence): string {
  return matchers.map((matcher) => formatMatcher(matcherFromApi(matcher))).join(', ');
}

/** Adds the matchers that a user's `only` requires to the form of a new silence. */
export function withRequiredMatchers(draft: Draft, only: Me['only']): Draft {
  const added = proposeMatchers(only, draft.rows.map(matcherFromRow)).map(rowFromMatcher);
  return added.length === 0 ? draft : { ...draft, rows: [...added, ...draft.rows.filter(({ name }) => name !== '')] };
}
