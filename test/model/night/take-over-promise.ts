import { afterCallLimit } from './call-limit';
import type { Facts } from './facts';
import { MINUTE_MS, SECOND_MS, type Sent } from './night';
import { clockTime } from './story';

/** Much less than the shortest `group_interval`, so that a page at the next regular flush is too late. */
const IMMEDIATELY_MS = 15 * SECOND_MS;

/** Events after which the escalation may be anywhere, such as before its first step or waiting for one person. */
const RESTARTING: readonly string[] = ['reload', 'edit', 'reassigns'];
const SETTLING_MS = 7 * MINUTE_MS;

/** Returns the overrides that put someone in the first step of an active escalation without paging them immediately. */
export function checkTakeOver(facts: Facts, pages: readonly Sent[]): string[] {
  const { events, night } = facts.played;
  return facts.overrides.flatMap(({ person, fromMs }) => {
    const after = { fromMs, toMs: afterCallLimit(facts, facts.listNeededPhones(person), fromMs + IMMEDIATELY_MS) };
    const around = { fromMs: fromMs - night.groupIntervalMs - MINUTE_MS, toMs: after.toMs };
    const isUnsettled =
      facts.isDisturbed(around.fromMs, around.toMs) ||
      events.some(({ kind, atMs }) => kind === 'jump' && atMs <= after.toMs) ||
      events.some(({ kind, atMs }) => RESTARTING.includes(kind) && atMs <= after.toMs && atMs > fromMs - SETTLING_MS);
    const first = facts.policyAt(fromMs)?.steps[0];
    if (isUnsettled || first?.afterMs !== 0) return [];
    const isInFirstStep = (ms: number): boolean => first.names.some((name) => facts.personOf(name, ms) === person);
    if (isInFirstStep(fromMs - 1) || !facts.isAlways(after, isInFirstStep)) return [];
    // A contact method that has failed may be waiting before its next attempt.
    if (!facts.isAlways(around, (ms) => facts.isReachable(person, ms))) return [];
    const open = facts.alerts.filter((alert) => facts.isAlways(around, (ms) => facts.isOpen(alert, ms, true)));
    if (open.length === 0) return [];
    // Someone whom another step has already paged in this escalation isn't paged again.
    const sinceMs = facts.runStart(open, fromMs);
    const isPaged = pages.some((page) => page.person === person && page.atMs >= sinceMs && page.atMs <= after.toMs);
    return isPaged ? [] : [`${person} at ${clockTime(fromMs)}`];
  });
}
