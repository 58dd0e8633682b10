import type { Labels } from './labels';

/**
 * A Pushgateway-style group in the response to `GET /api/tocsin/v1/pushes`. The response lists all groups of each job
 * that has an overdue push.
 */
export interface LastPush {
  /** The group's grouping labels. */
  readonly labels: Labels;
  /** The time of the last push in epoch ms, if the next push is overdue. Null otherwise. */
  readonly lateAtMs: number | null;
}

/** A pushed group whose next push is overdue. */
export interface LatePush extends LastPush {
  readonly lateAtMs: number;
}

/** Returns whether the group's next push is overdue. */
export function isLate(push: LastPush): push is LatePush {
  return push.lateAtMs !== null;
}

/**
 * Returns the pushed group that a series or alert belongs to if its next push is overdue, and null otherwise. If
 * several groups match, the one with the most labels wins.
 */
export function findLatePush(labels: Labels, pushes: readonly LastPush[]): LatePush | null {
  let found: LastPush | null = null;
  for (const push of pushes) {
    if (push.labels['job'] !== labels['job']) continue;
    const names = Object.keys(push.labels);
    const isLonger = found === null || names.length > Object.keys(found.labels).length;
    if (isLonger && names.every((name) => labels[name] === push.labels[name])) found = push;
  }
  return found !== null && isLate(found) ? found : null;
}

/** Returns a text such as "last pushed 3 days ago". */
export function describeLastPush({ lateAtMs }: LatePush, nowMs: number): string {
  const minutes = Math.floor((nowMs - lateAtMs) / 60_000);
  const hours = Math.floor(minutes / 60);
  const age = hours >= 48 ? `${Math.floor(hours / 24)} days` : hours >= 2 ? `${hours} hours` : `${minutes} minutes`;
  return `last pushed ${age} ago`;
}
