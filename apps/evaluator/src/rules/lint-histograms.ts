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
 * Explains why an expression can't work with the built-in metrics store, which has only classic histograms. Null if it
 * can.
 */
export function findHistogramProblem(node: Expression): string | null {
  if (node.kind === 'vectorSelector') return boundProblem(node);
  if (node.kind === 'call' && node.name.startsWith('absent')) return null;
  if (node.kind === 'call' && node.name.startsWith('histogram_')) {
    const classic =
      NATIVE_ONLY.get(node.name) ??
      (node.args.some(mayHaveBuckets) ? null : 'sum by (le) (rate(NAME_bucket[5m])) in it');
    const name = listSelectors(node)[0]?.name.replace(/_bucket$/, '') || 'NAME';
    const reason = `this ${node.name} needs a native histogram, but the built-in metrics store has only classic ones`;
    if (classic !== null) return `never has a result: ${reason}: use ${classic.replaceAll('NAME', () => name)}`;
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

/**
 * Whether the result may have the label `le`. Recording rules can give buckets any name, but usually one with a colon.
 */
function mayHaveBuckets(node: Expression): boolean {
  switch (node.kind) {
    case 'matrixSelector':
      return /^$|_bucket|:/.test(node.selector.name) || node.selector.matchers.some(({ name }) => name === 'le');
    case 'vectorSelector':
      return !/^\w*_(?:seconds|bytes)$/.test(node.name);
    case 'string':
      // As in `label_replace`.
      return node.value === 'le';
    case 'aggregation': {
      const { operator, grouping, labels } = node;
      const keepsAll = /^(?:topk|bottomk|limit|count_values)/.test(operator);
      return (keepsAll || labels.includes('le') === (grouping === 'by')) && listOperands(node).some(mayHaveBuckets);
    }
    default:
      return listOperands(node).some(mayHaveBuckets);
  }
}
