import type { Sliced } from '@tocsin/common/time/slices';
import type { ArithmeticOperator, BinaryOperation, BinaryOperator, ComparisonOperator } from '@tocsin/promql/ast';
import { COMPARISONS } from '@tocsin/promql/expressions';
import { LABELS_COST } from '../budget';
import { ARITHMETIC } from '../numbers/arithmetic';
import { EvaluationError } from '../query-result';
import { formatSeriesLabels, type SeriesLabels } from '../vectors/series-labels';
import type { StepVector } from '../vectors/step-vector';
import { type NameRemoval, VectorBuilder } from '../vectors/vector-builder';
import { matchedLabels, type MatchingLabels, matchingLabels, computeSignatures } from './matching';

export function isArithmetic(operator: BinaryOperator): operator is ArithmeticOperator {
  return Object.hasOwn(ARITHMETIC, operator);
}

/** Computes the result of an operator for two numbers; null if a comparison removes the series. */
export type PairFunction = (left: number, right: number) => number | null;

/** Returns the function for a binary operator. With `returnsBool`, comparisons yield 0 or 1; otherwise they filter. */
export function pairFunction(operator: ArithmeticOperator | ComparisonOperator, returnsBool: boolean): PairFunction {
  if (isArithmetic(operator)) return ARITHMETIC[operator];
  const holds = COMPARISONS[operator];
  if (returnsBool) return (left, right) => (holds(left, right) ? 1 : 0);
  return (left, right) => (holds(left, right) ? left : null);
}

/** The left or right operand of a binary operation between two vectors. */
interface Side {
  readonly vector: StepVector;
  /** The ID of each series' match group. Series match each other if their IDs are equal. */
  readonly signatures: Int32Array;
  /** The fill value for series that are missing on this side, or null if they stay unmatched. */
  readonly fill: number | null;
}

/** Computes a value for each pair of series that match each other. Source: Prometheus `VectorBinop`. */
export function* combineVectors(
  left: StepVector,
  right: StepVector,
  operation: BinaryOperation,
  compute: PairFunction,
  removal: NameRemoval,
): Sliced<StepVector> {
  const labels = matchingLabels(operation);
  const signatures = yield* computeSignatures(left.list, right.list, labels);
  const { group = null, fillLeft = null, fillRight = null } = operation.matching ?? {};
  const leftSide = { vector: left, signatures: signatures.left, fill: fillLeft };
  const rightSide = { vector: right, signatures: signatures.right, fill: fillRight };
  const isSwapped = group?.many === 'right';
  const pairs = new PairMatcher(
    isSwapped ? rightSide : leftSide,
    isSwapped ? leftSide : rightSide,
    signatures.count,
    labels,
    group === null ? null : group.include,
    isSwapped ? 'left' : 'right',
    isSwapped ? (many, one) => compute(one, many) : compute,
    (series) => removeName(series, operation, removal),
  );
  return yield* pairs.matchAll();
}

/** Arithmetic removes the metric name. Comparisons keep it, except with `bool`. */
function removeName(series: SeriesLabels, operation: BinaryOperation, removal: NameRemoval): SeriesLabels {
  if (isArithmetic(operation.operator)) return series.withoutMetadata();
  if (!operation.returnsBool) return series.keepingMetadata();
  return removal === 'immediate' ? series.withoutMetadata() : series.losingMetadata();
}

const NONE = -1;

/**
 * Performs many-to-one or one-to-one vector matching. Each series has a signature, which is the ID of its match group.
 * The `one` side may have only one series per signature, and each series of the `many` side is paired with it.
 */
class PairMatcher {
  readonly result: VectorBuilder;
  /** For each signature, the index of the `one` side's series that has a value at the current time step, or `NONE`. */
  private readonly oneRows: Int32Array;
  /** For each signature, the last time step at which a pair with that signature was found. */
  private readonly matchedAt: Int32Array;
  /**
   * A cache that avoids rebuilding labels at every time step. For each series of the `many` side, `resultRows` holds
   * the index of its result series, and `resultOnes` the index of the `one` series that it was last paired with.
   */
  private readonly resultRows: Int32Array;
  private readonly resultOnes: Int32Array;
  /** For each result series, the time step and signature of its last match as one number. Used to detect duplicates. */
  private readonly lastMatches: number[] = [];

  constructor(
    readonly many: Side,
    readonly one: Side,
    signatureCount: number,
    readonly matching: MatchingLabels,
    /** The labels that `group_left` or `group_right` copies from the `one` side. Null for one-to-one matching. */
    readonly include: readonly string[] | null,
    readonly oneName: 'left' | 'right',
    readonly compute: PairFunction,
    readonly removeName: (series: SeriesLabels) => SeriesLabels,
  ) {
    this.result = new VectorBuilder(many.vector.budget, many.vector.steps, Math.max(many.vector.length, 1));
    this.oneRows = new Int32Array(signatureCount);
    this.matchedAt = new Int32Array(signatureCount).fill(NONE);
    this.resultRows = new Int32Array(many.vector.length).fill(NONE);
    this.resultOnes = new Int32Array(many.vector.length).fill(NONE);
  }

