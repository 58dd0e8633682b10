import { atMostOne, firstSet, hasEither, ownOrGlobal } from '../../settings/checks';
import {
  file,
  flag,
  flagOrUnset,
  httpConfigField,
  secretText,
  subsections,
  text,
  textOr,
  textOrMessage,
  urlOmitting,
} from '../../settings/field.schema';
import { NEWER_DEFAULTS } from '../../settings/global.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** Alertmanager's default `color`, which is green for silenced alerts, too. */
export const DEFAULT_COLOR = '{{ if eq .Status "firing" }}red{{ else }}green{{ end }}';

/** Source: Alertmanager configuration, `rocketchat_config`. */
export const rocketchat = integrationSettings({
  sendResolved: false,
  mayBeNull: true,
  contentSettings: ['title', 'text', 'messageText', 'fields'],
  fields: {
    httpConfig: httpConfigField,
    apiUrl: urlOmitting(NEWER_DEFAULTS.rocketchat_api_url),
    tokenId: secretText,
    tokenIdFile: file,
    token: secretText,
    tokenFile: file,
    channel: text,
    color: textOr(DEFAULT_COLOR),
    title: textOrMessage('rocketchat.default.title', 'title'),
    titleLink: textOr('{{ template "rocketchat.default.titlelink" . }}'),
    text: textOrMessage('rocketchat.default.text', 'chat'),
    /** The text of push notifications, above the attachment. */
    messageText: text,
    fields: subsections({
      short: flagOrUnset,
      title: text,
      value: text,
    }),
    shortFields: flag,
    emoji: textOr('{{ template "rocketchat.default.emoji" . }}'),
    iconUrl: textOr('{{ template "rocketchat.default.iconurl" . }}'),
    imageUrl: text,
    thumbUrl: text,
    linkNames: flag,
    // Alertmanager declares no YAML names for an action's settings, so the keys are its Go field names in lowercase.
    actions: subsections({
      type: text,
      text,
      url: text,
      imageUrl: { ...text, key: 'imageurl' },
      isWebView: { ...flag, key: 'iswebview' },
      webviewHeightRatio: { ...text, key: 'webviewheightratio' },
      msg: text,
      msgInChatWindow: { ...flag, key: 'msginchatwindow' },
      msgProcessingType: { ...text, key: 'msgprocessingtype' },
    }),
  },
  checks: (own) => [atMostOne(own, 'token'), atMostOne(own, 'tokenId')],
  inherit: (own, global) => ({
    apiUrl: firstSet(own.apiUrl, global.rocketchat_api_url),
    ...ownOrGlobal(own, 'tokenId', global, 'rocketchat_token_id'),
    ...ownOrGlobal(own, 'token', global, 'rocketchat_token'),
  }),
  checksWithGlobal: (config) => [
    [!hasEither(config, 'tokenId'), 'no global Rocketchat TokenID set either inline or in a file'],
    [!hasEither(config, 'token'), 'no global Rocketchat Token set either inline or in a file'],
  ],
});

export type RocketchatConfig = ConfigOf<typeof rocketchat>;
