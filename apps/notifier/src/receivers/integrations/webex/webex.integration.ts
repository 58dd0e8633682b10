import { omitEmpty } from '@tocsin/go/encoding/json';
import type { DeliveryOutcome } from '../../delivery';
import { RETRY_429 } from '../../sending/http-outcome';
import { sendJson } from '../../sending/http.sender';
import type { HttpAttempt } from '../../sending/sender';
import { buildSubject } from '../../templates/fallback-message';
import {
  type FieldRules,
  layOutWithTitle,
  markdownText,
  plainField,
  renderField,
  truncateBytes,
} from '../../templates/field-rules';
import { STRICT_MARKDOWN } from '../../templates/markup';
import type { Rendering } from '../../templates/rendering';
import type { WebexConfig } from './webex.schema';

/** Posts messages to a room of Webex. `http_config` contains the token. */
export async function send(config: WebexConfig, attempt: HttpAttempt): Promise<DeliveryOutcome> {
  const message = attempt.render((rendering) => buildWebexMessage(config, rendering));
  return sendJson(attempt, config.apiUrl, message, { retryCodes: RETRY_429 });
}

/** Webex's message limit in bytes, as in Alertmanager. */
const MARKDOWN: FieldRules = { max: 7439, cut: truncateBytes, escape: markdownText, markup: STRICT_MARKDOWN };

/** Builds the request body. Source: Alertmanager, `webex`. */
export function buildWebexMessage({ message, roomId }: WebexConfig, rendering: Rendering): object {
  const markdown = layOutWithTitle(rendering, message, MARKDOWN) ?? renderField(rendering, message, MARKDOWN, 'body');
  return {
    // Webex rejects empty messages.
    markdown: markdown.trim() === '' ? plainField(buildSubject(rendering.facts), MARKDOWN) : markdown,
    roomId: omitEmpty(rendering.required(roomId, 'room_id')),
  };
}
