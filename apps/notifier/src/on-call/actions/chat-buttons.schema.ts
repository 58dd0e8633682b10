import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import { truncateRunes } from '@tocsin/common/text';
import { sanitizeName } from '@tocsin/http/requests/requester';
import { parseJsonBody } from '@tocsin/http/server/json-body';
import * as z from 'zod';
import type { IntegrationConfig } from '../../receivers/integration-kinds';
import { slackText } from '../../receivers/templates/markup';

/** A chat service that reports button presses in notifications to Tocsin. */
export type ButtonChat = 'slack' | 'telegram';

/** The names of the chat services, for messages. */
export const CHAT_NAMES: Readonly<Record<ButtonChat, string>> = { slack: 'Slack', telegram: 'Telegram' };

/** An HTTP request that claims to come from a chat service. It has not been authenticated yet. */
export interface ChatRequest {
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly body: Buffer;
}

/** Returns a header's value, or '' if the header is missing or was sent several times. */
function getHeader({ headers }: Pick<ChatRequest, 'headers'>, name: string): string {
  const value = headers[name];
  return typeof value === 'string' ? value : '';
}

/** A press of the acknowledge or silence button in a chat message. */
export interface ButtonPress {
  /** See `signLink`. */
  readonly token: string;
  readonly user: ChatUser;
  /** Builds the reply that shows `text` to the user. */
  readonly buildReply: (text: string) => object;
  /** The URL to which the reply must be posted. Only Slack has one. */
  readonly responseUrl?: string;
}

/** The Slack or Telegram account that pressed a button. */
interface ChatUser {
  readonly id: string;
  readonly name: string;
}

/** A chat service's protocol for reporting button presses. */
export interface ButtonApi {
  /** Returns why the request fails authentication, or null if it really comes from the chat service. */
  authenticate(request: ChatRequest, secret: string, nowMs: number): string | null;
  /** Returns the payload in the body of a request, or null if it is malformed. */
  parseBody(body: Buffer): unknown;
  /** Returns the button press in a payload, or null if the payload is about something else. */
  readPress(payload: unknown): ButtonPress | null;
}

/** The part of the configuration that maps chat accounts to people. */
export interface PeopleConfig {
  readonly people: readonly string[];
  readonly receivers: readonly { readonly name: string; readonly integrations: readonly IntegrationConfig[] }[];
}

/**
 * Returns the name of the person who has this chat account as a contact method, or else a name like `Carol (Slack)`.
 * The suffix prevents impersonation, because users choose their own chat names.
 */
export function identifyChatUser(
  chat: ButtonChat,
  { id, name }: ChatUser,
  { people, receivers }: PeopleConfig,
): string {
  const isUser = ({ kind, config }: IntegrationConfig): boolean =>
    (kind === 'slack' && chat === 'slack' && config.channel === id) ||
    // A private chat has the ID of its user.
    (kind === 'telegram' && chat === 'telegram' && String(config.chatId) === id);
  const person = receivers.find((one) => people.includes(one.name) && one.integrations.some(isUser));
  return person?.name ?? `${sanitizeName(name) || id} (${CHAT_NAMES[chat]})`;
}

/** Older requests are rejected as possible replays. Source: Slack, "Verifying requests from Slack". */
const MAX_AGE_MS = 5 * 60_000;

/** Source: Slack, `block_actions`. */
const blockActions = z.object({
  type: z.literal('block_actions'),
  actions: z.tuple([z.object({ value: z.string() })]),
  user: z.object({ id: z.string(), name: z.string().optional(), username: z.string().default('') }),
  response_url: z.string(),
});

/** Slack posts a form to the request URL of the app, and signs it with the app's signing secret. */
export const slackButtons: ButtonApi = {
  authenticate(request, secret, nowMs) {
    const timestamp = getHeader(request, 'x-slack-request-timestamp');
    const expected = createHmac('sha256', secret).update(`v0:${timestamp}:`).update(request.body).digest();
    const [, signature = ''] = /^v0=([\da-f]{64})$/.exec(getHeader(request, 'x-slack-signature')) ?? [];
    if (signature === '' || !timingSafeEqual(Buffer.from(signature, 'hex'), expected)) {
      return 'its signature does not match the signing secret';
    }
    const isRecent = Math.abs(nowMs - Number(timestamp) * 1_000) <= MAX_AGE_MS;
    return isRecent ? null : 'it is more than five minutes old, or the clock of this machine is wrong';
  },

  parseBody: (body) => parsePayload(new URLSearchParams(body.toString()).get('payload') ?? ''),

  readPress(payload) {
    const parsed = blockActions.safeParse(payload);
    if (!parsed.success) return null;
    const { actions, user, response_url: responseUrl } = parsed.data;
    // Without `replace_original: false`, the text would replace the notification.
    const buildReply = (text: string) => ({
      response_type: 'ephemeral',
      replace_original: false,
      text: slackText(text),
    });
    return {
      token: actions[0].value,
      user: { id: user.id, name: user.name ?? user.username },
      buildReply,
      responseUrl,
    };
  },
};

/** The limit in characters. Source: Telegram, `answerCallbackQuery`. */
const MAX_REPLY_LENGTH = 200;

/** Source: Telegram, `Update` with a `CallbackQuery`. */
const update = z.object({
  callback_query: z.object({
    id: z.string(),
    data: z.string(),
    from: z.object({ id: z.number(), first_name: z.string(), last_name: z.string().default('') }),
  }),
});

/** Source: Telegram, the response to `getUpdates`. */
export const telegramUpdates = z.object({ result: z.array(z.looseObject({ update_id: z.number() })) });

/** Telegram posts an update to the webhook of the bot, with the secret token for which the webhook was set. */
export const telegramButtons: ButtonApi = {
  authenticate(request, secret) {
    const given = getHeader(request, 'x-telegram-bot-api-secret-token');
    const isSecret = given !== '' && timingSafeEqual(digest(given), digest(secret));
    return isSecret ? null : 'it does not contain the secret token';
  },

  parseBody: (body) => parsePayload(body.toString()),

  readPress(payload) {
    const parsed = update.safeParse(payload);
    if (!parsed.success) return null;
    const { id, data: token, from } = parsed.data.callback_query;
    // With `method`, the API call also works as the response to a webhook request.
    const buildReply = (text: string) => ({
      method: 'answerCallbackQuery',
      callback_query_id: id,
      text: truncateRunes(text, MAX_REPLY_LENGTH),
    });
    return { token, user: { id: String(from.id), name: `${from.first_name} ${from.last_name}`.trim() }, buildReply };
  },
};

function parsePayload(text: string): unknown {
  const json = parseJsonBody(text);
  return json.kind === 'value' ? json.value : null;
}

/** Hashes a secret, because `timingSafeEqual` needs inputs of equal length. */
function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
