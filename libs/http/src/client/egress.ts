import { BlockList, isIP, type LookupFunction, type Socket } from 'node:net';
import { lookupName } from '@tocsin/common/network/name-lookup';
import type { buildConnector } from 'undici';
import { type ProxyConfig, findProxyUrlProblem } from './http-config';
import { getUrlBasicCredentials, listSecretsSentTo } from './http-credentials';
import { describeNetworkError } from './http-result';
import { decodePercent } from './redact';
import { Socks5Client } from './undici';

/** The restrictions on outgoing connections, which protect against server-side request forgery (SSRF). */
export interface EgressRules {
  /**
   * Names (`hooks.slack.com`), domains (`*.slack.com`), addresses, and ranges (`10.1.0.0/16`). An empty list allows all
   * hosts.
   */
  readonly allowedHosts: readonly string[];
  /** Whether to block loopback, private, and cloud metadata addresses that `allowedHosts` doesn't list explicitly. */
  readonly blockPrivate: boolean;
}

/** Source: IANA special-purpose address registries, and the metadata addresses of clouds. */
const PRIVATE = [
  '0.0.0.0/8',
  '10.0.0.0/8',
  '100.64.0.0/10',
  '127.0.0.0/8',
  '169.254.0.0/16',
  '172.16.0.0/12',
  '192.0.0.0/24',
  '192.168.0.0/16',
  '198.18.0.0/15',
  '224.0.0.0/3',
  '168.63.129.16/32',
  '::/96',
  '64:ff9b:1::/48',
  'fc00::/7',
  'fe80::/10',
  'fec0::/10',
  'ff00::/8',
];

/** Compiles the rules into a policy. On failure, `wrong` lists the entries that are neither hosts nor ranges. */
export function egressPolicy(rules: EgressRules): { ok: true; policy: EgressPolicy } | { ok: false; wrong: string[] } {
  const allowed = new BlockList();
  const forbidden = new BlockList();
  const names: string[] = [];
  const wrong: string[] = [];
  for (const entry of rules.allowedHosts) {
    const text = entry.trim().toLowerCase();
    if (isName(text)) names.push(text);
    else if (!addRange(allowed, text)) wrong.push(entry);
  }
  if (wrong.length > 0) return { ok: false, wrong };
  // The first IPv6 address makes Node.js compile a large regular expression, which slows down the start.
  if (rules.blockPrivate) for (const range of PRIVATE) addRange(forbidden, range);
  const isListed = rules.allowedHosts.length > 0;
  const refusal = (rawHost: string, rawAddress: string | null): string | null => {
    const host = toBareHost(rawHost);
    const address = rawAddress ?? (isIP(host) === 0 ? null : host);
    if (address !== null && has(allowed, address)) return null;
    if (isListed && !names.some((name) => matches(name, host))) return `${host} is not an allowed host`;
    if (!rules.blockPrivate || address === null || !has(forbidden, address)) return null;
    return address === host ? `${host} is a private address` : `${host} resolves to the private address ${address}`;
  };
  return { ok: true, policy: { refusal } };
}

function isName(text: string): boolean {
  const labels = text.replace(/^\*\./, '').split('.');
  const isDotted = labels.every((label) => /^[a-z0-9_](?:[a-z0-9_-]*[a-z0-9_])?$/.test(label));
  // If the last part is a number, it is an address.
  return isDotted && !/^\d+$/.test(labels.at(-1) ?? '');
}

function matches(name: string, host: string): boolean {
  return name.startsWith('*.') ? host.endsWith(name.slice(1)) : host === name;
}

/** Adds an IP address or CIDR range to the list. Returns false if the text is neither. */
function addRange(list: BlockList, text: string): boolean {
  const [network = '', bits, ...rest] = toBareHost(text).split('/');
  const version = isIP(network);
  const width = version === 6 ? 128 : 32;
  const prefix = bits === undefined ? width : Number(bits);
  if (version === 0 || rest.length > 0 || !/^\d+$/.test(String(bits ?? width)) || prefix > width) return false;
  list.addSubnet(network, prefix, version === 6 ? 'ipv6' : 'ipv4');
  return true;
}

