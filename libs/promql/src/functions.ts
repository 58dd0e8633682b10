import type { ValueType } from './ast';

/** The signature of a function. */
interface FunctionSignature {
  /** The types of the arguments. Further arguments have the last type. */
  readonly args: readonly ValueType[];
  readonly minArgs: number;
  readonly maxArgs: number;
  readonly returns: ValueType;
  /** Requires the feature `experimentalFunctions`. */
  readonly isExperimental: boolean;
}

const vector = 'vector';
const matrix = 'matrix';
const scalar = 'scalar';
const string = 'string';

/** All functions by name. Source: Prometheus 3.16, `promql/parser/functions.go`. */
export const FUNCTIONS: ReadonlyMap<string, FunctionSignature> = new Map([
  ...signatures([vector], vector, 'abs absent ceil exp floor ln log10 log2 sgn sort sort_desc sqrt timestamp'),
  ...signatures([vector], vector, 'acos acosh asin asinh atan atanh cos cosh deg rad sin sinh tan tanh'),
  ...signatures([vector], vector, 'histogram_avg histogram_count histogram_stddev histogram_stdvar histogram_sum'),
  ...signatures([vector], scalar, 'scalar'),
  ...signatures([scalar], vector, 'vector'),
  ...signatures([], scalar, 'pi time'),
  ...signatures([matrix], vector, 'changes delta deriv idelta increase irate rate resets'),
  ...signatures([matrix], vector, 'absent_over_time avg_over_time count_over_time first_over_time last_over_time'),
  ...signatures([matrix], vector, 'max_over_time min_over_time present_over_time stddev_over_time stdvar_over_time'),
  ...signatures([matrix], vector, 'sum_over_time'),
  ...signatures([scalar, matrix], vector, 'quantile_over_time'),
  ...signatures([matrix, scalar], vector, 'predict_linear'),
  ...signatures([vector, scalar], vector, 'clamp_max clamp_min'),
  ...signatures([vector, scalar, scalar], vector, 'clamp'),
  ...signatures([scalar, vector], vector, 'histogram_quantile'),
  ...signatures([scalar, scalar, vector], vector, 'histogram_fraction'),
  ...signatures([vector, string, string, string, string], vector, 'label_replace'),
  ...signatures([vector], vector, 'day_of_month day_of_week day_of_year days_in_month hour minute month year', {
    maxArgs: 1,
  }),
  ...signatures([vector, scalar], vector, 'round', { maxArgs: 2 }),
  ...signatures([vector, string, string, string], vector, 'label_join', { maxArgs: Infinity }),

  ...experimental([], scalar, 'end range start step'),
  ...experimental([scalar, scalar], scalar, 'max_of min_of'),
  ...experimental([vector], vector, 'start_timestamp'),
  ...experimental([matrix], vector, 'mad_over_time ts_of_first_over_time ts_of_last_over_time'),
  ...experimental([matrix], vector, 'ts_of_max_over_time ts_of_min_over_time'),
  ...experimental([matrix, scalar, scalar], vector, 'double_exponential_smoothing'),
  ...experimental([vector, string, scalar, scalar], vector, 'histogram_quantiles', { maxArgs: 12 }),
  ...experimental([vector, vector], vector, 'info', { maxArgs: 2 }),
  ...experimental([matrix, scalar], vector, 'integral', { maxArgs: 2 }),
  ...experimental([vector, string], vector, 'sort_by_label sort_by_label_desc', { maxArgs: Infinity }),
]);

type Row = [name: string, signature: FunctionSignature];

/**
 * Declares the same signature for each of the space-separated function `names`. With `maxArgs`, the last argument is
 * optional and can be repeated.
 */
function signatures(
  args: readonly ValueType[],
  returns: ValueType,
  names: string,
  { maxArgs }: { maxArgs?: number } = {},
): Row[] {
  const minArgs = maxArgs === undefined ? args.length : args.length - 1;
  const signature = { args, minArgs, maxArgs: maxArgs ?? args.length, returns, isExperimental: false };
  return names.split(' ').map((name) => [name, signature]);
}

function experimental(...row: Parameters<typeof signatures>): Row[] {
  return signatures(...row).map(([name, signature]) => [name, { ...signature, isExperimental: true }]);
}
