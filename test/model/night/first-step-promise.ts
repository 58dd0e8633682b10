import { afterCallLimit } from './call-limit';
import type { Facts } from './facts';
import { MINUTE_MS, PEOPLE, SECOND_MS, type Sent } from './night';
import { clockTime } from './story';

/** How late a notifier may do anything, ms. */
const SLACK_MS = 15 * SECOND_MS;

/** Rule 3: checks that each new alert pages the first step whose person is reachable, or an earlier one. */
export function checkFirstStep(facts: Facts, pages: readonly Sent[]): string[] {
  const { events, night } = facts.played;
  const phones = PEOPLE.flatMap((person) => facts.listNeededPhones(person));
  return events.flatMap((event) => {
    // An alert that returns before anyone was told of its end isn't new.
    if (event.kind !== 'fires' || facts.episodeStart(event.alert, event.atMs) !== event.atMs) return [];
    const { alert, atMs: fromMs } = event;
    const steps = facts.policyAt(fromMs)?.steps ?? [];
    const startMs = facts.runStart([alert], fromMs);
    const isReached = (index: number, toMs: number): boolean => {
      const names = steps.slice(0, index + 1).flatMap((step) => step.names);
      const isInSteps = (person: string): boolean =>
        facts.wasEver({ fromMs, toMs }, (ms) => names.some((name) => facts.personOf(name, ms) === person));
      return pages.some(
        ({ person, atMs, firing, isReceived }) =>
          isReceived && atMs >= fromMs && atMs <= toMs && firing.includes(alert) && isInSteps(person),
      );
    };
    for (const [index, { afterMs, names }] of steps.entries()) {
      // Each earlier step may take a minute to turn out unreachable.
      const waitMs = night.groupIntervalMs + afterMs + (index + 1) * MINUTE_MS + SLACK_MS;
      const dueMs = facts.afterWork(fromMs, waitMs);
      const toMs = afterCallLimit(facts, phones, dueMs);
      // A person counts as reachable if their last page was delivered, which may have been long ago.
      const isReachable = (name: string): boolean =>
        facts.isAlways({ fromMs: startMs, toMs }, (ms) => facts.isReachable(name, ms));
      if (!names.some(isReachable)) continue;
      const isChanged = events.some(
        ({ kind, atMs }) => ['reload', 'edit', 'reassigns'].includes(kind) && atMs >= fromMs && atMs <= toMs,
      );
      const isOwed = toMs < night.endMs && facts.isAlways({ fromMs, toMs }, (ms) => facts.isOpen(alert, ms, true));
      if (isChanged || !isOwed || facts.hasClockJumped(toMs) || isReached(index, toMs)) return [];
      return [`step ${index + 1} for ${alert} by ${clockTime(toMs)}`];
    }
    return [];
  });
}
