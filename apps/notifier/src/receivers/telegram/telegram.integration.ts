import { encodeJson } from '@tocsin/go/encoding/json';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { JSON_HEADERS } from '../sending/json.sender';
import { readSetting } from '../sending/secret-file.loader';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { chatIdOf, telegramMessage } from './telegram-message';
import { markupError, telegramOutcome } from './telegram-response';
import type { TelegramConfig } from './telegram.schema';

/** Responses contain the message. */
const MAX_RESPONSE_BYTES = 1024 * 1024;

/** Sends messages with the Bot API of Telegram. */
export class TelegramSender implements Sender<HttpAttempt> {
  constructor(private readonly config: TelegramConfig) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const { config } = this;
    const token = await readSetting(config.botToken, config.botTokenFile, 'bot_token_file');
    if (!token.ok) return token.outcome;
    const chat = await readSetting(String(config.chatId), config.chatIdFile, 'chat_id_file');
    if (!chat.ok) return chat.outcome;
    const chatId = chatIdOf(chat.text);
    if (chatId === null)
      return { kind: 'retryable', reason: 'other', message: 'chat_id_file does not contain a number' };
    const post = (rejectedMarkup: string | null): Promise<Posted> =>
      this.post(attempt, token.text, chatId, rejectedMarkup);
    const { outcome, rejectedMarkup } = await post(null);
    if (rejectedMarkup === null) return outcome;
    const second = await post(rejectedMarkup);
    return second.outcome.kind === 'delivered' ? { ...second.outcome, degraded: rejectedMarkup } : second.outcome;
  }

  private async post(
    attempt: HttpAttempt,
    token: string,
    chatId: string,
    rejectedMarkup: string | null,
  ): Promise<Posted> {
    const { config } = this;
    const rendered = attempt.render((rendering) => telegramMessage(config, rendering, chatId, rejectedMarkup));
    if (!rendered.ok) return { outcome: rejected(rendered.error), rejectedMarkup: null };
    const result = await attempt.request('POST', `${config.apiUrl}/bot${token}/sendMessage`, {
      headers: JSON_HEADERS,
      body: encodeJson(rendered.message),
      maxBodyBytes: MAX_RESPONSE_BYTES,
      secrets: [token],
      hidesSuccess: true,
    });
    const hasMarkup = rendered.message.has('parse_mode');
    return {
      outcome: telegramOutcome(result, attempt.nowMs()),
      rejectedMarkup: hasMarkup ? markupError(result) : null,
    };
  }
}

interface Posted {
  readonly outcome: DeliveryOutcome;
  /** The error if Telegram rejected the markup, otherwise null. */
  readonly rejectedMarkup: string | null;
}
