export type ListenAddress = TcpAddress | InheritedSocket;

export interface TcpAddress {
  /** Default: all interfaces. */
  readonly host: string | undefined;
  /** 0: a free port. */
  readonly port: number;
  /** Whether to listen on the next free port if another program uses this one. Default false: that is an error. */
  readonly orNext?: boolean;
}

/** A socket inherited from the parent process. */
export interface InheritedSocket {
  readonly fd: number;
}

export type ParsedListenAddress = { ok: true; address: TcpAddress } | { ok: false; error: string };

/** Reads `:9093`, `host:9093` or `[::1]:9093`. Source: Go `net.Listen`, flag `--web.listen-address`. */
export function parseListenAddress(text: string): ParsedListenAddress {
  const [, bracketed, plain, portText = ''] = /^(?:\[([^\]]*)\]|([^:[\]]*)):(\d+)$/.exec(text) ?? [];
  const port = Number(portText);
  if (text.startsWith('vsock://'))
    return { ok: false, error: `listen address ${JSON.stringify(text)}: vsock is not supported` };
  if (portText === '' || port > 65_535) {
    return { ok: false, error: `listen address ${JSON.stringify(text)}: expected host:port or :port` };
  }
  return { ok: true, address: { host: bracketed || plain || undefined, port } };
}

/** `host:port`, with brackets for IPv6. */
export function hostPort(host: string, port: number): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** The URL of a server for clients on this machine. `address`: `host:port` where it listens. */
export function localUrl(scheme: 'http' | 'https', address: string): string {
  return `${scheme}://${address.replace(/^(?:0\.0\.0\.0|\[::\]):/, 'localhost:')}`;
}

/** Whether only this machine can reach the IP address. */
export function isLoopback(address: string): boolean {
  return /^(?:::ffff:)?127\.|^::1$/.test(address);
}

/** The number of the first socket from systemd. */
const FIRST_SYSTEMD_FD = 3;

/** The sockets that systemd has opened for this process. Source: sd_listen_fds(3). */
export function systemdSockets(
  environment: Readonly<Record<string, string | undefined>>,
  pid: number,
): readonly InheritedSocket[] {
  if (environment['LISTEN_PID'] !== String(pid)) return [];
  const count = Number(environment['LISTEN_FDS'] ?? 0);
  if (!Number.isSafeInteger(count) || count < 0) return [];
  return Array.from({ length: count }, (_, at) => ({ fd: FIRST_SYSTEMD_FD + at }));
}

export type ParsedExternalUrl = { ok: true; externalUrl: string; routePrefix: string } | { ok: false; error: string };

/** The external URL without a trailing slash, and the path prefix of all routes. Source: Alertmanager, flags `--web.external-url` and
 *  `--web.route-prefix`. */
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
  const refused = (reason: string): ParsedExternalUrl => ({
    ok: false,
    error: `failed to determine external URL: ${reason}`,
  });
  if (/^["']|["']$/.test(text)) return refused('URL must not begin or end with quotes');
  if (!URL.canParse(text))
    return refused(
      `${JSON.stringify(text)} is not a URL; write it as in --web.external-url=https://alerts.example.org`,
    );
  const url = new URL(text);
  if (url.protocol !== 'http:' && url.protocol !== 'https:') {
    return refused(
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

/** `/x/y`, or '' for the root. */
function trimSlashes(path: string): string {
  const inner = path.replace(/^\/+|(?<!\/)\/+$/g, '');
  return inner === '' ? '' : `/${inner}`;
}
