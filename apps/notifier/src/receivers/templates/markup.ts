import { oneLine } from '@tocsin/common/text';
import type { TextMap } from '@tocsin/go/maps';
import { escapeHtml } from '@tocsin/go/text/escape';
import { mapAroundCode } from './code-spans';

/** How a service formats text. `bold` and `link` take text that is already escaped, and a URL from `httpUrl`. */
export interface Markup {
  /** Keeps plain text from being read as formatting, a link, or a mention. */
  readonly escape: (plain: string) => string;
  readonly bold: (text: string) => string;
  readonly link: (label: string, url: string) => string;
  /** What ends a line, if a newline isn't enough. */
  readonly lineBreak?: string;
}

export const PLAIN: Markup = {
  escape: (plain) => plain,
  bold: (text) => text,
  link: (label, url) => `${label}: ${url}`,
};

/** The subset of HTML that Telegram and Pushover accept. */
export const HTML: Markup = {
  escape: (plain) => escapeHtml(disableMentions(plain)),
  bold: (text) => `<b>${text}</b>`,
  link: (label, url) => `<a href="${escapeHtml(url)}">${label}</a>`,
};

/** Escaped text becomes one line, because the start of each line could open a heading, a list, or a code block. */
export const MARKDOWN: Markup = {
  escape: (plain) => disableMentions(oneLine(plain).replace(/[\\`*_~|<>[\]]|^[#+=-]|&(?=#|\w{1,32};)/g, '\\$&')),
  bold: (text) => `**${text}**`,
  link: (label, url) => `[${label}](${url})`,
};

/** Markdown in which adjacent lines are joined unless the first one ends with two spaces. */
export const STRICT_MARKDOWN: Markup = { ...MARKDOWN, lineBreak: '  \n' };

/** The Markdown of DingTalk, Feishu, and WeCom, where a backslash can't be relied on to escape anything. */
export const BOT_MARKDOWN: Markup = {
  ...MARKDOWN,
  escape: (plain) => disableTags(disableFormatting(oneLine(plain))).replace(/^(?=[#>[+=-])/, '\u200b'),
};

/** Slack's markup. A code span stays as it is, so that people can copy a command. */
export const SLACK: Markup = {
  escape: escapeAroundCode,
  // An asterisk in a code span could end the bold text.
  bold: (text) => (text.includes('*') ? text : `*${text}*`),
  link: (label, url) => `<${url}|${label}>`,
};

/** With `link_names`, Slack turns every `@name` into a mention, and doesn't promise to spare code spans. */
export const SLACK_WITH_LINK_NAMES: Markup = { ...SLACK, escape: (plain) => disableMentions(SLACK.escape(plain)) };

export const GOOGLE_CHAT: Markup = { ...SLACK, escape: BOT_MARKDOWN.escape };

function escapeAroundCode(plain: string): string {
  // No command needs the mentions that notify a whole channel.
  const escapeCode = (code: string) =>
    code.replace(/(?<!\w)@(?=(?:everyone|here|channel|all)(?![\w-]|\.\w))/g, '@\u200b');
  return slackText(mapAroundCode(plain, disableSlackMarkup, escapeCode));
}

/** Also breaks Markdown's links, because Mattermost, Discord, and Rocket.Chat accept Slack's requests. */
function disableSlackMarkup(plain: string): string {
  return disableFormatting(plain).replaceAll('](', ']\u200b(');
}

/** Escapes plain text for Slack, where `<!channel>` in an alert would otherwise notify everyone. */
export function slackText(plain: string): string {
  return plain.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

/**
 * Keeps plain text from being read as a mention, link, or image. WeCom and Google Chat have no escape sequences, so a
 * zero-width space breaks the markup instead. `WITHOUT_TAGS` does the same in the Go templates.
 */
export function disableTags(plain: string): string {
  return plain.replace(/<|\](?=\()/g, '$&\u200b');
}

/** Breaks mentions such as `@everyone` with a zero-width space. Email addresses stay intact. */
export function disableMentions(plain: string): string {
  return plain.replace(/(?<![\p{L}\p{N}])@(?=[\p{L}\p{N}_&!])|@(?=(?:everyone|here|channel|all)\b)/gu, '@\u200b');
}

const LOOKALIKES: TextMap = { '*': '∗', _: '＿', '~': '∼', '`': "'" };

/** Matches a URL, or a character that can start formatting. An underscore within a name such as `http_errors` can't. */
const URL_OR_MARKER = /https?:\/\/[^\s*`<>]+|[*`]|~(?=~)|(?<![\p{L}\p{N}])[_~]/gu;

/** Replaces formatting characters with similar ones, for services that have no way to escape them. */
function disableFormatting(plain: string): string {
  return disableMentions(plain.replace(URL_OR_MARKER, (found) => LOOKALIKES[found] ?? found));
}
