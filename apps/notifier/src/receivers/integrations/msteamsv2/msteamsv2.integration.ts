import type { DeliveryOutcome } from '../../delivery';
import { sendJson } from '../../sending/http.sender';
import { loadSetting } from '../../sending/secret-file.loader';
import type { HttpAttempt } from '../../sending/sender';
import { renderField, TEAMS_RULES } from '../../templates/field-rules';
import type { Rendering } from '../../templates/rendering';
import type { Msteamsv2Config } from './msteamsv2.schema';

/** Posts messages to a workflow of Microsoft Teams. */
export async function send(config: Msteamsv2Config, attempt: HttpAttempt): Promise<DeliveryOutcome> {
  const url = await loadSetting(config, 'webhookUrl');
  const message = attempt.render((rendering) => buildMsteamsv2Message(config, rendering));
  return sendJson(attempt, url, message);
}

const COLORS = { red: 'Attention', amber: 'Warning', blue: 'Accent', green: 'Good', gray: 'Default' };

/** Builds the request body, an adaptive card. Source: Alertmanager, `msteamsv2`. */
export function buildMsteamsv2Message({ title, text }: Msteamsv2Config, rendering: Rendering): object {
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
        color: COLORS[rendering.color(title, text)],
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
