import type { Sliced } from '@tocsin/common/time/slices';
import type { BinaryOperation } from '@tocsin/promql/ast';
import { isComparison, isSetOperator } from '@tocsin/promql/operands-of';
import { valueTypeOf } from '@tocsin/promql/value-type';
import { EvaluationError } from '../evaluation-error';
import { mapValues } from '../functions/map-values';
import { combineVectors } from '../operators/match-vectors';
import { isArithmetic, type PairFunction, pairFunction } from '../operators/pair-function';
import { combineSets } from '../operators/set-operators';
import { dropMetadata } from '../vectors/drop-metadata';
import type { StepVector } from '../vectors/step-vector';
import { computeScalar, type Steps } from '../vectors/steps';
import type { Context } from './context';

/** Evaluates an operator with at least one instant vector. */
export function* evaluateBinary(context: Context, operation: BinaryOperation, steps: Steps): Sliced<StepVector> {
  const { left, right, operator, returnsBool } = operation;
  if (valueTypeOf(left) === 'scalar') {
    const scalar = yield* context.scalar(left, steps);
    const compute = functionOf(context, operation);
    // A comparison returns the value of the vector, also if that is on the right.
    const keepsValue = isComparison(operator) && !returnsBool;
    const swapped: PairFunction = (value, number) => {
      const result = compute(number, value);
      return result !== null && keepsValue ? value : result;
    };
    const vector = yield* context.vector(right, steps);
    yield* mapValues(vector, swapped, scalar);
    return losesName(operation) ? yield* dropMetadata(vector, context.removal) : vector;
  }
  const vector = yield* context.vector(left, steps);
  if (valueTypeOf(right) === 'scalar') {
    const scalar = yield* context.scalar(right, steps);
    yield* mapValues(vector, functionOf(context, operation), scalar);
    return losesName(operation) ? yield* dropMetadata(vector, context.removal) : vector;
  }
  const other = yield* context.vector(right, steps);
  if (isSetOperator(operator)) return yield* combineSets(vector, other, operation);
  return yield* combineVectors(vector, other, operation, functionOf(context, operation), context.removal);
}

function losesName({ operator, returnsBool }: BinaryOperation): boolean {
  return isArithmetic(operator) || returnsBool;
}

function functionOf({ annotations }: Context, operation: BinaryOperation): PairFunction {
  const { operator, returnsBool } = operation;
  if (isArithmetic(operator) || isComparison(operator)) return pairFunction(operator, returnsBool);
  // `</` and `>/` trim native histograms.
  return () => {
    const types = `"${operator}": float ${operator} float`;
    annotations.info(`incompatible sample types encountered for binary operator ${types}`, operation);
    return null;
  };
}

/** Evaluates an operator between two scalars. Comparisons give 0 or 1. */
export function* evaluateScalarBinary(
  context: Context,
  { left, right, operator }: BinaryOperation,
  steps: Steps,
): Sliced<Float64Array> {
  if (!isArithmetic(operator) && !isComparison(operator)) {
    throw new EvaluationError(`operator "${operator}" not allowed for Scalar operations`);
  }
  const compute = pairFunction(operator, true);
  const lefts = yield* context.scalar(left, steps);
  const rights = yield* context.scalar(right, steps);
  return yield* computeScalar(context, steps, (step) => compute(lefts[step]!, rights[step]!) ?? NaN);
}
