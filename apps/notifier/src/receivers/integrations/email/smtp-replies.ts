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

/** Matches the status code for a full mailbox, whose text may mention a size limit, too. */
const MAILBOX_FULL = /[ #-]5\.2\.2\b/;

/**
 * Returns the error that says that the email is too large, or null if the failure has another cause. `replyCode` is 0
 * if the email exceeds the announced limit. `rejected` is empty unless the server accepted no recipient.
 */
export function findSizeError(message: string, replyCode: number, rejected: readonly RecipientReply[]): string | null {
  if (rejected.length > 0) return rejected.find(({ reply }) => exceedsRecipientLimit(reply))?.reply ?? null;
  if (replyCode === 0) return message.includes('size larger than allowed') ? message : null;
  return replyCode === 552 || (replyCode >= 500 && TOO_LARGE.test(message)) ? message : null;
}

/** Returns whether a recipient has a size limit of its own. The code 552 alone usually means a full mailbox. */
function exceedsRecipientLimit(reply: string): boolean {
  return reply.startsWith('5') && TOO_LARGE.test(reply) && !MAILBOX_FULL.test(reply);
}

/** Decides which recipients are worth a retry, and removes `secrets` from the server's replies. */
export function toMissedRecipients(replies: readonly RecipientReply[], secrets: readonly string[]): MissedRecipient[] {
  return replies.slice(0, MAX_MISSED).map(({ address, reply }) => ({
    address: address.slice(0, MAX_TEXT_LENGTH),
    error: excerpt(redact(reply, secrets), MAX_TEXT_LENGTH),
    // Some servers limit the recipients with a permanent code (RFC 5321, 4.5.3.1.10). A recipient with a size limit of
    // its own gets the fallback message in the retry.
    isDeferred: reply.startsWith('4') || /too many recipients/i.test(reply) || exceedsRecipientLimit(reply),
  }));
}
