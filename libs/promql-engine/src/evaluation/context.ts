import type { Sliced } from '@tocsin/common/time/slices';
import { formatFloat } from '@tocsin/go/number/format-float';
import type { Expression, SourceRange } from '@tocsin/promql/ast';
import { type Budget, runInBatches } from '../budget';
import type { QueryOptions } from '../query-options';
import type { SampleColumns } from '../sample-columns';
import type { RangeVector } from '../selectors/range-vector';
import type { QueryTimes } from '../selectors/time-spans';
import type { SeriesSource } from '../series-source';
import type { StepVector } from '../vectors/step-vector';
import type { Steps } from '../vectors/steps';
import type { NameRemoval } from '../vectors/vector-builder';
import type { AnnotationList } from './annotations';

/** Everything needed to evaluate a PromQL node: the storage, the query's settings, and methods to evaluate operands. */
export interface Context extends Budget {
  readonly source: SeriesSource;
  readonly options: QueryOptions;
  readonly times: QueryTimes;
  readonly removal: NameRemoval;
  readonly annotations: AnnotationList;
  /**
   * A scratch buffer for one series' samples. All queries share it, so it may be overwritten whenever a query yields.
   */
  readonly samples: SampleColumns;

  vector(expression: Expression, steps: Steps): Sliced<StepVector>;
  scalar(expression: Expression, steps: Steps): Sliced<Float64Array>;
  range(expression: Expression, steps: Steps): Sliced<RangeVector>;
}

/** A validity check for the parameter of a function or aggregation, and the warning to show if the check fails. */
interface ParameterKind {
  readonly isValid: (value: number) => boolean;
  readonly problem: string;
}

export const QUANTILE: ParameterKind = {
  isValid: (phi) => phi >= 0 && phi <= 1,
  problem: 'quantile value should be between 0 and 1',
};

export const INTEGRAL_STRATEGY: ParameterKind = {
  isValid: (strategy) => strategy === 0 || strategy === 1 || strategy === 2,
  problem: 'strategy should be 0, 1, or 2 (default), using 2',
};

/**
 * Adds a warning for each invalid value of a parameter, such as a quantile above 1. `values` has one value per time
 * step, and `place` is the parameter's position in the query. Steps at which `usedSteps` is 0 are not checked.
 */
export function* warnAboutParameters(
  context: Context,
  { isValid, problem }: ParameterKind,
  values: Float64Array,
  place: SourceRange,
  usedSteps: Uint8Array | null = null,
): Sliced<void> {
  let last = 0;
  yield* runInBatches(context, values.length, (from, to) => {
    for (let step = from; step < to; step++) {
      const value = values[step]!;
      if (isValid(value) || Object.is(value, last) || usedSteps?.[step] === 0) continue;
      last = value;
      context.annotations.warn(`${problem}, got ${formatFloat(value)}`, place);
    }
  });
}
