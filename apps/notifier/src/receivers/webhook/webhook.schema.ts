import { custom, type Decoder, string, withDefault } from '@tocsin/config/decode';
import { HIDDEN, Secret } from '@tocsin/config/secret';
import { checkHttpUrl } from '@tocsin/http/client/url.schema';
import { exactlyOne } from '../settings/checks';
import { anything, count, type Field, file, httpConfigField, timeoutMs } from '../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../settings/integration-settings.schema';
import { functionAdvice, redactTemplateError, templateSyntaxError } from '../templates/template-errors';
import type { Templates } from '../templates/templates';

/** Shown by the API instead of the URL, because older versions of `amtool` require a URL. A shown configuration is valid. */
const HIDDEN_URL = `http://${HIDDEN}`;
const hiddenUrls: readonly string[] = [HIDDEN, HIDDEN_URL];

const templatedUrl: Decoder<Secret> = custom(string, (text, report) => {
  if (text === '' || hiddenUrls.includes(text)) return new Secret(text);
  // The syntax depends on the template language of the receiver, see `checksWithGlobal`.
  if (text.includes('{{')) return new Secret(text);
  const checked = checkHttpUrl(text);
  return checked.ok ? new Secret(text) : report(`invalid URL: ${checked.error}`);
});

const url: Field<Secret> = {
  key: 'url',
  decoder: { ...withDefault(templatedUrl, new Secret('')), hides: true },
  show: (value) => (value.reveal() === '' ? undefined : HIDDEN_URL),
};

/** Source: Alertmanager configuration, `webhook_config`. */
export const webhook = integrationSettings({
  name: 'webhook',
  sendResolved: true,
  isForPrograms: true,
  fields: {
    httpConfig: httpConfigField,
    /** '': `urlFile` is used. */
    url,
    /** '': none. */
    urlFile: file('url_file'),
    /** Maximum number of alerts in a message; 0: no limit. */
    maxAlerts: count('max_alerts'),
    /** Of an attempt, ms; 0: that of `delivery`. */
    timeoutMs: timeoutMs('timeout'),
    /** Replaces the default message; null: none. */
    payload: anything('payload'),
  },
  checks: (own) => [exactlyOne(own, 'url')],
  checksWithGlobal({ url, templateLanguage }) {
    const error = templateLanguage === 'go' ? templateSyntaxError(url.reveal()) : null;
    const shown = redactTemplateError(error ?? '');
    return [[error !== null, `invalid template syntax: ${shown}${functionAdvice(shown)}`]];
  },
  incidentTarget: ({ url }) => [url],
});

export type WebhookConfig = ConfigOf<typeof webhook>;

/** By language: the data that tell an acknowledgement from an alarm, and the call of another template. */
const SYNTAX = {
  go: { news: /\.(?:Acknowledgement|NotificationReason|News)\b/, call: /\btemplate\s+["`]([^"`]+)/g },
  handlebars: {
    news: /(?<![\w"'-]|(?:labels|Labels|annotations|Annotations)\.)(?:acknowledgement|reason|news)(?![\w-])/,
    call: /^[~#]*>\s*["'[]?([^\s"'\]~]+)/g,
  },
};

/** Whether a `payload` would turn an acknowledgement into another alarm: neither it nor the user's templates that it calls ask for the
 *  news. Built-in templates do not count, because the payload around them still has the priority of an alarm. */
export function repeatsAlarm({ payload, templateLanguage }: WebhookConfig, templates: Templates): boolean {
  const { news, call } = SYNTAX[templateLanguage];
  // The loop adds the templates that are called, and then visits them, too.
  const texts = new Set(textsIn(payload));
  for (const text of texts) {
    for (const [, action = ''] of text.matchAll(/\{\{([^{}]*)\}\}/g)) {
      if (news.test(action)) return false;
      for (const [, name = ''] of action.matchAll(call)) texts.add(templates.ownText?.(name) ?? '');
    }
  }
  return payload !== null;
}

function textsIn(value: unknown): string[] {
  return typeof value === 'object' && value !== null ? Object.entries(value).flat().flatMap(textsIn) : [String(value)];
}
