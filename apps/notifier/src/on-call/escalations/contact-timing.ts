import { ascending } from '@tocsin/common/order';
import { MAX_AHEAD_MS } from '@tocsin/common/time/set-back';
import type { Escalation, Page } from '../../storage/notifications/escalation';
import type { Integration } from '../../receivers/integration';
import { NO_RECORD, type NotificationRecord } from '../../storage/notifications/notification-record';
import type { UpcomingContact } from './escalation-text';
import { hasAccepted, hasFailed } from './page-outcomes';

/** A contact method of a person. */
type Contact = Pick<Integration, 'key' | 'kind' | 'receiver' | 'afterMs'>;

/** The state of a group that decides when its delayed contact methods are used. */
interface ContactState {
  readonly integrations: readonly Contact[];
  /** By integration key. */
  readonly records: ReadonlyMap<string, NotificationRecord>;
  readonly nowMs: number;
}

/**
 * How long to wait for any contact method to accept a page before using the delayed ones. A person counts as
 * unreachable after a minute, so this leaves the delayed ones half of that time.
 */
const ACCEPT_TIMEOUT_MS = 30_000;

/** Returns when a contact method's `after` has passed, in epoch ms. */
export function getDelayEndMs({ afterMs = 0 }: Contact, { atMs, firstMs = atMs }: Page): number {
  return firstMs + afterMs;
}

/**
 * Returns when a delayed contact method gets its person's latest page, in epoch ms. The time may have passed. Returns
 * Infinity if it has accepted the page, has failed, or is being tried.
 */
export function getContactDueMs(contact: Contact, page: Page, state: ContactState): number {
  const { records, nowMs } = state;
  const record = records.get(contact.key) ?? NO_RECORD;
  const isBeingSent = record.pending?.kind === 'page' && record.pending.pagedAtMs === page.atMs;
  if (hasAccepted(record, page.atMs, nowMs) || isBeingSent) return Infinity;
  const dueMs = getPlannedMs(contact, page, state);
  // A failure before the due time belongs to an update or another page. One in the future predates a clock correction.
  const failedMs = record.lastFailed?.atMs ?? -Infinity;
  const isFailureCurrent = failedMs >= dueMs - MAX_AHEAD_MS && failedMs <= nowMs + MAX_AHEAD_MS;
  return isFailureCurrent && hasFailed(record, dueMs) ? Infinity : dueMs;
}

/** Returns when a contact method is due, in epoch ms: after its delay, or sooner if the earlier ones don't work. */
function getPlannedMs(contact: Contact, page: Page, { integrations, records }: ContactState): number {
  const { receiver, afterMs = 0 } = contact;
  const earlier = integrations.filter(
    (other) => other.receiver === receiver && other.kind !== 'email' && (other.afterMs ?? 0) < afterMs,
  );
  if (earlier.length === 0) return page.atMs;
  const usualMs = Math.max(page.atMs, getDelayEndMs(contact, page));
  if (page.outcome?.kind === 'accepted') return usualMs;
  const haveAllFailed = earlier.every(({ key }) => hasFailed(records.get(key) ?? NO_RECORD, page.atMs));
  return haveAllFailed ? page.atMs : Math.min(usualMs, page.atMs + ACCEPT_TIMEOUT_MS);
}

/** Returns the delayed contact methods that are still to come if the earlier ones work, in the order of their times. */
export function listUpcomingContacts(escalation: Escalation | null, state: ContactState): UpcomingContact[] {
  if (escalation === null || escalation.pausedSinceMs !== undefined) return [];
  const upcoming = state.integrations.flatMap((contact): UpcomingContact[] => {
    const { key, kind, receiver: name, afterMs } = contact;
    const page = escalation.pages[name];
    if (afterMs === undefined || page === undefined || page.outcome?.kind === 'failed') return [];
    // The stored outcome lags behind the delivery, so don't let it announce an early use that won't happen.
    const atMs = getContactDueMs(contact, { ...page, outcome: { kind: 'accepted' } }, state);
    return atMs > state.nowMs && atMs < Infinity ? [{ key, kind, name, atMs }] : [];
  });
  return upcoming.sort(ascending('atMs'));
}
