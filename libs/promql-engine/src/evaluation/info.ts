import type { Sliced } from '@tocsin/common/time/slices';
import { quoteMeta } from '@tocsin/go/text/quote';
import type { Expression, LabelMatcher, VectorSelector } from '@tocsin/promql/ast';
import { listOperands, getValueType } from '@tocsin/promql/expressions';
import { runInBatches, LABELS_COST } from '../budget';
import { addInfoLabels, IDENTIFYING_LABELS, identifyingKey } from '../functions/info-labels';
import { fixedTime, offsetMs, type QueryTimes } from '../selectors/time-spans';
import { compileSeriesMatcher } from '../series-source';
import { METRIC_NAME, type SeriesLabels } from '../vectors/series-labels';
import { StepVector } from '../vectors/step-vector';
import type { Steps } from '../vectors/steps';
import type { Context } from './context';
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

/**
 * The matchers of the names of info metrics. Defaults to `target_info`. Matchers that only exclude names select from
 * all `…_info`.
 */
function namesOfInfo(matchers: readonly LabelMatcher[]): readonly LabelMatcher[] {
  if (matchers.length === 0) return [{ name: METRIC_NAME, operator: '=', value: 'target_info' }];
  if (matchers.some(({ operator }) => operator === '=' || operator === '=~')) return matchers;
  return [{ name: METRIC_NAME, operator: '=~', value: '.+_info' }, ...matchers];
}

/**
 * The values of the identifying labels, by the key under which info series belong to the series. Without info series,
 * and without series that have none of these labels.
 */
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
  yield* runInBatches(budget, list.length, addPart, LABELS_COST);
  return found;
}

/** Returns matchers for all series with these identifying values. They also match other combinations of the values. */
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

/** At which time series are read: always at the same one, or some time before the evaluation time. */
interface ReadTime {
  readonly fixedMs: number | null;
  /** 0 with `fixedMs`. */
  readonly offsetMs: number;
}

const EVALUATION_TIME: ReadTime = { fixedMs: null, offsetMs: 0 };

/**
 * When `info` reads the info series: at the time of the selectors in its argument. If these have different times, or a
 * part has none, such as `vector(1)`, at the evaluation time. Source: Prometheus `infoSeriesSelectTimestampAndOffset`.
 */
export function infoTime(argument: Expression, times: QueryTimes): ReadTime {
  const all = readTimes(argument, times);
  const first = all[0] ?? EVALUATION_TIME;
  const isShared = all.every((time) => time?.fixedMs === first.fixedMs && time.offsetMs === first.offsetMs);
  return isShared ? first : EVALUATION_TIME;
}

/** The times of all selectors whose series are part of the result; null for each part without a selector. */
function readTimes(expression: Expression, times: QueryTimes): readonly (ReadTime | null)[] {
  const type = getValueType(expression);
  if (type === 'scalar' || type === 'string') return [];
  if (expression.kind === 'vectorSelector') return [shifted(EVALUATION_TIME, expression, times)];
  // The second argument of `info` only names labels.
  const operands =
    expression.kind === 'call' && expression.name === 'info' ? [expression.args[0]!] : listOperands(expression);
  const found = operands.flatMap((operand) => readTimes(operand, times));
  if (expression.kind === 'subquery') return found.map((inner) => inner && shifted(inner, expression, times));
  return found.length === 0 ? [null] : found;
}

/** Applies `@` and `offset` to a read time. If the inner time is already fixed, the outer modifiers have no effect. */
function shifted(inner: ReadTime, { at, offset }: Pick<VectorSelector, 'at' | 'offset'>, times: QueryTimes): ReadTime {
  if (inner.fixedMs !== null) return inner;
  const fixedMs = fixedTime(at, times);
  const beforeMs = inner.offsetMs + offsetMs(offset, times);
  return fixedMs === null ? { fixedMs, offsetMs: beforeMs } : { fixedMs: fixedMs - beforeMs, offsetMs: 0 };
}
