import { custom, type Decoder, nullAs, string, withDefault } from '@tocsin/config/decode';
import { HIDDEN, Secret } from '@tocsin/config/secret';
import { quote } from '@tocsin/go/text/quote';
import { checkHttpUrl, httpUrl } from '@tocsin/http/client/url.schema';

/** Creates a decoder for an HTTP URL. It gives `fallback` if the value is absent and '' for null, and rejects ''. */
export function urlOr(fallback: string): Decoder<string> {
  return withDefault(nullAs('', httpUrl), fallback);
}

/** Decodes the URL of an ntfy server like `urlOr`. It rejects a path, because users tend to paste a topic's URL. */
export function ntfyServerOr(fallback: string): Decoder<string> {
  const server = custom(httpUrl, (url, report) =>
    new URL(url).pathname === '/' ? url : report('the URL of an ntfy server has no path: set the topic separately'),
  );
  return withDefault(nullAs('', server), fallback);
}

/**
 * Decodes a secret HTTP URL, which is empty if absent or null. It also accepts the placeholder `<secret>`, so that the
 * redacted configuration from the status API is valid input.
 */
export const secretUrl: Decoder<Secret> = {
  ...withDefault(
    nullAs(
      new Secret(''),
      custom(string, (text, report) => {
        if (text === HIDDEN) return new Secret(text);
        const checked = checkHttpUrl(text);
        return checked.ok ? new Secret(text) : report(checked.error);
      }),
    ),
    new Secret(''),
  ),
  hides: true,
};

/** Decodes a `host:port` address, which is '' if the setting is absent. */
export const hostPort: Decoder<string> = withDefault(
  custom(string, (value, report) => {
    const error = hostPortError(value);
    return error === null ? value : report(error);
  }),
  '',
);

/** Source: Go `net.SplitHostPort`, Alertmanager `HostPort`. */
function hostPortError(address: string): string | null {
  if (address === '') return null;
  const [, bracketed, plain = '', port] = /^(?:\[([^[\]]*)\]|([^[\]]*?))(?::([^:]*))?$/.exec(address) ?? [];
  if (bracketed === undefined && plain.includes(':')) return `address ${address}: too many colons in address`;
  if (port === undefined) return `address ${address}: missing port in address`;
  return port === '' ? `address ${quote(address)}: port cannot be empty` : null;
}

/** Adds a slash to the end of the URL's path; '' stays ''. */
export function withTrailingSlash(url: string): string {
  return url === '' ? '' : url.replace(/^([^?#]*?)\/?(?=[?#]|$)/, '$1/');
}
