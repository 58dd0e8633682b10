// A request with an `Idempotency-Key` creates its silence under an ID that is derived from the key. The table of
// silences accepts each ID only once, so it needs no other record of the keys. ADR 67 has the reasons.
import { hash } from 'node:crypto';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { Identity } from '@tocsin/http/server/access/identity';
import { formatMatcher } from '@tocsin/labels/matchers/matcher';
import type { SilenceDraft } from './change-silence';
import { getSilenceState, type Silence } from './silence';

/**
 * Returns the ID of the silence that a user creates with a key. Without a login, the author counts as the user.
 *
 * The formula must never change, because a retry can reach a notifier of another version.
 */
export function deriveSilenceId(key: string, { via, login }: Pick<Identity, 'via' | 'login'>, author: string): string {
  const hex = hash('sha256', JSON.stringify([via, login || author, key]));
  // Clients may validate the UUID, so it has the same version and variant as Alertmanager's.
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(12, 15)}-8${hex.slice(15, 18)}-${hex.slice(18, 30)}`;
}

/** Returns a warning if the silence that a key has `created` has expired, or has other times than its `retry`. */
export function listRetryWarnings(retry: SilenceDraft, created: Silence, nowMs: number): string[] {
  const prefix = 'nothing was changed: this Idempotency-Key belongs to a silence that';
  const endsAt = formatRfc3339Millis(created.endsAtMs);
  if (getSilenceState(created, nowMs) === 'expired') {
    return [`${prefix} expired at ${endsAt}; use a new key to silence the alerts again`];
  }
  // Any start in the past means "now".
  const isSameStart = Math.max(retry.startsAtMs, nowMs) === Math.max(created.startsAtMs, nowMs);
  if (isSameStart && retry.endsAtMs === created.endsAtMs) return [];
  return [`${prefix} lasts from ${formatRfc3339Millis(created.startsAtMs)} to ${endsAt}`];
}

type WithMatchers = Pick<Silence, 'matcherSets'>;

/** Compares matchers in any order, because a client that builds them from a map may shuffle them for a retry. */
export function hasEquivalentMatchers(a: WithMatchers, b: WithMatchers): boolean {
  return toMatchersKey(a) === toMatchersKey(b);
}

function toMatchersKey({ matcherSets }: WithMatchers): string {
  return JSON.stringify(matcherSets.map((set) => set.map(formatMatcher).sort()));
}
