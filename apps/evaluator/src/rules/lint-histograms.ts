import type { Expression, VectorSelector } from '@tocsin/promql/ast';
import { listOperands, listSelectors } from '@tocsin/promql/expressions';

/** The functions that need native histograms, each with its equivalent for classic histograms. */
const NATIVE_ONLY: ReadonlyMap<string, string> = new Map([
  ['histogram_count', 'NAME_count'],
  ['histogram_sum', 'NAME_sum'],
  ['histogram_avg', 'rate(NAME_sum[5m]) / rate(NAME_count[5m])'],
  ['histogram_stddev', 'histogram_quantile with NAME_bucket'],
  ['histogram_stdvar', 'histogram_quantile with NAME_bucket'],
]);

/**
 * Explains why an expression can't work with the built-in metrics store, whatever series that holds. Null if it may
 * work. The store itself reports rules that select a histogram which it has converted.
 */
export function findHistogramProblem(node: Expression): string | null {
  if (node.kind === 'vectorSelector') return boundProblem(node);
  if (node.kind === 'call' && node.name.startsWith('absent')) return null;
  const classic = node.kind === 'call' ? NATIVE_ONLY.get(node.name) : undefined;
  if (node.kind === 'call' && classic !== undefined) {
    const name = listSelectors(node)[0]?.name.replace(/_bucket$/, '') || 'NAME';
    const reason = `this ${node.name} needs a native histogram, but the built-in metrics store has only classic ones`;
    return `never has a result: ${reason}: use ${classic.replaceAll('NAME', () => name)}`;
  }
  const problems = listOperands(node).map(findHistogramProblem);
  // A rule that supports both native and classic histograms joins the two queries with `or`, so one side is enough.
  if (node.kind === 'binary' && node.operator === 'or' && problems.includes(null)) return null;
  if (node.kind === 'binary' && node.operator === 'unless') problems.pop();
  return problems.find((problem) => problem !== null) ?? null;
}

function boundProblem({ name, matchers }: VectorSelector): string | null {
  const whole = matchers.find((one) => one.name === 'le' && one.operator === '=' && /^\d{1,6}$/.test(one.value));
  if (whole === undefined || !name.endsWith('_bucket')) return null;
  return `le="${whole.value}" finds no histogram that is scraped or pushed, as in Prometheus 3: write le="${whole.value}.0"`;
}
