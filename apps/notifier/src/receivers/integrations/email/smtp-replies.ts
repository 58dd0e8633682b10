import { excerpt } from '@tocsin/http/client/http-result';
import { redact } from '@tocsin/http/client/redact';
import type { MissedRecipient } from '../../../storage/notifications/missed-recipients';

/** A recipient that the server didn't accept, and its reply, such as `550 5.1.1 User unknown`. */
export interface RecipientReply {
  readonly address: string;
  readonly reply: string;
}

/** Limits on what is stored of one email's missed recipients, because a template can take `to` from an alert. */
const MAX_MISSED = 1_000;
const MAX_TEXT_LENGTH = 300;

/** Matches the status codes for an email that is too large (RFC 3463), and the words of servers that have none. */
const TOO_LARGE = /[ #-]5\.(?:3\.4|2\.3)\b|too (?:large|big)|too much mail data|message (?:size|length)|size limit/i;

/** Returns whether a failure says that the email is too large. `replyCode` is 0 if it exceeds the announced limit. */
export function isTooLarge(message: string, replyCode: number): boolean {
  // For a recipient, 552 usually means that the mailbox is full.
  if (replyCode === 552 && !message.startsWith('send RCPT')) return true;
  return replyCode === 0 ? message.includes('size larger than allowed') : replyCode >= 500 && TOO_LARGE.test(message);
}

/** Decides which recipients are worth a retry, and removes `secrets` from the server's replies. */
export function toMissedRecipients(replies: readonly RecipientReply[], secrets: readonly string[]): MissedRecipient[] {
  return replies.slice(0, MAX_MISSED).map(({ address, reply }) => ({
    address: address.slice(0, MAX_TEXT_LENGTH),
    error: excerpt(redact(reply, secrets), MAX_TEXT_LENGTH),
    // Some servers limit the recipients with a permanent code (RFC 5321, 4.5.3.1.10). A recipient with a size limit of
    // its own gets the fallback message in the retry.
    isDeferred: reply.startsWith('4') || /too many recipients/i.test(reply) || TOO_LARGE.test(reply),
  }));
}
