import { findSimilarName } from '@tocsin/common/errors/input-errors';
import type { LabelMatcher, VectorSelector } from './ast';
import { printExpression } from './print-expression';

/** Returns the stored values of a label, for the series that match a selector or, without one, for all series. */
export type ListLabelValues = (label: string, selector?: string) => Promise<readonly string[]>;

/** The first part of a selector that no stored series matches. */
type SelectorMistake =
  /** `similar` is the metric that was probably meant, or null if there is none. */
  | { readonly kind: 'metric'; readonly name: string; readonly similar: string | null }
  | {
      readonly kind: 'matcher';
      readonly matcher: LabelMatcher;
      /** The part of the selector before the matcher. Null if the selector starts with the matcher. */
      readonly rest: string | null;
      /** The values that the matcher's label has in the series of `rest`. */
      readonly values: readonly string[];
    };

/** Finds out why a selector matches nothing. Returns null if stored series match it, so that they have only ended. */
export async function findSelectorMistake(
  selector: VectorSelector,
  listValues: ListLabelValues,
): Promise<SelectorMistake | null> {
  const { name, matchers } = selector;
  // The checks below add the selector's matchers one at a time. Those partial selectors are valid PromQL only if the
  // selector starts with a metric name or `label="value"`.
  if (!name && !(matchers[0]?.operator === '=' && matchers[0].value)) return null;
  const printFirst = (count: number): string => printExpression({ ...selector, matchers: matchers.slice(0, count) });
  const hasSeries = async (count: number): Promise<boolean> =>
    (await listValues('__name__', printFirst(count))).length > 0;
  if (name && !(await hasSeries(0))) {
    return { kind: 'metric', name, similar: findSimilarName(name, await listValues('__name__')) };
  }
  for (const [index, matcher] of matchers.entries()) {
    if (await hasSeries(index + 1)) continue;
    const rest = name || index > 0 ? printFirst(index) : null;
    return { kind: 'matcher', matcher, rest, values: await listValues(matcher.name, rest ?? undefined) };
  }
  return null;
}

const MAX_SHOWN = 5;

/**
 * Describes a matcher that no series has, as in `up exists, but not with job="api"; there is payments-api`. `why`
 * replaces the part after the semicolon.
 */
export function describeUnknownMatcher(
  { matcher, rest, values }: Extract<SelectorMistake, { kind: 'matcher' }>,
  why = describeOtherValues(matcher, values),
): string {
  const text = `${matcher.name}${matcher.operator}${JSON.stringify(matcher.value)}`;
  return `${rest === null ? 'no series has' : `${rest} exists, but not with`} ${text}; ${why}`;
}

/** Suggests values, as in `there are payments-api and payments-db`, preferring those similar to the wanted one. */
function describeOtherValues({ name, value: wanted }: LabelMatcher, values: readonly string[]): string {
  if (values.length === 0) return `there is no label ${name}`;
  const similar = values.filter((one) => one.includes(wanted) || findSimilarName(wanted, [one]) !== null);
  const all = similar.length > 0 ? similar : values;
  const shown = all.length > MAX_SHOWN ? [...all.slice(0, MAX_SHOWN), `${all.length - MAX_SHOWN} more`] : all;
  return `there ${all.length > 1 ? 'are' : 'is'} ${new Intl.ListFormat('en').format(shown)}`;
}
