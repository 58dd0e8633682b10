import { quote } from '@tocsin/go/text/quote';
import { atMostOne, firstSet, hasEither, isSet, ownOrGlobal } from '../../settings/checks';
import { file, httpConfigField, secretText, text, url } from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** Source: E.164, the form in which Twilio takes numbers. */
const PHONE_NUMBER = /^\+\d{8,15}$/;

/** Returns why Twilio would reject a phone number, or null if it looks valid. */
export function checkPhoneNumber(number: string): string | null {
  if (PHONE_NUMBER.test(number)) return null;
  return `expected a phone number with + and 8 to 15 digits, such as '+12025550123', got ${quote(number)}`;
}

/** The section `twilio_configs`, which places phone calls. Alertmanager doesn't have it. */
export const twilio = integrationSettings({
  sendResolved: false,
  isTocsinOnly: true,
  takesOnlyPages: true,
  // Tocsin retries a request that gets no response, and each of those requests may ring the phone.
  defaultLimits: { rate: { perSecond: 1 / 120, burst: 1 } },
  fields: {
    httpConfig: httpConfigField,
    apiUrl: url,
    accountSid: text,
    authToken: secretText,
    authTokenFile: file,
    from: text,
    to: text,
  },
  checks(own) {
    const problem = checkPhoneNumber(own.to);
    return [[problem !== null, `to: ${problem}`], atMostOne(own, 'authToken')];
  },
  inherit: (own, global) => ({
    apiUrl: firstSet(own.apiUrl, global.twilio_api_url),
    accountSid: firstSet(own.accountSid, global.twilio_account_sid),
    ...ownOrGlobal(own, 'authToken', global, 'twilio_auth_token'),
    from: firstSet(own.from, global.twilio_from),
    hasOwnHttpConfig: own.httpConfig !== null,
  }),
  checksWithGlobal(config) {
    const isSetByKey = {
      api_url: isSet(config.apiUrl),
      account_sid: isSet(config.accountSid),
      auth_token: hasEither(config, 'authToken') || config.httpConfig.basicAuth !== null,
      from: isSet(config.from),
    };
    const missing = Object.entries(isSetByKey).flatMap(([key, isGiven]) => (isGiven ? [] : key));
    const problem = isSet(config.from) ? checkPhoneNumber(config.from) : null;
    return [
      [missing.length > 0, `missing ${missing.join(', ')} for Twilio`],
      [problem !== null, `from: ${problem}`],
    ];
  },
});

/**
 * Returns whether `http_config.basic_auth` takes the place of the auth token. The one in `global` may be meant for
 * other receivers, so it overrides a token only if its username is the SID of an API key.
 */
export function usesApiKey(config: TwilioConfig): boolean {
  const { basicAuth } = config.httpConfig;
  if (basicAuth === null) return false;
  return config.hasOwnHttpConfig || !hasEither(config, 'authToken') || basicAuth.username.startsWith('SK');
}

export type TwilioConfig = ConfigOf<typeof twilio>;
