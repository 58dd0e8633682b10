import type { Sliced } from '@tocsin/common/time/slices';
import { type Budget, runInBatches } from '../budget';

/** The times at which an expression is evaluated: `count` times from `startMs` on, `stepMs` apart. */
export interface Steps {
  /** Epoch ms. */
  readonly startMs: number;
  /** At least 1. */
  readonly stepMs: number;
  readonly count: number;
}

/** Returns the evaluation times from `startMs` to `endMs` (inclusive), `stepMs` apart. */
export function stepsBetween(startMs: number, endMs: number, stepMs: number): Steps {
  return { startMs, stepMs, count: Math.max(0, Math.floor((endMs - startMs) / stepMs) + 1) };
}

/** The time of a step, epoch ms. */
export function getStepTimeMs(steps: Steps, step: number): number {
  return steps.startMs + step * steps.stepMs;
}

/** Splits two or more steps into a first and a second half. */
export function splitSteps(steps: Steps): readonly [Steps, Steps] {
  const count = Math.ceil(steps.count / 2);
  return [
    { ...steps, count },
    { ...steps, startMs: getStepTimeMs(steps, count), count: steps.count - count },
  ];
}

/** Evaluates a PromQL scalar by calling `compute` for each time step. Returns one value per step. */
export function* computeScalar(
  budget: Budget,
  { count }: Steps,
  compute: (step: number) => number,
): Sliced<Float64Array> {
  budget.hold(count);
  const values = new Float64Array(count);
  yield* runInBatches(budget, count, (from, to) => {
    for (let step = from; step < to; step++) values[step] = compute(step);
  });
  return values;
}

/** `time`: the evaluation time in seconds. */
export function computeStepSeconds(budget: Budget, steps: Steps): Sliced<Float64Array> {
  return computeScalar(budget, steps, (step) => getStepTimeMs(steps, step) / 1000);
}
