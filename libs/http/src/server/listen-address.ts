import { type Result, toFailure } from '@tocsin/go/failure';

/** Where a server listens: on a TCP address, or on a socket from systemd. */
export type ListenAddress = TcpAddress | InheritedSocket;

export interface TcpAddress {
  /** Undefined for all interfaces. */
  readonly host: string | undefined;
  /** 0 selects a free port. */
  readonly port: number;
  /** Whether to try the following ports if this one is in use. By default, that is an error. */
  readonly orNext?: boolean;
}

/** A socket inherited from the parent process. */
interface InheritedSocket {
  readonly fd: number;
}

type ParsedListenAddress = Result<{ address: TcpAddress }>;

/** Reads `:9093`, `host:9093` or `[::1]:9093`. Source: Go `net.Listen`, flag `--web.listen-address`. */
export function parseListenAddress(text: string): ParsedListenAddress {
  const [, bracketed, plain, portText = ''] = /^(?:\[([^\]]*)\]|([^:[\]]*)):(\d+)$/.exec(text) ?? [];
  const port = Number(portText);
  if (text.startsWith('vsock://')) return toFailure(`listen address ${JSON.stringify(text)}: vsock is not supported`);
  if (portText === '' || port > 65_535) {
    return toFailure(`listen address ${JSON.stringify(text)}: expected host:port or :port`);
  }
  return { ok: true, address: { host: bracketed || plain || undefined, port } };
}

/** Formats an address as `host:port`, with brackets for IPv6. */
export function formatHostPort(host: string, port: number): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Returns the URL at which clients on this machine reach a server that listens on `address` (`host:port`). */
export function localUrl(scheme: 'http' | 'https', address: string): string {
  return `${scheme}://${address.replace(/^(?:0\.0\.0\.0|\[::\]):/, 'localhost:')}`;
}

/** Whether only this machine can reach the IP address. */
export function isLoopback(address: string): boolean {
  return /^(?:::ffff:)?127\.|^::1$/.test(address);
}

/** The number of the first socket from systemd. */
const FIRST_SYSTEMD_FD = 3;

/** Returns the sockets that systemd has opened for this process. Source: sd_listen_fds(3). */
export function listSystemdSockets(
  environment: Readonly<Record<string, string | undefined>>,
  pid: number,
): readonly InheritedSocket[] {
  if (environment['LISTEN_PID'] !== String(pid)) return [];
  const count = Number(environment['LISTEN_FDS'] ?? 0);
  if (!Number.isSafeInteger(count) || count < 0) return [];
  return Array.from({ length: count }, (_, at) => ({ fd: FIRST_SYSTEMD_FD + at }));
}

type ParsedExternalUrl = Result<{ externalUrl: string; routePrefix: string }>;

/**
 * Determines the external URL, without a trailing slash, and the path prefix of all routes. Never throws.
 * Source: Alertmanager, `--web.external-url` and `--web.route-prefix`.
 */
export function parseExternalUrl(options: {
  /** Default: `http://HOSTNAME:PORT/`, or `https` if the server `isSecure`. */
  externalUrl: string | undefined;
  /** Default: the path of the external URL. */
  routePrefix: string | undefined;
  isSecure: boolean;
  hostname: string;
  /** Port of the first listener. */
  port: number;
}): ParsedExternalUrl {
  const text = options.externalUrl || `${options.isSecure ? 'https' : 'http'}://${options.hostname}:${options.port}/`;
  const invalid = (reason: string): ParsedExternalUrl => toFailure(`failed to determine external URL: ${reason}`);
  if (/^["']|["']$/.test(text)) return invalid('URL must not begin or end with quotes');
  if (!URL.canParse(text))
    return invalid(
      `${JSON.stringify(text)} is not a URL; write it as in --web.external-url=https://alerts.example.org`,
    );
  const url = new URL(text);
  if (url.protocol !== 'http:' && url.protocol !== 'https:') {
    return invalid(
      `${JSON.stringify(text)}: invalid ${JSON.stringify(url.protocol.slice(0, -1))} scheme, only 'http' and 'https' are supported`,
    );
  }
  const path = trimSlashes(url.pathname);
  const credentials = url.username === '' ? '' : `${url.username}${url.password && `:${url.password}`}@`;
  return {
    ok: true,
    externalUrl: `${url.protocol}//${credentials}${url.host}${path}${url.search}`,
    routePrefix: trimSlashes(options.routePrefix ?? path),
  };
}

/** Normalizes a path to the form `/x/y`, or '' for the root. */
function trimSlashes(path: string): string {
  const inner = path.replace(/^\/+|(?<!\/)\/+$/g, '');
  return inner === '' ? '' : `/${inner}`;
}
