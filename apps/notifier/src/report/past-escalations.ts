// Divides the pages of the past into escalations.
import { getOrAdd } from '@tocsin/common/collections';
import { type Sliced, sortInSlices } from '@tocsin/common/time/slices';
import type { Firing } from '../backtest/firing';
import { compareReceived, type FiringHistory, type FiringPage } from './paged-firings';

/** An escalation ends when its alerts have stayed resolved for this long. */
export const QUIET_MS = 15 * 60_000;

/** The time from a group's first page until its alerts have stayed resolved for 15 minutes. */
export interface PastEscalation {
  readonly group: string;
  /** The time of its first page, in epoch ms. */
  readonly startMs: number;
  /** When its last alert ended, in epoch ms. Infinity if one is still firing. */
  readonly endMs: number;
  /** Oldest first. */
  readonly pages: readonly FiringPage[];
  /** The firings of the group's alerts while it lasted, whether or not they paged. */
  readonly firings: ReadonlySet<Firing>;
}

/** Returns the escalations of `pages`, which must be ordered oldest first. Those of each group are in that order, too. */
export function* listEscalations(pages: readonly FiringPage[], history: FiringHistory): Sliced<PastEscalation[]> {
  const pagesByGroup = new Map<string, FiringPage[]>();
  for (const page of pages) {
    getOrAdd(pagesByGroup, page.group, () => []).push(page);
    yield;
  }
  const escalations: PastEscalation[] = [];
  for (const ownPages of pagesByGroup.values()) {
    const coming = (yield* listGroupFirings(ownPages, history)).reverse();
    let current: GrowingEscalation | undefined;
    for (const page of ownPages) {
      if (current?.lastsUntil(page.atMs) !== true) {
        current = new GrowingEscalation(page.group, page.atMs);
        escalations.push(current);
      }
      current.addPage(page);
      current.takeFirings(coming);
      yield;
    }
  }
  return escalations;
}

/**
 * Returns all firings of a group's alerts, oldest first. The timeline doesn't say which alerts a group has, so they are
 * those that it has paged for at any time.
 */
function* listGroupFirings(pages: readonly FiringPage[], history: FiringHistory): Sliced<Firing[]> {
  const fingerprints = new Set<string>();
  for (const { firings } of pages) {
    for (const { fingerprint } of firings) fingerprints.add(fingerprint);
    yield;
  }
  const firings: Firing[] = [];
  for (const fingerprint of fingerprints) {
    for (const firing of history.list(fingerprint)) firings.push(firing);
  }
  // The firings of one alert are in order already.
  return fingerprints.size === 1 ? firings : yield* sortInSlices(firings, compareReceived);
}

class GrowingEscalation implements PastEscalation {
  endMs = -Infinity;
  readonly pages: FiringPage[] = [];
  readonly firings = new Set<Firing>();

  constructor(
    readonly group: string,
    readonly startMs: number,
  ) {}

  lastsUntil(atMs: number): boolean {
    return atMs < this.endMs + QUIET_MS;
  }

  addPage(page: FiringPage): void {
    this.pages.push(page);
    for (const firing of page.firings) this.addFiring(firing);
  }

  /** Removes the firings that begin before this escalation ends from `newestFirst`, and keeps those that overlap it. */
  takeFirings(newestFirst: Firing[]): void {
    for (let next = newestFirst.at(-1); next && this.lastsUntil(next.receivedAtMs); next = newestFirst.at(-1)) {
      newestFirst.pop();
      if (next.endsAtMs > this.startMs) this.addFiring(next);
    }
  }

  private addFiring(firing: Firing): void {
    this.firings.add(firing);
    this.endMs = Math.max(this.endMs, firing.endsAtMs);
  }
}
