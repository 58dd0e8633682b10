import { AppError } from '@tocsin/common/errors/app-error';
import type { Log } from '@tocsin/common/log/log';
import { type Clock, sleep } from '@tocsin/common/time/clock';
import type { DiskStore } from '../disk/disk-store';
import { FILES_REPLACED, getStateFilePath, hasState } from '../disk/state-file.store';
import { startWriterThread, WRITER_ENDED } from '../disk/writer';
import { blockLuaWhile } from '../redis/lua-command.loader';
import { RedisClock } from '../redis/redis-clock';
import type { RedisConnection } from '../redis/redis-connection';
import type { RedisCredentials } from '../redis/redis-credentials';
import { redisKeys, type RedisKeys } from '../redis/redis-keys';
import { checkRedisServer } from '../redis/redis-server';
import { loadRedisCertificates, type RedisTlsSettings } from './redis-certificates';
import { RedisPermissions } from './redis-permissions';

/**
 * Where an instance stores its state: on disk or in Redis. A notifier and an evaluator in one process share the
 * backend.
 */
export type Backend = DiskBackend | RedisBackend;

/** The backend of a single process, which keeps its state in SQLite. */
export abstract class DiskBackend {
  abstract readonly kind: 'embedded';
  abstract readonly clock: Clock;
  abstract readonly store: DiskStore;
  abstract readonly close: () => Promise<void>;
}

/** The backend of a cluster, which shares its state in Redis. */
export abstract class RedisBackend {
  abstract readonly kind: 'redis';
  /** The clock that all instances share. It shows this machine's time until Redis has reported its own. */
  abstract readonly clock: Clock;
  abstract readonly redis: RedisConnection;
  abstract readonly keys: RedisKeys;
  /** Returns why Redis can't be used even though it responds, or null if it can. */
  abstract readonly unusableBecause: () => string | null;
  /** How far the clock of this machine is ahead of the shared one, ms. */
  abstract readonly skewMs: () => number;
  abstract readonly close: () => Promise<void>;
}

export interface BackendOptions {
  /** Null to use the embedded store. */
  readonly redisUrl: string | null;
  readonly redisPrefix: string;
  /** The TLS settings for a `rediss://` URL. */
  readonly redisTls?: RedisTlsSettings;
  /** Credentials in addition to those in the URL. */
  readonly redisCredentials?: RedisCredentials;
  /** How long a Redis command may take. Defaults to five seconds. */
  readonly redisCommandTimeoutMs?: number;
  /** The directory of the embedded store. */
  readonly storagePath: string;
  readonly clock: Clock;
  readonly log: Log;
}

/**
 * Opens the embedded store, or connects to Redis. Throws if the store or the TLS files can't be opened, or if the Redis
 * user lacks permissions. An unreachable Redis is not an error.
 */
export async function openBackend(options: BackendOptions): Promise<Backend> {
  const { redisUrl, redisPrefix, redisTls, storagePath, clock, log } = options;
  // The backends are imported lazily for a faster startup.
  if (redisUrl === null) {
    // Start the writer thread now, so that it boots while the rest of the program loads.
    startWriterThread();
    const { DiskStore } = await import('../disk/disk-store');
    const store = await DiskStore.open(storagePath, log);
    return { kind: 'embedded', clock, store, close: () => store.close() };
  }
  if (hasState(storagePath)) {
    log.warn('Ignoring the state on disk, because Redis is configured; its silences and alerts are not in effect', {
      file: getStateFilePath(storagePath),
      hint: 'to keep that state, run "tocsin backup" without Redis and "tocsin restore" with it; then delete the file',
    });
  }
  const { RedisConnection } = await import('../redis/redis-connection');
  const tls = loadRedisCertificates(redisTls);
  const redis = new RedisConnection({
    url: redisUrl,
    prefix: redisPrefix,
    tls,
    credentials: options.redisCredentials,
    commandTimeoutMs: options.redisCommandTimeoutMs,
    log,
  });
  const permissions = new RedisPermissions({ redis, prefix: redisPrefix, clock, log });
  // Block Lua commands while permissions are missing, because Redis would run a script halfway before rejecting it.
  blockLuaWhile(redis.commands, () => (permissions.problem === null ? null : LUA_STOPPED));
  const shared = new RedisClock({ redis, clock, log });
  let isClosed = false;
  const close = async (): Promise<void> => {
    isClosed = true;
    permissions.stop();
    shared.stop();
    redis.close();
  };
  // The wait is limited, because the applications must start even if Redis is down.
  const done = new AbortController();
  const limit = sleep(clock, REDIS_WAIT_MS, done.signal);
  const checked = permissions.check();
  await Promise.race([checked, limit]);
  if (permissions.problem !== null) {
    done.abort();
    await close();
    throw new AppError('redis_unusable', permissions.problem);
  }
  const measured = checked
    .then(() => shared.start())
    .then(() => (isClosed ? undefined : logServerWarnings(redis, log)));
  await Promise.race([measured, limit]);
  done.abort();
  return {
    kind: 'redis',
    clock: shared,
    redis,
    keys: redisKeys(redisPrefix),
    unusableBecause: () => permissions.problem ?? (shared.isMeasured ? null : 'Redis has not reported its time yet'),
    skewMs: () => shared.skewMs,
    close,
  };
}

/** Returns a failure that only a restart can fix, or null if there is none. A full or read-only disk doesn't count. */
export function findFatalStorageProblem(backend: Backend): string | null {
  const problem = backend.kind === 'embedded' ? backend.store.problem : null;
  return [WRITER_ENDED, FILES_REPLACED].find((reason) => problem?.startsWith(reason)) ?? null;
}

/** Starts with `NOPERM`, so that callers treat it like a permission error from Redis. */
const LUA_STOPPED = 'NOPERM waiting until all needed commands are allowed';

/** Longest wait for Redis at the start, ms. */
const REDIS_WAIT_MS = 2_000;

async function logServerWarnings(redis: RedisConnection, log: Log): Promise<void> {
  try {
    for (const warning of await checkRedisServer(redis)) log.warn('Redis may lose state', { warning });
  } catch (error) {
    log.warn('Could not check the settings of Redis', { err: error });
  }
}
