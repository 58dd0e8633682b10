import { Injectable } from '@nestjs/common';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { RedisDueQueue } from '@tocsin/state/due-queue/redis-due-queue';
import { RedisBackend } from '@tocsin/state/instance/backend';
import { Instance, type InstanceRegistry } from '@tocsin/state/instance/instance-registry';
import { RedisInstanceRegistry } from '@tocsin/state/instance/redis-instance-registry';
import { createLuaCommand, runLua } from '@tocsin/state/redis/lua-command.loader';
import { RuleGroupsService } from '../../evaluation/system-alerts/rule-groups.service';
import { openDiskSamples } from '../../recording/remote-write/disk-sample-queue';
import { RedisSampleQueue } from '../../recording/remote-write/redis-sample-queue';
import { type SampleQueues, SAMPLES_QUEUE } from '../../recording/remote-write/sample-queue';
import { EVALUATIONS_QUEUE } from '../../state/evaluation-queue-names';
import { RedisRuleStateStore } from '../../state/redis-rule-state.store';
import type { Stores } from '../stores.service';
import checkWriteText from './commands/checkWrite-1.lua';
import { OutageDetector, OutageOptions } from './outage-detector.task';
import { SwitchedGroups } from './switched-groups.store';
import { SwitchedSampleQueue } from './switched-sample-queue.store';

const checkWrite = createLuaCommand('checkWrite-1', checkWriteText);

/** The evaluator's stores in Redis. Each of them falls back to memory during an outage. */
@Injectable()
export class RedisStores implements Stores {
  readonly mode: OutageDetector;
  readonly groups: SwitchedGroups;
  readonly samples: SampleQueues;
  readonly instances: InstanceRegistry;
  private readonly heartbeats: RedisInstanceRegistry;
  private readonly subscribers: readonly { start(): Promise<void> }[];

  constructor(
    private readonly backend: RedisBackend,
    private readonly self: Instance,
    { redisOutageGraceMs: graceMs = 30_000, forOutageToleranceMs }: OutageOptions,
    ruleGroups: RuleGroupsService,
    log: Log,
  ) {
    const { redis, keys, clock } = backend;
    this.mode = new OutageDetector(() => this.checkWrite(), graceMs, clock, log);
    redis.onOutOfMemory(() => this.mode.recordFailure());
    const shared = {
      states: new RedisRuleStateStore(redis, keys),
      evaluations: new RedisDueQueue({ queue: EVALUATIONS_QUEUE, redis, keys, clock }),
    };
    this.groups = new SwitchedGroups(shared, this.mode, ruleGroups, forOutageToleranceMs, clock, log);

    const samples = new RedisSampleQueue({ redis, keys, clock });
    const samplesDue = new RedisDueQueue({ queue: SAMPLES_QUEUE, redis, keys, clock });
    const inMemory = openDiskSamples(new MemoryStore(), clock);
    this.samples = { samples: new SwitchedSampleQueue(samples, inMemory.samples, this.mode), samplesDue, inMemory };
    this.subscribers = [samples, samplesDue];

    this.heartbeats = new RedisInstanceRegistry({ app: 'evaluator', self, redis, keys, clock, log });
    this.instances = { self, live: () => (this.mode.isInOutageMode ? [self] : this.heartbeats.live()) };
  }

  /** Announces this evaluator to the others, and starts receiving their messages. */
  @OnStart('stores')
  async start(): Promise<void> {
    await Promise.all([this.heartbeats.start(), this.mode.start()]);
    this.groups.start();
    // Don't wait for the queues: they subscribe as soon as Redis is available.
    for (const queue of this.subscribers) queue.start().catch(() => undefined);
  }

  @OnStop('stores', 'state')
  stop(): Promise<void> {
    this.mode.stop();
    this.groups.stop();
    return this.heartbeats.stop();
  }

  private async checkWrite(): Promise<void> {
    const { redis, keys } = this.backend;
    const problem = this.backend.unusableBecause();
    if (problem !== null) throw new Error(problem);
    await runLua(redis.commands, checkWrite, [keys.permissionCheck(this.self.name)], []);
  }
}
