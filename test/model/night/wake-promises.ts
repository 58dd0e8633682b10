import { getDeliveryDetail } from '@tocsin/api/timeline';
import { afterCallLimit } from './call-limit';
import type { Facts } from './facts';
import { MINUTE_MS, type NightEvent, SECOND_MS, type Sent, type Span, START_MS } from './night';
import { clockTime } from './story';

/** How late a notifier may do anything, ms. */
const SLACK_MS = 15 * SECOND_MS;
/** How long until the delayed contact methods are used if no earlier one accepts a page. */
const UNACCEPTED_MS = 30 * SECOND_MS;
/** A page that is still being sent this much later is replaced if its alerts change, which looks like a new page. */
const RETRIED_MS = 12 * MINUTE_MS;

/** Checks that each page reaches the person's delayed contact methods after their `after`, or early if it has to. */
export function checkDelayKept(facts: Facts, pages: readonly Sent[]): string[] {
  const delays = Object.entries(facts.played.night.delays ?? {});
  const immediate = pages.filter((page) => getDelayMs(facts, page.contact) === 0 && isNewPage(facts, pages, page));
  return immediate.flatMap((page) => {
    const { person, decidedMs: fromMs } = page;
    const own = delays.filter(([contact]) => contact.startsWith(`${person}/`));
    const early = { fromMs: fromMs - SLACK_MS, toMs: fromMs + UNACCEPTED_MS + SLACK_MS };
    const isAccepted = pages.some(
      (one) =>
        one.person === person && one.was === 'works' && !one.contact.includes('/email/') && isIn(early, one.atMs),
    );
    const step = findFirstStep(facts, person, fromMs);
    const hasSameStep = (ms: number): boolean => step >= 0 && findFirstStep(facts, person, ms) === step;
    return own.flatMap(([contact, afterMs]) => {
      const dueMs = facts.afterWork(fromMs, (isAccepted ? afterMs : UNACCEPTED_MS) + SLACK_MS);
      const span = { fromMs, toMs: afterCallLimit(facts, [contact], dueMs) };
      if (!isCalm(facts, span, ['acknowledges', 'reassigns']) || wasEverBroken(facts, contact, span.toMs)) return [];
      const needed = page.firing.filter((alert) =>
        facts.isAlways(span, (ms) => facts.isOpen(alert, ms, true) && hasSameStep(ms)),
      );
      // A use in the minute before the page counts for that page, too.
      const accepted = { fromMs: fromMs - MINUTE_MS - SLACK_MS, toMs: span.toMs };
      const isUsed = pages.some(
        (one) =>
          one.contact === contact && isIn(accepted, one.atMs) && needed.some((alert) => one.firing.includes(alert)),
      );
      return isUsed || needed.length === 0 ? [] : [`${contact} after the page at ${clockTime(fromMs)}`];
    });
  });
}

/** Checks that a delayed contact method waits for its `after` while the person's other ones work. */
export function checkNotEarly(facts: Facts, pages: readonly Sent[]): string[] {
  return pages.flatMap(({ contact, person, decidedMs, firing, atMs }) => {
    const afterMs = getDelayMs(facts, contact);
    if (afterMs === 0 || facts.hasClockJumped(atMs)) return [];
    const earlier = facts.contactsOf(person).filter((other) => getDelayMs(facts, other) === 0);
    const startMs = facts.getEarliestRunStart(firing, decidedMs) - SLACK_MS;
    if (earlier.every((other) => wasEverBroken(facts, other, atMs)) || facts.isDisturbed(startMs, atMs)) return [];
    const inTime = { fromMs: startMs, toMs: decidedMs - afterMs + SLACK_MS };
    const hasWaited = pages.some((one) => earlier.includes(one.contact) && isIn(inTime, one.decidedMs));
    return hasWaited ? [] : [`${contact} at ${clockTime(decidedMs)}`];
  });
}

/** Checks that the person to whom open alerts are reassigned is paged within a minute, if they can be reached. */
export function checkAssignee(facts: Facts, pages: readonly Sent[]): string[] {
  const { events } = facts.played;
  return events.flatMap((event) => {
    if (event.kind !== 'reassigns') return [];
    const { to, atMs } = event;
    const dueMs = facts.afterWork(atMs, MINUTE_MS + SLACK_MS);
    const span = { fromMs: atMs + 1, toMs: afterCallLimit(facts, facts.listNeededPhones(to), dueMs) };
    const isNeeded = event.alerts.some((alert) =>
      facts.isAlways(span, (ms) => facts.isOpen(alert, ms, true) && facts.isReachable(to, ms)),
    );
    if (!isNeeded || facts.policyAt(atMs) === null || !isCalm(facts, span, ['reassigns', 'resolves'])) return [];
    const isRepeated = events.some(
      (one) => one.kind === 'reassigns' && one.to === to && one.atMs < atMs && one.atMs >= atMs - MINUTE_MS,
    );
    const accepted = { fromMs: isRepeated ? atMs - MINUTE_MS : atMs - SECOND_MS, toMs: span.toMs };
    const isPaged = pages.some((one) => one.person === to && one.isReceived && isIn(accepted, one.atMs));
    return isPaged ? [] : [`${to} at ${clockTime(atMs)}`];
  });
}

