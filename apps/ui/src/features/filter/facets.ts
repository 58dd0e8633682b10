import type { Alert } from '@tocsin/api/live-events';
import { addCount } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { quoteMeta } from '@tocsin/go/text/quote';
import { createMatcher } from '@tocsin/labels/matchers/matcher';
import { compareTexts } from '../../components/texts';
import { isActive, rankByUrgency } from '../../live/alert-properties';
import type { Groups } from '../../live/snapshot';
import { alertFields, type FilterTerm } from './term';

/** The number of active alerts by label name and then value. It is 0 if only inactive alerts have the value. */
export type LabelIndex = ReadonlyMap<string, ReadonlyMap<string, number>>;

/**
 * Counts the active alerts for each value of each label and of fields such as `@receiver`, adding to `index` if given.
 * For `@state` and `@acknowledged`, inactive alerts count too.
 */
export function indexLabels(
  alerts: readonly Alert[],
  groups: Groups,
  index = new Map<string, Map<string, number>>(),
): LabelIndex {
  const count = (name: string, value: string, more: number): void => {
    let values = index.get(name);
    if (values === undefined) index.set(name, (values = new Map()));
    addCount(values, value, more);
  };
  for (const alert of alerts) {
    const { labels } = alert;
    const active = Number(isActive(alert, groups));
    for (const name in labels) count(name, labels[name] ?? '', active);
    for (const name of ['@state', '@acknowledged', '@notification', '@receiver'] as const) {
      const values = alertFields[name]?.(alert, groups) ?? [];
      for (const value of values.length > 1 ? new Set(values) : values) {
        // Skip `suppressed`, because each such alert is already counted as silenced, inhibited, or muted.
        if (value !== 'suppressed') count(name, value, name === '@state' || name === '@acknowledged' ? 1 : active);
      }
    }
  }
  return index;
}

/** A label in the filter sidebar, with its values. They are sorted by frequency, or for `severity` by urgency. */
export interface Facet {
  readonly name: string;
  readonly values: readonly (readonly [value: string, count: number])[];
}

/** The labels that the sidebar lists first, in this order. */
const preferred = [
  '@state',
  '@notification',
  'severity',
  'alertname',
  'team',
  'service',
  'cluster',
  'namespace',
  'env',
  'environment',
  'job',
];

/**
 * Selects up to `limit` labels that are useful as filters. It skips labels with a single value or with a different
 * value on nearly every alert, unless they are named in `filtered`.
 */
export function selectFacets(
  index: LabelIndex,
  alertCount: number,
  limit: number,
  filtered: ReadonlySet<string> = new Set(),
): Facet[] {
  const rank = (name: string): number => (preferred.includes(name) ? preferred.indexOf(name) : preferred.length);
  const isUseful = (name: string, values: ReadonlyMap<string, number>): boolean =>
    rank(name) < 4 ||
    filtered.has(name) ||
    (values.size > 1 && values.size <= Math.max(3, alertCount / 4) && values.size < alertCount);
  return [...index]
    .filter(([name, values]) => isUseful(name, values))
    .sort(([a, aValues], [b, bValues]) => rank(a) - rank(b) || aValues.size - bValues.size || (a < b ? -1 : 1))
    .slice(0, limit)
    .map(([name, values]) => {
      // Skip the slow alphabetical tiebreak for labels with many values, since the sidebar lists only the first few.
      const byText = values.size > 500 ? () => 0 : compareTexts;
      const sorted = [...values].sort(
        (a, b) => rankByUrgency(name, a[0]) - rankByUrgency(name, b[0]) || b[1] - a[1] || byText(a[0], b[0]),
      );
      return { name, values: sorted };
    });
}

/** Whether a filter includes only the selected values or excludes them. */
type Choice = 'only' | 'without';

const operators = { only: ['=', '=~'], without: ['!=', '!~'] } as const;

/** Returns the literal values that the filter selects for a label, from matchers such as `a="x"` or `a=~"x|y"`. */
export function listSelectedValues(
  terms: readonly FilterTerm[],
  name: string,
  choice: Choice = 'only',
): readonly string[] {
  return terms.flatMap((term) => getLiteralValues(term, name, choice) ?? []);
}

/** Adds a value to the filter's selection for a label, or removes it if it is already selected. */
export function withValueToggled(
  terms: readonly FilterTerm[],
  name: string,
  value: string,
  choice: Choice,
): readonly FilterTerm[] {
  const before = listSelectedValues(terms, name, choice);
  const values = before.includes(value) ? before.filter((other) => other !== value) : [...before, value];
  return [...withoutValues(terms, name, choice), ...createValueTerms(name, values, choice)];
}

/** Returns the filter without the terms that select literal values of this label. */
export function withoutValues(
  terms: readonly FilterTerm[],
  name: string,
  choice: Choice = 'only',
): readonly FilterTerm[] {
  return terms.filter((term) => getLiteralValues(term, name, choice) === null);
}

/** Returns the literal values of the label that a term selects, or null if it is another kind of term. */
function getLiteralValues(term: FilterTerm, name: string, choice: Choice): readonly string[] | null {
  if (term.kind !== 'matcher' || term.matcher.name !== name) return null;
  const [equal, regex] = operators[choice];
  const { op, value } = term.matcher;
  if (op === equal) return [value];
  if (op !== regex) return null;
  // `createValueTerms` puts the empty value first, as in `|a|b`.
  return value.startsWith('|') ? ['', ...(parseAlternatives(value.slice(1)) ?? [])] : parseAlternatives(value);
}

function createValueTerms(name: string, values: readonly string[], choice: Choice): FilterTerm[] {
  const [first] = values;
  if (first === undefined) return [];
  const [equal, regex] = operators[choice];
  const created =
    values.length === 1
      ? createMatcher(name, equal, first)
      : createMatcher(name, regex, buildAlternativesRegex(values.toSorted(ascending((one) => one !== ''))));
  return created.ok ? [{ kind: 'matcher', matcher: created.matcher }] : [];
}

/** Parses `a|b\\.c` into `['a', 'b.c']`. Returns null for any regex that `buildAlternativesRegex` wouldn't produce. */
export function parseAlternatives(regex: string): readonly string[] | null {
  const parts = regex.match(/(?:\\[^]|[^\\|])+/g) ?? [];
  const values = parts.map((part) => part.replace(/\\([^])/g, '$1'));
  return buildAlternativesRegex(values) === regex ? values : null;
}

/** Builds a regex that matches exactly these values. */
export function buildAlternativesRegex(values: readonly string[]): string {
  return values.map(quoteMeta).join('|');
}
