import type { Sliced } from '@tocsin/common/time/slices';
import { quoteMeta } from '@tocsin/go/text/quote';
import type { Expression, LabelMatcher, VectorSelector } from '@tocsin/promql/ast';
import { inParts, LABELS_COST } from '../budget';
import { addInfoLabels, IDENTIFYING_LABELS, identifyingKey } from '../functions/info-labels';
import { compileSeriesMatcher } from '../series-matcher';
import { METRIC_NAME, type SeriesLabels } from '../vectors/series-labels';
import { StepVector } from '../vectors/step-vector';
import type { Steps } from '../vectors/steps';
import type { Context } from './context';
import { infoTime, type ReadTime } from './info-times';
import { selectInstant } from './selectors';

/** Evaluates `info(vector, {…})`. The selector says which info series are used, and which of their labels are added. */
export function* evaluateInfo(
  context: Context,
  argument: Expression,
  selector: Expression | undefined,
  steps: Steps,
): Sliced<StepVector> {
  const vector = yield* context.vector(argument, steps);
  const written = selector?.kind === 'vectorSelector' ? selector.matchers : [];
  const names = namesOfInfo(written.filter(({ name }) => name === METRIC_NAME));
  const selected = written.filter(({ name }) => name !== METRIC_NAME);
  const tests = names.map(compileSeriesMatcher);
  const isInfo = (series: SeriesLabels): boolean => tests.every((matches) => matches(series.get(METRIC_NAME)));
  const identified = yield* identifyingLabels(vector, isInfo);
  const matchers = [...identifyingMatchers(identified.values()), ...selected, ...names];
  const times =
    identified.size === 0
      ? new StepVector(context, steps.count, 0)
      : yield* selectInstant(context, infoSelector(matchers, infoTime(argument, context.times)), steps, 'time');
  return yield* addInfoLabels(vector, times, selected, isInfo, identified);
}

/** The matchers of the names of info metrics. Default: `target_info`. Matchers that only exclude names select from all
 *  `…_info`. */
function namesOfInfo(matchers: readonly LabelMatcher[]): readonly LabelMatcher[] {
  if (matchers.length === 0) return [{ name: METRIC_NAME, operator: '=', value: 'target_info' }];
  if (matchers.some(({ operator }) => operator === '=' || operator === '=~')) return matchers;
  return [{ name: METRIC_NAME, operator: '=~', value: '.+_info' }, ...matchers];
}

/** The values of the identifying labels, by the key under which info series belong to the series. Without info series, and
 *  without series that have none of these labels. */
function* identifyingLabels(
  { budget, list }: StepVector,
  isInfo: (series: SeriesLabels) => boolean,
): Sliced<ReadonlyMap<string, readonly string[]>> {
  const found = new Map<string, readonly string[]>();
  const addPart = (from: number, to: number): void => {
    for (let row = from; row < to; row++) {
      const series = list.get(row);
      if (isInfo(series)) continue;
      const values = IDENTIFYING_LABELS.map((name) => series.get(name));
      if (values.some((value) => value !== '')) found.set(identifyingKey(series), values);
    }
  };
  yield* inParts(budget, list.length, addPart, LABELS_COST);
  return found;
}

/** Matches all series with these values, and others that mix them. */
function identifyingMatchers(all: Iterable<readonly string[]>): LabelMatcher[] {
  const found = [...all];
  return IDENTIFYING_LABELS.map((name, at) => {
    const values = new Set(found.map((values) => values[at]!));
    const value = [...values].map(quoteMeta).join('|');
    return { name, operator: '=~', value };
  });
}

function infoSelector(matchers: readonly LabelMatcher[], { fixedMs, offsetMs: offset }: ReadTime): VectorSelector {
  const at = fixedMs === null ? null : { timestampMs: fixedMs };
  return { kind: 'vectorSelector', name: '', matchers, at, offset, edges: null, start: 0, end: 0 };
}
