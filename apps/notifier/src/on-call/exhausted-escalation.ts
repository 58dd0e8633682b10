import type { Escalation } from '../notifications/escalation';
import { advanceEscalation, findNextStep } from './advance-escalation';
import type { ResolvedStep } from './escalation-policy';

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
