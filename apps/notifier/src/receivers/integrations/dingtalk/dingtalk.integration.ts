import { createHmac } from 'node:crypto';
import type { DeliveryOutcome } from '../../delivery';
import { type BotProtocol, sendToBot } from '../../sending/bot.sender';
import { withQuery } from '../../sending/http.sender';
import { loadSetting } from '../../sending/secret-file.loader';
import type { HttpAttempt } from '../../sending/sender';
import { truncateJson } from '../../templates/field-rules';
import { type ChatMarkup, renderGroupChatMessage } from '../../templates/group-chat-message';
import { BOT_MARKDOWN } from '../../templates/markup';
import type { Rendering } from '../../templates/rendering';
import type { DingTalkConfig } from './dingtalk.schema';

const PROTOCOL: BotProtocol = {
  service: 'DingTalk',
  codeProperty: 'errcode',
  textProperty: 'errmsg',
  // Only 410100 is documented, but users report the other two.
  isRateLimit: (code) => [410_100, 130_101, 660_026].includes(code),
};

const MARKUP: ChatMarkup = {
  ...BOT_MARKDOWN,
  lineBreak: '  \n',
  heading: (title) => `### ${title}`,
  mention: (id) => `@${id}`,
};

/** DingTalk rejects messages over 20,000 bytes. This leaves room for the title and the list of mentions. */
const LIMIT = { max: 18_000, cut: truncateJson };

/** Matches a Chinese mobile number, or any number with a country code. */
const PHONE_NUMBER = /^(?:1\d{10}|\+[\d-]+)$/;

/** Posts to a custom bot of a DingTalk group. Source: DingTalk, "Custom bots send group messages". */
export async function send(config: DingTalkConfig, attempt: HttpAttempt): Promise<DeliveryOutcome> {
  const url = await loadSetting(config, 'webhookUrl');
  const secret = await loadSetting(config, 'secret');
  const message = attempt.render((rendering) => buildMessage(config, rendering));
  const signature = secret === '' ? {} : sign(secret, attempt.nowMs());
  return sendToBot(attempt, PROTOCOL, withQuery(url, signature), message);
}

/** Returns the query parameters that sign a request. */
function sign(secret: string, nowMs: number): Record<string, string> {
  const timestamp = String(Math.floor(nowMs));
  return { timestamp, sign: createHmac('sha256', secret).update(`${timestamp}\n${secret}`).digest('base64') };
}

function buildMessage(config: DingTalkConfig, rendering: Rendering): object {
  const { title, text, mentions } = renderGroupChatMessage(config, rendering, MARKUP, LIMIT);
  // DingTalk joins adjacent lines unless the first one ends with two spaces.
  const withLineBreaks = text.replace(/(?<=.)(?<! {2})\n(?=.)/g, '  \n');
  const people = mentions.filter((id) => id !== 'all');
  return {
    msgtype: 'markdown',
    markdown: { title, text: truncateJson(withLineBreaks, LIMIT.max) },
    // A mention only notifies someone who is also listed here.
    at: {
      atMobiles: people.filter((id) => PHONE_NUMBER.test(id)),
      atUserIds: people.filter((id) => !PHONE_NUMBER.test(id)),
      isAtAll: mentions.includes('all'),
    },
  };
}
