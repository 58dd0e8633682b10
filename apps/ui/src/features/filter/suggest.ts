import { unique } from '@tocsin/common/collections';
import { descending } from '@tocsin/common/order';
import { formatMatcher } from '@tocsin/labels/matchers/matcher';
import type { LabelIndex } from './facets';
import { alertFields } from './term';

/** An autocomplete entry of the alert filter input. */
export interface Suggestion {
  /** The text that replaces the user's input. */
  readonly text: string;
  /** False if the user still has to type a value, as after `severity=`. */
  readonly isComplete: boolean;
  /** The number of matching alerts, or null if it is unknown. */
  readonly count: number | null;
}

const MAX_SUGGESTIONS = 12;

/** Suggests values after `name=`, and otherwise recent filters (`history`, newest first), values, and label names. */
export function suggest(typed: string, index: LabelIndex, history: readonly string[]): Suggestion[] {
  const text = typed.trimStart();
  const matcher = /^("?)([^"=!<>~{},]+)\1\s*(=~|!~|!=|=)\s*"?(.*?)"?$/s.exec(text);
  if (matcher !== null) return suggestValues(matcher[2] ?? '', matcher[3] ?? '=', matcher[4] ?? '', index);
  const wanted = text.toLowerCase();
  const earlier = history
    .filter((filter) => filter.toLowerCase().includes(wanted))
    .slice(0, text === '' ? 5 : 2)
    .map((filter) => ({ text: filter, isComplete: true, count: null }));
  const names = unique([...index.keys(), ...Object.keys(alertFields)])
    .filter((name) => name.toLowerCase().includes(wanted))
    .sort(descending((one) => one.toLowerCase().startsWith(wanted)))
    .map((name) => ({ text: `${name}=`, isComplete: false, count: null }));
  const values = text.length < 2 ? [] : suggestValuesOfAnyLabel(wanted, index);
  return [...earlier, ...values.slice(0, 5), ...names].slice(0, MAX_SUGGESTIONS);
}

function suggestValues(name: string, op: string, typedValue: string, index: LabelIndex): Suggestion[] {
  const wanted = typedValue.toLowerCase();
  const values = [...(index.get(name) ?? [])].filter(([value]) => value.toLowerCase().includes(wanted));
  values.sort(descending(([, count]) => count));
  return values.slice(0, MAX_SUGGESTIONS).map(([value, count]) => ({
    text: formatMatcher({ name, op: op.startsWith('!') ? '!=' : '=', value }),
    isComplete: true,
    count: op.startsWith('!') ? null : count,
  }));
}

/** Typing `postgres` suggests `job="postgres"`, `db="postgres"` and so on. */
function suggestValuesOfAnyLabel(wanted: string, index: LabelIndex): Suggestion[] {
  const top: { name: string; value: string; count: number }[] = [];
  for (const [name, values] of index) {
    for (const [value, count] of values) {
      // There can be tens of thousands of values, so keep a sorted list of only the most frequent ones.
      if (count <= (top[MAX_SUGGESTIONS - 1]?.count ?? -1) || !value.toLowerCase().includes(wanted)) continue;
      const at = top.findIndex((other) => other.count < count);
      top.splice(at === -1 ? top.length : at, 0, { name, value, count });
      top.length = Math.min(top.length, MAX_SUGGESTIONS);
    }
  }
  return top.map(({ name, value, count }) => ({
    text: formatMatcher({ name, op: '=', value }),
    isComplete: true,
    count,
  }));
}
