import type { Sliced } from '@tocsin/common/time/slices';
import type { Aggregation, Call, Expression } from '@tocsin/promql/ast';
import { listOperands, withoutParentheses } from '@tocsin/promql/expressions';
import { aggregate, countValues, selectTop } from '../aggregation/aggregate';
import { SAMPLES_BETWEEN_PAUSES } from '../budget';
import { DATE_FUNCTIONS, mapValues } from '../functions/value-functions';
import type { QueryOptions } from '../query-options';
import { EvaluationError, TooManySamples } from '../query-result';
import { SampleColumns } from '../sample-columns';
import type { RangeVector } from '../selectors/range-vector';
import type { QueryTimes } from '../selectors/time-spans';
import type { SeriesSource } from '../series-source';
import { repeatStep, StepVector } from '../vectors/step-vector';
import { splitSteps, type Steps } from '../vectors/steps';
import { dropMetadata, joinSteps, type NameRemoval } from '../vectors/vector-builder';
import { AnnotationList } from './annotations';
import { evaluateCall } from './calls';
import { type Context, QUANTILE, warnAboutParameters } from './context';
import { infoTime } from './info';
import { evaluateBinary, evaluateScalar } from './operations';
import { selectInstant, selectRange } from './selectors';

/**
 * The scratch buffer for samples, which all queries share because allocating one takes as long as a small query.
 * Sharing is safe because no query relies on the buffer's content after it has yielded.
 */
let shared = new SampleColumns();

/** If the shared buffer has grown beyond this many samples, which only subqueries cause, the next query replaces it. */
const MAX_SHARED_SAMPLES = 1_000_000;

/** Evaluates the nodes of one query. */
export class Evaluator implements Context {
  readonly annotations = new AnnotationList();
  readonly samples: SampleColumns;
  readonly removal: NameRemoval;
  /** The number of sample values that the query currently holds in memory. It is checked against `maxSamples`. */
  private held = 0;
  private sincePause = 0;

  constructor(
    readonly source: SeriesSource,
    readonly times: QueryTimes,
    readonly options: QueryOptions,
  ) {
    if (shared.values.length > MAX_SHARED_SAMPLES) shared = new SampleColumns();
    this.samples = shared;
    this.removal = options.delayedNameRemoval ? 'delayed' : 'immediate';
  }

  *vector(expression: Expression, steps: Steps): Sliced<StepVector> {
    const heldBefore = this.held;
    const vector = yield* this.evaluate(expression, steps);
    // The operands' values can be freed now, so only the result counts toward the sample limit.
    this.held = heldBefore;
    this.hold(vector.length * steps.count);
    return vector;
  }

  private *evaluate(expression: Expression, steps: Steps): Sliced<StepVector> {
    if (steps.count === 0) return new StepVector(this, 0, 0);
    if (steps.count > 1 && isStepInvariant(expression, this.times)) {
      return yield* repeatStep(yield* this.vector(expression, { ...steps, count: 1 }), steps.count);
    }
    switch (expression.kind) {
      case 'vectorSelector':
        return yield* selectInstant(this, expression, steps);
      case 'parentheses':
        return yield* this.vector(expression.inner, steps);
      case 'unary': {
        const operand = yield* this.vector(expression.operand, steps);
        if (expression.operator === '+') return operand;
        yield* mapValues(operand, (value) => -value);
        return yield* dropMetadata(operand, this.removal);
      }
      case 'binary':
        return yield* evaluateBinary(this, expression, steps);
      case 'aggregation':
        return yield* this.aggregate(expression, steps);
      case 'call':
        return yield* evaluateCall(this, expression, steps);
      default:
        throw new Error(`${expression.kind} is no instant vector`);
    }
  }

