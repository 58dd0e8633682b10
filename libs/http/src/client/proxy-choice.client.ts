import { BlockList, isIP } from 'node:net';
import { addRange, bareHost } from './egress.client';
import { type ProxyConfig, proxyUrlProblem } from './http-config';
import { basicCredentialsIn } from './http-credentials.client';
import { secretsSentTo } from './sent-secrets.client';
import { isSocks5 } from './socks5-tunnel.client';

export type Environment = Readonly<Record<string, string | undefined>>;

/** The proxy for a request; null if there is none. Throws if that of the environment cannot be used. Source: prometheus/common `ProxyConfig`, Go `httpproxy`. */
export function proxyFor(config: ProxyConfig, url: URL, environment: Environment): URL | null {
  const configured = config.url.reveal();
  if (config.fromEnvironment) {
    const name = url.protocol === 'https:' ? 'https_proxy' : 'http_proxy';
    const value = variable(environment, name);
    if (value === '' || isDirect(url, variable(environment, 'no_proxy'))) return null;
    const proxy = value.includes('://') ? value : `http://${value}`;
    const problem = proxyUrlProblem(proxy);
    if (problem !== null) throw new Error(`${name.toUpperCase()}: ${problem}`);
    return new URL(proxy);
  }
  // Without `no_proxy`, a configured proxy is also used for this machine.
  if (configured === '' || (config.noProxy !== '' && isDirect(url, config.noProxy))) return null;
  return new URL(configured);
}

function variable(environment: Environment, name: string): string {
  return environment[name.toUpperCase()] || environment[name] || '';
}

/** Whether `no_proxy` contains the host. Entries are names (including subdomains), `.name` (only subdomains), addresses and ranges,
 *  each with an optional port, or `*`. This machine never needs an entry. */
function isDirect(url: URL, noProxy: string): boolean {
  const host = bareHost(url.hostname);
  const port = url.port || (url.protocol === 'https:' ? '443' : '80');
  if (host === 'localhost' || (isIP(host) !== 0 && within(host, '127.0.0.0/8', '::1/128'))) return true;
  return noProxy
    .split(',')
    .map((entry) => entry.trim().toLowerCase())
    .some((entry) => entry !== '' && matchesEntry(entry, host, port));
}

function matchesEntry(entry: string, host: string, port: string): boolean {
  if (entry === '*') return true;
  if (entry.includes('/')) return isIP(host) !== 0 && within(host, entry);
  const [, bracketed, plain = '', entryPort] = /^(?:\[([^\]]*)\]|([^:]*|[^:]*:.*:[^:]*))(?::(\d+))?$/.exec(entry) ?? [];
  if (entryPort !== undefined && entryPort !== port) return false;
  const name = bracketed ?? plain;
  if (isIP(name) !== 0 || isIP(host) !== 0) return name === host;
  const domain = name.replace(/^\*(?=\.)/, '');
  return domain.startsWith('.') ? host.endsWith(domain) : host === domain || host.endsWith(`.${domain}`);
}

function within(address: string, ...ranges: readonly string[]): boolean {
  const list = new BlockList();
  for (const range of ranges) addRange(list, range);
  return list.check(address, isIP(address) === 6 ? 'ipv6' : 'ipv4');
}

/** Whether the proxy gets the request itself, with the full URL, instead of opening a tunnel to the target. */
export function isForwarded(url: URL, proxy: URL): boolean {
  return url.protocol === 'http:' && !isSocks5(proxy);
}

/** The `Proxy-Authorization` header for the user in the URL of a proxy; null if there is none. */
export function proxyAuthorization(proxy: URL): string | null {
  const basic = basicCredentialsIn(proxy);
  return basic === null ? null : `Basic ${basic}`;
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
