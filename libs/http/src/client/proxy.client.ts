import { BlockList, isIP, type Socket } from 'node:net';
import type { buildConnector } from 'undici';
import { addRange, bareHost } from './egress.client';
import { type ProxyConfig, proxyUrlProblem } from './http-config';
import { basicCredentialsIn, secretsSentTo } from './http-credentials.client';
import { plainReason } from './http-result';
import { percentDecoded } from './redact';
import { Socks5Client } from './undici.client';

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

type Connect = buildConnector.connector;

const DEFAULT_PORT = '1080';

/** With both schemes the proxy looks up the names of targets. Source: Go's HTTP client. */
export function isSocks5({ protocol }: URL): boolean {
  return protocol === 'socks5:' || protocol === 'socks5h:';
}

/** Connects to targets through a SOCKS5 proxy, which must answer each request for a tunnel within `answerMs`. `connect` opens the
 *  connection to the proxy, and starts TLS in the tunnel. */
export function throughSocks5(proxy: URL, connect: Connect, answerMs: number): Connect {
  const hostname = proxy.hostname.replace(/^\[|\]$/g, '');
  return (target, callback) => {
    connect({ protocol: 'http:', hostname, port: proxy.port || DEFAULT_PORT }, (...[error, socket]) => {
      if (error !== null) return callback(error, null);
      openTunnel(socket, proxy, target, answerMs).then(
        () => {
          if (target.protocol === 'https:') connect({ ...target, httpSocket: socket }, callback);
          else callback(null, socket);
        },
        (refusal: Error) => callback(refusal, null),
      );
    });
  };
}

function openTunnel(socket: Socket, proxy: URL, target: buildConnector.Options, answerMs: number): Promise<void> {
  const port = Number(target.port) || (target.protocol === 'https:' ? 443 : 80);
  const username = percentDecoded(proxy.username);
  const password = percentDecoded(proxy.password);
  return new Promise((resolve, reject) => {
    const client = new Socks5Client(socket, { username, password });
    const fail = (message: string): void => {
      const reason = plainReason(message.replace(/^SOCKS5 connection failed: /, ''));
      reject(new Error(`SOCKS5 proxy: ${reason}`));
    };
    const endWithoutAnswer = (): void => void socket.destroy(new Error('no answer'));
    client.once('authenticated', () => client.connect(target.hostname, port));
    client.once('connected', () => {
      socket.setTimeout(0, endWithoutAnswer);
      resolve();
    });
    // Stays: it also receives later errors of the connection, and without a listener they would end the process.
    client.on('error', (error) => fail(error.message));
    client.once('close', () => fail('closed the connection'));
    socket.setTimeout(answerMs, endWithoutAnswer);
    client.handshake();
  });
}
