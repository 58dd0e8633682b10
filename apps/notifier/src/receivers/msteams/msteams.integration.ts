import type { HttpResponse } from '@tocsin/http/client/http-result';
import type { DeliveryOutcome } from '../../notifications/delivery-outcome';
import { httpOutcome, RETRY_429 } from '../sending/http-outcome';
import { sendJson } from '../sending/http.sender';
import { readSetting } from '../sending/secret-file.loader';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { type FieldRules, renderField, teamsText, truncateJson } from '../templates/field-rules';
import type { Rendering } from '../templates/rendering';
import type { MsteamsConfig } from './msteams.schema';

/** Posts messages to a connector of Microsoft Teams. */
export class MsteamsSender implements Sender<HttpAttempt> {
  constructor(private readonly config: MsteamsConfig) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const { webhookUrl, webhookUrlFile } = this.config;
    const url = await readSetting(webhookUrl, webhookUrlFile, 'webhook_url_file');
    if (!url.ok) return url.outcome;
    const rendered = attempt.render((rendering) => msteamsMessage(this.config, rendering));
    if (!rendered.ok) return rejected(rendered.error);
    return sendJson(attempt, url.text, rendered.message, {
      successOutcome: (response) => msteamsResponseOutcome(response, attempt.nowMs()),
    });
  }
}

const RED = '8C1A1A';
const GREEN = '2DC72D';
const GREY = '808080';

/** Bytes in JSON. Teams rejects messages of more than 28 KB; Alertmanager does not truncate them. */
export const TEAMS_RULES = {
  title: { max: 1024, cut: truncateJson, escape: teamsText },
  text: { max: 24 * 1024, cut: truncateJson, escape: teamsText },
} satisfies Record<string, FieldRules>;

/** The request body. Source: Alertmanager, `msteams`. */
export function msteamsMessage({ title, summary, text }: MsteamsConfig, rendering: Rendering): object {
  const { facts } = rendering;
  return {
    '@context': 'http://schema.org/extensions',
    type: 'MessageCard',
    title: renderField(rendering, title, TEAMS_RULES.title, 'subject'),
    summary: renderField(rendering, summary, TEAMS_RULES.title, 'subject'),
    text: renderField(rendering, text, TEAMS_RULES.text, 'body'),
    themeColor: facts.status === 'firing' ? RED : facts.state === 'resolved' ? GREEN : GREY,
  };
}

/** The outcome of a response with status 2xx: connectors report errors of Teams only in the body.
 *  Source: Microsoft, rate limiting for connectors. */
export function msteamsResponseOutcome(response: HttpResponse, nowMs: number): DeliveryOutcome {
  const [, status] = /Microsoft Teams endpoint returned HTTP error (\d{3})/.exec(response.body) ?? [];
  if (status === undefined) return { kind: 'delivered' };
  return httpOutcome({ ...response, status: Number(status) }, nowMs, RETRY_429);
}
