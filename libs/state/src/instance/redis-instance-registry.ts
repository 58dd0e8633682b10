import { indexBy } from '@tocsin/common/collections';
import type { Log } from '@tocsin/common/log/log';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import type { TextMap } from '@tocsin/go/maps';
import type { RedisAccess } from '../redis/redis-connection';
import { addLiveDetails, type Instance, INSTANCE_TTL_MS, type InstanceRegistry } from './instance-registry';

const HEARTBEAT_MS = 1_000;
/** For how many of its own successful heartbeats an instance remembers another. */
const RECENT_HEARTBEATS = 10;
/** An application that has not run for a week is no longer part of the installation. */
const KEEP_LAST_HEARTBEAT_MS = 7 * 86_400_000;

interface RedisInstanceRegistryOptions extends RedisAccess {
  /** Name of the application: only its own instances are listed. */
  readonly app: string;
  readonly self: Instance;
  /** Read with every heartbeat. Default: none. */
  readonly details?: () => TextMap;
  readonly log: Log;
}

/** Keeps the time of each instance's last heartbeat in a Redis sorted set. */
export class RedisInstanceRegistry implements InstanceRegistry {
  readonly self: Instance;
  private others: readonly Instance[] = [];
  /** The other instances that each of the latest heartbeats found, oldest first. */
  private history: readonly (readonly Instance[])[] = [];
  private recent: readonly Instance[] = [];
  private readonly heartbeats: PeriodicTask;

  constructor(private readonly options: RedisInstanceRegistryOptions) {
    const { self, details, clock, log } = options;
    this.self = addLiveDetails(self, details);
    const report = { log, failed: 'Heartbeat failed', recovered: 'Heartbeats succeed again' };
    this.heartbeats = new PeriodicTask({
      clock,
      delayMs: () => HEARTBEAT_MS,
      round: () => this.sendHeartbeat(),
      report,
    });
  }

  live(): readonly Instance[] {
    return [this.self, ...this.others].sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /**
   * The other instances that any of the last ten heartbeats found. After a Redis restart, the first instance to
   * reconnect finds no live ones, although they are about to return. The array is the same until the next heartbeat.
   */
  get recentOthers(): readonly Instance[] {
    return this.recent;
  }

  /** Resolves after the first heartbeat. */
  async start(): Promise<void> {
    // Ignore a failure of the first heartbeat. The periodic task logs an error if the next heartbeat also fails.
    await this.sendHeartbeat().catch(() => undefined);
    this.heartbeats.start();
  }

  /** Removes this instance. The others see it at their next heartbeat. */
  async stop(): Promise<void> {
    // Don't wait for a heartbeat in progress, because Redis may hang. Redis runs commands in order, so that heartbeat
    // can't undo the removal below.
    void this.heartbeats.stop();
    // If Redis is unavailable, the entry expires.
    await this.options.redis.commands
      .pipeline()
      .zrem(this.key, this.member)
      .hdel(this.detailsKey, this.self.name)
      .exec()
      .catch(() => undefined);
  }

  private async sendHeartbeat(): Promise<void> {
    const { app, redis, keys, clock } = this.options;
    const nowMs = clock.nowMs();
    const replies = await redis.commands
      .pipeline()
      .zadd(this.key, String(nowMs), this.member)
      .zremrangebyscore(this.key, '-inf', `(${nowMs - INSTANCE_TTL_MS}`)
      // Remove heartbeats from the future, which were written before the clock was set back.
      .zremrangebyscore(this.key, `(${nowMs + INSTANCE_TTL_MS}`, '+inf')
      .zrange(this.key, '0', '-1')
      .hset(this.detailsKey, this.self.name, JSON.stringify(this.self.details ?? {}))
      .hgetall(this.detailsKey)
      .set(keys.lastHeartbeat(app), nowMs, 'PX', KEEP_LAST_HEARTBEAT_MS)
      .exec();
    for (const [error] of replies ?? []) if (error) throw error;
    const members = (replies?.[3]?.[1] ?? []) as string[];
    const details = (replies?.[5]?.[1] ?? {}) as Record<string, string>;
    this.others = members
      .filter((member) => member !== this.member)
      .map(readInstance)
      .map((instance) => withDetails(instance, details[instance.name]));
    this.history = [...this.history, this.others].slice(-RECENT_HEARTBEATS);
    this.recent = [...indexBy(this.history.flat(), 'name').values()];
    await this.removeDetails(Object.keys(details));
  }

  /** Removes the details of instances that ended without `stop`. */
  private async removeDetails(names: readonly string[]): Promise<void> {
    const live = new Set(this.live().map(({ name }) => name));
    const dead = names.filter((name) => !live.has(name));
    if (dead.length > 0) await this.options.redis.commands.hdel(this.detailsKey, ...dead);
  }

  private get detailsKey(): string {
    return this.options.keys.instanceDetails(this.options.app);
  }

  private get key(): string {
    return this.options.keys.instances(this.options.app);
  }

  private get member(): string {
    return `${this.self.name} ${this.self.address}`;
  }
}

/**
 * Returns whether the named instance of an application has a recent heartbeat in this Redis. Rejects if Redis fails.
 */
export async function isInstanceLive({ redis, keys, clock }: RedisAccess, app: string, name: string): Promise<boolean> {
  const members = await redis.commands.zrangebyscore(keys.instances(app), clock.nowMs() - INSTANCE_TTL_MS, '+inf');
  return members.some((member) => readInstance(member).name === name);
}

/** Returns the instances of an application that have a recent heartbeat, sorted by name. Rejects if Redis fails. */
export async function listLiveInstances({ redis, keys, clock }: RedisAccess, app: string): Promise<Instance[]> {
  const [members, details] = await Promise.all([
    redis.commands.zrangebyscore(keys.instances(app), clock.nowMs() - INSTANCE_TTL_MS, '+inf'),
    redis.commands.hgetall(keys.instanceDetails(app)),
  ]);
  const instances = members.toSorted().map(readInstance);
  return instances.map((instance) => withDetails(instance, details[instance.name]));
}

function readInstance(member: string): Instance {
  const at = member.indexOf(' ');
  return { name: member.slice(0, at), address: member.slice(at + 1) };
}

function withDetails(instance: Instance, json: string | undefined): Instance {
  return json === undefined || json === '{}'
    ? instance
    : { ...instance, details: JSON.parse(json) as Record<string, string> };
}
