import { parseRedisUrl } from '@tocsin/state/redis/redis-url';
import { UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';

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
