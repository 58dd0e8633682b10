import { type Log, onReasonChange } from '@tocsin/common/log/log';
import { text } from '@tocsin/common/shape';
import type { Clock } from '@tocsin/common/time/clock';
import { hasPassed } from '@tocsin/common/time/set-back';
import type { DiskTable, TableStore } from '@tocsin/state/disk/disk-table';
import type { RedisClient } from '@tocsin/state/redis/lua-command.loader';
import type { RedisKeys } from '@tocsin/state/redis/redis-keys';

/** Stores the key that signs the links in notifications, for all notifiers of an installation. */
export interface LinkKeyStore {
  /** Stores a key unless there is one, and returns the one that is stored. Resolves when it is durable. */
  keepFirst(key: string): Promise<string>;
}

/** How long a key is used before it is read again, ms. If Redis lost it, a notifier that still knows it stores it again. */
const READ_INTERVAL_MS = 60_000;

/** The key that signs the links in notifications. All notifiers have the same, so each accepts the links of the others. */
export class LinkKeyService {
  private key: string | null = null;
  private readAtMs = -Infinity;
  private readonly failure;

  constructor(
    private readonly store: LinkKeyStore,
    private readonly clock: Pick<Clock, 'nowMs'>,
    log: Log,
    private readonly newKey: () => string,
  ) {
    this.failure = onReasonChange(log);
  }

  /** Null: it could not be read since the start. */
  current(): string | null {
    if (hasPassed(READ_INTERVAL_MS, this.readAtMs, this.clock.nowMs())) void this.read();
    return this.key;
  }

  /** Continues with the key of another store, so that earlier links stay valid, unless this one already has a key. */
  async continueFrom(other: LinkKeyStore): Promise<void> {
    this.key = await other.keepFirst(this.newKey());
    await this.read();
  }

  /** Creates the key if there is none. Does not throw: without it, notifications have no links. */
  async read(): Promise<void> {
    this.readAtMs = this.clock.nowMs();
    try {
      this.key = await this.store.keepFirst(this.key ?? this.newKey());
      this.failure.recovered('The key for links in notifications was read');
    } catch (error) {
      this.failure.failed('Failed to read the key for links in notifications', error);
    }
  }
}

const KEY = 'key';

/** The key of a single process, on disk. */
export class DiskLinkKey implements LinkKeyStore {
  private readonly table: DiskTable<string>;

  constructor(private readonly store: TableStore) {
    this.table = store.table('link-key', text);
  }

  async keepFirst(key: string): Promise<string> {
    const known = this.table.get(KEY);
    if (known !== undefined) return known;
    this.table.put(KEY, key);
    await this.store.committed();
    return key;
  }
}

/** The key of an installation, in Redis. */
export class RedisLinkKey implements LinkKeyStore {
  private readonly key: string;

  constructor(
    private readonly redis: RedisClient,
    keys: RedisKeys,
  ) {
    this.key = keys.linkKey();
  }

  async keepFirst(key: string): Promise<string> {
    await this.redis.set(this.key, key, 'NX');
    return (await this.redis.get(this.key)) ?? key;
  }
}
