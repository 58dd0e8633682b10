import type { VectorSelector } from '@tocsin/promql/ast';
import { ALL_FEATURES } from '@tocsin/promql/features';
import { listInputs } from '@tocsin/promql/expression-inputs';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { printExpression } from '@tocsin/promql/print-expression';
import { describeUnknownMatcher, findSelectorMistake } from '@tocsin/promql/selector-mistake.service';
import { request } from '../../api/request';
import { findLastSeenMs, queryNumber } from '../../features/graph/metrics';
import { formatShortDuration } from '../../time/format-time';

const MAX_SELECTORS = 5;

/** Explains why an expression has no result: a misspelled name, an unknown label value, or series that have ended. */
export async function explainEmptyResult(expr: string, atMs: number, signal: AbortSignal): Promise<string> {
  const parsed = parseExpression(expr, ALL_FEATURES);
  const inputs = parsed.ok ? listInputs(parsed.expression).slice(0, MAX_SELECTORS) : [];
  for (const { selector } of inputs) {
    const text = printExpression(selector);
    if ((await queryNumber(`count(${text})`, atMs, signal)) !== null) continue;
    const mistake = await explainSelectorMistake(selector, atMs, signal);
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
async function explainSelectorMistake(
  selector: VectorSelector,
  atMs: number,
  signal: AbortSignal,
): Promise<string | null> {
  const mistake = await findSelectorMistake(selector, async (label, match) => {
    const search = new URLSearchParams(match === undefined ? {} : { 'match[]': match });
    const path = `tocsin/v1/metrics/label/${encodeURIComponent(label)}/values?${search}`;
    return (await request<{ data: string[] | null }>(path, { signal })).data ?? [];
  });
  if (mistake === null) return null;
  if (mistake.kind === 'metric') {
    return `No metric ${mistake.name}.${mistake.similar === null ? '' : ` Did you mean ${mistake.similar}?`}`;
  }
  const { name, operator, value } = mistake.matcher;
  const downTargets = `count(up{instance=${JSON.stringify(value)}} == 0)`;
  const isDown = name === 'instance' && operator === '=' && (await queryNumber(downTargets, atMs, signal)) !== null;
  const text = describeUnknownMatcher(mistake, isDown ? 'that target is down' : undefined);
  return `${text.replace(/^no series/, 'No series')}.`;
}
