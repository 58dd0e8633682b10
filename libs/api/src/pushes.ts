import type { Labels } from './labels';

/** A pushed group in the answer of `GET /api/tocsin/v1/pushes`, which lists all groups of the jobs that have a late one. */
export interface LastPush {
  /** Of the pushed group. */
  readonly labels: Labels;
  /** The time of its last push, epoch ms. Null: that is not older than usual. */
  readonly lateAtMs: number | null;
}

export interface LatePush extends LastPush {
  readonly lateAtMs: number;
}

export function isLate(push: LastPush): push is LatePush {
  return push.lateAtMs !== null;
}

/** The group of a series or an alert, if its last push is older than usual. If several groups match, the one with more labels counts. */
export function latePushOf(labels: Labels, pushes: readonly LastPush[]): LatePush | null {
  let found: LastPush | null = null;
  for (const push of pushes) {
    if (push.labels['job'] !== labels['job']) continue;
    const names = Object.keys(push.labels);
    const isLonger = found === null || names.length > Object.keys(found.labels).length;
    if (isLonger && names.every((name) => labels[name] === push.labels[name])) found = push;
  }
  return found !== null && isLate(found) ? found : null;
}

/** "last pushed 3 days ago". */
export function lastPushedText({ lateAtMs }: LatePush, nowMs: number): string {
  const minutes = Math.floor((nowMs - lateAtMs) / 60_000);
  const hours = Math.floor(minutes / 60);
  const age = hours >= 48 ? `${Math.floor(hours / 24)} days` : hours >= 2 ? `${hours} hours` : `${minutes} minutes`;
  return `last pushed ${age} ago`;
}
