import type { Log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import { MemoryStore, RELAXED_WRITE_MS, type TableStore } from '@tocsin/state/disk/disk-table';
import { DiskDueQueue } from '@tocsin/state/due-queue/disk-due-queue';
import { RedisDueQueue } from '@tocsin/state/due-queue/redis-due-queue';
import type { Backend, DiskBackend, RedisBackend } from '@tocsin/state/instance/backend.client';
import { type Instance, type InstanceRegistry, SingleInstanceRegistry } from '@tocsin/state/instance/instance-registry';
import { RedisInstanceRegistry } from '@tocsin/state/instance/redis-instance-registry';
import { luaCommand, runLua } from '@tocsin/state/redis/lua-command.loader';
import { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import checkWriteText from '../outage/commands/checkWrite-1.lua';
import { OutageModeService } from '../outage/outage-mode.service';
import { type GroupStores, SwitchedGroups, type SwitchedGroupsOptions } from '../outage/switched-groups.store';
import { SwitchedSampleQueue } from '../outage/switched-sample-queue.store';
import { DiskSampleQueue } from '../remote-write/disk-sample-queue';
import { RedisSampleQueue } from '../remote-write/redis-sample-queue';
import type { SampleQueues } from '../remote-write/remote-write.service';
import { SAMPLES_QUEUE } from '../remote-write/sample-queue';
import { DiskRuleStateStore } from '../state/disk-rule-state.store';
import { RedisRuleStateStore } from '../state/redis-rule-state.store';
import { decodeRule, decodeSummary } from '../state/rule-state-codec';

/** The evaluator's state, on disk or in Redis. */
export interface EvaluatorStores extends GroupStores, SampleQueues {
  /** For samples during an outage of Redis. */
  readonly inMemory?: SampleQueues;
  readonly unreadable: UnreadableRows;
  /** The evaluators that share this state. */
  readonly instances: InstanceRegistry;
  /** Null without Redis. */
  readonly mode: OutageModeService | null;
  /** Announces this instance to the others, and starts to receive their messages. */
  start(): Promise<void>;
  stop(): Promise<void>;
}

interface OutageOptions extends Pick<SwitchedGroupsOptions, 'groupOf' | 'forOutageToleranceMs'> {
  readonly graceMs: number;
}

const EVALUATIONS_QUEUE = 'evaluations';

const checkWrite = luaCommand('checkWrite-1', checkWriteText);

export function openStores(backend: Backend, self: Instance, outage: OutageOptions, log: Log): EvaluatorStores {
  return backend.kind === 'embedded' ? openDisk(backend, self) : openRedis(backend, self, outage, log);
}

function openDisk({ store, clock }: DiskBackend, self: Instance): EvaluatorStores {
  return {
    states: new DiskRuleStateStore(store, clock, { summary: decodeSummary, rule: decodeRule }),
    evaluations: new DiskDueQueue({
      queue: EVALUATIONS_QUEUE,
      store,
      clock,
      completionsWithinMs: RELAXED_WRITE_MS,
    }),
    ...openSamples(store, clock),
    unreadable: store.unreadable,
    instances: new SingleInstanceRegistry(self),
    mode: null,
    start: async () => {},
    stop: async () => {},
  };
}

function openRedis(backend: RedisBackend, self: Instance, outage: OutageOptions, log: Log): EvaluatorStores {
  const { redis, keys, clock } = backend;
  const check = async (): Promise<unknown> => {
    const problem = backend.unusableBecause();
    if (problem !== null) throw new Error(problem);
    return runLua(redis.commands, checkWrite, [keys.permissionCheck(self.name)], []);
  };
  const mode = new OutageModeService({ check, graceMs: outage.graceMs, clock, log });
  const shared = {
    states: new RedisRuleStateStore(redis, keys),
    evaluations: new RedisDueQueue({ queue: EVALUATIONS_QUEUE, redis, keys, clock }),
  };
  const groups = new SwitchedGroups({ ...outage, shared, mode, clock, log });
  const instances = new RedisInstanceRegistry({ app: 'evaluator', self, redis, keys, clock, log });
  const samples = new RedisSampleQueue({ redis, keys, clock });
  const samplesDue = new RedisDueQueue({ queue: SAMPLES_QUEUE, redis, keys, clock });
  const inMemory = openSamples(new MemoryStore(), clock);
  return {
    states: groups.states,
    evaluations: groups.evaluations,
    samples: new SwitchedSampleQueue(samples, inMemory.samples, mode),
    samplesDue,
    inMemory,
    unreadable: new UnreadableRows(log),
    instances: { self, live: () => (mode.isAlone ? [self] : instances.live()) },
    mode,
    start: async () => {
      await Promise.all([instances.start(), mode.start()]);
      groups.start();
      // Not awaited: they subscribe as soon as Redis is available.
      for (const queue of [samples, samplesDue]) queue.start().catch(() => undefined);
    },
    stop: () => {
      mode.stop();
      groups.stop();
      return instances.stop();
    },
  };
}

function openSamples(store: TableStore, clock: Clock): SampleQueues {
  const samplesDue = new DiskDueQueue({ queue: SAMPLES_QUEUE, store: new MemoryStore(), clock });
  return { samples: new DiskSampleQueue({ store, due: samplesDue, clock }), samplesDue };
}
