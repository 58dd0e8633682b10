import { isUntilResolved, type PostableSilence, type Silence, UNTIL_RESOLVED } from '@tocsin/api/silences';
import { formatPrometheusDuration, parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { Labels } from '@tocsin/labels/label-set';
import { matcherFromApi, matcherToApi } from '@tocsin/labels/matchers/api-matcher';
import { matchersText, matcherText } from '@tocsin/labels/matchers/matcher';
import { parseMatchers } from '@tocsin/labels/matchers/parse-matchers';
import { param, type Params, timeParam } from '../../browser/address';
import { EMPTY_ROW, matcherFromRow, type MatcherRow, rowFromMatcher } from './matcher-row';

/** The content of the silence form. */
export interface Draft {
  /** ID of the silence to edit; null: create one. */
  readonly id: string | null;
  readonly rows: readonly MatcherRow[];
  /** Epoch ms; null: now. */
  readonly startsAt: number | null;
  /** A duration from the start, like `2h`, or epoch ms. */
  readonly end: { readonly kind: 'after'; readonly text: string } | { readonly kind: 'at'; readonly ms: number };
  readonly createdBy: string;
  readonly comment: string;
  readonly annotations?: Labels;
  /** When the silence to edit was last changed, RFC 3339. Absent: it is a new one. */
  readonly updatedAt?: string;
}

const DEFAULT_DURATION = '2h';

/** A draft in the browser's local storage. */
export interface StoredDraft {
  readonly draft: Draft;
  /** Time of the last change. */
  readonly atMs: number;
}

const DRAFT_LIFETIME_MS = 12 * 3_600_000;

/** The stored draft. Null: there is none, it is too old, or the silence has changed since. `initial`: the draft without changes. */
export function restoreDraft(stored: Partial<StoredDraft> | null, initial: Draft, nowMs: number): Draft | null {
  const { draft, atMs = 0 } = stored ?? {};
  if (draft === undefined || draft.updatedAt !== initial.updatedAt) return null;
  return nowMs - atMs < DRAFT_LIFETIME_MS ? draft : null;
}

/** The silence that the draft edits, if somebody has changed it since the draft began; otherwise null. */
export function changedMeanwhile(
  { id, updatedAt }: Pick<Draft, 'id' | 'updatedAt'>,
  silences: ReadonlyMap<string, Silence>,
): Silence | null {
  const current = id === null ? undefined : silences.get(id);
  return current === undefined || current.updatedAt === updatedAt ? null : current;
}

/** A new silence from the parameters `filter`, `start`, `duration` or `end`, `comment` and `author`. */
export function draftFromLink(params: Params, author: string): Draft {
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
  };
}

/** Edits a silence, or creates a new one like it, with the same duration from now. That one does not last until resolved: its
 *  alerts have resolved. */
export function draftFromSilence(silence: Silence, isNew: boolean, author: string): Draft {
  const startsAt = Date.parse(silence.startsAt);
  const endsAt = Date.parse(silence.endsAt);
  const rows = silence.matchers.map((matcher) => rowFromMatcher(matcherFromApi(matcher)));
  const { comment, annotations } = silence;
  const shared = {
    rows,
    comment,
    ...(annotations && { annotations: isNew ? withoutUntilResolved(annotations) : annotations }),
  };
  if (isNew) {
    const minutes = Math.max(1, Math.round((endsAt - startsAt) / 60_000));
    const end = { kind: 'after', text: formatPrometheusDuration(minutes * 60_000) } as const;
    return { ...shared, id: null, startsAt: null, end, createdBy: author };
  }
  const { id, createdBy, updatedAt } = silence;
  return { ...shared, id, startsAt, end: { kind: 'at', ms: endsAt }, createdBy, updatedAt };
}

export function withoutUntilResolved(annotations: Labels = {}): Labels {
  return Object.fromEntries(Object.entries(annotations).filter(([name]) => !Object.hasOwn(UNTIL_RESOLVED, name)));
}

/** Epoch ms; null: the duration is invalid. */
export function draftEndMs({ startsAt, end }: Draft, nowMs: number): number | null {
  if (end.kind === 'at') return end.ms;
  const duration = parsePrometheusDuration(end.text.trim());
  return duration.ok ? Math.max(startsAt ?? nowMs, nowMs) + duration.ms : null;
}

export function silenceBody(draft: Draft, nowMs: number): PostableSilence {
  const { id, rows, startsAt, createdBy, comment, annotations } = draft;
  return {
    ...(id !== null && { id }),
    matchers: rows.map((row) => matcherToApi(matcherFromRow(row))),
    startsAt: new Date(startsAt ?? nowMs).toISOString(),
    endsAt: new Date(draftEndMs(draft, nowMs) ?? nowMs).toISOString(),
    createdBy: createdBy.trim(),
    comment: comment.trim(),
    ...(annotations && { annotations }),
  };
}

/** Parameters for `draftFromLink`. */
export function draftLink(draft: Draft): Params {
  const { rows, startsAt, end, comment } = draft;
  return [
    ['filter', matchersText(rows.map(matcherFromRow))],
    ['start', startsAt === null ? '' : new Date(startsAt).toISOString()],
    end.kind === 'at' ? ['end', new Date(end.ms).toISOString()] : ['duration', end.text],
    ['until', isUntilResolved(draft) ? 'resolved' : ''],
    ['comment', comment],
  ];
}

/** Its matchers: `node="db-3", job=~"a|b"`. */
export function silenceText({ matchers }: Silence): string {
  return matchers.map((matcher) => matcherText(matcherFromApi(matcher))).join(', ');
}
