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

/** What the evaluation of a node needs: the source, the query's settings, and the evaluation of other nodes. */
export interface Context extends Budget {
  readonly source: SeriesSource;
  readonly options: QueryOptions;
  readonly times: QueryTimes;
  readonly removal: NameRemoval;
  readonly annotations: AnnotationList;
  /** Buffer for the samples of one series. Its content is only valid until the next pause. */
  readonly samples: SampleColumns;

  vector(expression: Expression, steps: Steps): Sliced<StepVector>;
  scalar(expression: Expression, steps: Steps): Sliced<Float64Array>;
  range(expression: Expression, steps: Steps): Sliced<RangeVector>;
}

/** What a function or an aggregation accepts as its parameter. */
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
 * Adds a warning at `place` for invalid parameter values. `usedSteps` is 1 for each step to check, or null to check
 * all.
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
