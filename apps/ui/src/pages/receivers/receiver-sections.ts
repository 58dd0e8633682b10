import type { FailedNotification } from '@tocsin/api/receivers';
import { toIntegrationName } from '@tocsin/api/timeline';
import { descending } from '@tocsin/common/order';
import { describeKinds, isFailing, isPaging, type ReceiverStatus } from '../../features/receivers/receiver-status';

/** The receivers below one heading of the list. */
export interface ReceiverSection {
  readonly title: string;
  /** The name of the second column. */
  readonly column: string;
  /** Failing receivers first, and otherwise in the order of the configuration. There is at least one. */
  readonly receivers: readonly ReceiverStatus[];
}

const HEADINGS = {
  paging: { title: 'Paging', column: 'Who is paged now' },
  other: { title: 'Chat, email, and webhooks', column: 'Destination' },
  people: { title: 'People', column: 'Contact methods' },
} as const;

/** Returns the receivers whose name, integrations, or destinations contain `text`, ignoring case. */
export function searchReceivers(receivers: readonly ReceiverStatus[], text: string): ReceiverStatus[] {
  const wanted = text.trim().toLowerCase();
  return receivers.filter((receiver) => wanted === '' || toSearchedText(receiver).includes(wanted));
}

/** Returns the failed notifications of the `found` receivers, including the pages that their policies sent to people. */
export function searchFailures(
  failures: readonly FailedNotification[],
  found: readonly ReceiverStatus[],
  text: string,
): FailedNotification[] {
  const wanted = text.trim().toLowerCase();
  const names = new Set(found.map(({ name }) => name));
  // A failure can outlive its receiver, so also compare the names themselves.
  const isFound = (name: string): boolean => names.has(name) || name.toLowerCase().includes(wanted);
  return failures.filter(
    ({ receiver, integration }) => isFound(receiver) || isFound(toIntegrationName(integration).receiver),
  );
}

/** Sorts the receivers that a search for `text` finds into sections. */
export function listReceiverSections(receivers: readonly ReceiverStatus[], text: string): ReceiverSection[] {
  const found = searchReceivers(receivers, text);
  found.sort(descending(({ integrations }) => integrations.some(isFailing)));
  return Object.entries(HEADINGS).flatMap(([kind, heading]) => {
    const own = found.filter((receiver) => classify(receiver) === kind);
    return own.length === 0 ? [] : [{ ...heading, receivers: own }];
  });
}

function classify(receiver: ReceiverStatus): keyof typeof HEADINGS {
  if (receiver.isPerson) return 'people';
  return isPaging(receiver) ? 'paging' : 'other';
}

function toSearchedText(receiver: ReceiverStatus): string {
  const destinations = receiver.integrations.map(({ destination = '' }) => destination);
  return [receiver.name, describeKinds(receiver), ...destinations].join('\n').toLowerCase();
}
