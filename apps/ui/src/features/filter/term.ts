import type { Alert } from '@tocsin/api/live-events';
import { joinNonEmpty } from '@tocsin/common/text';
import { parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { type Result, toFailure } from '@tocsin/go/failure';
import type { Labels } from '@tocsin/labels/label-set';
import { createMatcher, type Matcher, formatMatcher } from '@tocsin/labels/matchers/matcher';
import { parseMatchers } from '@tocsin/labels/matchers/parse-matchers';
import {
  getAcknowledgement,
  getNoDataReason,
  hasFailure,
  isMuted,
  getLabel,
  listRouteIds,
  getSuppression,
} from '../../live/alert-properties';
import type { Groups } from '../../live/snapshot';

/** One condition of a filter. An alert must meet all of them. */
export type FilterTerm =
  /** A matcher on a label or on one of the `alertFields`. */
  | { readonly kind: 'matcher'; readonly matcher: Matcher }
  /** A condition such as `@age>1h`. `text` is the duration as the user typed it. */
  | { readonly kind: 'age'; readonly isOver: boolean; readonly ms: number; readonly text: string }
  /** A case-insensitive search in all label and annotation values. */
  | { readonly kind: 'text'; readonly text: string };

type MatcherTerm = Extract<FilterTerm, { kind: 'matcher' }>;

type ParsedTerms = Result<{ terms: readonly FilterTerm[] }>;

/** The pseudo-labels that a filter can match on, each with a function that returns an alert's values for it. */
export const alertFields: Readonly<Record<string, (alert: Alert, groups: Groups) => readonly string[]>> = {
  '@state': (alert, groups) => {
    const states = listStates(alert, groups);
    return getNoDataReason(alert) === undefined ? states : [...states, 'no-data'];
  },
  '@acknowledged': listAcknowledgers,
  '@notification': listNotificationStates,
  '@receiver': ({ groups: ids }, groups) => ids.map((id) => groups.get(id)?.receiver ?? ''),
  '@route': listRouteIds,
  '@silenced_by': ({ silencedBy = [] }) => silencedBy,
  '@inhibited_by': ({ inhibitedBy }) => (inhibitedBy === undefined ? [] : [inhibitedBy]),
  '@fingerprint': ({ fingerprint }) => [fingerprint],
};

/** The allowed values of fields that have a fixed set. '' matches alerts that have no value. */
const fieldValues: Readonly<Record<string, readonly string[]>> = {
  '@state': ['active', 'acknowledged', 'suppressed', 'silenced', 'inhibited', 'muted', 'no-data'],
  '@notification': ['failed', 'undelivered', ''],
};

/** Parses matchers in Alertmanager's syntax, `@age>1h`, `@acknowledged` (by anyone), or text to search for. */
export function parseTerms(text: string): ParsedTerms {
  const typed = text.trim();
  if (typed === '') return { ok: true, terms: [] };
  const age = /^@age\s*([<>])=?\s*(\S+)$/.exec(typed);
  if (age !== null) {
    const duration = parsePrometheusDuration(age[2] ?? '');
    if (!duration.ok) return duration;
    return { ok: true, terms: [{ kind: 'age', isOver: age[1] === '>', ms: duration.ms, text: age[2] ?? '' }] };
  }
  if (/^[\w.@"]+\s*==/.test(typed)) return toFailure('expected = instead of ==');
  if (!looksLikeMatcher(typed)) return { ok: true, terms: [{ kind: 'text', text: typed }] };
  const parsed = parseMatchers(/^@\w+$/.test(typed) ? `${typed}!=""` : withCommas(typed), 'fallback');
  if (!parsed.ok) return parsed;
  const unknown = parsed.matchers.find(({ name }) => name.startsWith('@') && !Object.hasOwn(alertFields, name));
  if (unknown !== undefined) {
    const available = [...Object.keys(alertFields), '@age'].join(', ');
    return toFailure(`unknown field ${unknown.name}; available: ${available}`);
  }
  for (const { name, value, matches, op } of parsed.matchers) {
    const values = Object.hasOwn(fieldValues, name) ? (fieldValues[name] ?? []) : null;
    if (values === null || values.some((one) => matches(one) !== op.startsWith('!'))) continue;
    const available = joinNonEmpty(values, ', ');
    return toFailure(`${name} cannot be ${JSON.stringify(value)}; available: ${available}`);
  }
  return { ok: true, terms: parsed.matchers.map((matcher) => ({ kind: 'matcher', matcher })) };
}

/** Puts commas between matchers that are separated by spaces. The value of `a=b c=d` would otherwise be `b c=d`. */
function withCommas(text: string): string {
  return text.replace(/"(?:[^"\\]|\\[^])*(?:"|$)|\s+/g, (part, at: number) => {
    const isBetween = /^\s/.test(part) && /[^\s,{=~!]/.test(text[at - 1] ?? ',');
    return isBetween && /^(?:"[^"]*"|[\w.@:]+)\s*(?:=|!=|!~)/.test(text.slice(at + part.length)) ? ', ' : part;
  });
}

/**
 * Returns whether the text is meant as a matcher rather than a text search. A matcher with a mistyped operator counts
 * too, so that the user gets a syntax error instead of a search with no results.
 */
function looksLikeMatcher(text: string): boolean {
  return /=|!~|^[@{]|^[\w.]+\s*(?:~|!\s*")/.test(text);
}

/** Formats a term so that `parseTerms` parses it back to the same term. */
export function formatTerm(term: FilterTerm): string {
  switch (term.kind) {
    case 'matcher': {
      const { name, op, value } = term.matcher;
      return name.startsWith('@') && op === '!=' && value === '' ? name : formatMatcher(term.matcher);
    }
    case 'age':
      return `@age${term.isOver ? '>' : '<'}${term.text}`;
    case 'text':
      return term.text;
  }
}

/** Formats a filter for display, such as `team="db", postgres`. */
export function formatTerms(terms: readonly FilterTerm[]): string {
  return terms.map(formatTerm).join(', ');
}

/** Creates a term for `name="value"` or `name!="value"`. Throws if the matcher is invalid. */
export function createEqualityTerm(name: string, value: string, op: '=' | '!=' = '='): FilterTerm {
  const created = createMatcher(name, op, value);
  if (!created.ok) throw new Error(created.error);
  return { kind: 'matcher', matcher: created.matcher };
}

/** Returns whether a term is a matcher on a real label, as opposed to one of the `alertFields`. */
export function isOnLabel(term: FilterTerm): term is MatcherTerm {
  return term.kind === 'matcher' && !term.matcher.name.startsWith('@');
}

/** Returns whether a filter condition is a matcher on the `@receiver` pseudo-label. */
export function isOnReceiver(term: FilterTerm): term is MatcherTerm {
  return term.kind === 'matcher' && term.matcher.name === '@receiver';
}

/** Returns the matchers that apply to labels, without those for fields such as `@state`. */
export function listLabelMatchers(terms: readonly FilterTerm[]): Matcher[] {
  return terms.filter(isOnLabel).map(({ matcher }) => matcher);
}

/** Returns the matchers that the history understands: those for labels and for `@receiver`. */
export function listHistoryMatchers(terms: readonly FilterTerm[]): Matcher[] {
  return terms.flatMap((term) => (isOnLabel(term) || isOnReceiver(term) ? [term.matcher] : []));
}

/** Returns whether a term has the form `label="value"`. */
export function isLabel(term: FilterTerm): term is MatcherTerm {
  return isOnLabel(term) && term.matcher.op === '=';
}

/** Converts the `label="value"` terms to a label set, ignoring other terms and empty values. */
export function toLabels(terms: readonly FilterTerm[]): Labels {
  const pairs = terms.filter(isLabel).map(({ matcher: { name, value } }) => [name, value] as const);
  return Object.fromEntries(pairs.filter(([, value]) => value !== ''));
}

/** Returns whether the filter uses `@age`, so that its result changes as time passes. */
export function hasAge(terms: readonly FilterTerm[]): boolean {
  return terms.some(({ kind }) => kind === 'age');
}

/** Returns a predicate for alerts that meet all terms. */
export function createAlertFilter(
  terms: readonly FilterTerm[],
  groups: Groups,
  nowMs: number,
): (alert: Alert) => boolean {
  const filters = terms.map((term) => createTermFilter(term, groups, nowMs));
  return (alert) => filters.every((filter) => filter(alert));
}

function createTermFilter(term: FilterTerm, groups: Groups, nowMs: number): (alert: Alert) => boolean {
  switch (term.kind) {
    case 'age':
      return ({ startsAt }) => nowMs - startsAt > term.ms === term.isOver;
    case 'text': {
      const wanted = term.text.toLowerCase();
      return ({ labels, annotations }) => contains(labels, wanted) || contains(annotations, wanted);
    }
    case 'matcher': {
      const { name, op, matches } = term.matcher;
      const field = Object.hasOwn(alertFields, name) ? alertFields[name] : undefined;
      if (field === undefined) return ({ labels }) => matches(getLabel(labels, name));
      // A field can have several values, so `@receiver!=pager` means that none of the receivers is `pager`.
      const isNegative = op.startsWith('!');
      return (alert) => {
        const values = field(alert, groups);
        if (values.length === 0) return matches('');
        return isNegative ? values.every((value) => matches(value)) : values.some((value) => matches(value));
      };
    }
  }
}

function contains(texts: Alert['labels'], wanted: string): boolean {
  for (const name in texts) if (texts[name]?.toLowerCase().includes(wanted)) return true;
  return false;
}

const NONE: readonly string[] = [];

function listNotificationStates({ groups: ids, undelivered }: Alert, groups: Groups): readonly string[] {
  if (undelivered) return ['failed', 'undelivered'];
  return ids.some((id) => hasFailure(groups.get(id))) ? ['failed'] : NONE;
}

function listAcknowledgers(alert: Alert, groups: Groups): readonly string[] {
  const acknowledgement = getAcknowledgement(alert, groups);
  return acknowledgement === null ? NONE : [acknowledgement.by];
}

const ACTIVE: readonly string[] = ['active'];

function listStates(alert: Alert, groups: Groups): readonly string[] {
  const isAcknowledged = getAcknowledgement(alert, groups) !== null;
  const isSuppressed = getSuppression(alert, groups) !== null;
  if (!isAcknowledged && !isSuppressed) return ACTIVE;
  const states = isSuppressed ? ['suppressed'] : [];
  if (isAcknowledged) states.push('acknowledged');
  if (alert.silencedBy !== undefined) states.push('silenced');
  if (alert.inhibitedBy !== undefined) states.push('inhibited');
  if (isMuted(alert, groups)) states.push('muted');
  return states;
}

/** Returns the labels of the alert to explain. Plain text counts as the alert name, as in `tocsin explain DiskFull`. */
export function toExplainLabels(terms: readonly FilterTerm[]): Labels {
  const text = terms.find((term) => term.kind === 'text');
  return { ...(text && { alertname: text.text }), ...toLabels(terms) };
}

/** Returns whether the filter has any term other than `label="value"`, such as a regex or a text search. */
export function isSearch(terms: readonly FilterTerm[]): boolean {
  return terms.some((term) => !isLabel(term));
}
