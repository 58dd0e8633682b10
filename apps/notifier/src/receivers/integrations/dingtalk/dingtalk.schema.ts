import { atMostOne } from '../../settings/checks';
import { file, secretText } from '../../settings/field.schema';
import { checkGroupChat, groupChatFields } from '../../settings/group-chat.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** The section `dingtalk_configs`, which Alertmanager does not have. */
export const dingtalk = integrationSettings({
  sendResolved: true,
  isTocsinOnly: true,
  // DingTalk blocks a bot for ten minutes if it sends more than 20 messages in a minute. This allows 19.
  defaultLimits: { rate: { perSecond: 1 / 4, burst: 4 } },
  fields: { ...groupChatFields('dingtalk'), secret: secretText, secretFile: file },
  checks: (own) => [...checkGroupChat(own), atMostOne(own, 'secret')],
});

export type DingTalkConfig = ConfigOf<typeof dingtalk>;
