import { hideUrlSecrets } from '@tocsin/config/secret';
import { parseListenAddress, type TcpAddress } from '@tocsin/http/server/listen-address';
import { parseRedisUrl } from '@tocsin/state/redis/redis-url';
import { UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';

export function httpUrl(flag: string, text: string): string {
  if (/^https?:\/\//.test(text) && URL.canParse(text)) return text;
  throw new UsageError(`--${flag}: expected a URL such as http://localhost:9090, got '${hideUrlSecrets(text)}'`);
}

/** Null if the flag is not set. Trailing slashes are removed. */
export function optionalUrl(flags: FlagValues, name: string): string | null {
  const text = flags.text(name);
  return text === '' ? null : httpUrl(name, text).replace(/(?<!\/)\/+$/, '');
}

/** `--web.allowed-origins`, which notifier and evaluator have in common. */
export function allowedOrigins(flags: FlagValues): readonly string[] {
  return flags
    .texts('web.allowed-origins')
    .flatMap((text) => text.split(','))
    .map((text) => httpUrl('web.allowed-origins', text.trim()));
}

export function listenAddress(text: string): TcpAddress {
  const parsed = parseListenAddress(text);
  if (!parsed.ok) throw new UsageError(parsed.error);
  return parsed.address;
}

/** Null: without Redis. */
export function redisOptions(flags: FlagValues) {
  const url = flags.text('redis.url');
  if (url === '') return null;
  const tls = {
    caFile: flags.text('redis.tls-ca-file'),
    certFile: flags.text('redis.tls-cert-file'),
    keyFile: flags.text('redis.tls-key-file'),
  };
  if ((tls.certFile === '') !== (tls.keyFile === '')) {
    throw new UsageError('--redis.tls-cert-file and --redis.tls-key-file must be used together');
  }
  const unused = flags.namesSet().find((name) => name.startsWith('redis.tls-'));
  if (unused !== undefined && !parseRedisUrl(url).tls) {
    throw new UsageError(`--${unused} needs a connection with TLS: write rediss instead of redis in --redis.url`);
  }
  return { url, prefix: flags.text('redis.prefix'), tls };
}
