import { type Alert, isResolved } from '@tocsin/labels/alert';
import type { StoredAlert } from '../../alerts/alert-store';

/** An alert that had ended when it arrived, and was not firing here before. Nobody is notified of it. */
export interface EndedOnArrival {
  readonly receivedAtMs: number;
  /** Number of messages about it, each with a later end. */
  readonly messages: number;
  /** `unknown`: it may really have resolved, while no notifier knew it. */
  readonly because: 'resolve_timeout' | 'clock' | 'unknown';
}

/** After this many messages, each with a later end, the alert still fires at its sender: the end of a resolved alert
 *  does not change, apart from differences between two senders. */
const MIN_MESSAGES = 3;

/** `alert`: a resolved one. `before`: the result for the previous message about it. Null: it was firing, or the message is a
 *  repetition. */
export function endedOnArrival(
  known: StoredAlert | undefined,
  alert: Alert,
  before: EndedOnArrival | undefined,
  nowMs: number,
): EndedOnArrival | null {
  if (known !== undefined && !isResolved(known, nowMs)) return null;
  // The sender gave no end, so the alert fires there.
  if (alert.timeout) return { receivedAtMs: nowMs, messages: 1, because: 'resolve_timeout' };
  if (known === undefined) return { receivedAtMs: nowMs, messages: 1, because: 'unknown' };
  if (before === undefined || alert.endsAtMs <= known.endsAtMs) return null;
  const messages = before.messages + 1;
  return { receivedAtMs: nowMs, messages, because: messages < MIN_MESSAGES ? 'unknown' : 'clock' };
}

export const ENDED_HINTS: Readonly<Record<EndedOnArrival['because'], string>> = {
  resolve_timeout: 'its sender gives no end, and resolve_timeout is 0: set it to a few minutes',
  clock: 'it still fires at its sender, whose clock is slow',
  unknown: 'if it still fires, the clock of its sender is slow',
};
