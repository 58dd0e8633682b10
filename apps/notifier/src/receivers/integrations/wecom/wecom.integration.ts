import type { DeliveryOutcome } from '../../delivery';
import { type BotProtocol, sendToBot } from '../../sending/bot.sender';
import { loadSetting } from '../../sending/secret-file.loader';
import type { HttpAttempt } from '../../sending/sender';
import { truncateBytes } from '../../templates/field-rules';
import { type ChatMarkup, renderGroupChatMessage } from '../../templates/group-chat-message';
import { BOT_MARKDOWN } from '../../templates/markup';
import type { WeComConfig } from './wecom.schema';

const PROTOCOL: BotProtocol = {
  service: 'WeCom',
  codeProperty: 'errcode',
  textProperty: 'errmsg',
  // These are the limits on requests per minute and on concurrent requests.
  isRateLimit: (code) => code === 45_009 || code === 45_033,
};

const MARKUP: ChatMarkup = { ...BOT_MARKDOWN, heading: (title) => `### ${title}`, mention: (id) => `<@${id}>` };

/** WeCom's limit for Markdown, in bytes of UTF-8. */
const LIMIT = { max: 4_096, cut: truncateBytes };

/** Posts to a bot of a WeCom group. Source: WeCom, "Group bot configuration". */
export async function send(config: WeComConfig, attempt: HttpAttempt): Promise<DeliveryOutcome> {
  const url = await loadSetting(config, 'webhookUrl');
  const { text } = attempt.render((rendering) => renderGroupChatMessage(config, rendering, MARKUP, LIMIT));
  const message = { msgtype: 'markdown', markdown: { content: text } };
  return sendToBot(attempt, PROTOCOL, url, message);
}
