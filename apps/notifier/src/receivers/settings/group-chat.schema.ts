import { type Checks, exactlyOne, isSet } from './checks';
import {
  file,
  flagOrUnset,
  httpConfigField,
  secretUrl,
  subsections,
  text,
  textOrMessage,
  texts,
  type ValuesOf,
} from './field.schema';

/** The limits of `mentions`, which leave room for the alerts even in WeCom's short messages. */
const MAX_MENTIONS = 20;
const USER_ID = /^[\w+][\w.@+-]{0,63}$/;

/** Returns the settings that DingTalk, Feishu, WeCom, and Google Chat share. `kind` names the default templates. */
export function groupChatFields(kind: string) {
  return {
    httpConfig: httpConfigField,
    webhookUrl: secretUrl,
    webhookUrlFile: file,
    title: textOrMessage(`${kind}.default.title`, 'title'),
    message: textOrMessage(`${kind}.default.message`, 'chat'),
    /** User IDs, or `all`. They aren't templates, because Feishu rejects a message that mentions an unknown user. */
    mentions: texts,
  };
}

type GroupChatSettings = ValuesOf<ReturnType<typeof groupChatFields>>;

/** Validates the settings of `groupChatFields`. */
export function checkGroupChat(own: GroupChatSettings): Checks {
  return [
    exactlyOne(own, 'webhookUrl'),
    [own.mentions.length > MAX_MENTIONS, `mentions accepts at most ${MAX_MENTIONS} users`],
    [!own.mentions.every((id) => USER_ID.test(id)), 'mentions must be user IDs, without markup or a leading @'],
  ];
}

/** Defines the `fields` setting of Slack or Mattermost: the cells of a table. Errors name the `service`. */
export function tableFields(service: string) {
  return subsections({ title: text, value: text, short: flagOrUnset }, ({ title, value }) => [
    [!isSet(title), `missing title in ${service} field configuration`],
    [!isSet(value), `missing value in ${service} field configuration`],
  ]);
}
