import { isPhone } from './delays-and-reassignments';
import type { Facts } from './facts';
import { CALL_INTERVAL_MS, MINUTE_MS, SECOND_MS } from './night';
import type { CountedCall } from './night-cluster';

/** How late a notifier may do anything, ms. */
const SLACK_MS = 15 * SECOND_MS;

/**
 * Rule 5: returns the deadline for a page that is due at `dueMs`. It is later only if a phone in `contacts` has just
 * rung, or may have rung as far as the notifiers can know.
 */
export function afterCallLimit(facts: Facts, contacts: readonly string[], dueMs: number): number {
  const { sent, countedCalls } = facts.played;
  const phones = contacts.filter(isPhone);
  const afterCall = (atMs: number): number => facts.afterWork(atMs + CALL_INTERVAL_MS, SLACK_MS);
  const last = sent.findLast(({ contact, atMs }) => phones.includes(contact) && atMs <= dueMs);
  let freeMs = last === undefined ? dueMs : Math.max(dueMs, afterCall(last.atMs));
  for (const call of countedCalls) {
    const isInTheWay = phones.includes(call.contact) && call.atMs <= freeMs && wasInterrupted(facts, call);
    if (isInTheWay) freeMs = Math.max(freeMs, afterCall(call.atMs));
  }
  return freeMs;
}

/** Returns whether the notifier that counted a call then crashed, hung, or lost Redis, so that the call's outcome is unknown. */
function wasInterrupted({ played }: Facts, { notifier, atMs }: CountedCall): boolean {
  const faults = [`${notifier} crashes`, `${notifier} gets an error from Redis`, `${notifier} fails to send`];
  return played.disturbed.some(
    ({ what, fromMs }) => faults.includes(what ?? '') && fromMs >= atMs && fromMs < atMs + MINUTE_MS,
  );
}