  *matchAll(): Sliced<StepVector> {
    const { many, one } = this;
    const { budget, steps } = many.vector;
    const hasFill = many.fill !== null || one.fill !== null;
    const usedByMany = yield* many.vector.usedSteps();
    const usedByOne = yield* one.vector.usedSteps();
    for (let step = 0; step < steps; step++) {
      if (usedByMany[step]! + usedByOne[step]! < (hasFill ? 1 : 2)) continue;
      this.oneRows.fill(NONE);
      for (let row = 0; row < one.vector.length; row++) {
        if (one.vector.has(row, step)) this.addOne(row);
        if (budget.needsPause(1)) yield;
      }
      for (let row = 0; row < many.vector.length; row++) {
        const isNew = many.vector.has(row, step) && this.matchOne(row, step);
        if (budget.needsPause(isNew ? LABELS_COST : 1)) yield;
      }
      if (many.fill === null) continue;
      for (let row = 0; row < one.vector.length; row++) {
        const isFilled = one.vector.has(row, step) && this.fillMany(row, step, many.fill);
        if (budget.needsPause(isFilled ? LABELS_COST : 1)) yield;
      }
    }
    return this.result.vector;
  }

  private addOne(row: number): void {
    const { vector, signatures } = this.one;
    const signature = signatures[row]!;
    const other = this.oneRows[signature]!;
    if (other !== NONE) throw this.manyToMany(vector.list.get(row), vector.list.get(other));
    this.oneRows[signature] = row;
  }

  /** Pairs a series of the `many` side with its match. Returns whether labels had to be computed for the result. */
  private matchOne(row: number, step: number): boolean {
    const { many, one } = this;
    const signature = many.signatures[row]!;
    const oneRow = this.oneRows[signature]!;
    const value = oneRow === NONE ? one.fill : one.vector.get(oneRow, step);
    if (value === null) return false;
    const isKnown = this.isKnown(row, oneRow);
    if (!isKnown) this.addResult(row, oneRow);
    this.add(this.resultRows[row]!, signature, step, many.vector.get(row, step), value);
    return !isKnown;
  }

  private manyToMany(series: SeriesLabels, other: SeriesLabels): EvaluationError {
    const group = formatSeriesLabels(matchedLabels(series, this.matching));
    const duplicates = [formatSeriesLabels(series), formatSeriesLabels(other)].sort().join(', ');
    return new EvaluationError(
      `found duplicate series for the match group ${group} on the ${this.oneName} hand-side of the operation: [${duplicates}]` +
        ';many-to-many matching not allowed: matching labels must be unique on one side',
    );
  }

  /**
   * Pairs an unmatched series of the `one` side with the fill value, which stands in for the missing `many` series.
   * Returns false and does nothing if the series already has a match at this time step.
   */
  private fillMany(row: number, step: number, fill: number): boolean {
    const { vector, signatures } = this.one;
    const signature = signatures[row]!;
    if (this.matchedAt[signature] === step) return false;
    const series = vector.list.get(row);
    const to = this.result.getOrAddRow(this.buildResultLabels(matchedLabels(series, this.matching), series));
    this.add(to, signature, step, fill, vector.get(row, step));
    return true;
  }

  /** Returns whether the result series for this pair is already cached in `resultRows`. */
  private isKnown(manyRow: number, oneRow: number): boolean {
    if (this.resultRows[manyRow] === NONE) return false;
    return this.include === null || this.resultOnes[manyRow] === oneRow;
  }

  private addResult(manyRow: number, oneRow: number): void {
    const series = this.many.vector.list.get(manyRow);
    const other = oneRow === NONE ? matchedLabels(series, this.matching) : this.one.vector.list.get(oneRow);
    this.resultRows[manyRow] = this.result.getOrAddRow(this.buildResultLabels(series, other));
    this.resultOnes[manyRow] = oneRow;
  }

  private buildResultLabels(many: SeriesLabels, one: SeriesLabels): SeriesLabels {
    const named = this.removeName(many);
    const { by, labels } = this.matching;
    if (this.include !== null) return this.include.reduce((all, name) => all.with(name, one.get(name)), named);
    if (by === 'on') return named.only(labels);
    return labels.length === 0 ? named : named.without(labels);
  }

  private add(row: number, signature: number, step: number, many: number, one: number): void {
    const value = this.compute(many, one);
    this.checkUnique(row, signature, step);
    this.matchedAt[signature] = step;
    if (value !== null) this.result.set(row, step, value);
  }

  /** Throws if a match is not unique. A pair counts even if a comparison then filters it out. */
  private checkUnique(row: number, signature: number, step: number): void {
    if (this.include === null) {
      if (this.matchedAt[signature] !== step) return;
      const problem = 'many-to-one matching must be explicit (group_left/group_right)';
      throw new EvaluationError(`multiple matches for labels: ${problem}`);
    }
    const match = step * this.oneRows.length + signature;
    if (this.lastMatches[row] === match) {
      throw new EvaluationError('multiple matches for labels: grouping labels must ensure unique matches');
    }
    this.lastMatches[row] = match;
  }
}