function has(list: BlockList, addressOrZoned: string): boolean {
  // `BlockList` never matches an address with a zone, such as `::1%lo`, so remove the zone.
  const address = addressOrZoned.replace(/%[^]*$/, '');
  if (isIP(address) !== 6) return list.check(address, 'ipv4');
  // The same host can have an IPv6 address that contains its IPv4 address.
  const ipv4 = getEmbeddedIpv4(address);
  return list.check(address, 'ipv6') || (ipv4 !== null && list.check(ipv4, 'ipv4'));
}

/** Removes the brackets of an IPv6 address and the final dot of a name. */
function toBareHost(host: string): string {
  return host
    .replace(/^\[|\](?=\/|$)/g, '')
    .replace(/\.$/, '')
    .toLowerCase();
}

/** Decides where requests may be sent. Checked for each connection, with the address of the host. */
export interface EgressPolicy {
  /** Returns why a connection is blocked, or null if it is allowed. `address` is null if a proxy resolves the name. */
  refusal(host: string, address: string | null): string | null;
}

/** An `EgressPolicy` has blocked a connection. */
export class EgressBlockedError extends Error {
  readonly code = 'ERR_EGRESS_REFUSED';
}

/** Wraps a DNS lookup so that it returns only the addresses that the policy allows. */
export function restrictLookup(policy: EgressPolicy, lookup: LookupFunction = lookupName): LookupFunction {
  return (host, options, callback) => {
    lookup(host, { ...options, all: true }, (error, result) => {
      if (error !== null) return callback(error, '');
      const found = typeof result === 'string' ? [{ address: result, family: isIP(result) }] : result;
      const refusals = found.map(({ address }) => policy.refusal(host, address));
      const allowed = found.filter((_, at) => refusals[at] === null);
      const [first] = allowed;
      if (first === undefined) return callback(new EgressBlockedError(refusals[0] ?? `${host} has no address`), '');
      if (options.all === true) return callback(null, allowed);
      return callback(null, first.address, first.family);
    });
  };
}

/**
 * Throws `EgressBlockedError` if `host` is a blocked IP address. `restrictLookup` can't check those, because they need
 * no lookup.
 */
export function checkAddress(policy: EgressPolicy, host: string): void {
  const refusal = isIP(toBareHost(host)) === 0 ? null : policy.refusal(host, null);
  if (refusal !== null) throw new EgressBlockedError(refusal);
}

/** Returns the IPv4 address in a mapped, NAT64, or 6to4 address, or else null. Source: RFC 4291, RFC 6052, RFC 3056. */
export function getEmbeddedIpv4(ipv6: string): string | null {
  const groups = parseIpv6Groups(ipv6);
  const starts = (...prefix: readonly number[]): boolean => prefix.every((group, at) => groups[at] === group);
  if (starts(0, 0, 0, 0, 0, 0xffff) || starts(0x64, 0xff9b, 0, 0, 0, 0)) return dotted(groups[6], groups[7]);
  return starts(0x2002) ? dotted(groups[1], groups[2]) : null;
}

/** Returns the eight 16-bit groups of an IPv6 address. */
function parseIpv6Groups(ipv6: string): number[] {
  // `URL` normalizes all groups to hexadecimal, including a trailing IPv4 address.
  const text = toBareHost(new URL(`http://[${ipv6.replace(/%[^]*$/, '')}]`).hostname);
  const [front = [], back = []] = text
    .split('::')
    .map((part) => (part === '' ? [] : part.split(':').map((group) => parseInt(group, 16))));
  return [...front, ...Array.from({ length: 8 - front.length - back.length }, () => 0), ...back];
}

function dotted(high = 0, low = 0): string {
  return [high >> 8, high & 255, low >> 8, low & 255].join('.');
}

export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Returns the proxy for a request, or null if there is none. Throws if an environment variable has an invalid proxy
 * URL.
 * Source: prometheus/common `ProxyConfig`, Go `httpproxy`.
 */
export function selectProxy(config: ProxyConfig, url: URL, environment: Environment): URL | null {
  const configured = config.url.reveal();
  if (config.fromEnvironment) {
    const name = url.protocol === 'https:' ? 'https_proxy' : 'http_proxy';
    const value = variable(environment, name);
    if (value === '' || isDirect(url, variable(environment, 'no_proxy'))) return null;
    const proxy = value.includes('://') ? value : `http://${value}`;
    const problem = findProxyUrlProblem(proxy);
    if (problem !== null) throw new Error(`${name.toUpperCase()}: ${problem}`);
    return new URL(proxy);
  }
  // A proxy from `proxy_url` is used even for localhost, unless `no_proxy` is set.
  if (configured === '' || (config.noProxy !== '' && isDirect(url, config.noProxy))) return null;
  return new URL(configured);
}

