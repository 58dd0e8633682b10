import { omitEmpty } from '@tocsin/go/encoding/json';
import { joinUrl } from '@tocsin/go/net/url';
import type { HttpResponse } from '@tocsin/http/client/http-result';
import type { DeliveryOutcome } from '../../delivery';
import { isConfirmedBy, LONG_RESPONSE_BYTES, findErrorInBody } from '../../sending/http-outcome';
import { sendJson } from '../../sending/http.sender';
import { loadSetting } from '../../sending/secret-file.loader';
import { DELIVERED, type HttpAttempt, prefixChannel, retryable } from '../../sending/sender';
import { withTrailingSlash } from '../../settings/url.schema';
import { type ChatMessage, type FieldRules, markdownText, optionalFields } from '../../templates/field-rules';
import { MARKDOWN } from '../../templates/markup';
import type { Rendering } from '../../templates/rendering';
import { COLORS } from '../../templates/message-parts';
import { DEFAULT_COLOR, type RocketchatConfig } from './rocketchat.schema';

/** Posts messages with the API of Rocket.Chat. */
export async function send(config: RocketchatConfig, attempt: HttpAttempt): Promise<DeliveryOutcome> {
  const token = await loadSetting(config, 'token');
  const tokenId = await loadSetting(config, 'tokenId');
  const message = attempt.render((rendering) => buildRocketchatMessage(config, rendering));
  const url = joinUrl(withTrailingSlash(config.apiUrl), 'api/v1/chat.postMessage');
  const outcome = await sendJson(attempt, url, message, {
    headers: { 'x-auth-token': token, 'x-user-id': tokenId },
    secrets: [token, tokenId],
    maxBodyBytes: LONG_RESPONSE_BYTES,
    successOutcome: rocketchatResponseOutcome,
  });
  return prefixChannel(message.channel, outcome);
}

/**
 * Length limits of message fields. The title limit is Alertmanager's; Rocket.Chat itself limits only the size of the
 * whole request.
 */
const RULES = {
  title: { max: 1024, escape: markdownText },
  text: { max: 40_000, escape: markdownText, markup: MARKDOWN },
  other: { max: 4000 },
} satisfies Record<string, FieldRules>;

/** Builds the request body. Source: Alertmanager, `rocketchat`. */
export function buildRocketchatMessage(config: RocketchatConfig, rendering: Rendering): ChatMessage {
  const { text, link } = optionalFields(rendering, RULES.other);
  return {
    channel: omitEmpty(rendering.required(config.channel, 'channel')),
    text: config.messageText === '' ? undefined : text(config.messageText, 'subject', RULES.text),
    emoji: text(config.emoji, 'tone'),
    avatar: link(config.iconUrl),
    attachments: [attachment(config, rendering)],
  };
}

const CSS_COLORS = { ...COLORS, red: 'red', amber: 'orange', green: 'green' };

function attachment(config: RocketchatConfig, rendering: Rendering): object {
  const { text, link, table } = optionalFields(rendering, RULES.other);
  // A fallback message omits the configured actions, because a failed template could make them invalid.
  const actions = rendering.fallback === null ? config.actions : [];
  const hasMessageColor =
    config.color === DEFAULT_COLOR && (rendering.getsMessage(config.title) || rendering.getsMessage(config.text));
  return {
    title: text(config.title, 'subject', RULES.title),
    title_link: link(config.titleLink),
    text: text(config.text, 'body', RULES.text),
    image_url: link(config.imageUrl),
    thumb_url: link(config.thumbUrl),
    color: hasMessageColor ? CSS_COLORS[rendering.color(config.title, config.text)] : text(config.color, 'color'),
    fields: omitEmpty(
      table(config.fields, RULES.text, config.shortFields).map(({ short, ...rest }) => ({ short, ...rest })),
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

/** Classifies a 2xx response by its body, because it may be a proxy's login screen instead of a confirmation. */
function rocketchatResponseOutcome(response: HttpResponse): DeliveryOutcome {
  if (isConfirmedBy('success', response)) return DELIVERED;
  const error = findErrorInBody(response.body);
  if (error !== null)
    return { kind: 'rejected', reason: 'clientError', message: `error response from Rocketchat: ${error}` };
  return retryable('the response does not contain "success": true');
}
