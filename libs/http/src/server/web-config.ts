import type { RateLimit } from '@tocsin/common/time/token-bucket';
import type { Secret } from '@tocsin/config/secret';
import type { TlsVersion } from '../client/http-config';

/** A `--web.config.file`. Source: prometheus/exporter-toolkit. */
export interface WebConfig {
  /** Null: plain HTTP. */
  readonly tls: ServerTlsConfig | null;
  /** Whether TLS connections can use HTTP/2. Default true. */
  readonly http2: boolean;
  /** Added to all responses. */
  readonly headers: Readonly<Record<string, string>>;
  /** Null: no limit. */
  readonly rateLimit: RateLimit | null;
  /** bcrypt hashes by user; empty: no passwords. */
  readonly users: ReadonlyMap<string, Secret>;
}

/** A certificate or key: inline or in another file. */
export type PemSource = { readonly text: string } | { readonly file: string };

/** Which client certificates are required. Source: Go `tls.ClientAuthType`. */
export type ClientAuth = 'none' | 'request' | 'require-any' | 'verify-if-given' | 'require-and-verify';

/** `tls_server_config`. */
export interface ServerTlsConfig {
  readonly cert: PemSource;
  readonly key: PemSource;
  /** Null: the authorities known to Node.js. */
  readonly clientCa: PemSource | null;
  readonly clientAuth: ClientAuth;
  /** A client certificate must have one of these names; null: any name. */
  readonly clientAllowedSans: readonly string[] | null;
  /** OpenSSL names, including those of TLS 1.3; null: the default of Node.js. */
  readonly ciphers: string | null;
  /** OpenSSL names; null: the default of Node.js. */
  readonly curves: string | null;
  readonly minVersion: TlsVersion;
  readonly maxVersion: TlsVersion;
  readonly preferServerCiphers: boolean;
}
