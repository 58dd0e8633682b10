import type { AcknowledgementDetail } from '@tocsin/api/timeline';
import type { Labels } from '@tocsin/labels/label-set';
import type { AcknowledgementSummary } from '../notifications/notification-record';
import type { TimelineEvent } from '../timeline/timeline-event';

interface EventGroup {
  readonly id: string;
  readonly key: string;
  readonly receiver: string;
  readonly labels: Labels;
}

interface EventAlert {
  readonly fingerprint: string;
}

/** `replaced`: who worked on any of the alerts before. Null: nobody. */
export function acknowledgedEvent(
  group: EventGroup,
  { by, note, untilMs }: Pick<AcknowledgementSummary, 'by' | 'note' | 'untilMs'>,
  alerts: readonly EventAlert[],
  replaced: Pick<AcknowledgementSummary, 'by'> | null,
  atMs: number,
): TimelineEvent {
  const other = replaced === null || replaced.by === by ? null : replaced.by;
  const detail: AcknowledgementDetail = {
    action: 'acknowledged',
    groupLabels: group.labels,
    by,
    note,
    ...(untilMs !== null && { untilMs }),
    ...(other !== null && { replaces: other }),
  };
  const message = `acknowledged by ${by}${other === null ? '' : `, instead of ${other}`}${note && `: ${note}`}`;
  return eventOf(group, atMs, alerts, message, detail);
}

/** `withdrawn`: who worked on the alerts. `by`: who withdrew that; '' if unknown. */
export function withdrawnEvent(
  group: EventGroup,
  withdrawn: Pick<AcknowledgementSummary, 'by'>,
  alerts: readonly EventAlert[],
  by: string,
  atMs: number,
): TimelineEvent {
  const isOther = by !== '' && by !== withdrawn.by;
  const message = `acknowledgement of ${withdrawn.by} withdrawn${isOther ? ` by ${by}` : ''}`;
  const detail: AcknowledgementDetail = {
    action: 'withdrawn',
    groupLabels: group.labels,
    by,
    note: '',
    replaces: withdrawn.by,
  };
  return eventOf(group, atMs, alerts, message, detail);
}

function eventOf(
  { id, key, receiver }: EventGroup,
  atMs: number,
  alerts: readonly EventAlert[],
  message: string,
  detail: AcknowledgementDetail,
): TimelineEvent {
  return {
    atMs,
    kind: 'acknowledgement',
    group: id,
    groupKey: key,
    receiver,
    fingerprints: alerts.map(({ fingerprint }) => fingerprint),
    message,
    detail: { ...detail },
  };
}
