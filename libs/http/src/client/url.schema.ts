import { custom, type Decoder, string } from '@tocsin/config/decode';
import { VARIABLE_NOT_REPLACED } from '@tocsin/config/variables';
import { type Result, toFailure } from '@tocsin/go/failure';
import { quote } from '@tocsin/go/text/quote';
import { describeNumericHost } from './http-result';

type CheckedUrl = Result<{ url: string }>;

/** Checks an absolute http or https URL. Source: Alertmanager configuration, type `url`. */
export function checkHttpUrl(text: string): CheckedUrl {
  const [, scheme = '', authority = ''] = /^(?:([a-zA-Z][a-zA-Z0-9+.-]*):)?(?:\/\/([^/?#]*))?/.exec(text) ?? [];
  if (scheme.toLowerCase() !== 'http' && scheme.toLowerCase() !== 'https') {
    return toFailure(`unsupported scheme ${quote(scheme.toLowerCase())} for URL${hintFor(text)}`);
  }
  if (authority.replace(/^.*@/, '') === '') return toFailure('missing host for URL');
  const escape = badEscape(text, authority);
  if (escape !== null) return toFailure(`invalid URL escape ${quote(escape)}`);
  if (URL.canParse(text)) return { ok: true, url: text };
  // The message does not contain the URL, because it may contain credentials.
  return toFailure(`cannot parse URL: ${describeNumericHost(text) ?? 'invalid host or port'}`);
}

function hintFor(text: string): string {
  if (text.startsWith('{{')) return ': this setting cannot be a template';
  if (/^(?:[$%]?\{|\$\w)/.test(text)) return `: ${VARIABLE_NOT_REPLACED}`;
  return text.startsWith('<') ? ': replace the placeholder' : '';
}

/**
 * Returns the first invalid percent escape, or null. The host may escape only non-ASCII bytes, and the query isn't
 * checked.
 * Source: Go `url.Parse`.
 */
function badEscape(text: string, authority: string): string | null {
  const at = authority.lastIndexOf('@');
  const inHost = /%(?![89a-fA-F][0-9a-fA-F]|25).{0,2}/.exec(authority.slice(at + 1));
  if (inHost !== null) return inHost[0];
  const [address = '', ...fragment] = text.split('#');
  const [path = ''] = address.slice(address.indexOf('//') + 2 + authority.length).split('?');
  for (const part of [authority.slice(0, Math.max(at, 0)), path, fragment.join('#')]) {
    const found = /%(?![0-9a-fA-F]{2}).{0,2}/.exec(part);
    if (found !== null) return found[0];
  }
  return null;
}

/** An absolute http or https URL, unchanged. */
export const httpUrl: Decoder<string> = custom(string, (text, report) => {
  const checked = checkHttpUrl(text);
  return checked.ok ? checked.url : report(checked.error);
});