  /**
   * Evaluates an aggregation. Its result is small, but its operand can have many short-lived series. If they don't fit
   * in memory for all steps, the two halves of the time range are evaluated separately.
   */
  private *aggregate(aggregation: Aggregation, steps: Steps): Sliced<StepVector> {
    const heldBefore = this.held;
    try {
      return yield* evaluateAggregation(this, aggregation, steps);
    } catch (error) {
      if (!(error instanceof TooManySamples) || steps.count === 1) throw error;
    }
    this.held = heldBefore;
    const [first, second] = splitSteps(steps);
    return yield* joinSteps(yield* this.vector(aggregation, first), yield* this.vector(aggregation, second));
  }

  *scalar(expression: Expression, steps: Steps): Sliced<Float64Array> {
    const heldBefore = this.held;
    const values = yield* evaluateScalar(this, expression, steps);
    // The operands' values can be freed now, so only the result counts toward the sample limit.
    this.held = heldBefore;
    this.hold(steps.count);
    return values;
  }

  range(expression: Expression, steps: Steps): Sliced<RangeVector> {
    return selectRange(this, expression, steps);
  }

  hold(values: number): void {
    this.held += values;
    if (this.held > this.options.maxSamples) throw new TooManySamples();
  }

  needsPause(samples: number): boolean {
    this.sincePause += samples;
    if (this.sincePause < SAMPLES_BETWEEN_PAUSES) return false;
    this.sincePause = 0;
    return true;
  }
}

/**
 * Functions whose result depends on the evaluation time even if their arguments do not. Source: Prometheus
 * `AtModifierUnsafeFunctions`.
 */
const DEPENDS_ON_TIME: ReadonlySet<string> = new Set([...DATE_FUNCTIONS.keys(), 'predict_linear', 'time', 'timestamp']);

/**
 * Whether an expression has the same value at each step, because all its selectors have a fixed time. It is then
 * evaluated once.
 */
function isStepInvariant(expression: Expression, times: QueryTimes): boolean {
  switch (expression.kind) {
    case 'vectorSelector':
    case 'subquery':
      return expression.at !== null;
    // As in Prometheus, the aggregation's parameter is ignored here.
    case 'aggregation':
      return isStepInvariant(expression.body, times);
    case 'call':
      return isInvariantCall(expression, times);
    default:
      return listOperands(expression).every((operand) => isStepInvariant(operand, times));
  }
}

function isInvariantCall({ name, args }: Call, times: QueryTimes): boolean {
  const [first] = args;
  // For a selector with `@`, `timestamp` returns the sample's time, which is the same at every step. For any other
  // argument, it returns the evaluation time, which changes.
  if (name === 'timestamp') return first !== undefined && isFixedSelector(withoutParentheses(first));
  // If the selectors have different fixed times, info series are read at the evaluation time.
  if (name === 'info') return isStepInvariant(first!, times) && infoTime(first!, times).fixedMs !== null;
  return !DEPENDS_ON_TIME.has(name) && args.every((arg) => isStepInvariant(arg, times));
}

function isFixedSelector(expression: Expression): boolean {
  return expression.kind === 'vectorSelector' && expression.at !== null;
}

function* evaluateAggregation(context: Context, aggregation: Aggregation, steps: Steps): Sliced<StepVector> {
  const { operator } = aggregation;
  const parameter = aggregation.parameter === null ? null : withoutParentheses(aggregation.parameter);
  if (operator === 'count_values') {
    const name = parameter?.kind === 'string' ? parameter.value : '';
    return yield* countValues(yield* context.vector(aggregation.body, steps), aggregation, name);
  }
  if (operator === 'limit_ratio') throw new EvaluationError('aggregation limit_ratio is not supported');
  const parameters = parameter === null ? null : yield* context.scalar(parameter, steps);
  const vector = yield* context.vector(aggregation.body, steps);
  if (parameter === null || parameters === null) return yield* aggregate(vector, aggregation, null);
  if (operator !== 'quantile') return yield* selectTop(vector, aggregation, parameters);
  yield* warnAboutParameters(context, QUANTILE, parameters, parameter);
  return yield* aggregate(vector, aggregation, parameters);
}
