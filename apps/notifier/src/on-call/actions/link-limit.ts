import { setNewest } from '@tocsin/common/collections';
import { hasPassed } from '@tocsin/common/time/set-back';
import type { ActionLink } from './action-links';

const MAX_USES = 5;
const PERIOD_MS = 60 * 60_000;

/** The maximum number of links whose uses are counted. Beyond that, the least recently used one is forgotten. */
const MAX_COUNTS = 10_000;

/** The message for a link that has reached its limit. */
export const USED_TOO_OFTEN = `This link was used ${MAX_USES} times within an hour. Use the web UI instead.`;

/**
 * Limits how often a link can unacknowledge, reassign, or silence on this notifier, because each use can page someone
 * or add to the audit log. Acknowledging has no limit: it must always work, and repeating it changes nothing.
 */
export class LinkLimit {
  private readonly countsByLink = new Map<string, { readonly sinceMs: number; readonly uses: number }>();

  /** Counts a use, or returns false if the link has reached its limit. */
  take({ action, receiver, alerts }: Pick<ActionLink, 'action' | 'receiver' | 'alerts'>, nowMs: number): boolean {
    // The token isn't the key, because each page that a link causes brings a new token for the same alerts. Nor
    // are the alerts that still fire, because in a storm they change all the time.
    const key = [action, receiver, alerts.id].join(' ');
    const known = this.countsByLink.get(key);
    const isCurrent = known !== undefined && !hasPassed(PERIOD_MS, known.sinceMs, nowMs);
    const { sinceMs, uses } = isCurrent ? known : { sinceMs: nowMs, uses: 0 };
    if (uses >= MAX_USES) return false;
    setNewest(this.countsByLink, MAX_COUNTS, key, { sinceMs, uses: uses + 1 });
    return true;
  }
}
