import { countIf } from '@tocsin/common/collections';

/** Takes numbers one by one and returns a statistic of them. `result` is only called after at least one `add`. */
export interface Accumulator {
  add(value: number): void;
  /** Returns the statistic. `parameter` is the phi of a quantile. */
  result(parameter: number): number;
}

/**
 * A sum that tracks the rounding error of each addition and corrects for it at the end, as Prometheus's `sum` does.
 * Source: https://en.wikipedia.org/wiki/Kahan_summation_algorithm (Neumaier's improved version).
 */
export class Sum implements Accumulator {
  total = 0;
  error = 0;

  add(value: number): void {
    const total = this.total + value;
    if (total === Infinity || total === -Infinity) this.error = 0;
    else if (Math.abs(this.total) >= Math.abs(value)) this.error += this.total - total + value;
    else this.error += value - total + this.total;
    this.total = total;
  }

  result(): number {
    return this.total + this.error;
  }
}

/**
 * The mean, computed as the sum divided by the count. If the sum overflows to infinity, it switches to updating a
 * running mean instead. Source: Prometheus's `avg` and `avg_over_time`.
 */
export class Mean implements Accumulator {
  private count = 0;
  private sum = new Sum();
  /** The running mean, which is used only after the sum has overflowed. Null until then. */
  private mean: Sum | null = null;

  add(value: number): void {
    this.count++;
    if (this.mean === null) {
      const { total, error } = this.sum;
      this.sum.add(value);
      if (this.count === 1 || Math.abs(this.sum.total) !== Infinity) return;
      this.mean = new Sum();
      this.mean.total = total / (this.count - 1);
      this.mean.error = error / (this.count - 1);
    }
    const share = (this.count - 1) / this.count;
    this.mean.total *= share;
    this.mean.error *= share;
    this.mean.add(value / this.count);
  }

  result(): number {
    if (this.mean !== null) return this.mean.result();
    return this.sum.total / this.count + this.sum.error / this.count;
  }
}

/** The population variance. Source: Welford's algorithm, Prometheus `stdvar`. */
export class Variance implements Accumulator {
  private count = 0;
  private mean = 0;
  /** Sum of the squared distances from the mean. */
  private squares = 0;

  add(value: number): void {
    this.count++;
    const distance = value - this.mean;
    this.mean += distance / this.count;
    this.squares += distance * (value - this.mean);
  }

  result(): number {
    return this.squares / this.count;
  }
}

/** The population variance, computed with compensated sums. Source: Prometheus's `stdvar_over_time`. */
export class PreciseVariance {
  private count = 0;
  private readonly mean = new Sum();
  private readonly squares = new Sum();

  add(value: number): void {
    this.count++;
    const distance = value - this.mean.result();
    this.mean.add(distance / this.count);
    this.squares.add(distance * (value - this.mean.result()));
  }

  result(): number {
    return this.squares.result() / this.count;
  }
}

/** The smallest value. NaN only if there are no numbers. */
export class Minimum implements Accumulator {
  private smallest = NaN;

  add(value: number): void {
    if (value < this.smallest || Number.isNaN(this.smallest)) this.smallest = value;
  }

  result(): number {
    return this.smallest;
  }
}

/** The largest value. NaN only if there are no numbers. */
export class Maximum implements Accumulator {
  private largest = NaN;

  add(value: number): void {
    if (value > this.largest || Number.isNaN(this.largest)) this.largest = value;
  }

  result(): number {
    return this.largest;
  }
}

export class Count implements Accumulator {
  private count = 0;

  add(): void {
    this.count++;
  }

  result(): number {
    return this.count;
  }
}

/** The `group` aggregation, whose result is always 1. */
export class Presence implements Accumulator {
  add(): void {}

  result(): number {
    return 1;
  }
}

/** A quantile of all values. */
export class Quantile implements Accumulator {
  private values: number[] = [];

  add(value: number): void {
    this.values.push(value);
  }

  result(phi: number): number {
    return quantile(phi, Float64Array.from(this.values));
  }
}

/**
 * Returns the phi-quantile of the values, interpolating between the two nearest ranks. NaNs rank lowest. Returns -Inf
 * if phi is below 0, and +Inf if it is above 1. Sorts `values` in place.
 */
export function quantile(phi: number, values: Float64Array): number {
  if (values.length === 0 || Number.isNaN(phi)) return NaN;
  if (phi < 0) return -Infinity;
  if (phi > 1) return Infinity;
  const notNumbers = countIf(values, Number.isNaN);
  // Sorting puts NaNs last.
  values.sort();
  const valueAt = (rank: number): number => (rank < notNumbers ? NaN : values[rank - notNumbers]!);
  const rank = phi * (values.length - 1);
  const lower = Math.floor(rank);
  const upper = Math.min(lower + 1, values.length - 1);
  const weight = rank - lower;
  // Skip the interpolation at an exact rank: if the upper value is infinite, multiplying it by 0 would give NaN.
  if (weight === 0) return valueAt(lower);
  return valueAt(lower) * (1 - weight) + valueAt(upper) * weight;
}
