import type { MimeNodeHeader } from 'nodemailer/lib/mime-node';
import { parseAddresses } from './email-addresses';
import type { EmailHeader, RenderedEmail } from './email-message';

/** An email that is ready to be sent. */
export interface EncodedEmail extends Pick<RenderedEmail, 'from' | 'to' | 'thread'> {
  /** Headers and body. They are kept outside the heap, because many emails may be waiting for a slow server. */
  readonly bytes: Buffer;
}

const ADDRESS_HEADERS: ReadonlySet<string> = new Set(['From', 'To', 'Cc', 'Reply-To', 'Sender']);

/** The most characters of a header's text that are sent. Mail servers reject emails with very large headers. */
const MAX_HEADER_LENGTH = 4_000;

/** The longest word that fits on a header's line. Servers may reject lines over 998 characters. Source: RFC 5322. */
const MAX_WORD_LENGTH = 900;

/** The length of the encoded words into which a longer word is split. It is the one that Nodemailer uses. */
const ENCODED_WORD_LENGTH = 52;

/** Encodes an email as a MIME message. Nodemailer is loaded when the first email is encoded. */
export async function encodeEmail({ from, to, thread, headers, parts }: RenderedEmail): Promise<EncodedEmail> {
  const { default: MimeNode } = await import('nodemailer/lib/mime-node');
  // Nodemailer would drop `To: Ops team`, which has no address. Alertmanager sends it, so encode it like a subject.
  class Message extends MimeNode {
    override encodeHeaderValue(key: string, value: MimeNodeHeader['value']): string {
      // Nodemailer would encode ASCII that has quotes, such as the JSON that mail services read from their own headers.
      if (typeof value === 'string' && /^[ -~]*$/.test(value) && value.includes('"')) return value;
      const isText = ADDRESS_HEADERS.has(key) && typeof value === 'string';
      return super.encodeHeaderValue(isText ? 'Subject' : key, value);
    }
  }
  const options = { textEncoding: 'Q', newline: 'windows' };
  const root = new Message('multipart/alternative', options);
  root.setHeader(await Promise.all(headers.map(toMimeHeader)));
  for (const { type, body } of parts) root.createChild(`${type}; charset=UTF-8`, options).setContent(body);
  return { from, to, thread, bytes: await root.build() };
}

async function toMimeHeader([key, value]: EmailHeader): Promise<MimeNodeHeader> {
  // Nodemailer would quote a name that is already encoded, such as `=?utf-8?q?J=C3=BCrgen?=`.
  const isEncoded = value.includes('=?') && /^[ !#-~]*$/.test(value);
  const parsed = ADDRESS_HEADERS.has(key) && !isEncoded ? parseAddresses(value) : null;
  if (parsed?.ok) return { key, value: [...parsed.addresses] };
  const text = value.slice(0, MAX_HEADER_LENGTH).toWellFormed();
  if (text.split(' ').every((word) => word.length <= MAX_WORD_LENGTH)) return { key, value: text };
  // Nodemailer folds ASCII text only at its spaces.
  const { encodeWord } = await import('nodemailer/lib/mime-funcs');
  return { key, value: encodeWord(text, 'Q', ENCODED_WORD_LENGTH) };
}
