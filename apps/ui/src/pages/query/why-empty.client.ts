import { findSimilarName } from '@tocsin/common/errors/input-errors';
import type { VectorSelector } from '@tocsin/promql/ast';
import { ALL_FEATURES } from '@tocsin/promql/features';
import { listInputs } from '@tocsin/promql/expression-inputs';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { printExpression } from '@tocsin/promql/print-expression';
import { request } from '../../api/request.client';
import { findLastSeenMs, queryNumber } from '../../graph/metrics.client';
import { formatShortDuration } from '../../time/format-time';

const MAX_SHOWN = 5;

/** Explains why an expression has no result: a misspelled name, an unknown label value, or series that have ended. */
export async function explainEmptyResult(expr: string, atMs: number, signal: AbortSignal): Promise<string> {
  const parsed = parseExpression(expr, ALL_FEATURES);
  const inputs = parsed.ok ? listInputs(parsed.expression).slice(0, MAX_SHOWN) : [];
  for (const { selector } of inputs) {
    const text = printExpression(selector);
    if ((await queryNumber(`count(${text})`, atMs, signal)) !== null) continue;
    const mistake = await findSelectorMistake(selector, atMs, signal);
    if (mistake !== null) return mistake;
    const lastMs = await findLastSeenMs(text, atMs, signal);
    if (lastMs === null) return `${text} has no values at this time. Try another time range.`;
    const down = await queryNumber(`count(up == 0 and on (job, instance) last_over_time(${text}[15d]))`, atMs, signal);
    const why = down === null ? '' : down === 1 ? '; its target is down' : `; ${down} of its targets are down`;
    return `Last value of ${text} ${formatShortDuration(atMs - lastMs)} ago${why}.`;
  }
  if (inputs.length === 0) return 'The expression returns nothing at this time.';
  return 'The series exist, but the expression filters all of them out: a comparison is false, labels do not match, or a range is too short.';
}

/** Describes the first part of a selector that no stored series matches. Returns null if every part has a match. */
async function findSelectorMistake(
  selector: VectorSelector,
  atMs: number,
  signal: AbortSignal,
): Promise<string | null> {
  const { name, matchers } = selector;
  // The checks below add the selector's matchers one at a time. Those partial selectors are valid PromQL only if the
  // selector starts with a metric name or `label="value"`.
  if (!name && !(matchers[0]?.operator === '=' && matchers[0].value)) return null;
  const first = (count: number): string => printExpression({ ...selector, matchers: matchers.slice(0, count) });
  const fetchLabelValues = async (label: string, match?: string): Promise<string[]> => {
    const search = new URLSearchParams(match === undefined ? {} : { 'match[]': match });
    const path = `tocsin/v1/metrics/label/${encodeURIComponent(label)}/values?${search}`;
    return (await request<{ data: string[] | null }>(path, { signal })).data ?? [];
  };
  if (name && (await fetchLabelValues('__name__', first(0))).length === 0) {
    const meant = findSimilarName(name, await fetchLabelValues('__name__'));
    return `No metric ${name}.${meant === null ? '' : ` Did you mean ${meant}?`}`;
  }
  for (const [index, { name: label, operator, value }] of matchers.entries()) {
    if ((await fetchLabelValues('__name__', first(index + 1))).length > 0) continue;
    const matcher = `${label}${operator}${JSON.stringify(value)}`;
    const isDown =
      matcher.startsWith('instance="') && (await queryNumber(`count(up{${matcher}} == 0)`, atMs, signal)) !== null;
    const rest = name || index > 0 ? first(index) : undefined;
    const why = isDown ? 'that target is down' : describeOtherValues(label, value, await fetchLabelValues(label, rest));
    return `${rest === undefined ? 'No series has' : `${rest} exists, but not with`} ${matcher}; ${why}.`;
  }
  return null;
}

/** Suggests values, as in `there are payments-api and payments-db`, preferring those similar to the wanted one. */
function describeOtherValues(label: string, wanted: string, values: readonly string[]): string {
  if (values.length === 0) return `there is no label ${label}`;
  const similar = values.filter((one) => one.includes(wanted) || findSimilarName(wanted, [one]) !== null);
  const all = similar.length > 0 ? similar : values;
  const shown = all.length > MAX_SHOWN ? [...all.slice(0, MAX_SHOWN), `${all.length - MAX_SHOWN} more`] : all;
  return `there ${all.length > 1 ? 'are' : 'is'} ${new Intl.ListFormat('en').format(shown)}`;
}
