import { RedisDueQueue } from '@tocsin/state/due-queue/redis-due-queue';
import type { RedisBackend } from '@tocsin/state/instance/backend.client';
import { RedisInstanceRegistry } from '@tocsin/state/instance/redis-instance-registry';
import { guardLua, type RedisClient } from '@tocsin/state/redis/lua-command.loader';
import { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { RedisLiveness } from '../alerts/liveness.store';
import { RedisAlertStore } from '../alerts/redis-alert.store';
import { RedisImportProgress } from '../import/redis-import-progress.store';
import { RedisNotificationLog } from '../notifications/redis-notification-log.store';
import { ACKNOWLEDGEMENTS } from '../on-call/acknowledgement-store';
import { RedisLinkKey } from '../on-call/redis-link-key.store';
import { RedisUsedConfigs } from '../pipeline/reload/used-configs.store';
import { BLOCK_MS } from '../shared-rows/redis-stream';
import { RedisLastMatches } from '../silences/redis-last-matches.store';
import { SILENCES } from '../silences/silence-codec';
import { knownGroups } from '../state/known-groups';
import { NotificationReplica } from '../state/notification-replica';
import type { OutageModeService } from '../state/outage-mode.service';
import { RedisEpoch } from '../state/redis-epoch.store';
import { notificationPublisher, RedisNotificationFollower } from '../state/redis-notification-stream.store';
import { ReplicatedNotificationLog } from '../state/replicated-notification-log.store';
import { createOutageMode, createSwitchedState, type SwitchedState } from '../state/switched-state';
import { RedisTimeline } from '../timeline/redis-timeline.store';
import {
  instanceDetails,
  type OpenState,
  type StateConnection,
  type StateOptions,
  type StateUsers,
} from './notifier-state';

/** The adapters of Redis, and the switch to a local state for outages. */
interface ClusterState extends SwitchedState {
  readonly alertStore: RedisAlertStore;
  /** The connection that reads the change stream. */
  readonly blocking: RedisClient;
  readonly queues: readonly RedisDueQueue[];
  readonly records: ReplicatedNotificationLog;
  readonly replica: NotificationReplica;
  readonly unreadable: UnreadableRows;
}

/** Opens the state that notifiers share in Redis. */
export function openClusterState(backend: RedisBackend, options: StateOptions): OpenState {
  const { redis, keys, clock } = backend;
  const state = createClusterState(backend, options);
  return {
    stores: {
      ...state.ports,
      lastMatches: new RedisLastMatches(redis.commands, keys),
      importProgress: new RedisImportProgress(redis.commands, keys),
      usedConfigs: new RedisUsedConfigs(redis.commands, keys, state.unreadable),
      linkKey: new RedisLinkKey(redis.commands, keys),
      timeline: new RedisTimeline({ redis: redis.commands, keys, clock, limits: options.timelineLimits }),
    },
    connect: (users) => connect(backend, options, state, users),
  };
}

function createClusterState(backend: RedisBackend, { instance, recordRetentionMs, log }: StateOptions): ClusterState {
  const { redis, keys, clock } = backend;
  const blocking = redis.blocking(BLOCK_MS);
  const unreadable = new UnreadableRows(log);
  const source = { redis: redis.commands, keys, clock, unreadable };
  const alertStore = new RedisAlertStore({ ...source, blocking, log, instance });
  const flushQueue = new RedisDueQueue({ queue: 'groups', redis, keys, clock });
  const deliveryQueue = new RedisDueQueue({ queue: 'deliveries', redis, keys, clock });
  const redisRecords = new RedisNotificationLog({
    ...source,
    queues: { groups: flushQueue, deliveries: deliveryQueue },
    retentionMs: recordRetentionMs,
  });
  const replica = new NotificationReplica();
  const publish = notificationPublisher({ redis: redis.commands, keys, instance });
  const records = new ReplicatedNotificationLog(redisRecords, replica, publish);
  const shared = {
    alertStore,
    silences: alertStore.table(SILENCES),
    acknowledgements: alertStore.table(ACKNOWLEDGEMENTS),
    records,
    flushQueue,
    deliveryQueue,
    liveness: new RedisLiveness(redis.commands, keys),
  };
  const queues = [flushQueue, deliveryQueue];
  return { ...createSwitchedState(shared, clock), alertStore, blocking, queues, records, replica, unreadable };
}

/** Connects to Redis, or continues with a local state while it is unavailable. */
function connect(
  backend: RedisBackend,
  { instance, graceMs, recordRetentionMs, log }: StateOptions,
  state: ClusterState,
  { active, timeline, metrics }: StateUsers,
): StateConnection {
  const { redis, keys, clock } = backend;
  const groups = () => knownGroups(active, recordRetentionMs);
  metrics.observeRows(state.unreadable);
  const mode = createOutageMode(state, {
    replica: state.replica,
    readShared: () => state.alertStore.load(),
    epoch: new RedisEpoch(redis.commands, keys, instance, () => backend.unusableBecause()),
    groups,
    onNotified: (count) => metrics.notified(count),
    graceMs,
    clock,
    log,
    timeline,
    instance,
    onChange: (status) => metrics.stateChanged(status),
  });
  guardCommands(backend, state.blocking, mode);
  mode.start();
  const follower = new RedisNotificationFollower({
    redis: redis.blocking(BLOCK_MS),
    keys,
    clock,
    log,
    instance,
    replica: state.replica,
    unreadable: state.unreadable,
    records: state.records,
    groups,
  });
  void mode.started.then(() => follower.start());
  // Not awaited: they subscribe as soon as Redis is available.
  for (const queue of state.queues) queue.start().catch(() => undefined);

  let instances: RedisInstanceRegistry | null = null;
  return {
    ready: mode.started,
    status: () => mode.status(),
    onSwitch: (listener) => state.stateSwitch.onSwitch((_, after) => listener(after === state.shared)),
    writeProblem: () => null,
    instances: () => instances,
    evaluatorHeartbeatMs: async () => {
      if (!mode.status().isAvailable) return null;
      return Number(await redis.commands.get(keys.lastHeartbeat('evaluator')).catch(() => null)) || null;
    },
    join: async (address) => {
      const self = { name: instance, address };
      const registry = new RedisInstanceRegistry({
        app: 'notifier',
        self,
        details: () => instanceDetails(active),
        redis,
        keys,
        clock,
        log,
      });
      await registry.start();
      instances = registry;
    },
    stop: async () => {
      await instances?.stop();
      await mode.stop();
      await follower.stop();
      await state.alertStore.stop();
      await Promise.all(state.queues.map((queue) => queue.stop()));
    },
  };
}

/** Makes Redis refuse all commands while its data is not what this notifier knows. */
function guardCommands({ redis, keys }: RedisBackend, blocking: RedisClient, mode: OutageModeService): void {
  const guard = () => mode.guard({ epoch: keys.epoch(), position: keys.alertPosition() });
  guardLua(redis.commands, guard);
  guardLua(blocking, guard);
}
