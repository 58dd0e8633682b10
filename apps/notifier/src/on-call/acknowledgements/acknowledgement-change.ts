import type { AcknowledgementDetail } from '@tocsin/api/timeline';
import type { Labels } from '@tocsin/labels/label-set';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import type { Acknowledgement } from './acknowledgement';

/** An alert group, with the fields that acknowledging it requires. */
export interface AcknowledgeableGroup {
  readonly id: string;
  /** Alertmanager's group key. */
  readonly key: string;
  readonly receiver: string;
  readonly labels: Labels;
  /** The alerts of the group, including resolved ones that have not been removed yet. */
  readonly members: readonly StoredAlert[];
  /** How long an acknowledgement lasts by default, ms. Null if it lasts until its alerts resolve. */
  readonly acknowledgeTimeoutMs: number | null;
}

/** The decision about a request to acknowledge, unacknowledge, or reassign alerts. */
export interface AcknowledgementChange<Result> {
  /** The group's new acknowledgements, and the timeline's event unless it is a repeat. Absent if nothing changes. */
  readonly write?: { readonly acknowledgements: readonly Acknowledgement[]; readonly event?: TimelineEvent };
  readonly result: Result;
}

/** Builds the timeline event for a change that affects `alerts`. */
export function toTimelineEvent(
  { id, key, receiver }: AcknowledgeableGroup,
  atMs: number,
  alerts: readonly StoredAlert[],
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
