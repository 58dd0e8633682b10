import { type Labels, labelSetText, labelsOf, labelValue } from '@tocsin/labels/label-set';
import type { NotifyReason } from './notification-record';

type Labelled = { readonly labels: Labels };

/** Added alerts in a text. */
const MAX_SHOWN = 3;

/** The reason for a notification with the alerts `all`. Names the added ones by the labels in which the alerts differ, such as
 *  `new alerts added: {host="b"}`. */
export function reasonText(reason: NotifyReason, added: readonly Labelled[], all: readonly Labelled[]): string {
  if (reason !== 'new alerts added' || added.length === 0) return reason;
  const isShared = (name: string, value: string): boolean =>
    all.every(({ labels }) => labelValue(labels, name) === value);
  const shown = added.slice(0, MAX_SHOWN).map(({ labels }) => {
    const own = Object.entries(labels).filter(([name, value]) => !isShared(name, value));
    return labelSetText(own.length === 0 ? labels : labelsOf(own));
  });
  const more = added.length > MAX_SHOWN ? ` and ${added.length - MAX_SHOWN} more` : '';
  return `${reason}: ${shown.join(', ')}${more}`;
}
