import { oneLine, truncateRunes } from '../receivers/templates/field-rules';

/** Characters. */
const MAX_NAME_LENGTH = 100;
const MAX_NOTE_LENGTH = 1_000;

/** Who does something, as others read it. Clients and chats send any text: with line breaks, part of a name could look like another line
 *  of the notification, such as "DiskFull resolved". */
export function nameText(text: string): string {
  return truncateRunes(oneLine(text), MAX_NAME_LENGTH);
}

export function noteText(text: string): string {
  return truncateRunes(oneLine(text), MAX_NOTE_LENGTH);
}
