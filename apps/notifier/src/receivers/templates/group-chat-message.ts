import { oneLine } from '@tocsin/common/text';
import { buildSubject } from './fallback-message';
import { truncateJson, truncateLink } from './field-rules';
import { buildGroupLinks, httpUrl } from './links';
import type { NotificationFacts } from './notification-facts';
import type { Rendering } from './rendering';

/** How a chat service writes the parts of a message. */
export interface ChatMarkup {
  /** Absent if the service shows the title outside the text. */
  readonly heading?: (title: string) => string;
  readonly link: (label: string, url: string) => string;
  readonly mention: (userId: string) => string;
}

/** A message for DingTalk, Feishu, WeCom, or Google Chat. */
interface GroupChatMessage {
  /** One line of plain text, which is never empty. */
  readonly title: string;
  /** The heading, mentions, links, and alerts. The alerts come last, so that truncating the text cuts only them. */
  readonly text: string;
  /** The user IDs that `text` mentions. Empty unless the notification should get someone's attention. */
  readonly mentions: readonly string[];
}

const MAX_TITLE_BYTES = 256;
const MAX_LINK_LENGTH = 800;

/** These stand in for the color of a message in services that have none. */
const COLOR_EMOJIS = { red: '🔴', blue: '🔵', green: '🟢', grey: '⚪' };

/** Renders a message in a service's markup. The caller truncates the text to the service's limit. */
export function renderGroupChatMessage(
  config: { readonly title: string; readonly message: string; readonly mentions: readonly string[] },
  rendering: Rendering,
  markup: ChatMarkup,
): GroupChatMessage {
  const { facts } = rendering;
  const fullTitle = oneLine(rendering.text(config.title, 'subject')) || oneLine(buildSubject(facts));
  const title = truncateJson(fullTitle, MAX_TITLE_BYTES);
  const body = rendering.text(config.message, 'body').trim();
  const needsAttention = facts.status === 'firing' && facts.hasConfiguredTone && !facts.isQuiet;
  const mentions = needsAttention ? config.mentions : [];
  const paragraphs = [
    markup.heading?.(`${COLOR_EMOJIS[facts.color]} ${disableTags(title)}`),
    mentions.map(markup.mention).join(' '),
    formatLinks(facts, markup),
    rendering.fallback === null ? body : disableTags(body),
  ];
  return { title, text: paragraphs.filter(Boolean).join('\n\n'), mentions };
}

/** Formats a link in Markdown. */
export function formatMarkdownLink(label: string, url: string): string {
  return `[${label}](${url})`;
}

function formatLinks(facts: NotificationFacts, { link }: ChatMarkup): string {
  const open = link('Open in Tocsin', httpUrl(truncateLink(buildGroupLinks(facts).group, MAX_LINK_LENGTH)));
  const { links } = facts.notification;
  return links === undefined ? open : `${link('Acknowledge', links.acknowledge)} · ${open}`;
}

/**
 * Keeps plain text from being read as a mention, link, or image. WeCom and Google Chat have no escape sequences, so a
 * zero-width space breaks the markup instead. `WITHOUT_TAGS` does the same in the default templates.
 */
function disableTags(plain: string): string {
  return plain.replace(/<|\](?=\()/g, '$&\u200b');
}
