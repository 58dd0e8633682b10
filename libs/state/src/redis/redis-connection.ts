import { getOrAdd } from '@tocsin/common/collections';
import { callListeners } from '@tocsin/common/errors/isolate';
import {
  isRedisCommandDenied,
  isRedisOutOfMemory,
  describeConnectionError,
} from '@tocsin/common/errors/redis-unreachable';
import type { Log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import type { RedisClient } from './lua-command.loader';
import { openRedis, type RedisClientOptions, type RedisEndpoint } from './open-redis';
import type { RedisKeys } from './redis-keys';

export interface RedisConnectionOptions extends RedisEndpoint {
  /** The connection name that `CLIENT LIST` shows. */
  name?: string;
  /**
   * After this time without a response, a command fails and the connection is opened again, ms: Redis may hang, or
   * another server may have replaced it. Default 5 000.
   */
  commandTimeoutMs?: number | undefined;
  log: Log;
}

const COMMAND_TIMEOUT_MS = 5_000;
/** The delay before retrying a failed subscription. */
const SUBSCRIBE_AGAIN_MS = 2_000;
/** Minimum time between two attempts to reach another master, ms. */
const MASTER_SEARCH_MS = 1_000;

/**
 * The connections of a process to Redis: one for commands, one for subscriptions, and one for each blocking caller.
 *
 * If Redis is unavailable, commands fail immediately, so that callers can react. Commands that were running when the
 * connection broke are not repeated, because Redis may have executed them.
 */
export class RedisConnection {
  /** For all commands that do not block. */
  readonly commands: RedisClient;

  private subscriber: RedisClient | null = null;
  private readonly listeners = new Map<string, Set<(message: string) => void>>();
  private readonly others = new Set<RedisClient>();
  /** Clients without a connection, and the reasons logged during this outage. */
  private readonly disconnected = new Set<RedisClient>();
  private readonly reasons = new Set<string>();
  private readonly forbiddenListeners: (() => void)[] = [];
  private readonly outOfMemoryListeners: (() => void)[] = [];
  private readonly resubscribedListeners: (() => void)[] = [];
  private mayHaveMissedMessages = false;

  constructor(private readonly options: RedisConnectionOptions) {
    this.commands = this.connect({
      commandTimeout: this.responseLimitMs,
      // Commands fail immediately when the connection breaks, and are not sent later.
      maxRetriesPerRequest: 0,
    });
  }

  /** Opens a connection for commands that block for up to `blockMs`. It waits for Redis without limit. */
  blocking(blockMs: number): RedisClient {
    const client = this.connect({ maxRetriesPerRequest: null, socketTimeout: blockMs + this.responseLimitMs });
    this.others.add(client);
    return client;
  }

  /** Calls `listener` for every message of a channel, even after reconnecting. Resolves when subscribed. */
  async subscribe(channel: string, listener: (message: string) => void): Promise<void> {
    const subscriber = (this.subscriber ??= this.openSubscriber());
    getOrAdd(this.listeners, channel, () => new Set()).add(listener);
    try {
      await subscriber.subscribe(channel);
    } catch (error) {
      this.subscribeLater(subscriber);
      throw error;
    }
  }

  /** Removes a listener. Does not wait for Redis, which may hang. */
  unsubscribe(channel: string, listener: (message: string) => void): void {
    const known = this.listeners.get(channel);
    if (!known?.delete(listener) || known.size > 0) return;
    this.listeners.delete(channel);
    if (this.subscriber?.status === 'ready') this.subscriber.unsubscribe(channel).catch(() => undefined);
  }

  /** Calls `listener` when the subscriptions work again after a gap, in which messages may have been lost. */
  onResubscribed(listener: () => void): void {
    this.resubscribedListeners.push(listener);
  }

  /** Calls `listener` when Redis does not allow a command, on any connection. */
  onForbidden(listener: () => void): void {
    this.forbiddenListeners.push(listener);
  }

  /** Calls `listener` when Redis rejects a command for lack of memory, on any connection. */
  onOutOfMemory(listener: () => void): void {
    this.outOfMemoryListeners.push(listener);
  }

  /** Closes all connections. Running commands fail. */
  close(): void {
    for (const client of [this.commands, this.subscriber, ...this.others]) client?.disconnect();
    this.listeners.clear();
  }

  private get responseLimitMs(): number {
    return this.options.commandTimeoutMs ?? COMMAND_TIMEOUT_MS;
  }

  private openSubscriber(): RedisClient {
    // ioredis's own resubscription throws an uncatchable error if the permission to subscribe has been revoked.
    const client = this.connect({ maxRetriesPerRequest: null, autoResubscribe: false });
    client.on('ready', () => void this.subscribeAgain(client));
    client.on('close', () => (this.mayHaveMissedMessages = true));
    client.on('message', (channel: string, message: string) => {
      callListeners(this.listeners.get(channel) ?? [], message);
    });
    return client;
  }

  private async subscribeAgain(subscriber: RedisClient): Promise<void> {
    const channels = [...this.listeners.keys()];
    if (channels.length === 0 || subscriber.status === 'end') return;
    try {
      await subscriber.subscribe(...channels);
    } catch {
      return this.subscribeLater(subscriber);
    }
    if (this.mayHaveMissedMessages) callListeners(this.resubscribedListeners);
    this.mayHaveMissedMessages = false;
  }

  private subscribeLater(subscriber: RedisClient): void {
    this.mayHaveMissedMessages = true;
    setTimeout(() => void this.subscribeAgain(subscriber), SUBSCRIBE_AGAIN_MS).unref();
  }

  private connect(options: RedisClientOptions): RedisClient {
    const client = openRedis(this.options, {
      socketTimeout: this.responseLimitMs,
      reconnectOnError: this.errorHandler(),
      ...options,
      ...(this.options.name && { connectionName: this.options.name }),
    });
    client.on('error', (error: unknown) => this.failed(client, error));
    client.on('ready', () => this.recovered(client));
    client.on('end', () => this.disconnected.delete(client));
    return client;
  }

  /** Returns the handler for error replies. Its result 2 tells ioredis to reconnect and resend the command. */
  private errorHandler(): (error: Error) => 2 | false {
    let searchedAtMs = -Infinity;
    return (error) => {
      if (isRedisCommandDenied(error)) callListeners(this.forbiddenListeners);
      if (isRedisOutOfMemory(error)) callListeners(this.outOfMemoryListeners);
      // After a failover the old master may still be reachable, but read-only.
      const nowMs = performance.now();
      if (!error.message.startsWith('READONLY') || nowMs < searchedAtMs + MASTER_SEARCH_MS) return false;
      searchedAtMs = nowMs;
      return 2;
    };
  }

  /** Each client reports an outage, sometimes with different reasons. Each reason is logged once. */
  private failed(client: RedisClient, error: unknown): void {
    this.disconnected.add(client);
    const reason = describeConnectionError(error);
    if (reason === null || this.reasons.has(reason)) return;
    this.reasons.add(reason);
    this.options.log.error('Redis unavailable', { err: reason });
  }

  private recovered(client: RedisClient): void {
    this.disconnected.delete(client);
    if (this.disconnected.size > 0 || this.reasons.size === 0) return;
    this.reasons.clear();
    this.options.log.info('Redis available again');
  }
}

/** What it takes to read and write Tocsin's state in Redis. */
export interface RedisAccess {
  readonly redis: RedisConnection;
  readonly keys: RedisKeys;
  readonly clock: Clock;
}
