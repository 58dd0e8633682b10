import { hideUrlSecrets } from '@tocsin/config/secret';
import { parseListenAddress, type TcpAddress } from '@tocsin/http/server/listen-address';
import type { RedisCredentials } from '@tocsin/state/redis/redis-credentials';
import { parseRedisUrl } from '@tocsin/state/redis/redis-url';
import { requireOk, UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';

/** Returns `text` if it is an HTTP or HTTPS URL, and otherwise throws a `UsageError` that names the flag. */
export function checkHttpUrl(flag: string, text: string): string {
  if (/^https?:\/\//.test(text) && URL.canParse(text)) return text;
  throw new UsageError(`--${flag}: expected a URL such as http://localhost:9090, got '${hideUrlSecrets(text)}'`);
}

/** Returns a flag's URL without trailing slashes. Null if the flag isn't set. */
export function readOptionalUrl(flags: FlagValues, name: string): string | null {
  const text = flags.text(name);
  return text === '' ? null : checkHttpUrl(name, text).replace(/(?<!\/)\/+$/, '');
}

/** Parses `--web.allowed-origins`, whose values can be repeated or separated by commas. */
export function readAllowedOrigins(flags: FlagValues): readonly string[] {
  return flags
    .texts('web.allowed-origins')
    .flatMap((text) => text.split(','))
    .map((text) => checkHttpUrl('web.allowed-origins', text.trim()));
}

export function toListenAddress(text: string): TcpAddress {
  return requireOk(parseListenAddress(text)).address;
}

/**
 * Reads the `--redis.*` flags. Returns null if Redis isn't configured, and throws a `UsageError` for conflicting flags.
 */
export function readRedisOptions(flags: FlagValues) {
  const url = flags.text('redis.url');
  if (url === '') return null;
  const tls = readTlsFlags(flags, 'redis');
  const unused = flags.namesSet().find((name) => name.startsWith('redis.tls-'));
  if (unused !== undefined && !parseRedisUrl(url).tls) {
    throw new UsageError(`--${unused} requires TLS; use a rediss:// URL in --redis.url`);
  }
  return { url, prefix: flags.text('redis.prefix'), tls, credentials: readRedisCredentials(flags, url) };
}

function readRedisCredentials(flags: FlagValues, url: string): RedisCredentials {
  const target = parseRedisUrl(url);
  const credentials = {
    passwordFile: flags.text('redis.password-file'),
    sentinelUsername: flags.text('redis.sentinel-username'),
    sentinelPassword: flags.text('redis.sentinel-password'),
    sentinelPasswordFile: flags.text('redis.sentinel-password-file'),
  };
  if (credentials.passwordFile !== '' && target.password !== undefined) {
    throw new UsageError('--redis.password-file cannot be used with a password in --redis.url; remove one of them');
  }
  if (credentials.sentinelPassword !== '' && credentials.sentinelPasswordFile !== '') {
    throw new UsageError('--redis.sentinel-password and --redis.sentinel-password-file cannot be used together');
  }
  const unused = flags.namesSet().find((name) => name.startsWith('redis.sentinel-'));
  if (unused !== undefined && target.kind !== 'sentinel') {
    throw new UsageError(`--${unused} requires Sentinel; use a redis+sentinel:// URL in --redis.url`);
  }
  return credentials;
}

/** Returns the values of a repeatable flag. Throws a `UsageError` unless each is an HTTP URL. */
export function readUrls(flags: FlagValues, name: string): string[] {
  return flags.texts(name).map((text) => checkHttpUrl(name, text));
}

/**
 * Reads the TLS flags that the connections to Redis and to the datasource have in common. Throws a `UsageError` if only
 * one of the certificate and the key is given.
 */
export function readTlsFlags(flags: FlagValues, server: 'redis' | 'datasource') {
  const read = (name: string): string => flags.text(`${server}.tls-${name}`);
  const certFile = read('cert-file');
  const keyFile = read('key-file');
  if ((certFile === '') !== (keyFile === '')) {
    throw new UsageError(`--${server}.tls-cert-file and --${server}.tls-key-file must be used together`);
  }
  return { caFile: read('ca-file'), certFile, keyFile, serverName: read('server-name') };
}
