import { AppError } from '@tocsin/common/errors/app-error';
import { tryDecodeUriComponent } from '@tocsin/go/net/url';

export interface RedisAddress {
  host: string;
  port: number;
}

/** A parsed Redis URL. */
export type RedisTarget = RedisLogin &
  (
    | { kind: 'single'; node: RedisAddress }
    | { kind: 'sentinel'; sentinels: readonly RedisAddress[]; master: string }
    | { kind: 'cluster'; nodes: readonly RedisAddress[] }
  );

interface RedisLogin {
  tls: boolean;
  username?: string;
  password?: string;
  /** Always 0 on a cluster. */
  db: number;
}

const REDIS_PORT = 6379;
const SENTINEL_PORT = 26379;
const FORM = /^(?:redis|valkey)(s?)(?:\+(sentinel|cluster))?:\/\/(.*)$/i;
const LOCATION = /^([^/?#]+)(?:\/([^?#]*))?(?:\?([^#]*))?$/;

/** Parameters that are meant for other clients, each with the values that match what Tocsin does anyway. */
const HARMLESS_PARAMETERS = new Map([
  ['family', ['0']],
  ['protocol', ['2', '3']],
  ['ssl_cert_reqs', ['required', 'cert_required']],
]);

/**
 * Parses `redis://[user:password@]host[:port][/db][?parameters]`, `redis+sentinel://host,host/master[/db]`, and
 * `redis+cluster://host,host`. `rediss` selects TLS, and `valkey` and `valkeys` mean the same as `redis` and `rediss`.
 *
 * Throws an `AppError` that doesn't quote the URL, because it may contain a password.
 */
export function parseRedisUrl(url: string): RedisTarget {
  const { isTls, kind, credentials, hosts, path, query } = splitUrl(url);
  const { db: dbParameter, ...parameters } = parseParameters(query);
  const login = { ...parseCredentials(credentials), ...parameters, tls: isTls || parameters.tls };
  const segments = path.split('/').filter((segment) => segment !== '');
  switch (kind) {
    case 'sentinel': {
      const [master, db, ...rest] = segments;
      if (!master || rest.length) throw invalid('expected the master’s name after the sentinels: …/mastername[/db]');
      const sentinels = parseAddresses(hosts, SENTINEL_PORT);
      return {
        kind: 'sentinel',
        ...login,
        sentinels,
        master: tryDecodeUriComponent(master),
        db: parseDb(db ?? dbParameter),
      };
    }
    case 'cluster':
      if (segments.length || parseDb(dbParameter) !== 0)
        throw invalid('a Redis Cluster has no database number and no other path');
      return { kind: 'cluster', ...login, nodes: parseAddresses(hosts, REDIS_PORT), db: 0 };
    default: {
      const [node, ...others] = parseAddresses(hosts, REDIS_PORT);
      if (!node || others.length)
        throw invalid('expected one host; several need redis+sentinel:// or redis+cluster://');
      if (segments.length > 1) throw invalid('expected at most a database number after the host');
      return { kind: 'single', ...login, node, db: parseDb(segments[0] ?? dbParameter) };
    }
  }
}

/** Returns a Redis URL without its credentials and parameters. Throws if it is invalid. */
export function toDisplayRedisUrl(url: string): string {
  parseRedisUrl(url);
  const { hosts, path } = splitUrl(url);
  const [scheme] = url.trim().split('://', 1);
  return `${scheme}://${hosts}${path === '' ? '' : `/${path}`}`;
}

/** Returns a valid Redis URL with its password redacted, even if the password isn't percent-encoded. */
export function hideRedisPassword(url: string): string {
  const start = url.indexOf(':', url.indexOf('://') + 1);
  const end = url.lastIndexOf('@');
  const hidden = start >= 0 && start < end ? `${url.slice(0, start)}:xxxxx${url.slice(end)}` : url;
  return hidden.replace(/([?&]password=)[^&]*/gi, '$1xxxxx');
}

function splitUrl(url: string) {
  const [, secure, kind, rest] = FORM.exec(url.trim()) ?? [];
  if (rest === undefined) {
    if (/,\s?password=/i.test(url)) throw invalid('this is a .NET connection string; use rediss://:PASSWORD@HOST:PORT');
    throw invalid('expected redis://, rediss://, valkey://, redis+sentinel:// or redis+cluster:// with a host');
  }
  // The credentials end at the last `@`, so that a password may contain `/`, `?`, `#`, and `@`.
  const at = rest.lastIndexOf('@');
  const credentials = rest.slice(0, Math.max(at, 0));
  if (/[?&](?:password|username)=/i.test(credentials) && credentials.includes('?'))
    throw invalid('percent-encode "@" in a parameter as %40, or use --redis.password-file');
  const [, hosts, path = '', query = ''] = LOCATION.exec(rest.slice(at + 1)) ?? [];
  if (hosts === undefined) throw invalid('expected redis://HOST; percent-encode "#" in a password parameter as %23');
  return { isTls: secure !== '', kind: kind?.toLowerCase(), credentials, hosts, path, query };
}

/** Rejects unknown parameters, because ignoring one could select the wrong database or weaken TLS. */
function parseParameters(query: string): Omit<RedisLogin, 'db'> & { db?: string } {
  const parsed: ReturnType<typeof parseParameters> = { tls: false };
  for (const parameter of query.split('&').filter((text) => text !== '')) {
    const [givenName = '', ...rest] = parameter.split('=');
    const name = givenName.toLowerCase();
    const value = tryDecodeUriComponent(rest.join('='));
    if (name === 'db' || name === 'username' || name === 'password') parsed[name] = value;
    else if ((name === 'ssl' || name === 'tls') && /^(?:true|false)$/i.test(value)) parsed.tls = /true/i.test(value);
    else if (!HARMLESS_PARAMETERS.get(name)?.includes(value.toLowerCase())) {
      // Don't quote a name that follows the password, because it could be part of a password that contains `&`.
      const subject = parsed.password === undefined ? `the parameter "${givenName}"` : 'a parameter after the password';
      throw invalid(`${subject} or its value is not supported; remove it`);
    }
  }
  return parsed;
}

function parseCredentials(text: string): Pick<RedisLogin, 'username' | 'password'> {
  const colon = text.indexOf(':');
  // `name` is a user without password, `:password` a password without user.
  const username = tryDecodeUriComponent(colon < 0 ? text : text.slice(0, colon));
  const password = colon < 0 ? '' : tryDecodeUriComponent(text.slice(colon + 1));
  return { ...(username !== '' && { username }), ...(password !== '' && { password }) };
}

function parseAddresses(text: string, defaultPort: number): RedisAddress[] {
  return text.split(',').map((part) => {
    const [, host, bare, port] = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]\s]+))(?::(\d{1,5}))?$/.exec(part.trim()) ?? [];
    const name = host ?? bare;
    if (!name || Number(port) > 65_535) throw invalid('expected host[:port], several separated by commas');
    return { host: name, port: port ? Number(port) : defaultPort };
  });
}

function parseDb(text: string | undefined): number {
  if (text === undefined) return 0;
  if (!/^\d{1,5}$/.test(text)) throw invalid('expected the database to be a number');
  return Number(text);
}

function invalid(what: string): AppError {
  return new AppError('redis_url_invalid', `invalid Redis URL: ${what}`);
}
