import { type FallbackPart, type Rendering } from '../templates/rendering';
import { omitEmpty } from '@tocsin/go/encoding/json';
import { type FieldRules, LINK, markdownText, renderField } from '../templates/field-rules';
import { type RocketchatConfig } from './rocketchat.schema';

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
