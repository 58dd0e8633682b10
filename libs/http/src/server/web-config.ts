import type { RateLimit } from '@tocsin/common/time/token-bucket';
import type { Secret } from '@tocsin/config/secret';
import type { TextMap } from '@tocsin/go/maps';
import { quote } from '@tocsin/go/text/quote';
import type { TlsVersion } from '../client/http-config';

/** A `--web.config.file`. Source: prometheus/exporter-toolkit. */
export interface WebConfig {
  /** Null for plain HTTP. */
  readonly tls: ServerTlsConfig | null;
  /** Whether TLS connections can use HTTP/2. Default true. */
  readonly http2: boolean;
  /** Added to all responses. */
  readonly headers: TextMap;
  /** Null if there is no limit. */
  readonly rateLimit: RateLimit | null;
  /** The bcrypt hashes by user name. If it is empty, no password is needed. */
  readonly users: ReadonlyMap<string, Secret>;
}

/** A certificate or key: inline or in another file. */
export type PemSource = { readonly text: string } | { readonly file: string };

/** Which client certificates are required. Source: Go `tls.ClientAuthType`. */
export type ClientAuth = 'none' | 'request' | 'require-any' | 'verify-if-given' | 'require-and-verify';

/** A `tls_server_config` section. */
export interface ServerTlsConfig {
  readonly cert: PemSource;
  readonly key: PemSource;
  /** If null, the CAs built into Node.js are used. */
  readonly clientCa: PemSource | null;
  readonly clientAuth: ClientAuth;
  /** The subject alternative names, one of which a client certificate must have. Null allows any. */
  readonly clientAllowedSans: readonly string[] | null;
  /** An OpenSSL cipher list, including the ciphers of TLS 1.3. Null for the default of Node.js. */
  readonly ciphers: string | null;
  /** An OpenSSL curve list. Null for the default of Node.js. */
  readonly curves: string | null;
  readonly minVersion: TlsVersion;
  readonly maxVersion: TlsVersion;
  readonly preferServerCiphers: boolean;
}

interface ClientCertificate {
  /** Whether a trusted authority has issued it. */
  readonly isTrusted: boolean;
  /** In Node's format: `DNS:a.example, IP Address:10.0.0.1, URI:"spiffe://a, b"`; '' for none. */
  readonly altNames: string;
}

/**
 * Returns why a TLS client is rejected, or null if it is accepted. Source: Go `tls.ClientAuthType`, exporter-toolkit.
 */
export function findClientProblem(
  certificate: ClientCertificate | null,
  rule: ClientAuth,
  allowedSans: readonly string[] | null,
): string | null {
  if (rule === 'none') return null;
  if (certificate === null) {
    // A list of allowed names also excludes clients without a certificate.
    const isRequired = rule === 'require-any' || rule === 'require-and-verify' || allowedSans !== null;
    return isRequired ? "tls: client didn't provide a certificate" : null;
  }
  const mustBeTrusted = rule === 'verify-if-given' || rule === 'require-and-verify';
  if (mustBeTrusted && !certificate.isTrusted) return 'tls: failed to verify certificate of the client';
  if (allowedSans === null) return null;
  const names = new Set(splitAltNames(certificate.altNames));
  if (allowedSans.some((allowed) => names.has(canonicalName(allowed)))) return null;
  return `could not find allowed SANs in client cert, found: [${allowedSans.join(' ')}]`;
}

/** Parses Node's list of subject alternative names, and drops their type prefixes. */
function splitAltNames(text: string): string[] {
  // Node writes a value as a JSON string if it contains separators.
  const parts = text.match(/(?<=^|, )[^:,]+:(?:"(?:[^"\\]|\\.)*"|[^,]*)/g) ?? [];
  return parts.flatMap((part) => {
    const at = part.indexOf(':');
    const kind = part.slice(0, at);
    const value = part.slice(at + 1);
    if (!['DNS', 'email', 'IP Address', 'URI'].includes(kind)) return [];
    return [canonicalName(value.startsWith('"') ? String(JSON.parse(value)) : value)];
  });
}

/** Normalizes IPv6 addresses, which Node and Go format differently. */
function canonicalName(name: string): string {
  return /^[0-9a-f:.]+$/i.test(name) && name.includes(':') && URL.canParse(`http://[${name}]`)
    ? new URL(`http://[${name}]`).hostname.slice(1, -1)
    : name;
}

const MIN_LENGTH = 59;
const MIN_COST = 4;
const MAX_COST = 31;

/** Returns why a text isn't a bcrypt hash, or null if it is one. Source: Go `bcrypt.Cost`, which Alertmanager uses. */
export function findBcryptHashProblem(hash: string): string | null {
  if (hash.length < MIN_LENGTH) return 'crypto/bcrypt: hashedSecret too short to be a bcrypted password';
  const [first = '', version = ''] = hash;
  if (first !== '$') {
    return `crypto/bcrypt: bcrypt hashes must start with '$', but hashedSecret started with '${first}'`;
  }
  if (version > '2') {
    return `crypto/bcrypt: bcrypt algorithm version '${version}' requested is newer than current version '2'`;
  }
  const [, digits] = /^\$2[a-z]?\$(..)/.exec(hash) ?? [];
  if (digits === undefined || !/^\d\d$/.test(digits)) {
    return `strconv.Atoi: parsing ${quote(digits ?? hash.slice(4, 6))}: invalid syntax`;
  }
  const cost = Number(digits);
  if (cost >= MIN_COST && cost <= MAX_COST) return null;
  return `crypto/bcrypt: cost ${cost} is outside allowed inclusive range ${MIN_COST}..${MAX_COST}`;
}

/**
 * Returns a bcrypt hash that no password matches, with the highest cost among `hashes`. Checking unknown users against
 * it keeps the response time from revealing which users exist.
 */
export function createSlowestDecoyHash(hashes: readonly string[]): string {
  const costs = hashes.map((hash) => Number(/^\$2[a-z]?\$(\d\d)\$/.exec(hash)?.[1] ?? 0));
  const cost = Math.max(MIN_COST, ...costs);
  return `$2b$${String(cost).padStart(2, '0')}$${'.'.repeat(22)}${'/'.repeat(31)}`;
}
