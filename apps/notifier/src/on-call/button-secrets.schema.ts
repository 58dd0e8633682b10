import { custom, type Decoder, object, optional, orEmpty, secret, string, withDefault } from '@tocsin/config/decode';
import type { Secret } from '@tocsin/config/secret';
import { HIDDEN } from '../receivers/settings/url.schema';
import type { ButtonChat } from './chat-buttons';

/** What proves that a request is from the chat: the signing secret of a Slack app, the secret token of a Telegram webhook. */
export interface ButtonSecret {
  readonly secret: Secret;
  /** '': `secret` is used. */
  readonly secret_file: string;
}

/** The messages in these chats have buttons. */
export type ButtonSecrets = Readonly<Partial<Record<ButtonChat, ButtonSecret>>>;

const buttonSecret = custom(
  object({ secret, secret_file: withDefault(string, '') }, 'config.plain'),
  (raw, report): ButtonSecret | undefined => {
    const isGiven = raw.secret.reveal() !== '';
    return isGiven === (raw.secret_file !== '') ? report('expected either secret or secret_file') : raw;
  },
);

/** Source: Telegram, `setWebhook`. */
const SECRET_TOKEN = /^[\w-]{1,256}$/;

const telegram = custom(buttonSecret, (raw, report) => {
  const token = raw.secret.reveal();
  const isValid = token === '' || token === HIDDEN || SECRET_TOKEN.test(token);
  return isValid ? raw : report('Telegram accepts up to 256 letters, digits, - and _', ['secret']);
});

/** The section `buttons` of the on-call file. */
export const buttonSecrets: Decoder<ButtonSecrets> = custom(
  orEmpty(object({ slack: optional(buttonSecret), telegram: optional(telegram) }, 'config.plain')),
  (raw) => ({ ...(raw.slack && { slack: raw.slack }), ...(raw.telegram && { telegram: raw.telegram }) }),
);

/** One of them as the status API shows it. */
export function buttonSecretView({ secret, secret_file }: ButtonSecret): Readonly<Record<string, string>> {
  return secret_file === '' ? { secret: secret.toString() } : { secret_file };
}
