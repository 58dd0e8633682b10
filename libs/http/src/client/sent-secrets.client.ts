import { basicCredentialsIn } from './http-credentials.client';
import { secretsOfUrl } from './redact';

/** Secrets in a URL, in the forms in which they are sent. */
export function secretsSentTo(url: URL): string[] {
  const basic = basicCredentialsIn(url);
  return [...secretsOfUrl(url), ...(basic === null ? [] : [basic])];
}

/** What was sent of a URL, apart from its host. */
export function partsSentTo(url: URL): string[] {
  return [url.username, url.password, url.pathname, url.search, basicCredentialsIn(url) ?? ''];
}