/** Returns whether a page lists an alert that was reassigned to its person, and has neither ended nor been taken since. */
export function isForAssignee({ played: { events } }: Facts, { person, firing }: Sent, about: Span): boolean {
  const hasTimedOut = (alert: string, atMs: number): boolean => {
    const last = events.findLast((one) => 'isCutOff' in one && one.alert === alert && one.atMs < atMs);
    return last?.kind === 'resolves' && last.isCutOff === true;
  };
  const isReplaced = (alert: string, sinceMs: number): boolean =>
    events.some((event) => {
      if (event.atMs <= sinceMs || event.atMs >= about.fromMs) return false;
      if (event.kind === 'fires') return event.alert === alert && !event.isCutOff;
      // An alert that has timed out is left out of these requests, and keeps its assignee if its sender comes back.
      const isTaken = (event.kind === 'acknowledges' || event.kind === 'reassigns') && event.alerts.includes(alert);
      return isTaken && !hasTimedOut(alert, event.atMs);
    });
  return events.some(
    (event) =>
      event.kind === 'reassigns' &&
      event.to === person &&
      event.atMs <= about.toMs &&
      event.alerts.some((alert) => firing.includes(alert) && !isReplaced(alert, event.atMs)),
  );
}

/**
 * Returns when the escalation decided on a page. That is before `decidedMs` if the contact method stands in for others,
 * or if a flush has replaced the notification while it was waiting. A use at the end of a delay counts as a page.
 */
export function getPagedMs(facts: Facts, pages: readonly Sent[], page: Sent): number {
  const { contact, person, sequence, decidedMs } = page;
  const afterMs = getDelayMs(facts, contact);
  const start = { fromMs: decidedMs - afterMs - SECOND_MS, toMs: decidedMs - afterMs + SECOND_MS };
  const isAtDelayEnd =
    pages.some((one) => one.person === person && one.contact !== contact && isIn(start, one.decidedMs)) &&
    !pages.some((one) => one.contact === contact && one.atMs >= start.fromMs && one.atMs < decidedMs);
  if (afterMs > 0 && isAtDelayEnd) return decidedMs;
  const recordedMs = facts.played.history.events.flatMap((event) => {
    const detail = getDeliveryDetail(event);
    const pagedAtMs = event.integration === contact && detail.sequence === sequence ? detail.calledAtMs : undefined;
    return typeof pagedAtMs === 'number' ? [pagedAtMs - START_MS] : [];
  });
  return Math.min(decidedMs, ...recordedMs);
}

function getDelayMs({ played }: Facts, contact: string): number {
  return played.night.delays?.[contact] ?? 0;
}

/** Returns whether this is surely the first attempt of a page, rather than a retry or a replacement. */
function isNewPage(facts: Facts, pages: readonly Sent[], page: Sent): boolean {
  const before = pages.slice(0, pages.indexOf(page)).findLast(({ contact }) => contact === page.contact);
  // A rejection isn't final while another notifier fails for a reason that may be temporary.
  const isRejectionFinal = (facts.played.night.brokenNotifier?.requests ?? 'are rejected') === 'are rejected';
  const isSettled = before === undefined || before.was === 'works' || (before.was === 'rejects' && isRejectionFinal);
  if (!isSettled && before.atMs > page.decidedMs - RETRIED_MS) return false;
  return !facts.isDisturbed(page.decidedMs - RETRIED_MS, page.atMs);
}

/** Returns whether a period ends within the night, and has no change of the clock or the files, nor one of `others`. */
function isCalm(facts: Facts, span: Span, others: readonly NightEvent['kind'][]): boolean {
  const { events, night } = facts.played;
  const isChanged = events.some(({ kind, atMs }) => ['reload', 'edit', ...others].includes(kind) && isIn(span, atMs));
  return !isChanged && span.toMs < night.endMs && !facts.hasClockJumped(span.toMs);
}

function wasEverBroken({ played }: Facts, contact: string, ms: number): boolean {
  return played.events.some(
    (one) => one.kind === 'contact' && one.contact === contact && one.is !== 'works' && one.atMs <= ms,
  );
}

/** Returns the index of the first step that names a person, or -1 if they are off duty. */
function findFirstStep(facts: Facts, person: string, ms: number): number {
  const steps = facts.policyAt(ms)?.steps ?? [];
  return steps.findIndex(({ names }) => names.some((name) => facts.personOf(name, ms) === person));
}

function isIn({ fromMs, toMs }: Span, ms: number): boolean {
  return fromMs <= ms && ms <= toMs;
}
