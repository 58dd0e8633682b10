import type { Identity } from '@tocsin/http/server/access/identity';
import type { Matcher } from '@tocsin/labels/matchers/matcher';
import type { NotifierConfig } from '../config/notifier-config';
import { listSchedules } from '../on-call/escalation-text';
import { listSchedulePeople, type Schedule } from '../on-call/schedule';
import type { Route } from '../routing/route';
import type { ShiftChange } from './plan-overrides';

/** The part of an identity that decides which shifts it may change. */
export type ShiftRights = Pick<Identity, 'person' | 'only'>;

type Routing = Pick<NotifierConfig, 'routes' | 'escalationPolicies'>;

/**
 * Returns the first schedule whose changes `only` forbids, or null if it allows them all.
 *
 * Whoever goes on call gets a schedule's pages instead of its team, and can silence the alerts through their links. So
 * a limited responder can't change a schedule that pages only for other teams' alerts, unless they are in its
 * rotations or give away their own shift.
 */
export function findForeignSchedule(
  { person, only }: ShiftRights,
  changes: readonly ShiftChange[],
  config: Routing,
): Schedule | null {
  if (only === null) return null;
  const othersShifts = changes.filter(({ insteadOf }) => person === null || insteadOf !== person);
  for (const schedule of new Set(othersShifts.map((change) => change.schedule))) {
    if (person !== null && listSchedulePeople(schedule).includes(person)) continue;
    const paths = listRoutePaths(config.routes.root, [], listReceivers(schedule, config));
    const isForeign = paths.length > 0 && paths.every((path) => only.every((own) => areExclusive(path, own)));
    if (isForeign) return schedule;
  }
  return null;
}

/** Returns the receivers whose escalation policies use the schedule. */
function listReceivers(schedule: Schedule, { escalationPolicies }: Routing): ReadonlySet<string> {
  const receivers = new Set<string>();
  for (const [receiver, policy] of escalationPolicies) {
    if ([...listSchedules([policy])].some(({ name }) => name === schedule.name)) receivers.add(receiver);
  }
  return receivers;
}

/** Returns, for each route to one of the receivers, its matchers together with those of its ancestors. */
function listRoutePaths(route: Route, inherited: readonly Matcher[], receivers: ReadonlySet<string>): Matcher[][] {
  const path = [...inherited, ...route.matchers];
  const below = route.children.flatMap((child) => listRoutePaths(child, path, receivers));
  return receivers.has(route.receiver) ? [path, ...below] : below;
}

/** Returns whether one list requires a label value that the other rejects, so that no alert can match both. */
function areExclusive(first: readonly Matcher[], second: readonly Matcher[]): boolean {
  const isRejected = (required: Matcher, other: Matcher): boolean =>
    required.op === '=' && required.name === other.name && !other.matches(required.value);
  return first.some((a) => second.some((b) => isRejected(a, b) || isRejected(b, a)));
}
