import type { Sliced } from '@tocsin/common/time/slices';
import type { BinaryOperation, Call, Expression } from '@tocsin/promql/ast';
import { getArgument, isComparison, isSetOperator, getValueType } from '@tocsin/promql/expressions';
import { mapValues } from '../functions/value-functions';
import { larger, smaller } from '../numbers/arithmetic';
import { combineVectors, isArithmetic, type PairFunction, pairFunction } from '../operators/match-vectors';
import { combineSets } from '../operators/matching';
import { EvaluationError } from '../query-result';
import type { StepVector } from '../vectors/step-vector';
import { computeScalar, computeStepSeconds, type Steps } from '../vectors/steps';
import { dropMetadata } from '../vectors/vector-builder';
import type { Context } from './context';

/** Evaluates a binary operation in which at least one operand is an instant vector. */
export function* evaluateBinary(context: Context, operation: BinaryOperation, steps: Steps): Sliced<StepVector> {
  const { left, right, operator, returnsBool } = operation;
  if (getValueType(left) === 'scalar') {
    const scalar = yield* context.scalar(left, steps);
    const compute = getOperatorFunction(context, operation);
    // A comparison returns the vector's value, even if the vector is on the right.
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
  if (getValueType(right) === 'scalar') {
    const scalar = yield* context.scalar(right, steps);
    yield* mapValues(vector, getOperatorFunction(context, operation), scalar);
    return losesName(operation) ? yield* dropMetadata(vector, context.removal) : vector;
  }
  const other = yield* context.vector(right, steps);
  if (isSetOperator(operator)) return yield* combineSets(vector, other, operation);
  return yield* combineVectors(vector, other, operation, getOperatorFunction(context, operation), context.removal);
}

function losesName({ operator, returnsBool }: BinaryOperation): boolean {
  return isArithmetic(operator) || returnsBool;
}

function getOperatorFunction({ annotations }: Context, operation: BinaryOperation): PairFunction {
  const { operator, returnsBool } = operation;
  if (isArithmetic(operator) || isComparison(operator)) return pairFunction(operator, returnsBool);
  // The remaining operators, `</` and `>/`, apply only to native histograms. For floats, drop the sample with a note.
  return () => {
    const types = `"${operator}": float ${operator} float`;
    annotations.info(`incompatible sample types encountered for binary operator ${types}`, operation);
    return null;
  };
}

/** Evaluates an operator between two scalars. Comparisons give 0 or 1. */
function* evaluateScalarBinary(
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

/**
 * Evaluates an expression for a scalar at each step. Throws if the expression isn't a scalar, or if evaluating an
 * operand fails.
 */
export function* evaluateScalar(context: Context, expression: Expression, steps: Steps): Sliced<Float64Array> {
  switch (expression.kind) {
    case 'number':
      return constant(context, expression.value, steps);
    case 'parentheses':
      return yield* context.scalar(expression.inner, steps);
    case 'unary': {
      const operand = yield* context.scalar(expression.operand, steps);
      if (expression.operator === '+') return operand;
      return yield* computeScalar(context, steps, (step) => -operand[step]!);
    }
    case 'binary':
      return yield* evaluateScalarBinary(context, expression, steps);
    case 'call':
      return yield* evaluateScalarCall(context, expression, steps);
    default:
      throw new Error(`${expression.kind} is no scalar`);
  }
}

function constant(context: Context, value: number, steps: Steps): Float64Array {
  context.hold(steps.count);
  return new Float64Array(steps.count).fill(value);
}

function* evaluateScalarCall(context: Context, call: Call, steps: Steps): Sliced<Float64Array> {
  const { name } = call;
  const { startMs, endMs, stepMs } = context.times;
  switch (name) {
    case 'end':
      return constant(context, endMs / 1000, steps);
    case 'max_of':
    case 'min_of': {
      const lefts = yield* context.scalar(getArgument(call, 0), steps);
      const rights = yield* context.scalar(getArgument(call, 1), steps);
      const choose = name === 'max_of' ? larger : smaller;
      return yield* computeScalar(context, steps, (step) => choose(lefts[step]!, rights[step]!));
    }
    case 'pi':
      return constant(context, Math.PI, steps);
    case 'range':
      return constant(context, (endMs - startMs) / 1000, steps);
    case 'scalar':
      return yield* onlyValues(yield* context.vector(getArgument(call, 0), steps));
    case 'start':
      return constant(context, startMs / 1000, steps);
    case 'step':
      return constant(context, stepMs / 1000, steps);
    case 'time':
      return yield* computeStepSeconds(context, steps);
    default:
      throw new EvaluationError(`function ${name}() is not supported`);
  }
}

/** Implements `scalar()`: at each step, the value of the vector's only series, or NaN if it has none or several. */
function* onlyValues(vector: StepVector): Sliced<Float64Array> {
  vector.budget.hold(vector.steps);
  const values = new Float64Array(vector.steps).fill(NaN);
  const used = new Uint8Array(vector.steps);
  yield* vector.forEach((_, step, value) => {
    values[step] = used[step] === 0 ? value : NaN;
    used[step] = 1;
  });
  return values;
}
