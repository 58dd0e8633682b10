import type { HttpResponse } from '@tocsin/http/client/http-result';
import type { DeliveryOutcome } from '../../delivery';
import { toDeliveryOutcome, RETRY_429 } from '../../sending/http-outcome';
import { sendJson } from '../../sending/http.sender';
import { loadSetting } from '../../sending/secret-file.loader';
import { DELIVERED, type HttpAttempt } from '../../sending/sender';
import { renderField, TEAMS_RULES } from '../../templates/field-rules';
import type { Rendering } from '../../templates/rendering';
import type { MsteamsConfig } from './msteams.schema';

/** Posts messages to a connector of Microsoft Teams. */
export async function send(config: MsteamsConfig, attempt: HttpAttempt): Promise<DeliveryOutcome> {
  const url = await loadSetting(config, 'webhookUrl');
  const message = attempt.render((rendering) => buildMsteamsMessage(config, rendering));
  return sendJson(attempt, url, message, {
    successOutcome: (response) => msteamsResponseOutcome(response, attempt.nowMs()),
  });
}

const COLORS = { red: '8C1A1A', amber: 'DAA038', blue: '439FE0', green: '2DC72D', gray: '808080' };

/** Builds the request body, a message card. Source: Alertmanager, `msteams`. */
export function buildMsteamsMessage({ title, summary, text }: MsteamsConfig, rendering: Rendering): object {
  return {
    '@context': 'http://schema.org/extensions',
    type: 'MessageCard',
    title: renderField(rendering, title, TEAMS_RULES.title, 'subject'),
    summary: renderField(rendering, summary, TEAMS_RULES.title, 'subject'),
    text: renderField(rendering, text, TEAMS_RULES.text, 'body'),
    themeColor: COLORS[rendering.color(title, text)],
  };
}

/**
 * Classifies a 2xx response, because connectors report errors from Teams only in the body. Source: Microsoft, rate
 * limiting for connectors.
 */
function msteamsResponseOutcome(response: HttpResponse, nowMs: number): DeliveryOutcome {
  const [, status] = /Microsoft Teams endpoint returned HTTP error (\d{3})/.exec(response.body) ?? [];
  if (status === undefined) return DELIVERED;
  return toDeliveryOutcome({ ...response, status: Number(status) }, nowMs, RETRY_429);
}
