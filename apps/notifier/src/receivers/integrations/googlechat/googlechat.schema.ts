import { checkGroupChat, groupChatFields } from '../../settings/group-chat.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** The section `googlechat_configs`, which Alertmanager does not have. */
export const googlechat = integrationSettings({
  sendResolved: true,
  isTocsinOnly: true,
  // Google Chat accepts one message a second in each space.
  defaultLimits: { rate: { perSecond: 0.8, burst: 1 } },
  fields: groupChatFields('googlechat'),
  checks: checkGroupChat,
});

export type GoogleChatConfig = ConfigOf<typeof googlechat>;
