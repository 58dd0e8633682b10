import { checkGroupChat, groupChatFields } from '../../settings/group-chat.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** The section `wecom_configs`, which Alertmanager does not have. Its `wechat_configs` is for WeCom applications. */
export const wecom = integrationSettings({
  sendResolved: true,
  isTocsinOnly: true,
  // WeCom accepts 20 messages a minute. This allows 19.
  defaultLimits: { rate: { perSecond: 1 / 4, burst: 4 } },
  fields: groupChatFields('wecom'),
  checks: (own) => [
    ...checkGroupChat(own),
    [own.mentions.includes('all'), 'WeCom cannot mention everyone in Markdown; list user IDs in mentions'],
  ],
});

export type WeComConfig = ConfigOf<typeof wecom>;
