import { lookupName } from '@tocsin/common/network/name-lookup';
import type { Dispatcher } from 'undici';
import { isForwarded, isSocks5, proxyAuthorization, createSocks5Connector } from './egress';
import type { ProxyConfig } from './http-config';
import type { TlsConnect } from './tls-options';
import { buildConnector, MAX_HEAD_BYTES, Pool, ProxyAgent } from './undici';

/** How long idle connections stay open, and the limit of a TLS handshake. Source: prometheus/common. */
const IDLE_MS = 300_000;
const CONNECT_MS = 10_000;

/**
 * The default number of pools. URLs from templates or files can name many hosts, so the least recently used pool is
 * closed.
 */
const maxPools = (): number => 32;

/**
 * Connections by origin and proxy, all with the same TLS options.
 *
 * They use only HTTP/1.1, even with `enable_http2`. When a server closes an HTTP/2 session gracefully, undici fails the
 * running requests although the server still processes them, and each retry would be a duplicate notification.
 */
export class ConnectionPools {
  private readonly pools = new Map<string, Dispatcher>();

  constructor(
    private readonly proxy: ProxyConfig,
    readonly tls: TlsConnect,
    /** The DNS lookup for connections. A proxy set by environment variables uses the default lookup instead. */
    private readonly lookup = lookupName,
    private readonly maxHosts = maxPools,
  ) {}

  /** Returns the pool for a request. `socketPath` is a Unix socket, or '' for TCP. */
  route(url: URL, proxy: URL | null, socketPath: string): Dispatcher {
    const key = `${url.origin} ${proxy?.href ?? ''} ${socketPath}`;
    const known = this.pools.get(key);
    // With only one pool, skip updating the least-recently-used order.
    if (known !== undefined && this.pools.size === 1) return known;
    const pool = known ?? this.open(url, proxy, socketPath);
    // Keeps the map in order of last use.
    this.pools.delete(key);
    this.pools.set(key, pool);
    if (this.pools.size > this.maxHosts()) this.closeOldest();
    return pool;
  }

  /** Closes idle connections, and the others after their requests. */
  async close(): Promise<void> {
    const pools = [...this.pools.values()];
    this.pools.clear();
    await Promise.all(pools.map((pool) => pool.close()));
  }

  private open(url: URL, proxy: URL | null, socketPath: string): Dispatcher {
    const lookup = proxy !== null && this.proxy.fromEnvironment ? lookupName : this.lookup;
    const connect = { ...this.tls, timeout: CONNECT_MS, lookup, ...(socketPath !== '' && { socketPath }) };
    const options = {
      // The caller limits the duration of requests.
      headersTimeout: 0,
      bodyTimeout: 0,
      keepAliveTimeout: IDLE_MS,
      keepAliveMaxTimeout: IDLE_MS,
      maxHeaderSize: MAX_HEAD_BYTES,
    };
    if (proxy === null) return new Pool(url.origin, { ...options, connect });
    if (isSocks5(proxy)) {
      return new Pool(url.origin, {
        ...options,
        connect: createSocks5Connector(proxy, buildConnector(connect), CONNECT_MS),
      });
    }
    if (isForwarded(url, proxy)) return new Pool(proxy.origin, { ...options, connect });
    const token = proxyAuthorization(proxy);
    return new ProxyAgent({
      ...options,
      uri: proxy.origin,
      headers: connectHeaders(this.proxy),
      ...(token !== null && { token }),
      requestTls: connect,
      proxyTls: connect,
    });
  }

  private closeOldest(): void {
    const [oldest] = this.pools;
    if (oldest === undefined) return;
    const [key, pool] = oldest;
    this.pools.delete(key);
    void pool.close();
  }
}

function connectHeaders(proxy: ProxyConfig): Record<string, string[]> {
  const headers = Object.entries(proxy.connectHeader).map(([name, values]) => [
    name,
    values.map((value) => value.reveal()),
  ]);
  return Object.fromEntries(headers) as Record<string, string[]>;
}
