import { randomUUID } from 'node:crypto';
import { unique } from '@tocsin/common/collections';
import { isRedisCommandDenied, isRedisRejecting, isRedisUnreachable } from '@tocsin/common/errors/redis-unreachable';
import type { Log } from '@tocsin/common/log/log';
import { type Clock, sleep } from '@tocsin/common/time/clock';
import { hasPassed } from '@tocsin/common/time/set-back';
import { listAclRules, CLUSTER_RULES, listProbeCommands, findMissingRule } from '../redis/needed-commands';
import type { RedisConnection } from '../redis/redis-connection';
import { redisKeys } from '../redis/redis-keys';

/** The interval between checks while a permission is missing. */
const CHECK_INTERVAL_MS = 2_000;
const LOG_INTERVAL_MS = 60_000;

const NEEDS_CLUSTER_URL =
  'the server belongs to a Redis Cluster: its URL must begin with redis+cluster:// or rediss+cluster://';

interface RedisPermissionsOptions {
  readonly redis: RedisConnection;
  readonly prefix: string;
  readonly clock: Clock;
  readonly log: Log;
}

/**
 * Checks whether Redis allows all commands that Tocsin needs.
 *
 * Once Redis has denied a command, it probes all of them periodically until they are allowed. It needs no `ACL`
 * commands, which managed servers often forbid.
 */
export class RedisPermissions {
  /** A message that lists the missing ACL rules and a sufficient set. Null if nothing is known to be missing. */
  problem: string | null = null;
  private isChecking = false;
  private readonly stopping = new AbortController();

  constructor(private readonly options: RedisPermissionsOptions) {
    options.redis.onForbidden(() => void this.check());
  }

  /** Checks now, and then regularly until nothing is missing. Resolves after the first check. */
  async check(): Promise<void> {
    if (this.isChecking) return;
    this.isChecking = true;
    await this.update();
    void this.repeat();
  }

  stop(): void {
    this.stopping.abort();
  }

  private async repeat(): Promise<void> {
    const { clock, log } = this.options;
    let loggedAtMs: number | null = null;
    for (;;) {
      await sleep(clock, CHECK_INTERVAL_MS, this.stopping.signal);
      if (this.problem === null || this.stopping.signal.aborted) break;
      if (loggedAtMs === null || hasPassed(LOG_INTERVAL_MS, loggedAtMs, clock.nowMs())) {
        loggedAtMs = clock.nowMs();
        log.error('Redis rejects commands', { err: this.problem });
      }
      await this.update();
    }
    this.isChecking = false;
    if (loggedAtMs !== null && this.problem === null) log.info('Redis allows all needed commands again');
  }

  private async update(): Promise<void> {
    this.problem = await this.findProblem().catch(() => this.problem);
  }

  /** Throws if Redis is unavailable. */
  private async findProblem(): Promise<string | null> {
    const { redis, prefix } = this.options;
    const key = redisKeys(prefix).permissionCheck(randomUUID());
    const commands = listProbeCommands(key);
    const pipeline = redis.commands.pipeline();
    for (const [name, ...args] of commands) pipeline.call(name, ...args);
    const replies = (await pipeline.exec()) ?? [];
    // A client for clusters would have followed this redirection.
    if (replies.some(([error]) => error?.message.startsWith('MOVED '))) return NEEDS_CLUSTER_URL;
    for (const [error] of replies) if (isRedisUnreachable(error) || isRedisRejecting(error)) throw error;
    const missing = replies.flatMap(([error], index) => this.missingRules(commands[index]?.[0] ?? '', error));
    const ignore = (): void => undefined;
    await redis
      .subscribe(key, ignore)
      .catch((error: unknown) => missing.push(...this.missingRules('subscribe', error)));
    redis.unsubscribe(key, ignore);
    if (missing.length === 0) return null;
    const rules = unique(missing).join(' ');
    const sufficient = [...listAclRules(prefix), ...(redis.commands.isCluster ? CLUSTER_RULES : [])];
    return `Redis does not allow everything that Tocsin needs. Missing: ${rules}. Sufficient rules for the user: ${sufficient.join(' ')}`;
  }

  private missingRules(command: string, error: unknown): string[] {
    if (!isRedisCommandDenied(error)) return [];
    // The denied command may be one that the client sent implicitly before this one.
    const { command: denied, message } = error as Error & { command?: { name: string } };
    return [findMissingRule(denied?.name ?? command, message, this.options.prefix)];
  }
}
