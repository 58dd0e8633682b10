import { createHmac } from 'node:crypto';
import type { DeliveryOutcome } from '../../delivery';
import { type BotProtocol, sendToBot } from '../../sending/bot.sender';
import { loadSetting } from '../../sending/secret-file.loader';
import type { HttpAttempt } from '../../sending/sender';
import { truncateJson } from '../../templates/field-rules';
import { type ChatMarkup, renderGroupChatMessage } from '../../templates/group-chat-message';
import { BOT_MARKDOWN } from '../../templates/markup';
import type { Rendering } from '../../templates/rendering';
import type { FeishuConfig } from './feishu.schema';

const PROTOCOL: BotProtocol = {
  service: 'Feishu',
  codeProperty: 'code',
  textProperty: 'msg',
  // The code 9499 stands both for a malformed request and for "too many request", so check the text, too.
  isRateLimit: (code, text) => code === 11_232 || /too many request|frequency limit/i.test(text),
};

const MARKUP: ChatMarkup = { ...BOT_MARKDOWN, mention: (id) => `<at id=${id}></at>` };

/** Feishu rejects requests over 20 KB. This leaves room for the rest of the card. */
const LIMIT = { max: 19_000, cut: truncateJson };

/** Posts a card to a custom bot of a Feishu or Lark group. Source: Feishu, "Custom bot usage guide". */
export async function send(config: FeishuConfig, attempt: HttpAttempt): Promise<DeliveryOutcome> {
  const url = await loadSetting(config, 'webhookUrl');
  const secret = await loadSetting(config, 'secret');
  const card = attempt.render((rendering) => buildCard(config, rendering));
  const signature = secret === '' ? {} : sign(secret, attempt.nowMs());
  const message = { ...signature, msg_type: 'interactive', card };
  return sendToBot(attempt, PROTOCOL, url, message, Object.values(signature));
}

/** Returns the signature fields. Unlike DingTalk, Feishu puts the time into the key, and signs an empty message. */
function sign(secret: string, nowMs: number): Record<string, string> {
  const timestamp = String(Math.floor(nowMs / 1_000));
  return { timestamp, sign: createHmac('sha256', `${timestamp}\n${secret}`).digest('base64') };
}

/** Feishu's names for the colors of a card's header. */
const COLORS = { red: 'red', amber: 'orange', blue: 'blue', green: 'green', gray: 'grey' };

function buildCard(config: FeishuConfig, rendering: Rendering): object {
  const { title, text } = renderGroupChatMessage(config, rendering, MARKUP, LIMIT);
  const color = rendering.color(config.title, config.message);
  return {
    header: { title: { tag: 'plain_text', content: title }, template: COLORS[color] },
    elements: [{ tag: 'markdown', content: text }],
  };
}