function variable(environment: Environment, name: string): string {
  return environment[name.toUpperCase()] || environment[name] || '';
}

/**
 * Returns whether a request bypasses the proxy, as those to this machine always do. `noProxy` lists names (including
 * subdomains), `.name` (only subdomains), addresses, and ranges, each with an optional port, or `*`.
 */
function isDirect(url: URL, noProxy: string): boolean {
  const host = toBareHost(url.hostname);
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

/** Returns whether the proxy gets the request itself, with the full URL, instead of opening a tunnel to the target. */
export function isForwarded(url: URL, proxy: URL): boolean {
  return url.protocol === 'http:' && !isSocks5(proxy);
}

/** Returns the `Proxy-Authorization` header for the credentials in a proxy's URL, or null if it has none. */
export function proxyAuthorization(proxy: URL): string | null {
  const basic = getUrlBasicCredentials(proxy);
  return basic === null ? null : `Basic ${basic}`;
}

/** Lists the secrets that are sent to the proxy for a URL. Without a tunnel, the target may receive them, too. */
export function listProxySecrets(config: ProxyConfig, url: URL, environment: Environment): string[] {
  const proxy = proxyOrNone(config, url, environment);
  if (proxy === null) return [];
  const authorization = proxyAuthorization(proxy);
  const headers = Object.values(config.connectHeader).flat();
  return [
    ...listSecretsSentTo(proxy),
    ...(authorization === null ? [] : [authorization]),
    ...headers.map((value) => value.reveal()),
  ];
}

/** Like `selectProxy`, but returns null for an invalid proxy, because nothing can have been sent to it. */
function proxyOrNone(...asked: Parameters<typeof selectProxy>): URL | null {
  try {
    return selectProxy(...asked);
  } catch {
    return null;
  }
}

type Connect = buildConnector.connector;

const DEFAULT_PORT = '1080';

/**
 * Returns whether a proxy uses SOCKS5. With both schemes, the proxy resolves the target's name. Source: Go's HTTP
 * client.
 */
export function isSocks5({ protocol }: URL): boolean {
  return protocol === 'socks5:' || protocol === 'socks5h:';
}

/**
 * Returns a connector that reaches targets through a SOCKS5 proxy, which must respond within `timeoutMs`. `connect`
 * opens the connection to the proxy, and starts TLS inside the tunnel.
 */
export function createSocks5Connector(proxy: URL, connect: Connect, timeoutMs: number): Connect {
  const hostname = proxy.hostname.replace(/^\[|\]$/g, '');
  return (target, callback) => {
    connect({ protocol: 'http:', hostname, port: proxy.port || DEFAULT_PORT }, (...[error, socket]) => {
      if (error !== null) return callback(error, null);
      openTunnel(socket, proxy, target, timeoutMs).then(
        () => {
          if (target.protocol === 'https:') connect({ ...target, httpSocket: socket }, callback);
          else callback(null, socket);
        },
        (tunnelError: Error) => callback(tunnelError, null),
      );
    });
  };
}

function openTunnel(socket: Socket, proxy: URL, target: buildConnector.Options, timeoutMs: number): Promise<void> {
  const port = Number(target.port) || (target.protocol === 'https:' ? 443 : 80);
  const username = decodePercent(proxy.username);
  const password = decodePercent(proxy.password);
  return new Promise((resolve, reject) => {
    const client = new Socks5Client(socket, { username, password });
    const fail = (message: string): void => {
      const reason = describeNetworkError(message.replace(/^SOCKS5 connection failed: /, ''));
      reject(new Error(`SOCKS5 proxy: ${reason}`));
    };
    const endAfterTimeout = (): void => void socket.destroy(new Error('no response'));
    client.once('authenticated', () => client.connect(target.hostname, port));
    client.once('connected', () => {
      socket.setTimeout(0, endAfterTimeout);
      resolve();
    });
    // Never remove this listener: an unhandled error on the connection later would crash the process.
    client.on('error', (error) => fail(error.message));
    client.once('close', () => fail('closed the connection'));
    socket.setTimeout(timeoutMs, endAfterTimeout);
    client.handshake();
  });
}
