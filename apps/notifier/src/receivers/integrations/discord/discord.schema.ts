import { exactlyOne } from '../../settings/checks';
import { file, httpConfigField, secretUrl, text, textOrMessage } from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** Source: Alertmanager configuration, `discord_config`. */
export const discord = integrationSettings({
  sendResolved: true,
  contentSettings: ['content', 'title', 'message'],
  fields: {
    httpConfig: httpConfigField,
    webhookUrl: secretUrl,
    webhookUrlFile: file,
    content: text,
    title: textOrMessage('discord.default.title', 'title'),
    message: textOrMessage('discord.default.message', 'chat'),
    username: text,
    /** A plain URL. Unlike the title and message, it isn't rendered as a template. */
    avatarUrl: text,
  },
  checks: (own) => [exactlyOne(own, 'webhookUrl')],
});

export type DiscordConfig = ConfigOf<typeof discord>;
