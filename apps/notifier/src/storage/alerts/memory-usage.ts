// Estimates the memory that alerts and groups need, including their notifications (ADR 36).
import { addCount, addOrDelete, getOrAdd } from '@tocsin/common/collections';
import { estimateTextBytes } from '@tocsin/common/text';
import type { Alert } from '@tocsin/labels/alert';
import type { Labels } from '@tocsin/labels/label-set';

/** The bytes of an alert besides its texts: its objects, its index entries, and the references in notifications. */
const ALERT_BYTES = 700;

/** The bytes of a label or an annotation besides its characters. */
const PAIR_BYTES = 48;

/** The bytes of a timestamp in a list. */
const TIME_BYTES = 8;

/** The bytes of a group's index entries and timer. */
const GROUP_BYTES = 2_000;

/** The bytes of a group for each integration: a notification record, a pending notification, and a queue entry. */
const GROUP_BYTES_PER_INTEGRATION = 3_000;

/**
 * A flush copies a group's labels and key several times for each integration, into stored records and timeline events.
 * The heap outside the budget covers that only for labels of an ordinary size, so any excess counts this many times more.
 */
const EXCESS_COPIES = 8;
const ORDINARY_GROUP_LABEL_BYTES = 4_096;

/**
 * How many integrations can encode an alert at the same time in the heap outside the budget. For each further set of
 * this many integrations, the alert counts once more.
 */
const INTEGRATIONS_PER_COPY = 4;

/** Returns the estimated bytes of one copy of an alert. It must count every stored field whose size can vary. */
export function estimateAlertBytes({ labels, annotations, generatorURL, resolution, returnsAtMs }: Alert): number {
  let bytes = ALERT_BYTES + estimateBytes(labels) + estimateBytes(annotations) + estimateTextBytes(generatorURL);
  if (resolution?.value !== undefined) bytes += estimateTextBytes(resolution.value);
  if (resolution?.continuedBy !== undefined) bytes += estimateBytes(resolution.continuedBy);
  if (returnsAtMs !== undefined) bytes += TIME_BYTES * returnsAtMs.length;
  return bytes;
}

/** Returns how many times an alert counts in a group whose receiver has this many integrations. */
export function countAlertCopies(integrations: number): number {
  return Math.max(1, Math.ceil(integrations / INTEGRATIONS_PER_COPY));
}

/** Returns the estimated bytes of a group without its alerts. Each notification has the group's labels and key. */
export function estimateGroupBytes(groupLabels: Labels, integrations: number): number {
  const labelBytes = estimateBytes(groupLabels);
  const excessBytes = Math.max(0, labelBytes - ORDINARY_GROUP_LABEL_BYTES);
  return GROUP_BYTES + integrations * (GROUP_BYTES_PER_INTEGRATION + 2 * labelBytes + EXCESS_COPIES * excessBytes);
}

function estimateBytes(labels: Labels): number {
  let bytes = 0;
  for (const name in labels) bytes += PAIR_BYTES + estimateTextBytes(name) + estimateTextBytes(labels[name]!);
  return bytes;
}

/** Returns whether an alert is about Tocsin itself. All built-in alerts and monitoring rules have this prefix. */
export function isAboutTocsin(alertname: string): boolean {
  return alertname.startsWith('Tocsin');
}

/** The estimated bytes of the stored alerts and their groups. Resolved alerts count until they are deleted. */
export class MemoryUsage {
  totalBytes = 0;
  /** The part of `totalBytes` that belongs to alerts about Tocsin itself. */
  tocsinBytes = 0;
  /** Has no entry for a name without alerts. Alerts without a name count as ''. */
  readonly bytesByName = new Map<string, number>();
  readonly bytesByReceiver = new Map<string, number>();
  /** Each receiver's part of `bytesByName`. */
  readonly bytesByReceiverAndName = new Map<string, Map<string, number>>();
  /** How many receivers have alerts with each name. */
  readonly receiverCountsByName = new Map<string, number>();

  /** Adds bytes to an alert name and a receiver. Negative bytes are subtracted. */
  add(alertname: string, receiver: string, bytes: number): void {
    this.totalBytes += bytes;
    if (isAboutTocsin(alertname)) this.tocsinBytes += bytes;
    addCount(this.bytesByReceiver, receiver, bytes);
    addOrDelete(this.bytesByName, alertname, bytes);
    const ownBytesByName = getOrAdd(this.bytesByReceiverAndName, receiver, () => new Map<string, number>());
    const namesBefore = ownBytesByName.size;
    addOrDelete(ownBytesByName, alertname, bytes);
    addOrDelete(this.receiverCountsByName, alertname, ownBytesByName.size - namesBefore);
  }
}
