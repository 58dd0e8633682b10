import type { Alert, Group } from '@tocsin/api/live-events';
import { quoteMeta } from '@tocsin/go/text/quote';
import { createMatcher } from '@tocsin/labels/matchers/matcher';
import { compareTexts } from '../components/texts';
import { isActive, urgencyOf } from '../live/alert-properties';
import { alertFields, type Term } from './term';

/** Number of active alerts by label name and value; 0 if no alert with the value is active. */
export type LabelIndex = ReadonlyMap<string, ReadonlyMap<string, number>>;

/** Counts labels and some fields. Only `@state` and `@acknowledged` also count alerts that are not active. `index`: the counts
 *  to add to. */
export function indexLabels(
  alerts: readonly Alert[],
  groups: ReadonlyMap<string, Group>,
  index = new Map<string, Map<string, number>>(),
): LabelIndex {
  const count = (name: string, value: string, more: number): void => {
    let values = index.get(name);
    if (values === undefined) index.set(name, (values = new Map()));
    values.set(value, (values.get(value) ?? 0) + more);
  };
  for (const alert of alerts) {
    const { labels } = alert;
    const active = Number(isActive(alert, groups));
    for (const name in labels) count(name, labels[name] ?? '', active);
    for (const name of ['@state', '@acknowledged', '@notification', '@receiver'] as const) {
      const values = alertFields[name]?.(alert, groups) ?? [];
      for (const value of values.length > 1 ? new Set(values) : values) {
        // Every suppressed alert is also counted as silenced, inhibited or muted.
        if (value !== 'suppressed') count(name, value, name === '@state' || name === '@acknowledged' ? 1 : active);
      }
    }
  }
  return index;
}

/** A label with its values, most frequent first. Severities are in their own order. */
export interface Facet {
  readonly name: string;
  readonly values: readonly (readonly [value: string, count: number])[];
}

/** Common labels, which come first, in this order. */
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

/** Labels worth filtering by. Leaves out those that are the same, or different, for nearly every alert, unless they are in
 *  `filtered`. */
export function facetsOf(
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
      // Comparing thousands of texts takes long, and the page lists only the first ones.
      const byText = values.size > 500 ? () => 0 : compareTexts;
      const sorted = [...values].sort(
        (a, b) => urgencyOf(name, a[0]) - urgencyOf(name, b[0]) || b[1] - a[1] || byText(a[0], b[0]),
      );
      return { name, values: sorted };
    });
}

/** Whether the values are the only ones shown, or are left out. */
type Choice = 'only' | 'without';

const operators = { only: ['=', '=~'], without: ['!=', '!~'] } as const;

/** The values of a label that the filter selects one by one: `a="x"`, or `a=~"x|y"`. */
export function selectedValues(terms: readonly Term[], name: string, choice: Choice = 'only'): readonly string[] {
  return terms.flatMap((term) => valuesIn(term, name, choice) ?? []);
}

/** Selects a value besides those that are selected, or no longer. */
export function withValueToggled(terms: readonly Term[], name: string, value: string, choice: Choice): readonly Term[] {
  const before = selectedValues(terms, name, choice);
  const values = before.includes(value) ? before.filter((other) => other !== value) : [...before, value];
  return [...withoutValues(terms, name, choice), ...termOf(name, values, choice)];
}

/** The filter without the terms that select values of a label one by one. */
export function withoutValues(terms: readonly Term[], name: string, choice: Choice = 'only'): readonly Term[] {
  return terms.filter((term) => valuesIn(term, name, choice) === null);
}

/** Null: the term is about something else. */
function valuesIn(term: Term, name: string, choice: Choice): readonly string[] | null {
  if (term.kind !== 'matcher' || term.matcher.name !== name) return null;
  const [equal, regex] = operators[choice];
  const { op, value } = term.matcher;
  if (op === equal) return [value];
  if (op !== regex) return null;
  // An empty value comes first.
  return value.startsWith('|') ? ['', ...(parseAlternatives(value.slice(1)) ?? [])] : parseAlternatives(value);
}

function termOf(name: string, values: readonly string[], choice: Choice): Term[] {
  const [first] = values;
  if (first === undefined) return [];
  const [equal, regex] = operators[choice];
  const created =
    values.length === 1
      ? createMatcher(name, equal, first)
      : createMatcher(name, regex, alternativesRegex(values.toSorted((a, b) => Number(a !== '') - Number(b !== ''))));
  return created.ok ? [{ kind: 'matcher', matcher: created.matcher }] : [];
}

/** `['a', 'b.c']` for `a|b\\.c`. Null for any other regex, also one that `alternativesRegex` would write differently. */
export function parseAlternatives(regex: string): readonly string[] | null {
  const parts = regex.match(/(?:\\[^]|[^\\|])+/g) ?? [];
  const values = parts.map((part) => part.replace(/\\([^])/g, '$1'));
  return alternativesRegex(values) === regex ? values : null;
}

/** A regex that matches exactly these values. */
export function alternativesRegex(values: readonly string[]): string {
  return values.map(quoteMeta).join('|');
}
