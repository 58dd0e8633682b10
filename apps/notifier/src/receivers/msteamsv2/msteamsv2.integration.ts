import type { DeliveryOutcome } from '../../notifications/delivery-outcome';
import { TEAMS_RULES } from '../msteams/msteams.integration';
import { sendJson } from '../sending/http.sender';
import { readSetting } from '../sending/secret-file.loader';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { renderField } from '../templates/field-rules';
import type { Rendering } from '../templates/rendering';
import type { Msteamsv2Config } from './msteamsv2.schema';

/** Posts messages to a workflow of Microsoft Teams. */
export class Msteamsv2Sender implements Sender<HttpAttempt> {
  constructor(private readonly config: Msteamsv2Config) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const { webhookUrl, webhookUrlFile } = this.config;
    const url = await readSetting(webhookUrl, webhookUrlFile, 'webhook_url_file');
    if (!url.ok) return url.outcome;
    const rendered = attempt.render((rendering) => msteamsv2Message(this.config, rendering));
    return rendered.ok ? sendJson(attempt, url.text, rendered.message) : rejected(rendered.error);
  }
}

/** The request body: an adaptive card. Source: Alertmanager, `msteamsv2`. */
export function msteamsv2Message({ title, text }: Msteamsv2Config, rendering: Rendering): object {
  const { facts } = rendering;
  const content = {
    $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
    type: 'AdaptiveCard',
    version: '1.2',
    body: [
      {
        type: 'TextBlock',
        text: renderField(rendering, title, TEAMS_RULES.title, 'subject'),
        weight: 'Bolder',
        size: 'Medium',
        wrap: true,
        style: 'heading',
        color: facts.status === 'firing' ? 'Attention' : facts.state === 'resolved' ? 'Good' : 'Default',
      },
      {
        type: 'TextBlock',
        text: renderField(rendering, text, TEAMS_RULES.text, 'body'),
        wrap: true,
      },
    ],
    msteams: { width: 'full' },
  };
  return {
    type: 'message',
    attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', contentUrl: null, content }],
  };
}
