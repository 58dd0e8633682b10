import { custom, type Decoder, listOrEmpty, secret, string, withDefault } from '@tocsin/config/decode';
import { HIDDEN, Secret } from '@tocsin/config/secret';
import { omitEmpty } from '@tocsin/go/encoding/json';
import { checkHttpUrl } from '@tocsin/http/client/url.schema';
import { isSigningSecret, SECRET_FORMAT } from '../../sending/standard-webhooks';
import { exactlyOne } from '../../settings/checks';
import {
  anything,
  count,
  type Field,
  field,
  file,
  flagOrUnset,
  httpConfigField,
  subsection,
  texts,
  timeoutMs,
  tocsinField,
} from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';
import { suggestFunctionFix, redactTemplateError, templateSyntaxError } from '../../templates/template-errors';
import { hasAction } from '../../templates/template-actions';
import type { Templates } from '../../templates/templates';

/**
 * The placeholder that the status API shows instead of the secret URL. It looks like a URL, because older versions of
 * `amtool` require one. The decoder accepts it, so that the API's output is a valid configuration.
 */
const HIDDEN_URL = `http://${HIDDEN}`;

const templatedUrl: Decoder<Secret> = custom(string, (text, report) => {
  // A template's syntax depends on the template language of the receiver, so `checksWithGlobal` checks it.
  if (['', HIDDEN, HIDDEN_URL].includes(text) || text.includes('{{')) return new Secret(text);
  const checked = checkHttpUrl(text);
  return checked.ok ? new Secret(text) : report(`invalid URL: ${checked.error}`);
});

const url: Field<Secret> = {
  decoder: { ...withDefault(templatedUrl, new Secret('')), hides: true },
  show: (value) => (value.reveal() === '' ? undefined : HIDDEN_URL),
};

/** A second secret lets users rotate the first without rejected requests. */
const MAX_SECRETS = 2;

const secrets = field<readonly Secret[]>(listOrEmpty(secret), (values) => omitEmpty(values.map(String)));

const signing = subsection({ secrets, secretFiles: texts }, (own) => {
  const total = own.secrets.length + own.secretFiles.length;
  const areValid = own.secrets.every((one) => one.reveal() === HIDDEN || isSigningSecret(one.reveal()));
  return [
    [total === 0, 'signing needs one of secrets or secret_files'],
    [total > MAX_SECRETS, `signing accepts at most ${MAX_SECRETS} secrets and secret_files`],
    [own.secretFiles.includes(''), 'secret_files of signing must not be empty'],
    // An error about the missing file would show the secret to every viewer.
    [own.secretFiles.some(isSigningSecret), 'secret_files of signing takes file names; put the secret in secrets'],
    [!areValid, `a signing secret ${SECRET_FORMAT}`],
  ];
});

/** Source: Alertmanager configuration, `webhook_config`. */
export const webhook = integrationSettings({
  sendResolved: true,
  isForPrograms: true,
  fields: {
    httpConfig: httpConfigField,
    /** Empty if the URL comes from `urlFile`. */
    url,
    urlFile: file,
    /** The maximum number of alerts in a message, or 0 for no limit. */
    maxAlerts: count,
    /** The timeout of one delivery attempt. If it is 0, `delivery.timeout` applies. */
    timeoutMs,
    /** A custom request body that replaces the default one. Null if unset. */
    payload: anything,
    /**
     * Whether to notify this webhook of acknowledgements. If null, that depends on whether `payload` refers to them;
     * see `wantsAcknowledgements`.
     */
    sendAcknowledgements: tocsinField(flagOrUnset),
    /** Null if requests aren't signed. */
    signing: tocsinField(signing),
  },
  checks: (own) => [exactlyOne(own, 'url')],
  checksWithGlobal({ url, templateLanguage }) {
    const error = templateLanguage === 'go' ? templateSyntaxError(url.reveal()) : null;
    const shown = redactTemplateError(error ?? '');
    return [[error !== null, `invalid template syntax: ${shown}${suggestFunctionFix(shown)}`]];
  },
});

export type WebhookConfig = ConfigOf<typeof webhook>;

/** Matches the template fields that tell an acknowledgement from a firing notification, but not labels of that name. */
const ACKNOWLEDGEMENT_FIELDS = {
  go: /\.(?:Acknowledgement|NotificationType)\b/,
  handlebars: /(?<![\w"'-]|(?:labels|Labels|annotations|Annotations)\.)(?:acknowledgement|notificationType)(?![\w-])/,
};

/**
 * Returns whether a webhook should be notified of acknowledgements. `send_acknowledgements` decides if it is set.
 * Otherwise, the webhook is notified only if its `payload`, or a user template that the payload calls, uses the
 * acknowledgement fields.
 *
 * This is opt-in because a program written for Alertmanager would mistake an acknowledgement for another firing
 * notification.
 */
export function wantsAcknowledgements(config: WebhookConfig, templates: Templates): boolean {
  const { sendAcknowledgements, payload, templateLanguage } = config;
  if (sendAcknowledgements !== null) return sendAcknowledgements;
  return hasAction(payload, ACKNOWLEDGEMENT_FIELDS[templateLanguage], templateLanguage, templates);
}
