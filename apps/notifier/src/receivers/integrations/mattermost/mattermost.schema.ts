import { atMostOne, hasEither, ownOrGlobal } from '../../settings/checks';
import {
  file,
  flag,
  httpConfigField,
  secretUrl,
  subsection,
  subsections,
  text,
  textOr,
  textOrMessage,
} from '../../settings/field.schema';
import { tableFields } from '../../settings/group-chat.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** The settings that both the integration and each of its `attachments` have, in Alertmanager's order. */
const attachmentFields = {
  authorName: text,
  authorLink: text,
  authorIcon: text,
  title: text,
  titleLink: text,
  fields: tableFields('Mattermost'),
  thumbUrl: text,
  footer: text,
  footerIcon: text,
  imageUrl: text,
};

/** Source: Alertmanager configuration, `mattermost_config`. */
export const mattermost = integrationSettings({
  sendResolved: true,
  contentSettings: ['title', 'pretext', 'text', 'fields', 'attachments'],
  fields: {
    httpConfig: httpConfigField,
    webhookUrl: secretUrl,
    webhookUrlFile: file,
    channel: text,
    username: textOrMessage('mattermost.default.username', 'sender'),
    text: textOrMessage('mattermost.default.text', 'chat'),
    fallback: textOrMessage('mattermost.default.fallback', 'lockScreen'),
    color: textOrMessage('mattermost.default.color', 'color'),
    pretext: text,
    ...attachmentFields,
    title: textOrMessage('mattermost.default.title', 'title'),
    titleLink: textOr('{{ template "mattermost.default.titlelink" . }}'),
    iconUrl: text,
    iconEmoji: text,
    attachments: subsections({
      fallback: text,
      color: text,
      pretext: text,
      text,
      ...attachmentFields,
    }),
    type: text,
    props: subsection({ card: text }),
    priority: subsection({
      priority: text,
      requestedAck: flag,
      persistentNotifications: flag,
    }),
  },
  checks: (own) => [atMostOne(own, 'webhookUrl')],
  inherit: (own, global) => ownOrGlobal(own, 'webhookUrl', global, 'mattermost_webhook_url'),
  checksWithGlobal: (config) => [
    [!hasEither(config, 'webhookUrl'), 'missing webhook_url or webhook_url_file on mattermost_config'],
  ],
});

export type MattermostConfig = ConfigOf<typeof mattermost>;
