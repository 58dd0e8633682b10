import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import { AppError } from '@tocsin/common/errors/app-error';
import { describeFileError } from '@tocsin/common/errors/input-errors';
import type { Log } from '@tocsin/common/log/log';
import { decodeDocument } from '@tocsin/config/decode';
import { parseYaml } from '@tocsin/config/parse-yaml';
import { readTextFileSync } from '@tocsin/config/text-file.loader';
import { formatFindings, type YamlFinding } from '@tocsin/config/yaml-document';
import { type Failure, toFailure } from '@tocsin/go/failure';
import { secureVersions, readFilesSignature, toCipherList } from '../client/tls-options';
import { WEB_CONFIG_INVALID } from './http.errors';
import type { ClientAuth, PemSource, ServerTlsConfig, WebConfig } from './web-config';
import { webConfig } from './web-config.schema';

/** TLS settings with loaded certificates. */
export interface ServerTls {
  readonly context: SecureContextOptions;
  readonly clientAuth: ClientAuth;
  readonly clientAllowedSans: readonly string[] | null;
  readonly http2: boolean;
}

type Result<T> = { readonly ok: true; readonly value: T } | Failure;

/**
 * The current content of a `--web.config.file`. `tls` is a separate result, so that an invalid certificate only blocks
 * new connections while requests on existing connections still work.
 */
export interface LoadedWebConfig {
  readonly config: Result<WebConfig>;
  /** The value is null for plain HTTP. */
  readonly tls: Result<ServerTls | null>;
}

/** A `--web.config.file` that is loaded again when it or one of its certificates changes. */
export class WebConfigFile {
  private loaded: LoadedWebConfig;
  private files: string[] = [];
  private state = '';

  /** Throws with all errors and their positions if the file is invalid. */
  constructor(
    private readonly path: string,
    private readonly log: Log,
  ) {
    this.loaded = this.read();
    const { config, tls } = this.loaded;
    if (!config.ok) throw new AppError(WEB_CONFIG_INVALID, config.error + suggestFix(config.error, path));
    if (!tls.ok) throw new AppError(WEB_CONFIG_INVALID, tls.error);
  }

  /** Returns the current configuration, which is the same object unless a file has changed. */
  current(): LoadedWebConfig {
    if (readFilesSignature([this.path, ...this.files]) === this.state) return this.loaded;
    this.loaded = this.read();
    const { config, tls } = this.loaded;
    for (const part of [config, tls].filter((one) => !one.ok).slice(0, 1)) {
      this.log.error('Unable to parse configuration', { err: part.error });
    }
    return this.loaded;
  }

  private read(): LoadedWebConfig {
    // Fingerprint the files before reading them, so that a change made during the read triggers another reload.
    const before = readFilesSignature([this.path, ...this.files]);
    const named = this.files.join();
    const loaded = this.readFiles();
    this.state = this.files.join() === named ? before : readFilesSignature([this.path, ...this.files]);
    return loaded;
  }

  private readFiles(): LoadedWebConfig {
    const failed = (...findings: readonly YamlFinding[]): Result<never> =>
      toFailure(formatFindings(this.path, findings));
    let text: string;
    try {
      text = readTextFileSync(this.path);
    } catch (error) {
      const failure: Result<never> = toFailure(`${this.path}: ${describeFileError(error)}`);
      return { config: failure, tls: failure };
    }
    const parsed = parseYaml(text);
    const decoded = parsed.ok ? decodeDocument(parsed.document, webConfig) : parsed;
    if (!parsed.ok || !decoded.ok) {
      const failure = failed(...(decoded.ok ? [] : decoded.findings));
      return { config: failure, tls: failure };
    }
    const config = { ok: true, value: decoded.value } as const;
    const { tls, http2 } = config.value;
    this.files = [];
    if (tls === null) return { config, tls: { ok: true, value: null } };
    const findings: YamlFinding[] = [];
    const context = this.readCertificates(tls, (key, message) => {
      findings.push(parsed.document.finding(['tls_server_config', key], message));
      return null;
    });
    if (context === null) return { config, tls: failed(...findings) };
    const { clientAuth, clientAllowedSans } = tls;
    return { config, tls: { ok: true, value: { context, clientAuth, clientAllowedSans, http2 } } };
  }

  /** Loads the certificates. On errors, it calls `reportError` for each one and returns null. */
  private readCertificates(
    tls: ServerTlsConfig,
    reportError: (key: string, message: string) => null,
  ): SecureContextOptions | null {
    const pem = (source: PemSource, key: string): string | null => {
      if ('text' in source) return source.text;
      const file = resolve(dirname(this.path), source.file);
      this.files.push(file);
      try {
        return readFileSync(file, 'utf8');
      } catch (error) {
        return reportError(key, `failed to read ${key} (${file}): ${describeFileError(error)}`);
      }
    };
    const cert = pem(tls.cert, 'cert_file');
    const key = pem(tls.key, 'key_file');
    const ca = tls.clientCa === null ? '' : pem(tls.clientCa, 'client_ca_file');
    if (cert === null || key === null || ca === null) return null;
    const options: SecureContextOptions = {
      cert,
      key,
      minVersion: secureVersions[tls.minVersion],
      maxVersion: secureVersions[tls.maxVersion],
      honorCipherOrder: tls.preferServerCiphers,
      ciphers: toCipherList(tls.minVersion, tls.ciphers),
      ...(ca !== '' && { ca }),
      ...(tls.curves !== null && { ecdhCurve: tls.curves }),
    };
    // Node silently ignores text that isn't a certificate, and would then reject all clients.
    if (ca !== '' && catchMessage(() => new X509Certificate(ca)) !== null)
      return reportError('client_ca_file', 'client CA: no certificate found');
    const error = catchMessage(() => createSecureContext(options));
    return error === null ? options : reportError('cert_file', `failed to load X509KeyPair: ${error}`);
  }
}

/** Returns a hint to append to errors about `basic_auth_users`, or '' for other errors. */
function suggestFix(error: string, path: string): string {
  if (!/bcrypt|basic_auth_users|:\$2[aby]/.test(error)) return '';
  return `\nto add a user or set a password, run: tocsin set-password ${path} USER`;
}

function catchMessage(read: () => unknown): string | null {
  try {
    read();
    return null;
  } catch (error) {
    return (error as Error).message;
  }
}
