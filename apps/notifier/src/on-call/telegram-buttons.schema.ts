import { createHash, timingSafeEqual } from 'node:crypto';
import { parseJsonBody } from '@tocsin/http/server/json-body';
import { z } from 'zod';
import { truncateRunes } from '../receivers/templates/truncate';
import { type ButtonApi, headerOf } from './chat-buttons';

/** Characters. Source: Telegram, `answerCallbackQuery`. */
const MAX_ANSWER_LENGTH = 200;

/** Source: Telegram, `Update` with a `CallbackQuery`. */
const update = z.object({
  callback_query: z.object({
    id: z.string(),
    data: z.string(),
    from: z.object({ id: z.number(), first_name: z.string(), last_name: z.string().default('') }),
  }),
});

/** Telegram posts an update to the webhook of the bot, with the secret token for which the webhook was set. */
export const telegramButtons: ButtonApi = {
  refusalOf(request, secret) {
    const given = headerOf(request, 'x-telegram-bot-api-secret-token');
    const isSecret = given !== '' && timingSafeEqual(digest(given), digest(secret));
    return isSecret ? null : 'it does not contain the secret token';
  },

  read(body) {
    const json = parseJsonBody(body.toString());
    const parsed = update.safeParse(json.kind === 'value' ? json.value : null);
    if (!parsed.success) return null;
    const { id, data: token, from } = parsed.data.callback_query;
    // The response can call a method of the API. So Tocsin does not need to know which bot it was.
    const answer = (text: string) => ({
      method: 'answerCallbackQuery',
      callback_query_id: id,
      text: truncateRunes(text, MAX_ANSWER_LENGTH),
    });
    return { token, user: { id: String(from.id), name: `${from.first_name} ${from.last_name}`.trim() }, answer };
  },
};

/** Of equal length for all texts. */
function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
