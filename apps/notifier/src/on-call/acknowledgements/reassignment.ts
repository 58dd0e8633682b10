import { isImplausiblyInFuture } from '@tocsin/common/time/set-back';
import type { ResolvedStep } from '../policies/escalation-policy';
import {
  type Acknowledgement,
  type Acknowledgements,
  type AlertStart,
  findAcknowledgement,
  findLatestEntry,
  replaceEntries,
} from './acknowledgement';

/**
 * A request that a person take over some alerts. It is stored as an acknowledgement that has already ended and names
 * `to`. So it replaces the alerts' acknowledgement, is replaced by the next one, and doesn't cover a later firing.
 */
export interface Reassignment {
  readonly by: string;
  /** The name of a person in the on-call file. */
  readonly to: string;
  /** Empty if there is no note. */
  readonly note: string;
  /** Epoch ms. */
  readonly atMs: number;
  /** Whether it ended an acknowledgement. The steps then wait for `to`. */
  readonly wasAcknowledged: boolean;
}

/** How long `to` has to acknowledge before the steps start again for alerts that had been acknowledged. */
export const TAKEOVER_MS = 5 * 60_000;

/** A request that is repeated within this time counts as the same request. */
const SAME_REQUEST_MS = 60_000;

/** Returns the reassignment of a firing alert. Null if there is none, or if the alert was acknowledged since. */
export function findReassignment(
  current: Acknowledgements | null,
  alert: AlertStart,
  nowMs: number,
): Reassignment | null {
  const entry = findLatestEntry(current, alert);
  if (entry?.to === undefined || entry.untilMs === null) return null;
  // A time in the future was recorded before the clock was set back.
  if (isImplausiblyInFuture(entry.untilMs, nowMs)) return null;
  const { by, to, note, untilMs: atMs, wasAcknowledged = false } = entry;
  return { by, to, note, atMs, wasAcknowledged };
}

/** Returns everyone to whom alerts of a group were reassigned. They may be in no step of its policy. */
export function listAssignees(current: Acknowledgements | undefined): readonly string[] {
  return current?.acknowledgements.flatMap(({ to }) => to ?? []) ?? [];
}

/** Returns the reassignments of these alerts that `by` made within the last minute. */
export function listRecentReassignments(
  current: Acknowledgements | null,
  alerts: readonly AlertStart[],
  by: string,
  nowMs: number,
): Reassignment[] {
  const all = alerts.flatMap((alert) => findReassignment(current, alert, nowMs) ?? []);
  return all.filter((one) => one.by === by && nowMs - one.atMs < SAME_REQUEST_MS);
}

/**
 * Returns a group's acknowledgements with `alerts` reassigned, or null if the request only repeats a recent one.
 * `members` are all alerts of the group.
 */
export function markReassigned(
  current: Acknowledgements | null,
  alerts: readonly AlertStart[],
  { by, to, note }: Pick<Reassignment, 'by' | 'to' | 'note'>,
  members: readonly AlertStart[],
  nowMs: number,
): readonly Acknowledgement[] | null {
  const listSame = (some: readonly AlertStart[]): Reassignment[] =>
    listRecentReassignments(current, some, by, nowMs).filter((one) => one.to === to);
  if (listSame(alerts).length === alerts.length) return null;
  // The page for a recent request lists all alerts that fired then. Keeping its time avoids a second page.
  const [recent] = listSame(members);
  const isCovered = recent !== undefined && alerts.every(({ startsAtMs }) => startsAtMs <= recent.atMs);
  const atMs = isCovered ? recent.atMs : nowMs;
  const alertsByAcknowledged = Map.groupBy(alerts, (alert) => countsAsAcknowledged(current, alert, nowMs));
  const entries = Array.from(alertsByAcknowledged, ([wasAcknowledged, some]): Acknowledgement => {
    const starts = Object.fromEntries(some.map(({ fingerprint, startsAtMs }) => [fingerprint, startsAtMs]));
    return { by, atMs, note, untilMs: atMs, alerts: starts, to, wasAcknowledged, editedAtMs: nowMs };
  });
  return replaceEntries(current, entries, members);
}

/** Returns whether an alert is acknowledged, or was when it was reassigned in the last few minutes. */
function countsAsAcknowledged(current: Acknowledgements | null, alert: AlertStart, nowMs: number): boolean {
  const earlier = findReassignment(current, alert, nowMs);
  if (earlier === null) return findAcknowledgement(current, alert, nowMs) !== null;
  return earlier.wasAcknowledged && nowMs < earlier.atMs + TAKEOVER_MS;
}

/**
 * Returns the default target of a reassignment: the first of `candidates` after the step of `by`. If `by` is in no
 * step, the search starts at the first step. Returns null if there is none.
 */
export function findNextPerson(
  steps: readonly ResolvedStep[],
  by: string,
  candidates: ReadonlySet<string>,
): string | null {
  const own = steps.findIndex(({ names }) => names.includes(by));
  const later = steps.slice(own + 1).flatMap(({ people }) => people);
  return later.find((name) => name !== by && candidates.has(name)) ?? null;
}
