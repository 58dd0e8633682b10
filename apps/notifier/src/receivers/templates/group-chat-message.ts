import { joinNonEmpty, oneLine } from '@tocsin/common/text';
import { encodeJson } from '@tocsin/go/encoding/json';
import type { TextSetting } from './default-text';
import { buildSubject } from './fallback-message';
import { type FieldRules, truncateJson } from './field-rules';
import { buildGroupLinks, httpUrl, MAX_LINK_LENGTH, truncateLink } from './links';
import { disableTags, type Markup } from './markup';
import type { NotificationFacts } from './notification-facts';
import type { Rendering } from './rendering';

/** How a chat service writes the parts of a message. */
export interface ChatMarkup extends Markup {
  /** Absent if the service shows the title outside the text. */
  readonly heading?: (title: string) => string;
  readonly mention: (userId: string) => string;
}

/** A message for DingTalk, Feishu, WeCom, or Google Chat. */
interface GroupChatMessage {
  /** One line of plain text, which is never empty. */
  readonly title: string;
  /** The heading, the mentions, and the body. */
  readonly text: string;
  /** The user IDs that `text` mentions. Empty unless the notification should get someone's attention. */
  readonly mentions: readonly string[];
}

const MAX_TITLE_BYTES = 256;

/** A bot that requires a keyword drops messages without it, and the documentation promises `Tocsin` in each. */
const SIGNATURE = 'Sent by Tocsin';

/** These stand in for the color of a message in services that have none. */
const COLOR_EMOJIS = { red: '🔴', amber: '🟠', blue: '🔵', green: '🟢', gray: '⚪' };

/** Renders a message in a service's markup. The text is at most `max` bytes long. */
export function renderGroupChatMessage(
  config: { readonly title: TextSetting; readonly message: TextSetting; readonly mentions: readonly string[] },
  rendering: Rendering,
  markup: ChatMarkup,
  { max, cut }: Required<Pick<FieldRules, 'max' | 'cut'>>,
): GroupChatMessage {
  const { facts } = rendering;
  const fullTitle = oneLine(rendering.text(config.title, 'subject')) || oneLine(buildSubject(facts));
  const title = truncateJson(fullTitle, MAX_TITLE_BYTES);
  const needsAttention = facts.status === 'firing' && facts.hasConfiguredTone && !facts.isQuiet;
  const mentions = needsAttention ? config.mentions : [];
  const safeTitle = rendering.getsMessage(config.title) ? markup.escape(title) : disableTags(title);
  const heading = markup.heading?.(`${COLOR_EMOJIS[rendering.color(config.title, config.message)]} ${safeTitle}`) ?? '';
  const mentionLine = mentions.map(markup.mention).join(' ');
  // Tocsin's message has its own links, and always fits. Any other body comes last, so that only it is truncated.
  const assemble = (body: string): string => {
    const paragraphs = rendering.getsMessage(config.message)
      ? [heading, body, joinNonEmpty([mentionLine, SIGNATURE], ' · ')]
      : [heading, mentionLine, formatLinks(facts, markup), body];
    return joinNonEmpty(paragraphs, '\n\n');
  };
  const room = max - Buffer.byteLength(encodeJson(assemble('.')));
  const body = rendering.choose(config.message, 'body', { markup, max: room, cut });
  const text = assemble((body.origin === 'built-in' ? disableTags(body.text) : body.text).trim());
  return { title, text: cut(text, max), mentions };
}

function formatLinks(facts: NotificationFacts, { link }: ChatMarkup): string {
  const open = link('Open in Tocsin', httpUrl(truncateLink(buildGroupLinks(facts).group, MAX_LINK_LENGTH)));
  const { links } = facts.notification;
  return links === undefined ? open : `${link('Acknowledge', links.acknowledge)} · ${open}`;
}
