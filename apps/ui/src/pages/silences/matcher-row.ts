import type { PlainMatcher } from '@tocsin/labels/matchers/api-matcher';
import { createMatcher, type Matcher, type MatchOp } from '@tocsin/labels/matchers/matcher';
import { alternativesRegex, parseAlternatives } from '../../filter/alternatives';

/** How the form offers matchers. `one of` and `none of` are regexes of literal alternatives: `a|b`. */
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
  /** Exactly one, except for `one of` and `none of`. */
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

export function hasValueList(condition: Condition): boolean {
  return condition === 'one of' || condition === 'none of';
}

/** `matcherFromRow` turns it into exactly this matcher again. */
export function rowFromMatcher({ name, op, value }: PlainMatcher): MatcherRow {
  if (op === '=' || op === '!=') return { name, condition: op === '=' ? 'is' : 'is not', values: [value] };
  const values = parseAlternatives(value);
  if (values !== null && values.length > 1) return { name, condition: op === '=~' ? 'one of' : 'none of', values };
  return { name, condition: op === '=~' ? 'matches' : 'matches not', values: [value] };
}

export function matcherFromRow({ name, condition, values }: MatcherRow): PlainMatcher {
  const value = hasValueList(condition) ? alternativesRegex(values) : (values[0] ?? '');
  return { name, op: ops[condition], value };
}

/** Changes the condition and keeps as much of the values as possible. */
export function withCondition(row: MatcherRow, condition: Condition): MatcherRow {
  if (hasValueList(condition) === hasValueList(row.condition)) return { ...row, condition };
  if (hasValueList(condition)) return { ...row, condition, values: row.values.filter((value) => value !== '') };
  const isRegex = condition === 'matches' || condition === 'matches not';
  return { ...row, condition, values: [isRegex ? matcherFromRow(row).value : (row.values[0] ?? '')] };
}

export type CheckedRows =
  | { ok: true; matchers: readonly Matcher[] }
  /** By row; null: no error. */
  | { ok: false; errors: readonly (string | null)[] };

export function checkRows(rows: readonly MatcherRow[]): CheckedRows {
  const checked = rows.map((row) => {
    const { name, op, value } = matcherFromRow(row);
    if (name === '') return { ok: false, error: 'Label is required.' } as const;
    if (hasValueList(row.condition) && row.values.length === 0) {
      return { ok: false, error: 'Value is required.' } as const;
    }
    return createMatcher(name, op, value);
  });
  const matchers = checked.flatMap((one) => (one.ok ? [one.matcher] : []));
  if (matchers.length === rows.length) return { ok: true, matchers };
  return { ok: false, errors: checked.map((one) => (one.ok ? null : one.error)) };
}
