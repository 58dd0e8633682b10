import type { RejectedDetail } from '@tocsin/api/timeline';
import { unique } from '@tocsin/common/collections';
import { joinShown } from '@tocsin/common/format-count';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { type Labels, createLabels, labelValue } from '@tocsin/labels/label-set';
import type { TimelineEvent } from './timeline-event';

/** Alerts of one sender that the notifier did not accept, all for the same reason. */
export type Rejection = RejectedDetail;

/** A rejection and its time. */
export interface DatedRejection extends Rejection {
  readonly atMs: number;
}

// A rejection's texts come from untrusted API requests, so each has a length limit, in characters.
const MAX_REASON_LENGTH = 300;
const MAX_LABEL_LENGTH = 200;
const MAX_LABEL_SET_LENGTH = 1_500;

/**
 * The characters that each label counts as in addition to its name and value, so that a set of many tiny labels also
 * reaches `MAX_LABEL_SET_LENGTH`.
 */
const LABEL_OVERHEAD = 20;

/** The maximum number of alerts that one rejection keeps. */
export const MAX_REJECTED_ALERTS = 1_000;

/** The maximum number of alert names in a message. */
const MAX_NAMES = 3;

/** Returns the rejection with texts that are safe to keep in memory and to print on a terminal. */
export function sanitizeRejection(rejection: Rejection): Rejection {
  const labelSets = rejection.labelSets.slice(0, MAX_REJECTED_ALERTS).map(sanitizeLabels);
  return { ...rejection, reason: sanitizeText(rejection.reason, MAX_REASON_LENGTH), labelSets };
}

/** Keeps the alert's name, and as many other labels as fit. */
function sanitizeLabels(labels: Labels): Labels {
  const others = Object.keys(labels).filter((name) => name !== 'alertname');
  const pairs: [string, string][] = [];
  let length = 0;
  for (const name of ['alertname', ...others]) {
    const value = labelValue(labels, name);
    if (value === undefined) continue;
    const pair: [string, string] = [sanitizeText(name, MAX_LABEL_LENGTH), sanitizeText(value, MAX_LABEL_LENGTH)];
    length += pair[0].length + pair[1].length + LABEL_OVERHEAD;
    if (length > MAX_LABEL_SET_LENGTH) break;
    pairs.push(pair);
  }
  return createLabels(pairs);
}

/** Returns a text without control characters that is cut off after `maxLength` characters. */
export function sanitizeText(text: string, maxLength: number): string {
  // Joining makes a copy. A slice would keep the whole original text in memory.
  const short = text.length <= maxLength ? text : [...text.slice(0, maxLength), '…'].join('').toWellFormed();
  return short.replace(/\p{Cc}/gu, ' ');
}

/** Returns the reason without the numbers and quoted values that differ from request to request. */
export function toReasonKey(reason: string): string {
  const [beforeQuote = ''] = reason.split('"', 1);
  return beforeQuote.replace(/\d+/g, '');
}

/** Lists the names of the alerts, such as `A, B, C and 2 more`. Empty if there are no alerts. */
export function listAlertNames(labelSets: readonly Labels[]): string {
  const names = unique(labelSets.map((labels) => labelValue(labels, 'alertname') ?? '(no alertname)'));
  return joinShown(names.slice(0, MAX_NAMES), names.length);
}

/** Returns the sender and the reason, such as `from 10.0.0.7 (status 400): start time must be before end time`. */
export function describeRejection({ sender, status, reason }: Rejection): string {
  return `from ${sender}${status === undefined ? '' : ` (status ${status})`}: ${reason}`;
}

/** Returns the timeline event for a rejection. Its `fingerprints` are in the order of `labelSets`. */
export function toRejectedEvent(rejection: Rejection, atMs: number): TimelineEvent {
  const { labelSets } = rejection;
  const subject = labelSets.length === 0 ? 'a request with alerts' : listAlertNames(labelSets);
  return {
    atMs,
    kind: 'rejected',
    fingerprints: labelSets.map((labels) => fingerprint(labels)),
    message: `rejected ${subject} ${describeRejection(rejection)}`,
    detail: { ...rejection },
  };
}

/** Returns the rejections that these events record. */
export function listRejections(events: readonly TimelineEvent[]): DatedRejection[] {
  return events.flatMap(({ atMs, kind, detail }) => (kind === 'rejected' && detail ? { ...detail, atMs } : []));
}
