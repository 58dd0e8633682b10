import { proxyAuthorization } from './connection-pools.client';
import type { ProxyConfig } from './http-config';
import { basicCredentialsIn } from './http-credentials.client';
import { type Environment, proxyFor } from './proxy-choice.client';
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

/** Secrets sent to the proxy for a URL. Without a tunnel, the target may receive them, too. */
export function secretsSentToProxy(config: ProxyConfig, url: URL, environment: Environment): string[] {
  const proxy = proxyOrNone(config, url, environment);
  if (proxy === null) return [];
  const authorization = proxyAuthorization(proxy);
  const headers = Object.values(config.connectHeader).flat();
  return [
    ...secretsSentTo(proxy),
    ...(authorization === null ? [] : [authorization]),
    ...headers.map((value) => value.reveal()),
  ];
}

/** If the environment contains an invalid proxy, nothing was sent. */
function proxyOrNone(...asked: Parameters<typeof proxyFor>): URL | null {
  try {
    return proxyFor(...asked);
  } catch {
    return null;
  }
}
