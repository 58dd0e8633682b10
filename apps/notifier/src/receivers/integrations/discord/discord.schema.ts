import { exactlyOne } from '../../settings/checks';
import { file, httpConfigField, secretUrl, text, textOr } from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** Source: Alertmanager configuration, `discord_config`. */
export const discord = integrationSettings({
  sendResolved: true,
  fields: {
    httpConfig: httpConfigField,
    webhookUrl: secretUrl,
    webhookUrlFile: file,
    content: text,
    title: textOr('{{ template "discord.default.title" . }}'),
    message: textOr('{{ template "discord.default.message" . }}'),
    username: text,
    /** A plain URL. Unlike the title and message, it isn't rendered as a template. */
    avatarUrl: text,
  },
  checks: (own) => [exactlyOne(own, 'webhookUrl')],
});

export type DiscordConfig = ConfigOf<typeof discord>;
