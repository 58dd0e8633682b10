import { atMostOne } from '../../settings/checks';
import { file, secretText } from '../../settings/field.schema';
import { checkGroupChat, groupChatFields } from '../../settings/group-chat.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** The section `feishu_configs`, which Alertmanager does not have. */
export const feishu = integrationSettings({
  sendResolved: true,
  isTocsinOnly: true,
  // Feishu accepts 100 messages a minute and 5 a second. This allows 93 and 4.
  defaultLimits: { rate: { perSecond: 1.5, burst: 3 } },
  fields: { ...groupChatFields('feishu'), secret: secretText, secretFile: file },
  checks: (own) => [...checkGroupChat(own), atMostOne(own, 'secret')],
});

export type FeishuConfig = ConfigOf<typeof feishu>;
