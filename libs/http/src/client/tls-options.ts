import { constants, X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { type ConnectionOptions, createSecureContext, DEFAULT_CIPHERS, type SecureVersion } from 'node:tls';
import { describeFileError } from '@tocsin/common/errors/input-errors';
import type { TlsConfig, TlsVersion } from './http-config';

/** The options of TLS connections that a `tls_config` sets. */
export type TlsConnect = Partial<
  Pick<
    ConnectionOptions,
    | 'ca'
    | 'cert'
    | 'key'
    | 'servername'
    | 'rejectUnauthorized'
    | 'minVersion'
    | 'maxVersion'
    | 'secureOptions'
    | 'ciphers'
  >
>;

/** Node's names of TLS versions. */
export const secureVersions: Readonly<Record<TlsVersion, SecureVersion>> = {
  TLS10: 'TLSv1',
  TLS11: 'TLSv1.1',
  TLS12: 'TLSv1.2',
  TLS13: 'TLSv1.3',
};

/**
 * Returns the OpenSSL cipher list for connections that accept `minVersion`. Versions before TLS 1.2 sign the handshake
 * with MD5 and SHA-1, which OpenSSL allows only at security level 0.
 */
export function toCipherList(minVersion: TlsVersion, ciphers: string | null = null): string {
  const names = ciphers ?? DEFAULT_CIPHERS;
  return minVersion < 'TLS12' ? `${names}:@SECLEVEL=0` : names;
}

class TlsConfigError extends Error {
  readonly code = 'ERR_TLS_CONFIG';
}

/** Options of TLS connections. Certificates are loaded again when their files change. */
export class TlsOptions {
  private files = '';
  private loaded: TlsConnect;

  /** Throws if a file cannot be read or used. */
  constructor(private readonly config: TlsConfig) {
    this.files = this.fileState();
    this.loaded = load(config);
  }

  /** Returns the current options, which are the same object unless a file has changed. Throws like the constructor. */
  current(): TlsConnect {
    const files = this.fileState();
    if (files !== this.files) {
      this.loaded = load(this.config);
      this.files = files;
    }
    return this.loaded;
  }

  private fileState(): string {
    return readFilesSignature(
      [this.config.caFile, this.config.certFile, this.config.keyFile].filter((file) => file !== ''),
    );
  }
}

/** Returns a fingerprint of the files' metadata, which changes whenever one of the files does. */
export function readFilesSignature(files: readonly string[]): string {
  return files
    .map((file) => {
      const stats = statSync(file, { throwIfNoEntry: false });
      return `${stats?.mtimeMs} ${stats?.size} ${stats?.ino}`;
    })
    .join();
}

function load(config: TlsConfig): TlsConnect {
  const ca = config.ca || readFile(config.caFile, 'CA cert');
  const cert = config.cert || readFile(config.certFile, 'client cert');
  const key = config.key.reveal() || readFile(config.keyFile, 'client key');
  // By default, OpenSSL rejects servers that lack secure renegotiation (RFC 5746), such as old appliances. Go's client
  // accepts those servers, so this option makes Tocsin accept them, too.
  const options: TlsConnect = { secureOptions: constants.SSL_OP_LEGACY_SERVER_CONNECT };
  if (ca !== '') options.ca = ca;
  if (cert !== '') {
    options.cert = cert;
    options.key = key;
  }
  if (config.serverName !== '') options.servername = config.serverName;
  if (config.insecureSkipVerify) options.rejectUnauthorized = false;
  if (config.minVersion) {
    options.minVersion = secureVersions[config.minVersion];
    options.ciphers = toCipherList(config.minVersion);
  }
  if (config.maxVersion) options.maxVersion = secureVersions[config.maxVersion];
  // Validation is slow, so skip it when there is nothing to validate. There can be thousands of such clients.
  if (ca === '' && cert === '' && !config.minVersion && !config.maxVersion) return options;
  try {
    // Parse the CA explicitly, because Node would silently ignore text that isn't a certificate.
    if (ca !== '') void new X509Certificate(ca);
    createSecureContext(options);
  } catch (error) {
    throw new TlsConfigError(`unable to use tls_config: ${(error as Error).message}`, { cause: error });
  }
  return options;
}

function readFile(file: string, what: string): string {
  if (file === '') return '';
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    throw new TlsConfigError(`unable to read ${what} (${file}): ${describeFileError(error)}`, { cause: error });
  }
}
