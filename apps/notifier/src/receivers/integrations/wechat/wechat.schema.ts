import { quote } from '@tocsin/go/text/quote';
import { atMostOne, firstSet, hasEither, isSet, ownOrGlobal } from '../../settings/checks';
import { file, httpConfigField, secretText, text, textOr, textOrMessage, url } from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';
import { withTrailingSlash } from '../../settings/url.schema';

/** Source: Alertmanager configuration, `wechat_config`. */
export const wechat = integrationSettings({
  sendResolved: false,
  mayBeNull: true,
  contentSettings: ['message'],
  fields: {
    httpConfig: httpConfigField,
    apiSecret: secretText,
    apiSecretFile: file,
    corpId: text,
    message: textOrMessage('wechat.default.message', 'chat'),
    apiUrl: url,
    toUser: textOr('{{ template "wechat.default.to_user" . }}'),
    toParty: textOr('{{ template "wechat.default.to_party" . }}'),
    toTag: textOr('{{ template "wechat.default.to_tag" . }}'),
    agentId: textOr('{{ template "wechat.default.agent_id" . }}'),
    messageType: text,
  },
  checks: (own) => [
    [
      !['', 'text', 'markdown'].includes(own.messageType),
      `weChat message type ${quote(own.messageType)} does not match valid options ^(text|markdown)$`,
    ],
    atMostOne(own, 'apiSecret'),
  ],
  inherit: (own, global) => ({
    apiUrl: withTrailingSlash(firstSet(own.apiUrl, global.wechat_api_url)),
    ...ownOrGlobal(own, 'apiSecret', global, 'wechat_api_secret'),
    corpId: firstSet(own.corpId, global.wechat_api_corp_id),
    messageType: firstSet(own.messageType, 'text'),
  }),
  checksWithGlobal: (config) => [
    [!isSet(config.apiUrl), 'no global Wechat URL set'],
    [!hasEither(config, 'apiSecret'), 'no global Wechat Api Secret set either inline or in a file'],
    [!isSet(config.corpId), 'no global Wechat CorpID set'],
  ],
});

export type WechatConfig = ConfigOf<typeof wechat>;
