import { type Random } from './random';

/** Metrics that random expressions read. All have the labels `job` and `instance`. */
export const GAUGES = ['memory_bytes', 'temperature'] as const;
export const COUNTERS = ['requests_total', 'errors_total'] as const;
const JOBS = ['api', 'web'] as const;
const AGGREGATIONS = ['sum', 'avg', 'min', 'max', 'count', 'group'] as const;
const ARITHMETIC = ['+', '-', '*', '/', '%', '^'] as const;
const COMPARISONS = ['==', '!=', '<', '<=', '>', '>='] as const;
const MATH = [
  'abs',
  'ceil',
  'exp',
  'floor',
  'ln',
  'log2',
  'log10',
  'sgn',
  'sqrt',
  'sin',
  'atan',
  'tanh',
  'deg',
] as const;
const DATES = [
  'year',
  'month',
  'day_of_month',
  'day_of_week',
  'day_of_year',
  'days_in_month',
  'hour',
  'minute',
] as const;
const OVER_TIME = ['sum', 'avg', 'min', 'max', 'count', 'last', 'present', 'stddev', 'stdvar'] as const;
const OF_COUNTERS = ['rate', 'increase', 'irate', 'resets'] as const;
const OF_GAUGES = ['delta', 'idelta', 'deriv', 'changes'] as const;

/** Removes infinities. At an exact rank, the quantiles of Prometheus 2 multiply them by 0, which gives NaN. */
const finite = (vector: string): string => `clamp(${vector}, -1e300, 1e300)`;

/** Moves values off the points at which `floor` or `round` jump. In Prometheus 2, an average of 376 can be 375.999…. */
const offSteps = (vector: string): string => `(${vector}) + 0.000137`;

/** Makes expressions for instant vectors that have the same result in Prometheus 2.42, Debian's version, and in
 *  Prometheus 3. The older one has no `atan2` with scalars, stops evaluating `timestamp` and `predict_linear` with `@`,
 *  and computes the deviation of a single NaN as 0. `endMs`: the time of the last sample. */
export class RandomPromql {
  constructor(
    private readonly random: Random,
    private readonly endMs: number,
  ) {}

  vector(depth: number): string {
    if (depth === 0) return this.selector(this.random.pick([...GAUGES, ...COUNTERS])) + this.modifiers();
    const inner = (): string => this.vector(depth - 1);
    const make = this.random.pick([
      () => this.overRange(depth),
      () => this.overRange(depth),
      () => this.aggregation(inner()),
      () => this.aggregation(inner()),
      () => this.binary(depth),
      () => this.binary(depth),
      () => {
        const name = this.random.pick(MATH);
        return `${name}(${name === 'ceil' || name === 'floor' ? offSteps(inner()) : inner()})`;
      },
      () => `${this.random.pick(DATES)}(${this.selector(this.random.pick(COUNTERS))})`,
      () => `clamp(${inner()}, ${this.random.integer(-5, 5)}, ${this.scalar(depth - 1)})`,
      () => `round(${offSteps(inner())}, ${this.random.pick(['1', '0.1', '5'])})`,
      () => `-(${inner()})`,
      () => `absent(${inner()})`,
      () => `timestamp(${this.selector(this.random.pick(GAUGES))})`,
      () => `${this.random.pick(['stddev', 'stdvar'])} by (job) (${this.selector(this.random.pick(COUNTERS))})`,
      () => `label_replace(${inner()}, "copy", "$1-x", "instance", "(.).*")`,
      () => `label_join(${inner()}, "both", "/", "job", "instance")`,
      () => `topk(${this.random.integer(0, 4)}, requests_total${this.modifiers()})`,
      () => `bottomk by (job) (${this.random.integer(1, 2)}, requests_total)`,
      () => `count_values("value", ${this.selector('temperature')})`,
      () => `histogram_quantile(${this.random.pick(['0', '0.5', '0.9', '1'])}, rate(latency_bucket[${this.range()}]))`,
      () => `vector(${this.scalar(depth - 1)})`,
    ]);
    return make();
  }

