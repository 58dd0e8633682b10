import { isPhone } from './delays-and-reassignments';
import type { Facts } from './facts';
import { CALL_INTERVAL_MS, SECOND_MS, type Sent, MINUTE_MS } from './night';
import { clockTime } from './story';

/** Checks that no phone rings twice within the limit. */
export function checkCallLimit(facts: Facts, pages: readonly Sent[]): string[] {
  const calls = pages.filter(({ contact, isReceived }) => isPhone(contact) && isReceived);
  return calls.flatMap((call, index) => {
    const { contact, atMs } = call;
    const before = calls.slice(0, index).find((one) => one.contact === contact && isTooSoon(facts, one, call));
    return before === undefined ? [] : [`${contact} at ${clockTime(before.atMs)} and ${clockTime(atMs)}`];
  });
}

function isTooSoon(facts: Facts, before: Sent, call: Sent): boolean {
  if (call.atMs - before.atMs >= CALL_INTERVAL_MS) return false;
  const countedMs = getEarliestCountedMs(facts, before);
  if (call.atMs - countedMs >= CALL_INTERVAL_MS) return false;
  // The limit is measured with the clock. If that is set, stored times are corrected within a minute.
  if (facts.isClockSet({ fromMs: countedMs - MINUTE_MS, toMs: call.atMs })) return false;
  // Without Redis, each notifier counts only its own calls.
  const isInOutage = [countedMs, before.atMs, call.atMs].some((ms) => facts.hasRedisOutage({ fromMs: ms, toMs: ms }));
  return before.notifier === call.notifier || !isInOutage;
}

/** Returns the earliest time at which a call was counted toward the limit. Its notifier may have been paused since. */
function getEarliestCountedMs({ played }: Facts, { notifier, atMs }: Sent): number {
  const pauses = played.disturbed.filter(({ what }) => what === `${notifier} is paused`);
  return pauses.reduceRight((ms, { fromMs, toMs }) => (fromMs <= ms && ms <= toMs ? fromMs : ms), atMs);
}

/** Checks that each alert of a call is open when the phone rings, however long the call has waited. */
export function checkCallNeeded(facts: Facts, pages: readonly Sent[]): string[] {
  const calls = pages.filter(({ contact, atMs }) => isPhone(contact) && !facts.hasClockJumped(atMs));
  return calls.flatMap(({ contact, atMs, firing, notifier, isWithoutState }) => {
    if (isWithoutState) return [];
    const known = facts.getKnownSpan(atMs, notifier);
    const closed = firing.filter((alert) => !facts.mayBeOpen(alert, known));
    return firing.length === 0 || closed.length > 0 ? [`${contact} at ${clockTime(atMs)}: ${closed.join(', ')}`] : [];
  });
}

/** Checks that a link or key acknowledges all open alerts of its page, in every group, and no others. */
export function checkLinks(facts: Facts): string[] {
  const { events } = facts.played;
  return events.flatMap((event) => {
    if (!('page' in event) || event.page === undefined) return [];
    const { page, atMs } = event;
    const alerts = event.kind === 'acknowledges' ? event.alerts : [];
    const span = { fromMs: page.decidedMs - SECOND_MS, toMs: atMs };
    const isCalm =
      page.was === 'works' &&
      !facts.hasClockJumped(atMs) &&
      !facts.isDisturbed(span.fromMs, atMs) &&
      !facts.hasRedisOutage(span) &&
      !events.some((one) => one.kind === 'edit' && one.atMs >= span.fromMs && one.atMs <= atMs);
    // An alert can end in the same millisecond as the key is pressed.
    const isStillOpen = (alert: string): boolean =>
      facts.isAlways({ fromMs: page.atMs, toMs: atMs + 1 }, (ms) => facts.isOpen(alert, ms, true));
    const missed = isCalm ? page.firing.filter((alert) => !alerts.includes(alert) && isStillOpen(alert)) : [];
    const unseen = alerts.filter((alert) => !page.firing.includes(alert));
    return [...missed, ...unseen].map((alert) => `${alert} at ${clockTime(atMs)}`);
  });
}
