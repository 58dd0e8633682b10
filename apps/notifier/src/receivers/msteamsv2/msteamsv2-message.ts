import { type Rendering } from '../templates/rendering';
import { TEAMS_RULES } from '../msteams/msteams-message';
import { renderField } from '../templates/field-rules';
import { type Msteamsv2Config } from './msteamsv2.schema';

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
