import { createMatcher } from '@tocsin/labels/matchers/matcher';
import { alternativesRegex, parseAlternatives } from './alternatives';
import type { Term } from './term';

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
