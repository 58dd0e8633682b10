import type { Sliced } from '@tocsin/common/time/slices';
import type { BinaryOperation } from '@tocsin/promql/ast';
import { runInBatches, LABELS_COST } from '../budget';
import { keyOfValues, keyWithout, METADATA, type SeriesLabels } from '../vectors/series-labels';
import type { SeriesList } from '../vectors/series-list';
import { StepVector } from '../vectors/step-vector';
import { mergeDuplicates } from '../vectors/vector-builder';

/** The `on (…)` or `ignoring (…)` clause of a binary operation, which decides which series match each other. */
export interface MatchingLabels {
  readonly by: 'on' | 'ignoring';
  readonly labels: readonly string[];
}

/** Returns an operation's `on` or `ignoring` clause. Without one, series match on all labels, as with `ignoring ()`. */
export function matchingLabels({ matching }: BinaryOperation): MatchingLabels {
  return matching ?? { by: 'ignoring', labels: [] };
}

/** The match group ID of each series in both operands. Series match if their IDs are equal; `count` IDs are in use. */
interface Signatures {
  readonly left: Int32Array;
  readonly right: Int32Array;
  readonly count: number;
}

/** Assigns an integer ID to each series of both operands, so that series that match each other get the same ID. */
export function* computeSignatures(left: SeriesList, right: SeriesList, matching: MatchingLabels): Sliced<Signatures> {
  const numbers = new Map<string, number>();
  const numberAll = function* (list: SeriesList): Sliced<Int32Array> {
    const series = yield* list.toArray();
    const signatures = new Int32Array(series.length);
    const numberPart = (from: number, to: number): void => {
      for (let row = from; row < to; row++) {
        const key = toMatchKey(series[row]!, matching);
        const known = numbers.get(key);
        signatures[row] = known ?? numbers.size;
        if (known === undefined) numbers.set(key, numbers.size);
      }
    };
    yield* runInBatches(list.budget, series.length, numberPart, LABELS_COST);
    return signatures;
  };
  return { left: yield* numberAll(left), right: yield* numberAll(right), count: numbers.size };
}

function toMatchKey(series: SeriesLabels, { by, labels }: MatchingLabels): string {
  return by === 'on' ? keyOfValues(series, labels) : keyWithout(series, [...METADATA, ...labels]);
}

/** The labels of a series that take part in the matching. */
export function matchedLabels(series: SeriesLabels, { by, labels }: MatchingLabels): SeriesLabels {
  return by === 'on' ? series.only(labels) : series.without([...METADATA, ...labels]);
}

/**
 * `and` keeps the series on the left that have a match on the right, `unless` the others. `or` adds the series on the
 * right that have no match on the left.
 */
export function* combineSets(left: StepVector, right: StepVector, operation: BinaryOperation): Sliced<StepVector> {
  const signatures = yield* computeSignatures(left.list, right.list, matchingLabels(operation));
  if (operation.operator !== 'or') {
    const isMatched = operation.operator === 'unless';
    yield* removeWhere(left, signatures.left, right, signatures.right, signatures.count, isMatched);
    return left;
  }
  yield* removeWhere(right, signatures.right, left, signatures.left, signatures.count, true);
  return yield* mergeDuplicates(yield* append(left, right));
}

/**
 * Removes the values that have a match in `other` at the same step, or with `isMatched: false` those that have none.
 */
function* removeWhere(
  vector: StepVector,
  signatures: Int32Array,
  other: StepVector,
  otherSignatures: Int32Array,
  signatureCount: number,
  isMatched: boolean,
): Sliced<void> {
  const { steps, present } = vector;
  const matched = new Uint8Array(signatureCount * steps);
  yield* other.forEach((row, step) => {
    matched[otherSignatures[row]! * steps + step] = 1;
  });
  yield* vector.forEach((row, step) => {
    if ((matched[signatures[row]! * steps + step] === 1) === isMatched) present[row * steps + step] = 0;
  });
}

/** Concatenates the series of two vectors, skipping series of `second` that have no value at any time step. */
function* append(first: StepVector, second: StepVector): Sliced<StepVector> {
  const { budget, steps, list } = first;
  const used = new Uint8Array(second.length);
  yield* second.forEach((row) => {
    used[row] = 1;
  });
  const added = used.reduce((count, isUsed) => count + isUsed, 0);
  if (added === 0) return first;
  const result = new StepVector(budget, steps, first.length + added, list.source);
  for (const vector of [first, second]) {
    const copyPart = (from: number, to: number): void => {
      for (let row = from; row < to; row++) {
        if (vector === second && used[row] === 0) continue;
        const start = result.length * steps;
        result.values.set(vector.values.subarray(row * steps, (row + 1) * steps), start);
        result.present.set(vector.present.subarray(row * steps, (row + 1) * steps), start);
        result.list.addFrom(vector.list, row);
      }
    };
    yield* runInBatches(budget, vector.length, copyPart, 10 + steps);
  }
  return result;
}
