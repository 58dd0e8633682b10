import { plainField } from '../../templates/field-rules';

/** The keys that a person can press during a phone call. */
export const KEYS = { acknowledge: '1', reassign: '2' } as const;

/** The sentence that offers the `KEYS`. */
export const KEY_PROMPT = `Press ${KEYS.acknowledge} to acknowledge, or ${KEYS.reassign} to reassign to the next person.`;

/**
 * Converts plain text to XML text of at most `maxLength` characters. Characters that XML doesn't allow become spaces,
 * because Twilio would hang up on the whole document.
 */
export function toSpeech(plain: string, maxLength: number): string {
  const allowed = plain.toWellFormed().replace(/[\p{Cc}\p{Noncharacter_Code_Point}\s]+/gu, ' ');
  return plainField(allowed.trim(), { max: maxLength, escape: escapeXml });
}

/** What a phone call says and does. */
interface CallScript {
  /** Text from `toSpeech`. */
  readonly speech: string;
  /** How many times to say it. */
  readonly times: number;
  /** Where Twilio posts the first key that is pressed. If null, the call takes no keys. */
  readonly keyUrl: string | null;
}

/** Builds the TwiML document of a phone call. Source: Twilio's `<Say>` and `<Gather>` verbs. */
export function buildTwiml({ speech, times, keyUrl }: CallScript): string {
  const say = `<Say loop="${times}">${speech}</Say>`;
  const verb = keyUrl === null ? say : `<Gather action="${escapeXml(keyUrl)}" numDigits="1">${say}</Gather>`;
  return `<?xml version="1.0" encoding="UTF-8"?><Response>${verb}</Response>`;
}

function escapeXml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;');
}
