import { omitEmpty } from '@tocsin/go/encoding/json';
import type { DeliveryOutcome } from '../../delivery';
import { sendJson } from '../../sending/http.sender';
import { loadSetting } from '../../sending/secret-file.loader';
import { type HttpAttempt, prefixChannel, rejected } from '../../sending/sender';
import {
  type ChatMessage,
  type FieldRules,
  markdownText,
  optionalFields,
  renderField,
} from '../../templates/field-rules';
import { disableMentions, MARKDOWN } from '../../templates/markup';
import type { Rendering } from '../../templates/rendering';
import type { MattermostConfig } from './mattermost.schema';

/** Posts messages to an incoming webhook of Mattermost. */
export async function send(config: MattermostConfig, attempt: HttpAttempt): Promise<DeliveryOutcome> {
  const url = await loadSetting(config, 'webhookUrl');
  if (url === '') return rejected('webhook url missing');
  const message = attempt.render((rendering) => buildMattermostMessage(config, rendering));
  return prefixChannel(message.channel, await sendJson(attempt, url, message));
}

/**
 * Length limits in characters. `text` is Mattermost's limit for a post. The other fields of an attachment share one
 * larger limit, so each is kept short.
 */
const RULES = {
  text: { max: 16_383, escape: markdownText, markup: MARKDOWN },
  other: { max: 4000, escape: markdownText },
} satisfies Record<string, FieldRules>;

const PRIORITIES: ReadonlySet<string> = new Set(['urgent', 'important', 'standard']);

/**
 * Builds the request body. If no `attachments` are configured, a single attachment is built from the top-level
 * settings. Source: Alertmanager, `mattermost`.
 */
export function buildMattermostMessage(config: MattermostConfig, rendering: Rendering): ChatMessage {
  const { text, link } = optionalFields(rendering, RULES.other);
  // A fallback message omits the configured attachments, because it has no text for them.
  const attachments = rendering.fallback === null ? config.attachments : [];
  const isSingle = attachments.length === 0;
  return {
    text: isSingle ? undefined : omitEmpty(renderField(rendering, config.text, RULES.text)),
    channel: omitEmpty(rendering.required(config.channel, 'channel')),
    username: text(config.username),
    icon_url: link(config.iconUrl),
    icon_emoji: text(config.iconEmoji, 'tone'),
    attachments: (isSingle ? [config] : attachments).map((attachment) => renderAttachment(attachment, rendering)),
    type: text(config.type),
    props:
      config.props === null || config.props.card === ''
        ? undefined
        : { card: omitEmpty(renderField(rendering, config.props.card, RULES.text, 'details')) },
    priority: renderPriority(config, rendering),
  };
}

function renderAttachment(
  attachment: MattermostConfig | MattermostConfig['attachments'][number],
  rendering: Rendering,
): object {
  const { text, link, table } = optionalFields(rendering, RULES.other);
  return {
    fallback: omitEmpty(
      renderField(rendering, attachment.fallback, { max: RULES.other.max, escape: disableMentions }, 'subject'),
    ),
    color: text(attachment.color, 'color'),
    pretext: text(attachment.pretext, 'tone'),
    text: text(attachment.text, 'body', RULES.text),
    author_name: text(attachment.authorName),
    author_link: link(attachment.authorLink),
    author_icon: link(attachment.authorIcon),
    title: text(attachment.title, 'subject'),
    title_link: link(attachment.titleLink),
    fields: omitEmpty(table(attachment.fields, RULES.text)),
    thumb_url: link(attachment.thumbUrl),
    footer: text(attachment.footer, 'details'),
    footer_icon: link(attachment.footerIcon),
    image_url: link(attachment.imageUrl),
  };
}

/** Renders the post's priority. Drops the options that Mattermost rejects for that priority level. */
function renderPriority({ priority }: MattermostConfig, rendering: Rendering): object | undefined {
  if (priority === null || priority.priority === '' || !rendering.facts.hasConfiguredTone) return undefined;
  const wanted = rendering.text(priority.priority).toLowerCase();
  const level = PRIORITIES.has(wanted) ? wanted : 'standard';
  return {
    priority: level,
    requested_ack: omitEmpty(priority.requestedAck && level !== 'standard'),
    persistent_notifications: omitEmpty(priority.persistentNotifications && level === 'urgent'),
  };
}
