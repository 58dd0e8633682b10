// Up to 0.6.0, some facts were stored only in an event's message. This is the only code that may parse a message, and
// its patterns are the wording of 0.6.0, whatever Tocsin writes today.
import type { DeliveryDetail, EndedAlert, ReceivedDetail, VerdictDetail } from '@tocsin/api/timeline';
import type { TimelineEvent } from './timeline-event';

const DOWNTIME = /; none was running since (\S+)$/;
const ERROR = /^.*? failed(?: \([^)]*\))?: (.*)$/s;
const SILENCE = /^silenced by ([\da-f-]{36}) \((.*?)(?:: (.*))?\)$/s;
const FURTHER_SILENCE = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/;
const INFERRED_ENDS = [
  'its sender did not send it again before resolve_timeout had passed',
  'its sender did not send it again before the end that it had given',
  'its series is gone',
  'its target was removed',
  'the expression of its rule was changed',
  'the labels of its rule were changed',
  'its rule was removed',
];

/** Returns the event with the facts that an older version has left out of its `detail`. */
export function addLegacyFacts(event: TimelineEvent): TimelineEvent {
  const { kind, message } = event;
  if (kind === 'received') return addFacts(event, parseEnds(event.detail));
  if (kind === 'verdict' && event.detail?.cause === undefined) return addFacts(event, parseVerdict(message));
  if ((kind === 'attempt' || kind === 'failed') && event.detail?.error === undefined) {
    return addFacts(event, parseFailure(message));
  }
  if (kind === 'delivered' && message.startsWith('would have')) return addFacts(event, { isShadow: true });
  const since = kind === 'system' && event.detail?.notifier === 'started' ? DOWNTIME.exec(message)?.[1] : undefined;
  return since === undefined ? event : addFacts(event, { downSinceMs: Date.parse(since) });
}

function addFacts<Event extends TimelineEvent>(event: Event, facts: Event['detail']): Event {
  return facts === undefined ? event : { ...event, detail: { ...event.detail, ...facts } };
}

function parseEnds(detail: ReceivedDetail | undefined): ReceivedDetail | undefined {
  const lacksFact = ({ isEndInferred, reason = '' }: EndedAlert): boolean =>
    !isEndInferred && INFERRED_ENDS.includes(reason);
  if (!detail?.alerts?.some(lacksFact)) return undefined;
  const alerts = detail.alerts.map((alert) => (lacksFact(alert) ? { ...alert, isEndInferred: true } : alert));
  return { ...detail, alerts };
}

function parseFailure(message: string): DeliveryDetail | undefined {
  const error = ERROR.exec(message)?.[1];
  return error === undefined ? undefined : { error };
}

/** Several silences get no facts, because their comments can't be told apart with certainty. */
function parseVerdict(message: string): VerdictDetail | undefined {
  if (message.endsWith('; no escalation steps are left (UTC)')) return { hasNoStepsLeft: true };
  const [, id, createdBy = '', comment = ''] = SILENCE.exec(message) ?? [];
  if (id === undefined || FURTHER_SILENCE.test(createdBy + comment)) return undefined;
  return { cause: { kind: 'silence', silences: [{ id, createdBy, comment }] } };
}
