import { quote } from '@tocsin/go/text/quote';
import { type AcknowledgementSummary, openFingerprints } from '../notifications/notification-record';
import { type Sentence, sentence, settingText, spanText } from './sentence';
import type { Answer, Subject } from './subject';
import type { StepTrace } from './trace-group';

/** The answer if the integration gets a notification only at a step of the escalation policy. Null: it gets others, too. */
export function waitingAnswer({ group, integration, nowMs }: Subject): Answer | null {
  const { isOwn, firstCall, record } = integration;
  if (isOwn || openFingerprints(record.lastNotified).length > 0) return null;
  if (group.acknowledgement !== null) {
    return { state: 'suppressed', sentence: sentence`Not notified: ${acknowledgedText(group.acknowledgement)}.` };
  }
  if (firstCall === null || firstCall.afterMs === 0) return null;
  const inTime = spanText(firstCall.atMs - nowMs);
  return { state: 'scheduled', sentence: sentence`Will be notified ${stepText(firstCall, `, in ${inTime},`)}.` };
}

/** The answer if the integration was notified of the alert, and of its acknowledgement. */
export function knowingAnswer(acknowledgement: AcknowledgementSummary): Answer {
  const text = sentence`Notified. No repeats, as it was ${acknowledgedText(acknowledgement)}.`;
  return { state: 'notified', sentence: text };
}

/** `at 12:10:30 if nobody acknowledges (after 10m)`. */
export function stepText({ atMs, afterMs }: StepTrace, inTime = ''): Sentence {
  return sentence`at ${{ atMs }}${inTime} if nobody acknowledges (${settingText('after', afterMs)})`;
}

/** `acknowledged by bob at 12:12:30: "looking at it"`. */
export function acknowledgedText({ by, atMs, note, untilMs }: AcknowledgementSummary): Sentence {
  const until = untilMs === null ? '' : sentence`, until ${{ atMs: untilMs }}`;
  return sentence`acknowledged by ${by} at ${{ atMs }}${until}${note === '' ? '' : `: ${quote(note)}`}`;
}
