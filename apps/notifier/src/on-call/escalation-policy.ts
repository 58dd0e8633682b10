import { type Schedule, shiftAt } from './schedule';

/** Who is called, and when, as long as nobody acknowledges the alerts of a receiver. */
export interface EscalationPolicy {
  /** The first round, in the order of their times. */
  readonly steps: readonly EscalationStep[];
  /** The same with all further rounds. */
  readonly rounds: readonly EscalationStep[];
  /** How long an acknowledgement lasts by default, ms. Null: until its alerts resolve. */
  readonly acknowledgeTimeoutMs: number | null;
}

export interface EscalationStep {
  /** Since the steps started. */
  readonly afterMs: number;
  /** Names, as in `receivers`. */
  readonly people: readonly string[];
  readonly receivers: readonly string[];
  /** They stand for the person who is on call. */
  readonly schedules: readonly Schedule[];
}

/** When the steps run again after the first round. */
export interface Rounds {
  readonly repeat: number;
  /** Between the last step of a round and the first of the next, ms. Null: the time between the last two steps. */
  readonly repeatAfterMs: number | null;
}

/** Wait before the next round of a policy with a single step, ms. */
const SINGLE_STEP_REPEAT_MS = 10 * 60_000;

export function buildPolicy(
  steps: readonly EscalationStep[],
  { repeat, repeatAfterMs }: Rounds,
  acknowledgeTimeoutMs: number | null,
): EscalationPolicy {
  const roundMs = (steps.at(-1)?.afterMs ?? 0) + (repeatAfterMs ?? defaultRepeatAfterMs(steps));
  const rounds = Array.from({ length: repeat + 1 }, (_, round) =>
    steps.map((step) => ({ ...step, afterMs: step.afterMs + round * roundMs })),
  );
  return { steps, rounds: rounds.flat(), acknowledgeTimeoutMs };
}

function defaultRepeatAfterMs(steps: readonly EscalationStep[]): number {
  const [beforeLast, last] = steps.slice(-2);
  return beforeLast === undefined || last === undefined ? SINGLE_STEP_REPEAT_MS : last.afterMs - beforeLast.afterMs;
}

/** Everybody whom the steps name, without those who are only in schedules. */
export function namesIn({ steps }: Pick<EscalationPolicy, 'steps'>): readonly string[] {
  return [...new Set(steps.flatMap(({ people, receivers }) => [...people, ...receivers]))];
}

/** A step with the people who are on call now. */
export interface StepNow {
  readonly afterMs: number;
  /** Who is called: names of people and receivers. */
  readonly names: readonly string[];
  /** Of them, those who can take care of an alert. A receiver can only if the step has no people: a chat may be empty at night. */
  readonly people: readonly string[];
}

/** All rounds as of now, without names for which `canBeCalled` is false. */
export function stepsAt(
  { rounds }: Pick<EscalationPolicy, 'rounds'>,
  nowMs: number,
  canBeCalled: (name: string) => boolean = () => true,
): readonly StepNow[] {
  return rounds.map(({ afterMs, people, receivers, schedules }) => {
    const onCall = schedules.flatMap((schedule) => shiftAt(schedule, nowMs).person ?? []);
    const called = [...new Set([...people, ...onCall])].filter(canBeCalled);
    const others = receivers.filter((name) => canBeCalled(name) && !called.includes(name));
    const hasPeople = people.length + schedules.length > 0;
    return { afterMs, names: [...called, ...others], people: hasPeople ? called : others };
  });
}

/** When somebody else comes on call, epoch ms. Infinity: not within a week. */
export function nextHandoverMs({ steps }: Pick<EscalationPolicy, 'steps'>, nowMs: number): number {
  const ends = steps.flatMap(({ schedules }) => schedules.map((schedule) => shiftAt(schedule, nowMs).endMs));
  return Math.min(Infinity, ...ends);
}
