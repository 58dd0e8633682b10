import { Injectable } from '@nestjs/common';
import { getOrAdd } from '@tocsin/common/collections';
import { Clock, sleep } from '@tocsin/common/time/clock';
import { pause } from '@tocsin/common/time/slices';
import { measureLabels } from '@tocsin/labels/label-set';
import type { Claim } from '@tocsin/state/due-queue/due-queue';
import type { AlertView } from '../../../storage/alerts/alert-store';
import type { AlertReference } from '../../../storage/notifications/notification-record';

/** With more alerts than this, rendering a notification blocks the process noticeably. */
const MAX_ORDINARY_ALERTS = 10_000;

/** The characters of text that an ordinary alert stays below. */
const ORDINARY_ALERT_LENGTH = 8 * 1_024;

/** A notification is also large if its alerts together exceed their ordinary length by this many characters. */
const MAX_EXCESS_LENGTH = 128 * 1_024;

/** How many large notifications an integration sends at a time. With two, a request that hangs doesn't block the rest. */
const MAX_RUNNING = 2;

/** The gap after a large delivery. It is long enough for another alert to be received, flushed, and sent. */
const GAP_MS = 200;

/** Returns whether a notification has so many alerts, or such long texts, that it has to take turns (ADR 61). */
export function isLargeNotification(references: readonly AlertReference[], alerts: Pick<AlertView, 'get'>): boolean {
  if (references.length > MAX_ORDINARY_ALERTS) return true;
  let excessLength = 0;
  for (const { fingerprint } of references) {
    const alert = alerts.get(fingerprint);
    if (alert === undefined) continue;
    const length = measureLabels(alert.labels) + measureLabels(alert.annotations) + alert.generatorURL.length;
    excessLength += Math.max(0, length - ORDINARY_ALERT_LENGTH);
  }
  return excessLength > MAX_EXCESS_LENGTH;
}

/**
 * Starts the deliveries of large notifications one at a time, with a gap after each. Templates can't be interrupted, so
 * a group's integrations would otherwise block all other alerts, and the renewal of leases, for their combined time.
 * It also limits how many are in flight, because each request holds its message in memory.
 */
@Injectable()
export class LargeDeliveries {
  private nextTurn: Promise<void> = Promise.resolve();
  private isStopped = false;
  private readonly runningByIntegration = new Map<string, Set<Claim>>();

  constructor(private readonly clock: Clock) {}

  /** Counts a delivery as running until `leave`. Returns false instead if its integration has no room for it. */
  tryEnter(claim: Claim): boolean {
    const running = getOrAdd(this.runningByIntegration, claim.partition, () => new Set<Claim>());
    if (running.size >= MAX_RUNNING) return false;
    running.add(claim);
    return true;
  }

  /** Makes room for the next delivery. Does nothing if this `claim` object hasn't entered. */
  leave(claim: Claim): void {
    const running = this.runningByIntegration.get(claim.partition);
    running?.delete(claim);
    if (running?.size === 0) this.runningByIntegration.delete(claim.partition);
  }

  /** Resolves when the caller may start rendering. */
  waitForTurn(): Promise<void> {
    const turn = this.nextTurn;
    // The pause lets the caller render first, so that the gap begins afterward.
    this.nextTurn = turn.then(pause).then(() => (this.isStopped ? undefined : sleep(this.clock, GAP_MS)));
    return turn;
  }

  /** Leaves out all further gaps, so that waiting deliveries don't delay a shutdown. */
  stop(): void {
    this.isStopped = true;
  }
}
