import { HIDDEN, Secret } from '@tocsin/config/secret';
import { atMostOne, firstSet, hasEither, isSet, ownOrGlobal } from '../../settings/checks';
import {
  file,
  flag,
  httpConfigField,
  secretText,
  secretUrl,
  shownFlag,
  subsection,
  subsections,
  text,
  textOr,
  textOrMessage,
  texts,
  timeoutMs,
  tocsinField,
  urlOmitting,
} from '../../settings/field.schema';
import { NEWER_DEFAULTS } from '../../settings/global.schema';
import { tableFields } from '../../settings/group-chat.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** The Web API method that posts a message. Only messages posted through it can be edited later. */
export const POST_MESSAGE = 'https://slack.com/api/chat.postMessage';

const confirm = subsection(
  {
    text,
    title: text,
    okText: text,
    dismissText: text,
  },
  (own) => [[!isSet(own.text), 'missing text in Slack confirmation configuration']],
);

const actions = subsections(
  {
    type: text,
    text,
    url: text,
    style: text,
    name: text,
    value: text,
    confirm,
  },
  (own) => [
    [!isSet(own.type), 'missing type in Slack action configuration'],
    [!isSet(own.text), 'missing text in Slack action configuration'],
    [!isSet(own.url) && !isSet(own.name), 'missing name or url in Slack action configuration'],
  ],
);

/** Source: Alertmanager configuration, `slack_config`. */
export const slack = integrationSettings({
  sendResolved: false,
  mayBeNull: true,
  contentSettings: ['title', 'pretext', 'text', 'messageText', 'fields'],
  fields: {
    httpConfig: httpConfigField,
    // The status API hides `api_url` unless it is the public `chat.postMessage` URL. That URL must stay visible,
    // because Alertmanager's parser rejects `update_message` with any other value.
    apiUrl: {
      ...secretUrl,
      show: (url: Secret) => (url.reveal() === POST_MESSAGE ? POST_MESSAGE : url.toString() || undefined),
    },
    apiUrlFile: file,
    appToken: secretText,
    appTokenFile: file,
    appUrl: urlOmitting(NEWER_DEFAULTS.slack_app_url),
    channel: text,
    username: textOrMessage('slack.default.username', 'sender'),
    color: textOrMessage('slack.default.color', 'color'),
    title: textOrMessage('slack.default.title', 'title'),
    titleLink: textOr('{{ template "slack.default.titlelink" . }}'),
    pretext: textOr('{{ template "slack.default.pretext" . }}'),
    text: textOrMessage('slack.default.text', 'chat'),
    messageText: text,
    fields: tableFields('Slack'),
    shortFields: shownFlag,
    footer: textOr('{{ template "slack.default.footer" . }}'),
    fallback: textOrMessage('slack.default.fallback', 'lockScreen'),
    callbackId: textOr('{{ template "slack.default.callbackid" . }}'),
    iconEmoji: textOr('{{ template "slack.default.iconemoji" . }}'),
    iconUrl: textOr('{{ template "slack.default.iconurl" . }}'),
    imageUrl: text,
    thumbUrl: text,
    linkNames: shownFlag,
    mrkdwnIn: texts,
    actions,
    /** Whether later notifications of a group edit the group's first Slack message instead of posting a new message. */
    updateMessage: flag,
    /** Whether later notifications of a group are posted as replies in the thread of the group's first message. */
    postUpdatesToThread: flag,
    /** The timeout of one delivery attempt. If it is 0, `delivery.timeout` applies. */
    timeoutMs,
    /** Older name of `post_updates_to_thread`. */
    thread: tocsinField(flag),
  },
  checks: (own) => [
    atMostOne(own, 'apiUrl'),
    atMostOne(own, 'appToken'),
    [
      hasEither(own, 'apiUrl') && hasEither(own, 'appToken'),
      'at most one of api_url/api_url_file & app_token/app_token_file must be configured',
    ],
  ],
  inherit(own, global) {
    const appUrl = firstSet(own.appUrl, global.slack_app_url);
    const actions = own.actions.map((action) =>
      isSet(action.url) ? { ...action, name: '', value: '', confirm: null } : action,
    );
    const postUpdatesToThread = own.postUpdatesToThread || own.thread;
    const hasToken = hasEither(own, 'appToken');
    const isIndependent = hasToken || own.httpConfig?.authorization != null || isSet(own.apiUrl);
    const appToken = isIndependent ? own.appToken : global.slack_app_token;
    const appTokenFile = isIndependent ? own.appTokenFile : global.slack_app_token_file;
    const common = { actions, postUpdatesToThread, appUrl, appToken, appTokenFile };
    // With an app token, messages go to `app_url`, so `api_url` is cleared.
    if (hasEither(common, 'appToken')) return { ...common, apiUrl: new Secret(''), apiUrlFile: '' };
    return { ...common, ...ownOrGlobal(own, 'apiUrl', global, 'slack_api_url') };
  },
  checksWithGlobal(config) {
    const hasToken = hasEither(config, 'appToken');
    const hasAddress = hasEither(config, 'apiUrl');
    // An incoming webhook doesn't return the message's ID, so Tocsin can't edit the message or reply to it.
    const isWebhook = hasAddress && isIncomingWebhook(config);
    const needsApp = (option: string): string =>
      `${option} can only be used with bot tokens. api_url must be set to ${POST_MESSAGE}`;
    return [
      [!isSet(config.appUrl), 'no global Slack App URL set'],
      [!hasToken && !hasAddress, 'no Slack API URL nor App token set either inline or in a file'],
      [
        hasToken && config.httpConfig.authorization !== null,
        "http authorization can't be set when using Slack App tokens",
      ],
      [config.updateMessage && isWebhook, needsApp('update_message')],
      [config.postUpdatesToThread && isWebhook, needsApp(config.thread ? 'thread' : 'post_updates_to_thread')],
    ];
  },
  finish(config) {
    const { appToken, appTokenFile, appUrl, httpConfig } = config;
    if (!isSet(appToken) && !isSet(appTokenFile)) return config;
    const authorization = { type: 'Bearer', credentials: appToken, credentialsFile: appTokenFile };
    return { ...config, apiUrl: new Secret(appUrl), httpConfig: { ...httpConfig, authorization } };
  },
});

export type SlackConfig = ConfigOf<typeof slack>;

interface SlackAccess {
  readonly appToken: Secret;
  readonly appTokenFile: string;
  readonly apiUrl: Secret;
}

/**
 * Returns whether the integration posts to an incoming webhook, which always sends to the channel it was created for.
 */
export function isIncomingWebhook({ appToken, appTokenFile, apiUrl }: SlackAccess): boolean {
  return !isSet(appToken) && !isSet(appTokenFile) && ![POST_MESSAGE, HIDDEN].includes(apiUrl.reveal());
}
