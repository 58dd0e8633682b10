import { isRedisCommandDenied } from '@tocsin/common/errors/redis-unreachable';
import type { RedisConnection } from './redis-connection';

/** Returns warnings about settings of Redis that can cause a loss of state. */
export async function checkRedisServer({ commands }: Pick<RedisConnection, 'commands'>): Promise<string[]> {
  const info = await commands.info().catch((error: unknown) => {
    if (isRedisCommandDenied(error)) return null;
    throw error;
  });
  if (info === null) return ['its settings are unknown, because INFO is not allowed'];
  const save = await commands.config('GET', 'save').then(
    (reply) => String((reply as string[])[1] ?? ''),
    () => null, // Managed servers often deny CONFIG.
  );
  return listRedisWarnings({ info, save });
}

/**
 * Reads Redis's `maxmemory` at every connect, and returns a getter for it, in bytes. The value is Infinity if Redis has
 * no limit, hasn't responded yet, or doesn't allow `INFO`.
 */
export function watchMaxMemory({ commands }: Pick<RedisConnection, 'commands'>): () => number {
  let maxBytes = Infinity;
  const read = async (): Promise<void> => {
    const info = await commands.info('memory').catch(() => null);
    if (info !== null) maxBytes = Number(parseInfo(info).get('maxmemory')) || Infinity;
  };
  commands.on('ready', () => void read());
  if (commands.status === 'ready') void read();
  return () => maxBytes;
}

interface RedisServerSettings {
  /** Response of `INFO`. */
  info: string;
  /** Setting `save`; null if the server does not allow `CONFIG`. */
  save: string | null;
}

/** The first version with `ZMSCORE` and `ZADD LT`. */
const MIN_VERSION = [6, 2] as const;

export function listRedisWarnings({ info, save }: RedisServerSettings): string[] {
  const facts = parseInfo(info);
  const warnings: string[] = [];

  const version = facts.get('redis_version') ?? '';
  const [major = 0, minor = 0] = version.split('.').map(Number);
  if (major < MIN_VERSION[0] || (major === MIN_VERSION[0] && minor < MIN_VERSION[1]))
    warnings.push(`its version is ${version || 'unknown'}, and ${MIN_VERSION.join('.')} or newer is needed`);

  const policy = facts.get('maxmemory_policy') ?? 'unknown';
  if (policy !== 'noeviction')
    warnings.push(`its maxmemory-policy is ${policy}, so it may delete state when memory is low: set it to noeviction`);

  const hasAof = facts.get('aof_enabled') === '1';
  if (!hasAof && save === null)
    warnings.push('its append-only file is off and it is unknown whether it saves snapshots (CONFIG is not allowed)');
  else if (!hasAof && save === '')
    warnings.push(
      'it does not persist data, so a restart loses all state: enable the append-only file (appendonly yes)',
    );

  if (facts.get('role') === 'slave') warnings.push('it is a read-only replica: connect to its master');
  return warnings;
}

/** Returns the fields in a response to `INFO`. */
export function parseInfo(info: string): Map<string, string> {
  const facts = new Map<string, string>();
  for (const line of info.split(/\r?\n/)) {
    const colon = line.indexOf(':');
    if (colon > 0 && !line.startsWith('#')) facts.set(line.slice(0, colon), line.slice(colon + 1));
  }
  return facts;
}