  private selector(metric: string): string {
    const job = this.random.pick(JOBS);
    const matcher = this.random.pick([
      '',
      '',
      `{job="${job}"}`,
      `{job!="${job}"}`,
      '{instance=~"[ab].*"}',
      '{instance!~"a|b"}',
    ]);
    return metric + matcher;
  }

  private modifiers(): string {
    // Prometheus 2 rejects `offset 0s`.
    const seconds = this.random.integer(-300, 900) || 1;
    const at = Math.floor(this.endMs / 1000) - this.random.integer(0, 1200);
    return this.random.pick(['', '', '', '', ` offset ${seconds}s`, ` @ ${at}`, ` @ ${at} offset ${seconds}s`]);
  }

  private range(): string {
    return this.random.pick(['45s', '2m', '5m', '10m']);
  }

  private overRange(depth: number): string {
    const [isCounter, isSubquery] = [this.random.integer(0, 1) === 1, this.random.integer(0, 3) === 0];
    const inner = isSubquery ? this.vector(depth - 1) : '';
    // The 100 ms keep the steps of a nested subquery off the start of its range, which only Prometheus 2 includes.
    const range = isSubquery
      ? `(${inner})[${this.range()}100ms:${this.random.pick(['', '20s', '1m'])}]`
      : `${this.selector(this.random.pick(isCounter ? COUNTERS : GAUGES))}[${this.range()}]${this.modifiers()}`;
    const finiteRange = isSubquery ? range.replace(inner, finite) : range;
    const special = isCounter && !isSubquery ? OF_COUNTERS : OF_GAUGES;
    const name = this.random.pick([...special, ...OVER_TIME.map((one) => `${one}_over_time`)]);
    return this.random.pick([
      () => `${name}(${range})`,
      () => `${name}(${range})`,
      () => `quantile_over_time(${this.random.pick(['0.1', '0.5', '1'])}, ${finiteRange})`,
      () => `predict_linear(${this.selector('temperature')}[2m], ${this.random.integer(-600, 600)})`,
      () => `absent_over_time(${range})`,
    ])();
  }

  private aggregation(inner: string): string {
    const grouping = this.random.pick([
      '',
      ' by (job) ',
      ' by (job, instance) ',
      ' without (instance) ',
      ' by (missing) ',
    ]);
    if (this.random.integer(0, 6) === 0)
      return `quantile${grouping}(${this.random.pick(['0.25', '0.9'])}, ${finite(inner)})`;
    return `${this.random.pick(AGGREGATIONS)}${grouping}(${inner})`;
  }

  private binary(depth: number): string {
    const [operand, right] = [this.vector(depth - 1), this.vector(depth - 1)];
    const comparison = this.random.pick(COMPARISONS) + this.random.pick(['', ' bool']);
    const operator = this.random.pick([this.random.pick(ARITHMETIC), comparison]);
    // The remainder of a huge power depends on its last bit, which Go and JavaScript can round differently.
    const left = operator === '%' ? `clamp(${operand}, -1e7, 1e7)` : operand;
    const matching = this.random.pick([
      '',
      '',
      'on (job, instance)',
      'ignoring (copy)',
      'on (job) group_left ()',
      'on (job) group_right ()',
    ]);
    return this.random.pick([
      () => `(${left}) ${operator} (${this.scalar(depth - 1)})`,
      () => `(${this.scalar(depth - 1)}) ${operator} (${right})`,
      () => `(${left}) ${operator} ${matching} (${right})`,
      () => `(${left}) ${this.random.pick(['and', 'or', 'unless'])} ${this.random.pick(['', 'on (job)'])} (${right})`,
    ])();
  }

  private scalar(depth: number): string {
    const number = (): string => String(this.random.integer(-20, 100) / this.random.pick([1, 4]));
    if (depth <= 0) return number();
    return this.random.pick([number, number, () => `scalar(${this.vector(depth - 1)})`, () => 'time() % 100'])();
  }
}
