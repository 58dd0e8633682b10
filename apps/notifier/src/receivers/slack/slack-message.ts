import { omitEmpty } from '@tocsin/go/encoding/json';
import type { Notification } from '../../notifications/integration';
import { type FieldRules, LINK, renderField, slackText } from '../templates/field-rules';
import type { FallbackPart, Rendering } from '../templates/rendering';
import type { SlackConfig } from './slack.schema';

/** Source: Slack, `chat.postMessage` and attachments. The title is as long as in Alertmanager. */
const RULES = {
  title: { max: 1024, escape: slackText },
  text: { max: 40_000, escape: slackText },
  /** Names and other short texts. */
  other: { max: 4000, escape: slackText },
  callbackId: { max: 255 },
  footer: { max: 300 },
  button: { max: 75 },
} satisfies Record<string, FieldRules>;
const MAX_ACTIONS = 5;

/** Somebody works on all alerts. */
const BLUE = '#439fe0';

/** The default of `mrkdwn_in`: members with markup. */
const DEFAULT_MRKDWN_IN: readonly string[] = ['fallback', 'pretext', 'text'];

/** Identifies a message, with the names of Slack. */
export interface PostedMessage {
  readonly ts: string;
  readonly channel: string;
}

/** How a notification refers to the message that was posted before. */
export interface PreviousMessage {
  readonly action: 'update' | 'reply';
  readonly posted: PostedMessage;
}

/** What to do with the first message of the group, in this order. Empty: a new message is posted. */
export function previousMessages(
  { updateMessage, postUpdatesToThread }: SlackConfig,
  { receiverData: { threadTs, channelId } }: Notification,
): readonly PreviousMessage[] {
  if (typeof threadTs !== 'string' || typeof channelId !== 'string' || threadTs === '' || channelId === '') return [];
  const posted = { ts: threadTs, channel: channelId };
  return [
    ...(updateMessage ? [{ action: 'update', posted } as const] : []),
    ...(postUpdatesToThread ? [{ action: 'reply', posted } as const] : []),
  ];
}

/** Members are in the same order as in Alertmanager. */
export interface SlackMessage {
  /** Undefined: the default channel of the webhook. */
  readonly channel: string | undefined;
  readonly [member: string]: unknown;
}

/** The request body. Source: Alertmanager, `slack`. */
export function slackMessage(
  config: SlackConfig,
  rendering: Rendering,
  previous: PreviousMessage | null,
): SlackMessage {
  const text = (source: string, part?: FallbackPart): string | undefined =>
    omitEmpty(renderField(rendering, source, RULES.other, part));
  const link = (source: string): string | undefined => omitEmpty(renderField(rendering, source, LINK));
  return {
    channel: previous?.posted.channel ?? omitEmpty(channelOf(config, rendering)),
    ...(previous && { [previous.action === 'update' ? 'ts' : 'thread_ts']: previous.posted.ts }),
    username: text(config.username),
    icon_emoji: text(config.iconEmoji, 'tone'),
    icon_url: link(config.iconUrl),
    // In a fallback message, `@channel` is only a text.
    link_names: omitEmpty(config.linkNames && rendering.fallback === null),
    text:
      config.messageText === ''
        ? undefined
        : omitEmpty(renderField(rendering, config.messageText, RULES.text, 'subject')),
    attachments: [attachment(config, rendering)],
  };
}

/** A template error is ignored in fallback messages: an incoming webhook has a default channel. */
function channelOf({ channel }: SlackConfig, rendering: Rendering): string {
  return rendering.facts.notification.useFallback ? rendering.required(channel, 'channel') : rendering.text(channel);
}

function attachment(config: SlackConfig, rendering: Rendering): object {
  const text = (source: string, part?: FallbackPart): string | undefined =>
    omitEmpty(renderField(rendering, source, RULES.other, part));
  const link = (source: string): string | undefined => omitEmpty(renderField(rendering, source, LINK));
  // In a fallback message they could be invalid.
  const fields = rendering.fallback === null ? config.fields : [];
  const buttons = buttonsOf(rendering.facts.notification);
  const actions = rendering.fallback === null ? config.actions.slice(0, MAX_ACTIONS - buttons.length) : [];
  const { acknowledgement, loudness } = rendering.facts.notification;
  // It must not look like an alarm, nor wake a channel again.
  const isAcknowledgement = loudness !== undefined && acknowledgement !== undefined;
  const callbackId = renderField(rendering, config.callbackId, RULES.callbackId);
  return {
    title: omitEmpty(renderField(rendering, config.title, RULES.title, 'subject')),
    title_link: link(config.titleLink),
    pretext: isAcknowledgement ? undefined : text(config.pretext, 'tone'),
    text: renderField(rendering, config.text, RULES.text, 'body'),
    fallback: renderField(rendering, config.fallback, RULES.other, 'subject'),
    // Slack requires one for buttons.
    callback_id: callbackId === '' && buttons.length > 0 ? 'tocsin' : callbackId,
    fields: omitEmpty(
      fields.map(({ title, value, short }) => ({
        title: text(title),
        value: omitEmpty(renderField(rendering, value, RULES.text)),
        short: short ?? config.shortFields,
      })),
    ),
    actions: omitEmpty([
      ...buttons,
      ...actions.map((action) => ({
        type: text(action.type),
        text: omitEmpty(renderField(rendering, action.text, RULES.button)),
        url: link(action.url),
        style: text(action.style),
        name: text(action.name),
        value: text(action.value),
        confirm: action.confirm ? confirmation(action.confirm, rendering) : undefined,
      })),
    ]),
    image_url: link(config.imageUrl),
    thumb_url: link(config.thumbUrl),
    footer: renderField(rendering, config.footer, RULES.footer),
    color: isAcknowledgement && acknowledgement.unacknowledged === undefined ? BLUE : text(config.color, 'color'),
    mrkdwn_in: mrkdwnIn(config, rendering),
  };
}

function buttonsOf({ buttons }: Notification): readonly object[] {
  if (buttons === undefined) return [];
  return [
    { type: 'button', text: 'Acknowledge', style: 'primary', name: 'acknowledge', value: buttons.acknowledge },
    { type: 'button', text: 'Silence 1 h', name: 'silence', value: buttons.silence },
  ];
}

function mrkdwnIn({ mrkdwnIn }: SlackConfig, { fallback }: Rendering): readonly string[] {
  if (fallback !== null) return [];
  return mrkdwnIn.length > 0 ? mrkdwnIn : DEFAULT_MRKDWN_IN;
}

type Confirm = NonNullable<SlackConfig['actions'][number]['confirm']>;

function confirmation(confirm: Confirm, rendering: Rendering): object {
  return {
    text: omitEmpty(rendering.text(confirm.text)),
    title: omitEmpty(rendering.text(confirm.title)),
    ok_text: omitEmpty(rendering.text(confirm.okText)),
    dismiss_text: omitEmpty(rendering.text(confirm.dismissText)),
  };
}
