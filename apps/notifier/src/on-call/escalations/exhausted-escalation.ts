import { findMax } from '@tocsin/common/collections';
import type { Escalation } from '../../storage/notifications/escalation';
import type { ResolvedStep } from '../policies/escalation-policy';
import { advanceEscalation, findNextStep } from './advance-escalation';

/** The longest time that the people of the last step get to respond. */
const MAX_RESPONSE_MS = 5 * 60_000;

/**
 * Returns whether the people of the last step have had time to respond: as long as those of the step before, but at
 * most five minutes. Repeated pages don't start that time again, and it doesn't apply if everyone is unreachable.
 */
export function isResponseOverdue(escalation: Escalation, steps: readonly ResolvedStep[], nowMs: number): boolean {
  const reachable = Object.values(escalation.pages).filter(({ outcome }) => outcome?.kind !== 'failed');
  if (reachable.length === 0) return true;
  const pagedMs = findMax(reachable, ({ firstMs, atMs }) => firstMs ?? atMs, escalation.step?.atMs);
  const [previous, last] = steps.slice(-2);
  const gapMs = previous === undefined || last === undefined ? Infinity : last.afterMs - previous.afterMs;
  return nowMs - pagedMs >= Math.min(gapMs, MAX_RESPONSE_MS);
}

/**
 * Returns when an escalation that has run out of steps pages someone again, in epoch ms, if nothing changes. Returns
 * null if it has steps left, is paused, or has paged no one.
 */
export function findRepeatPageMs(
  escalation: Escalation,
  steps: readonly ResolvedStep[],
  repeatIntervalMs: number,
): number | null {
  const pagedMs = Object.values(escalation.pages).map(({ atMs }) => atMs);
  if (escalation.pausedSinceMs !== undefined || pagedMs.length === 0) return null;
  if (findNextStep(escalation, steps) !== null) return null;
  // Run the escalation rules as of the last page, assuming that every pending page is delivered.
  const nowMs = Math.max(...pagedMs, escalation.step?.atMs ?? 0);
  const { pages, nextMs } = advanceEscalation(escalation, {
    nowMs,
    open: 'some',
    acknowledgedMs: -Infinity,
    resolvedMs: -Infinity,
    steps,
    fallback: null,
    getOutcome: () => ({ kind: 'accepted' }),
    getSendableMs: (_, atMs) => atMs,
    countKnown: () => ({ known: 1, unknown: 0 }),
    repeatIntervalMs,
    reassignments: [],
    heldUntilMs: null,
  });
  // If someone is due to be paged right away, such as a person who has just come on call, the steps start again.
  return pages.size === 0 ? nextMs : null;
}
