import { unique } from '@tocsin/common/collections';
import { type Schedule, findShift } from '../schedules/schedule';

/** The steps that say who is paged, and when, while a receiver's alerts are unacknowledged. */
export interface EscalationPolicy {
  /** The steps as configured, ordered by time. */
  readonly steps: readonly EscalationStep[];
  /** The steps followed by all their repetitions (`repeat`). */
  readonly rounds: readonly EscalationStep[];
  /** How long an acknowledgement lasts by default, ms. Null if it lasts until its alerts resolve. */
  readonly acknowledgeTimeoutMs: number | null;
}

/** The people and receivers that a policy pages at one point in an escalation. */
export interface EscalationStep {
  /** The time since the escalation started. */
  readonly afterMs: number;
  /** The names of people. Each person is also a receiver with that name. */
  readonly people: readonly string[];
  readonly receivers: readonly string[];
  /** Each schedule pages whoever is on call when the step runs. */
  readonly schedules: readonly Schedule[];
}

/** When the steps run again after the first round. */
export interface RepeatSettings {
  readonly repeat: number;
  /** The wait between the last step and the next round, ms. Null uses the time between the last two steps. */
  readonly repeatAfterMs: number | null;
}

/** Wait before the next round of a policy with a single step, ms. */
const SINGLE_STEP_REPEAT_MS = 10 * 60_000;

/** Builds a policy, expanding `repeat` into further rounds of steps. */
export function buildPolicy(
  steps: readonly EscalationStep[],
  { repeat, repeatAfterMs }: RepeatSettings,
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

/** Returns the people and receivers that the steps name directly, not through a schedule. */
export function listStepTargets({ steps }: Pick<EscalationPolicy, 'steps'>): readonly string[] {
  return unique(steps.flatMap(({ people, receivers }) => [...people, ...receivers]));
}

/** A step with the people who are on call now. */
export interface ResolvedStep {
  readonly afterMs: number;
  /** The names of the people and receivers to page. */
  readonly names: readonly string[];
  /**
   * The entries of `names` that are expected to acknowledge. Receivers such as chat channels count only in a step that
   * lists no people or schedules, because a channel may be unattended at night.
   */
  readonly people: readonly string[];
}

/**
 * Returns all of a policy's steps, including repeats, with each schedule replaced by the person on call at `nowMs`.
 * Names for which `canBePaged` is false are left out.
 */
export function resolveSteps(
  { rounds }: Pick<EscalationPolicy, 'rounds'>,
  nowMs: number,
  canBePaged: (name: string) => boolean = () => true,
): readonly ResolvedStep[] {
  return rounds.map(({ afterMs, people, receivers, schedules }) => {
    const onCall = schedules.flatMap((schedule) => findShift(schedule, nowMs).person ?? []);
    const paged = unique([...people, ...onCall]).filter(canBePaged);
    const others = receivers.filter((name) => canBePaged(name) && !paged.includes(name));
    const hasPeople = people.length + schedules.length > 0;
    return { afterMs, names: [...paged, ...others], people: hasPeople ? paged : others };
  });
}

/**
 * Returns when the next shift starts in any of the policy's schedules, epoch ms, or Infinity if it has no schedules.
 * The search ends after about a week.
 */
export function getNextHandoffMs({ steps }: Pick<EscalationPolicy, 'steps'>, nowMs: number): number {
  const ends = steps.flatMap(({ schedules }) => schedules.map((schedule) => findShift(schedule, nowMs).endMs));
  return Math.min(Infinity, ...ends);
}
