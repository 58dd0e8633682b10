import type { Sliced } from '@tocsin/common/time/slices';
import { quoteMeta } from '@tocsin/go/text/quote';
import type { Expression, LabelMatcher, TimeModifiers, VectorSelector } from '@tocsin/promql/ast';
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
 * Returns the `__name__` matchers that select the info metrics. Without any matchers, selects `target_info`. If all
 * matchers are negative, adds one that limits the selection to names ending in `_info`.
 */
function namesOfInfo(matchers: readonly LabelMatcher[]): readonly LabelMatcher[] {
  if (matchers.length === 0) return [{ name: METRIC_NAME, operator: '=', value: 'target_info' }];
  if (matchers.some(({ operator }) => operator === '=' || operator === '=~')) return matchers;
  return [{ name: METRIC_NAME, operator: '=~', value: '.+_info' }, ...matchers];
}

/**
 * Collects the distinct pairs of `instance` and `job` values in a vector, keyed by `identifyingKey`. Skips series that
 * are themselves info series, and series that have neither label.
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

/**
 * Returns one regex matcher each for `instance` and `job` that accepts all the given values. The matchers may select
 * too much, because they also accept the instance of one pair combined with the job of another.
 */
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

/** The time at which a selector reads its series: a fixed time (`@`), or an offset from the evaluation time. */
interface ReadTime {
  readonly fixedMs: number | null;
  /** Always 0 if `fixedMs` is set, because the offset is already included there. */
  readonly offsetMs: number;
}

const EVALUATION_TIME: ReadTime = { fixedMs: null, offsetMs: 0 };

/**
 * Returns the time at which `info()` looks up the info series. If all selectors in its first argument have the same `@`
 * and `offset`, the lookup uses those. If they differ, or if an operand such as `vector(1)` has no selector, it uses
 * the evaluation time. Source: Prometheus's `infoSeriesSelectTimestampAndOffset`.
 */
export function infoTime(argument: Expression, times: QueryTimes): ReadTime {
  const all = readTimes(argument, times);
  const first = all[0] ?? EVALUATION_TIME;
  const isShared = all.every((time) => time?.fixedMs === first.fixedMs && time.offsetMs === first.offsetMs);
  return isShared ? first : EVALUATION_TIME;
}

/**
 * Lists the read time of each selector that contributes series to the result, and null for each operand without one.
 */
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
function shifted(inner: ReadTime, { at, offset }: TimeModifiers, times: QueryTimes): ReadTime {
  if (inner.fixedMs !== null) return inner;
  const fixedMs = fixedTime(at, times);
  const beforeMs = inner.offsetMs + offsetMs(offset, times);
  return fixedMs === null ? { fixedMs, offsetMs: beforeMs } : { fixedMs: fixedMs - beforeMs, offsetMs: 0 };
}
