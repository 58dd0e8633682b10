import { omitEmpty } from '@tocsin/go/encoding/json';
import { quote } from '@tocsin/go/text/quote';
import type { DeliveryOutcome } from '../../notifications/delivery-outcome';
import { sendJson } from '../sending/http.sender';
import { readSetting } from '../sending/secret-file.loader';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { type FieldRules, LINK, markdownText, renderField } from '../templates/field-rules';
import type { FallbackPart, Rendering } from '../templates/rendering';
import type { MattermostConfig } from './mattermost.schema';

/** Posts messages to an incoming webhook of Mattermost. */
export class MattermostSender implements Sender<HttpAttempt> {
  constructor(private readonly config: MattermostConfig) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const { webhookUrl, webhookUrlFile } = this.config;
    const url = await readSetting(webhookUrl, webhookUrlFile, 'webhook_url_file');
    if (!url.ok) return url.outcome;
    if (url.text === '') return rejected('webhook url missing');
    const rendered = attempt.render((rendering) => mattermostMessage(this.config, rendering));
    if (!rendered.ok) return rejected(rendered.error);
    const outcome = await sendJson(attempt, url.text, rendered.message);
    if (outcome.kind === 'delivered') return outcome;
    return { ...outcome, message: `channel ${quote(rendered.message.channel ?? '')}: ${outcome.message}` };
  }
}

/** Source: limits of Mattermost for posts. The parts of attachments share a larger one. */
const RULES = {
  text: { max: 16_383, escape: markdownText },
  other: { max: 4000, escape: markdownText },
} satisfies Record<string, FieldRules>;

const PRIORITIES: ReadonlySet<string> = new Set(['urgent', 'important', 'standard']);

/** Members are in the same order as in Alertmanager. */
export interface MattermostMessage {
  readonly channel: string | undefined;
  readonly [member: string]: unknown;
}

/** The request body. Without attachments the settings of the integration make one. Source: Alertmanager, `mattermost`. */
export function mattermostMessage(config: MattermostConfig, rendering: Rendering): MattermostMessage {
  const text = (source: string, part?: FallbackPart): string | undefined =>
    omitEmpty(renderField(rendering, source, RULES.other, part));
  const link = (source: string): string | undefined => omitEmpty(renderField(rendering, source, LINK));
  // A fallback message has no texts for them.
  const attachments = rendering.fallback === null ? config.attachments : [];
  const isSingle = attachments.length === 0;
  return {
    text: isSingle ? undefined : omitEmpty(renderField(rendering, config.text, RULES.text)),
    channel: omitEmpty(channelOf(config, rendering)),
    username: text(config.username),
    icon_url: link(config.iconUrl),
    icon_emoji: text(config.iconEmoji, 'tone'),
    attachments: (isSingle ? [config] : attachments).map((attachment) => attachmentOf(attachment, rendering)),
    type: text(config.type),
    props:
      config.props === null || config.props.card === ''
        ? undefined
        : { card: omitEmpty(renderField(rendering, config.props.card, RULES.text)) },
    priority: priorityOf(config, rendering),
  };
}

/** A template error is ignored in fallback messages: the webhook has a default channel. */
function channelOf({ channel }: MattermostConfig, rendering: Rendering): string {
  return rendering.facts.notification.useFallback ? rendering.required(channel, 'channel') : rendering.text(channel);
}

function attachmentOf(attachment: MattermostConfig['attachments'][number], rendering: Rendering): object {
  const text = (source: string, part?: FallbackPart): string | undefined =>
    omitEmpty(renderField(rendering, source, RULES.other, part));
  const link = (source: string): string | undefined => omitEmpty(renderField(rendering, source, LINK));
  const fields = rendering.fallback === null ? attachment.fields : [];
  return {
    fallback: omitEmpty(renderField(rendering, attachment.fallback, { max: RULES.other.max }, 'subject')),
    color: text(attachment.color, 'color'),
    pretext: text(attachment.pretext, 'tone'),
    text: omitEmpty(renderField(rendering, attachment.text, RULES.text, 'body')),
    author_name: text(attachment.authorName),
    author_link: link(attachment.authorLink),
    author_icon: link(attachment.authorIcon),
    title: omitEmpty(renderField(rendering, attachment.title, RULES.other, 'subject')),
    title_link: link(attachment.titleLink),
    fields: omitEmpty(
      fields.map(({ title, value, short }) => ({
        title: text(title),
        value: omitEmpty(renderField(rendering, value, RULES.text)),
        short: short ?? undefined,
      })),
    ),
    thumb_url: link(attachment.thumbUrl),
    footer: text(attachment.footer),
    footer_icon: link(attachment.footerIcon),
    image_url: link(attachment.imageUrl),
  };
}

/** Mattermost rejects other combinations. */
function priorityOf({ priority }: MattermostConfig, rendering: Rendering): object | undefined {
  if (priority === null || priority.priority === '') return undefined;
  const wanted = rendering.text(priority.priority, 'tone').toLowerCase();
  const level = PRIORITIES.has(wanted) ? wanted : 'standard';
  return {
    priority: level,
    requested_ack: omitEmpty(priority.requestedAck && level !== 'standard'),
    persistent_notifications: omitEmpty(priority.persistentNotifications && level === 'urgent'),
  };
}
