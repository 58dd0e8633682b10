import type { Receiver, Schedule } from '@tocsin/api/receivers';
import { unique } from '@tocsin/common/collections';
import { listStepTargets } from '../../features/receivers/receiver-status';

/** What a search of the On call screen finds. */
export interface OnCallMatches {
  readonly hasSchedule: (name: string) => boolean;
  readonly hasPolicy: (name: string) => boolean;
  readonly hasPerson: (name: string) => boolean;
}

/**
 * Finds the schedules, policies, and people whose name contains `text`, ignoring case. It also finds whom they page and
 * what pages them, but goes no further: a backup schedule that all teams share must not bring in all teams.
 */
export function searchOnCall(
  schedules: readonly Schedule[],
  receivers: readonly Receiver[],
  text: string,
): OnCallMatches {
  const wanted = text.trim().toLowerCase();
  const isNamed = (name: string | null): boolean => name?.toLowerCase().includes(wanted) ?? false;
  const members = schedules.flatMap((one) => listMembers(one).map((person) => ({ schedule: one.name, person })));
  const targets = receivers.flatMap(({ name: policy, escalation = [] }) =>
    escalation.flatMap(listStepTargets).map(({ name: person, schedule }) => ({ policy, person, schedule })),
  );

  const pagedTargets = targets.filter(({ policy }) => isNamed(policy));
  const pagedSchedules = new Set(pagedTargets.map(({ schedule }) => schedule));
  const pagedMembers = members.filter(({ schedule }) => isNamed(schedule) || pagedSchedules.has(schedule));
  const pagedPeople = new Set([...pagedTargets, ...pagedMembers].map(({ person }) => person));

  const pagingMembers = members.filter(({ schedule, person }) => isNamed(schedule) || isNamed(person));
  const pagingSchedules = new Set<string | null>(pagingMembers.map(({ schedule }) => schedule));
  const pagingTargets = targets.filter(({ schedule, person }) => isNamed(person) || pagingSchedules.has(schedule));
  const pagingPolicies = new Set(pagingTargets.map(({ policy }) => policy));

  return {
    hasSchedule: (name) => isNamed(name) || pagedSchedules.has(name) || pagingSchedules.has(name),
    hasPolicy: (name) => isNamed(name) || pagingPolicies.has(name),
    hasPerson: (name) => isNamed(name) || pagedPeople.has(name),
  };
}

/** Returns the people in a schedule's rotations, and those whom an override gives a shift. */
export function listMembers({ people = [], shifts }: Schedule): string[] {
  return unique([...people, ...shifts.flatMap(({ person }) => person ?? [])]);
}
