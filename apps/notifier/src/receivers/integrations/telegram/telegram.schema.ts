import { atMostOne, firstSet, hasEither, isSet, ownOrGlobal } from '../../settings/checks';
import {
  file,
  flag,
  httpConfigField,
  integer,
  secretText,
  textOr,
  textOrMessage,
  timeoutMs,
  url,
} from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** Source: Alertmanager configuration, `telegram_config`. */
export const telegram = integrationSettings({
  sendResolved: true,
  contentSettings: ['message'],
  fields: {
    httpConfig: httpConfigField,
    apiUrl: url,
    botToken: secretText,
    botTokenFile: file,
    /** The ID is 0 if it comes from `chatIdFile`. */
    chatId: integer,
    chatIdFile: file,
    /** The forum topic to post in, or 0 for the main chat. */
    messageThreadId: integer,
    message: textOrMessage('telegram.default.message', 'chat'),
    disableNotifications: flag,
    parseMode: textOr('HTML'),
    /** The timeout of one delivery attempt. If it is 0, `delivery.timeout` applies. */
    timeoutMs,
  },
  checks: (own) => [
    atMostOne(own, 'botToken'),
    [own.chatId === 0 && !isSet(own.chatIdFile), 'missing chat_id or chat_id_file on telegram_config'],
    [own.chatId !== 0 && isSet(own.chatIdFile), 'at most one of chat_id & chat_id_file must be configured'],
    [
      !['', 'Markdown', 'MarkdownV2', 'HTML'].includes(own.parseMode),
      'unknown parse_mode on telegram_config, must be Markdown, MarkdownV2, HTML or empty string',
    ],
  ],
  inherit: (own, global) => ({
    apiUrl: firstSet(own.apiUrl, global.telegram_api_url),
    ...ownOrGlobal(own, 'botToken', global, 'telegram_bot_token'),
  }),
  checksWithGlobal: (config) => [
    [!hasEither(config, 'botToken'), 'missing bot_token or bot_token_file on telegram_config'],
  ],
});

export type TelegramConfig = ConfigOf<typeof telegram>;
