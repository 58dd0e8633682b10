import { Injectable } from '@nestjs/common';
import { DiscoveryService } from '@nestjs/core';
import { RedisDueQueue } from '@tocsin/state/due-queue/redis-due-queue';
import { RedisBackend } from '@tocsin/state/instance/backend';
import { Platform } from '@tocsin/state/instance/platform';
import { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { RedisLiveness } from '../../storage/alerts/liveness.store';
import { RedisAlertStore } from '../../storage/alerts/redis-alert.store';
import { RedisNotificationLog } from '../../storage/notifications/redis-notification-log.store';
import { BLOCK_MS } from '../../storage/shared-rows/redis-stream';
import { RetentionOptions } from '../../storage/shared-rows/retention-options';
import { findSharedTables } from '../../storage/shared-rows/shared-table.provider';
import { OpenPorts } from '../../web/server/open-ports.client';
import { createNotificationPublisher } from './redis-notification-stream.store';
import { NotificationReplica, ReplicatedNotificationLog } from '../replica/replicated-notification-log.store';
import { openRows } from '../ports/state-ports';
import { createSwitchedState, type SwitchedState } from '../outage-mode/switched-state.store';

/** The adapters for Redis, behind a switch that replaces them with a local state during a Redis outage. */
@Injectable()
export class RedisState {
  readonly switched: SwitchedState;
  readonly alertStore: RedisAlertStore;
  readonly records: ReplicatedNotificationLog;
  readonly queues: readonly RedisDueQueue[];
  readonly unreadable: UnreadableRows;
  /** The connection that reads the change stream. */
  readonly blocking: ReturnType<RedisBackend['redis']['blocking']>;

  constructor(
    { redis, keys, clock }: RedisBackend,
    { instance, log }: Platform,
    { dataRetentionMs }: RetentionOptions,
    readonly replica: NotificationReplica,
    discovery: DiscoveryService,
    // `OpenPorts` is injected so that connections are made only after the configuration and the ports have been
    // checked.
    _ports: OpenPorts,
  ) {
    this.blocking = redis.blocking(BLOCK_MS);
    this.unreadable = new UnreadableRows(log);
    const source = { redis: redis.commands, keys, clock, unreadable: this.unreadable };
    this.alertStore = new RedisAlertStore({ ...source, blocking: this.blocking, log, instance });
    const flushQueue = new RedisDueQueue({ queue: 'groups', redis, keys, clock });
    const deliveryQueue = new RedisDueQueue({ queue: 'deliveries', redis, keys, clock });
    this.queues = [flushQueue, deliveryQueue];
    const redisRecords = new RedisNotificationLog({
      ...source,
      queues: { groups: flushQueue, deliveries: deliveryQueue },
      retentionMs: dataRetentionMs,
    });
    const publish = createNotificationPublisher({ redis: redis.commands, keys, instance });
    this.records = new ReplicatedNotificationLog(redisRecords, this.replica, publish);
    const shared = {
      alertStore: this.alertStore,
      ...openRows(findSharedTables(discovery), (kind) => this.alertStore.table(kind)),
      records: this.records,
      flushQueue,
      deliveryQueue,
      liveness: new RedisLiveness(redis.commands, keys),
    };
    this.switched = createSwitchedState(shared, clock);
  }
}
