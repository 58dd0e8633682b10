import type { Sliced } from '@tocsin/common/time/slices';
import { formatFloat } from '@tocsin/go/number/format-float';
import type { Call, Expression } from '@tocsin/promql/ast';
import { getArgument, getStringValue, withoutParentheses } from '@tocsin/promql/expressions';
import { LABELS_COST } from '../budget';
import { bucketFraction, bucketQuantile, makeMonotonic, overHistograms } from '../functions/histograms';
import { METRIC_NAME, type SeriesLabels } from '../vectors/series-labels';
import type { StepVector } from '../vectors/step-vector';
import { type Steps, getStepTimeMs } from '../vectors/steps';
import { dropMetadata, VectorBuilder } from '../vectors/vector-builder';
import { forMetric } from './annotations';
import { type Context, QUANTILE, warnAboutParameters } from './context';

/** `histogram_quantile(phi, buckets)`: see `bucketQuantile`. */
export function* histogramQuantile(
  context: Context,
  quantile: Expression,
  argument: Expression,
  steps: Steps,
): Sliced<StepVector> {
  const phis = yield* context.scalar(quantile, steps);
  const vector = yield* context.vector(argument, steps);
  yield* warnAboutParameters(context, QUANTILE, phis, quantile);
  return yield* dropMetadata(yield* computeQuantiles(context, vector, phis, argument, steps), context.removal);
}

/** `histogram_quantiles(buckets, "label", phi…)`: several quantiles, each with its phi in a label. */
export function* histogramQuantiles(context: Context, call: Call, steps: Steps): Sliced<StepVector> {
  const argument = withoutParentheses(getArgument(call, 0));
  const name = getStringValue(getArgument(call, 1));
  const quantiles = call.args.slice(2).map(withoutParentheses);
  const vector = yield* context.vector(argument, steps);
  const builder = new VectorBuilder(context, steps.count, quantiles.length);
  for (const quantile of quantiles) {
    const phis = yield* context.scalar(quantile, steps);
    yield* warnAboutParameters(context, QUANTILE, phis, quantile);
    const result = yield* computeQuantiles(context, vector, phis, argument, steps);
    const add = (row: number, step: number, value: number): void => {
      const labels = result.list.get(row).with(name, floatLabel(phis[step]!));
      builder.set(builder.getOrAddRow(labels), step, value);
    };
    yield* result.forEach(add, LABELS_COST);
  }
  return yield* dropMetadata(builder.vector, context.removal);
}

/** Formats a number as a label value in the style of `le`, so 1 becomes `1.0`. Source: `FormatOpenMetricsFloat`. */
function floatLabel(value: number): string {
  const written = formatFloat(value);
  return /^-?[0-9]+$/.test(written) ? `${written}.0` : written;
}

function computeQuantiles(
  context: Context,
  vector: StepVector,
  phis: Float64Array,
  argument: Expression,
  steps: Steps,
): Sliced<StepVector> {
  return overHistograms(
    vector,
    (buckets, step, labels) => {
      const phi = phis[step]!;
      if (phi >= 0 && phi <= 1 && buckets.bounds.at(-1) === Infinity) {
        const correction = makeMonotonic(buckets);
        const metric = describeMetric(context, labels);
        if (correction !== null)
          context.annotations.addCorrection(correction, getStepTimeMs(steps, step), metric, argument);
      }
      return bucketQuantile(phi, buckets);
    },
    (message, labels) => context.annotations.warn(message + describeMetric(context, labels), argument),
  );
}

/** Implements `histogram_fraction(lower, upper, buckets)`: the fraction of observations between two values. */
export function* histogramFraction(
  context: Context,
  lower: Expression,
  upper: Expression,
  argument: Expression,
  steps: Steps,
): Sliced<StepVector> {
  const lowers = yield* context.scalar(lower, steps);
  const uppers = yield* context.scalar(upper, steps);
  const result = yield* overHistograms(
    yield* context.vector(argument, steps),
    (buckets, step) => bucketFraction(lowers[step]!, uppers[step]!, buckets),
    (message, labels) => context.annotations.warn(message + describeMetric(context, labels), argument),
  );
  return yield* dropMetadata(result, context.removal);
}

/** Returns the metric name for a histogram warning. As in Prometheus, it is included only with delayed name removal. */
function describeMetric({ removal }: Context, labels: SeriesLabels): string {
  return removal === 'delayed' ? forMetric(labels.get(METRIC_NAME)) : '';
}
