import { hash } from 'node:crypto';
import type { DeliveryOutcome } from '../../delivery';
import type { Notification } from '../../integration';
import { findErrorInBody, RETRY_429 } from '../../sending/http-outcome';
import { sendJson, withQuery } from '../../sending/http.sender';
import { loadSetting } from '../../sending/secret-file.loader';
import { DELIVERED, type HttpAttempt, retryable } from '../../sending/sender';
import { truncateJson } from '../../templates/field-rules';
import { type ChatMarkup, renderGroupChatMessage } from '../../templates/group-chat-message';
import { GOOGLE_CHAT } from '../../templates/markup';
import type { GoogleChatConfig } from './googlechat.schema';

const MARKUP: ChatMarkup = { ...GOOGLE_CHAT, heading: (title) => `*${title}*`, mention: (id) => `<users/${id}>` };

/** Google Chat rejects messages over 32,000 bytes. This leaves room for the thread key. */
const LIMIT = { max: 31_000, cut: truncateJson };

/** Posts to an incoming webhook of a Google Chat space. Source: Google Chat, `spaces.messages.create`. */
export async function send(config: GoogleChatConfig, attempt: HttpAttempt): Promise<DeliveryOutcome> {
  const webhookUrl = await loadSetting(config, 'webhookUrl');
  // Without this option, Google Chat ignores the thread key.
  const url = withQuery(webhookUrl, { messageReplyOption: 'REPLY_MESSAGE_FALLBACK_TO_NEW_THREAD' });
  const { text } = attempt.render((rendering) => renderGroupChatMessage(config, rendering, MARKUP, LIMIT));
  const threadKey = getThreadKey(attempt.notification);
  const message = { text, thread: { threadKey } };
  const outcome = await sendJson(attempt, url, message, {
    retryCodes: RETRY_429,
    describeError: ({ body }) => findErrorInBody(body) ?? '',
    // Google Chat responds with the message, which may be too long to parse. A proxy's login screen isn't JSON.
    successOutcome: ({ body }) =>
      body.trimStart().startsWith('{')
        ? DELIVERED
        : retryable(`not a response from Google Chat: ${body || 'it is empty'}`),
  });
  return outcome.kind === 'delivered' ? { ...outcome, receiverData: { threadKey } } : outcome;
}

/**
 * Returns the key of the group's thread. A first notification has no `receiverData`, so it starts a new
 * thread. A retry computes the same key.
 */
function getThreadKey({ receiverData, groupKey, sequence }: Notification): string {
  return String(receiverData['threadKey'] ?? hash('sha256', JSON.stringify([groupKey, sequence])));
}
