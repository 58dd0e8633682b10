import { omitEmpty } from '@tocsin/go/encoding/json';
import { joinUrl } from '@tocsin/go/net/url';
import { quote } from '@tocsin/go/text/quote';
import type { HttpResponse } from '@tocsin/http/client/http-result';
import type { DeliveryOutcome } from '../../notifications/delivery-outcome';
import { parseJsonObject, refusalIn } from '../sending/http-outcome';
import { sendJson } from '../sending/http.sender';
import { readSetting } from '../sending/secret-file.loader';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { withTrailingSlash } from '../settings/url.schema';
import { type FieldRules, LINK, markdownText, renderField } from '../templates/field-rules';
import type { FallbackPart, Rendering } from '../templates/rendering';
import type { RocketchatConfig } from './rocketchat.schema';

/** Responses contain the message. */
const MAX_RESPONSE_BYTES = 1024 * 1024;

/** Posts messages with the API of Rocket.Chat. */
export class RocketchatSender implements Sender<HttpAttempt> {
  constructor(private readonly config: RocketchatConfig) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const { config } = this;
    const token = await readSetting(config.token, config.tokenFile, 'token_file');
    if (!token.ok) return token.outcome;
    const tokenId = await readSetting(config.tokenId, config.tokenIdFile, 'token_id_file');
    if (!tokenId.ok) return tokenId.outcome;
    const rendered = attempt.render((rendering) => rocketchatMessage(config, rendering));
    if (!rendered.ok) return rejected(rendered.error);
    const url = joinUrl(withTrailingSlash(config.apiUrl), 'api/v1/chat.postMessage');
    const outcome = await sendJson(attempt, url, rendered.message, {
      headers: { 'x-auth-token': token.text, 'x-user-id': tokenId.text },
      secrets: [token.text, tokenId.text],
      maxBodyBytes: MAX_RESPONSE_BYTES,
      successOutcome: rocketchatResponseOutcome,
    });
    if (outcome.kind === 'delivered') return outcome;
    return { ...outcome, message: `channel ${quote(rendered.message.channel ?? '')}: ${outcome.message}` };
  }
}

/** The title is as long as in Alertmanager. Rocket.Chat limits only the whole request. */
const RULES = {
  title: { max: 1024, escape: markdownText },
  text: { max: 40_000, escape: markdownText },
  other: { max: 4000 },
} satisfies Record<string, FieldRules>;

/** Members are in the same order as in Alertmanager. */
export interface RocketchatMessage {
  readonly channel: string | undefined;
  readonly [member: string]: unknown;
}

/** The request body. Source: Alertmanager, `rocketchat`. */
export function rocketchatMessage(config: RocketchatConfig, rendering: Rendering): RocketchatMessage {
  const text = (source: string, part?: FallbackPart): string | undefined =>
    omitEmpty(renderField(rendering, source, RULES.other, part));
  const link = (source: string): string | undefined => omitEmpty(renderField(rendering, source, LINK));
  return {
    channel: omitEmpty(rendering.required(config.channel, 'channel')),
    text:
      config.messageText === ''
        ? undefined
        : omitEmpty(renderField(rendering, config.messageText, RULES.text, 'subject')),
    emoji: text(config.emoji, 'tone'),
    avatar: link(config.iconUrl),
    attachments: [attachment(config, rendering)],
  };
}

function attachment(config: RocketchatConfig, rendering: Rendering): object {
  const text = (source: string, part?: FallbackPart): string | undefined =>
    omitEmpty(renderField(rendering, source, RULES.other, part));
  const link = (source: string): string | undefined => omitEmpty(renderField(rendering, source, LINK));
  // In a fallback message they could be invalid.
  const fields = rendering.fallback === null ? config.fields : [];
  const actions = rendering.fallback === null ? config.actions : [];
  return {
    title: omitEmpty(renderField(rendering, config.title, RULES.title, 'subject')),
    title_link: link(config.titleLink),
    text: omitEmpty(renderField(rendering, config.text, RULES.text, 'body')),
    image_url: link(config.imageUrl),
    thumb_url: link(config.thumbUrl),
    color: text(config.color, 'color'),
    fields: omitEmpty(
      fields.map(({ title, value, short }) => ({
        short: short ?? config.shortFields,
        title: text(title),
        value: omitEmpty(renderField(rendering, value, RULES.text)),
      })),
    ),
    // Alertmanager does not send the other settings of actions.
    actions: omitEmpty(
      actions.map((action) => ({
        type: 'button',
        text: text(action.text),
        url: link(action.url),
        is_webview: false,
        msg: text(action.msg),
        msg_in_chat_window: false,
      })),
    ),
  };
}

/** The outcome of a response with status 2xx. It may come from a proxy, such as a login page. */
export function rocketchatResponseOutcome({ body, truncated }: HttpResponse): DeliveryOutcome {
  // Only the response to an accepted message can be this long: it contains the message.
  if (truncated || parseJsonObject(body)?.['success'] === true) return { kind: 'delivered' };
  const error = refusalIn(body);
  if (error !== null)
    return { kind: 'rejected', reason: 'clientError', message: `error response from Rocketchat: ${error}` };
  return { kind: 'retryable', reason: 'other', message: 'the response does not contain "success": true' };
}
