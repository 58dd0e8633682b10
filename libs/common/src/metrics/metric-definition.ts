/** The definition of a metric. Tests compare it with `docs/reference/metrics.md`. */
export interface MetricDefinition {
  readonly type: 'counter' | 'gauge' | 'histogram' | 'summary';
  readonly name: string;
  readonly help: string;
  readonly labels: readonly string[];
  /** Upper bounds of a histogram. */
  readonly buckets?: readonly number[];
  /** The quantiles that a summary reports, calculated over the last five to ten minutes. */
  readonly quantiles?: readonly number[];
}

type Definition<Type extends MetricDefinition['type'], Label extends string> = MetricDefinition & {
  readonly type: Type;
  readonly labels: readonly Label[];
};

/** Defines a counter for `registerMetrics`. */
export function counter<const Label extends string = never>(
  name: string,
  help: string,
  labels: readonly Label[] = [],
): Definition<'counter', Label> {
  return { type: 'counter', name, help, labels };
}

/** Defines a gauge for `registerMetrics`. */
export function gauge<const Label extends string = never>(
  name: string,
  help: string,
  labels: readonly Label[] = [],
): Definition<'gauge', Label> {
  return { type: 'gauge', name, help, labels };
}

/** Defines a summary for `registerMetrics`. Without quantiles, it exposes only `_sum` and `_count`. */
export function summary<const Label extends string = never>(
  name: string,
  help: string,
  labels: readonly Label[] = [],
  quantiles: readonly number[] = [],
): Definition<'summary', Label> {
  return { type: 'summary', name, help, labels, quantiles };
}

/** The default buckets of Prometheus's Go client, in seconds. */
export const DEFAULT_BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10] as const;

/** Defines a histogram for `registerMetrics`. `buckets` are the upper bounds, without `+Inf`. */
export function histogram<const Label extends string = never>(
  name: string,
  help: string,
  buckets: readonly number[],
  labels: readonly Label[] = [],
): Definition<'histogram', Label> {
  return { type: 'histogram', name, help, labels, buckets };
}
