import { hash } from 'node:crypto';
import { setNewest } from '@tocsin/common/collections';
import { hasPassed } from '@tocsin/common/time/set-back';
import type { NotificationFacts } from '../templates/notification-facts';

/** Maximum number of notifications remembered. */
const MAX_NOTIFICATIONS = 1_000;

/** How long rejected recipients are remembered. It equals the default `repeat_interval`. */
const REMEMBERED_MS = 4 * 3_600_000;

interface Remembered {
  readonly rejected: readonly string[];
  readonly sinceMs: number;
}

/** Remembers which recipients a server rejected while it accepted others, so that a retry is not sent to the others again.
 *  Alertmanager sends nothing while one address is rejected. */
export class RejectedRecipients {
  private readonly remembered = new Map<string, Remembered>();

  /** Returns the recipients that have not received the notification yet. */
  remaining(facts: NotificationFacts, recipients: readonly string[], nowMs: number): readonly string[] {
    const known = this.remembered.size > 0 ? this.remembered.get(hashGroupState(facts)) : undefined;
    if (known === undefined || hasPassed(REMEMBERED_MS, known.sinceMs, nowMs)) return recipients;
    const left = recipients.filter((address) => known.rejected.includes(address));
    return left.length > 0 ? left : recipients;
  }

  remember(facts: NotificationFacts, rejected: readonly string[], nowMs: number): void {
    const key = hashGroupState(facts);
    const known = this.remembered.get(key);
    const isNew = known === undefined || hasPassed(REMEMBERED_MS, known.sinceMs, nowMs);
    setNewest(this.remembered, MAX_NOTIFICATIONS, key, { rejected, sinceMs: isNew ? nowMs : known.sinceMs });
  }

  forget(facts: NotificationFacts): void {
    if (this.remembered.size > 0) this.remembered.delete(hashGroupState(facts));
  }
}

/**
 * Hashes the group and the state of its alerts. The notification can't be the key, because each flush creates a new
 * one.
 */
function hashGroupState({ notification: { groupKey }, alerts }: NotificationFacts): string {
  const reported = alerts.map(({ fingerprint, startsAtMs, endsAtMs }) => [fingerprint, startsAtMs, endsAtMs]);
  return hash('sha256', JSON.stringify([groupKey, reported]));
}
