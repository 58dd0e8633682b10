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

/** Sorts the receivers whose name, integrations, or destinations contain `text` into sections. */
export function listReceiverSections(receivers: readonly ReceiverStatus[], text: string): ReceiverSection[] {
  const wanted = text.trim().toLowerCase();
  const found = receivers.filter((receiver) => wanted === '' || toSearchedText(receiver).includes(wanted));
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
