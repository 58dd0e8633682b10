import { nullLog } from '@tocsin/common/log/log';
import type { Backend, DiskBackend, RedisBackend } from '@tocsin/state/instance/backend';
import { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { createRedisText, type StoredText } from '@tocsin/state/values/stored-text.store';
import { DiskUsedConfigs, RedisUsedConfigs, type UsedConfigs } from '../../config/reload/used-configs.store';
import { openDiskLinkKey } from '../../on-call/actions/link-key.store';
import type { AlertWrite } from '../../storage/alerts/alert-store';
import { DiskLiveness, type Liveness, RedisLiveness } from '../../storage/alerts/liveness.store';
import { runCommit } from '../../storage/alerts/redis-alert-commands';
import { openDiskState } from '../../storage/disk-state.store';
import type { NotificationLog } from '../../storage/notifications/notification-log';
import { RedisNotificationLog } from '../../storage/notifications/redis-notification-log.store';
import { DiskRowStore } from '../../storage/shared-rows/disk-row.store';
import { RedisRowStore } from '../../storage/shared-rows/redis-row.store';
import type { OpenTable } from '../../storage/shared-rows/row-tables';
import type { LastMatches } from '../../suppression/silences/last-matches.service';
import { DiskLastMatches, RedisLastMatches } from '../../suppression/silences/last-matches.store';
import { type AuditStore, openAuditStore } from '../audit/audit.store';

/** The empty stores into which `tocsin restore` writes a backup. No notifier is using them at that time. */
export interface RestorePorts {
  readonly liveness: Liveness;
  readonly linkKey: StoredText;
  readonly usedConfigs: UsedConfigs;
  readonly lastMatches: LastMatches;
  readonly records: NotificationLog;
  /** In Redis, it still has the entries from before the restore. */
  readonly audit: AuditStore;
  readonly openTable: OpenTable;
  /** Commits the writes, and returns the version that the stored alerts have. */
  readonly commitAlerts: (writes: readonly AlertWrite[]) => Promise<number>;
}

/** Opens the stores that a restore writes to, in SQLite or Redis. */
export function openRestorePorts(backend: Backend): RestorePorts {
  // A restore doesn't know `--audit.retention`, so this retention reaches back to 1970. The notifier applies the flag.
  const audit = openAuditStore(backend, backend.clock.nowMs(), new UnreadableRows(nullLog));
  return { audit, ...(backend.kind === 'embedded' ? openOnDisk(backend) : openInRedis(backend)) };
}

function openOnDisk({ store, clock }: DiskBackend): Omit<RestorePorts, 'audit'> {
  const { alertStore, records } = openDiskState({ store, clock, retentionMs: Infinity });
  return {
    liveness: new DiskLiveness(store),
    linkKey: openDiskLinkKey(store),
    usedConfigs: new DiskUsedConfigs(store),
    lastMatches: new DiskLastMatches(store),
    records,
    openTable: (kind) => new DiskRowStore(kind, store),
    commitAlerts: async (writes) => {
      await alertStore.commit({ writes, arms: [], isAwaited: true });
      return alertStore.position;
    },
  };
}

function openInRedis({ redis: { commands: redis }, keys, clock }: RedisBackend): Omit<RestorePorts, 'audit'> {
  const source = { redis, keys, unreadable: new UnreadableRows(nullLog) };
  // No notifier follows the change stream, so it needs to keep nothing.
  const getWriter = () => ({ ...source, nowMs: clock.nowMs(), writer: 'restore', keepMs: 0 });
  const noQueue = { armed: () => {}, completed: () => {} };
  return {
    liveness: new RedisLiveness(redis, keys),
    linkKey: createRedisText(redis, keys.linkKey()),
    usedConfigs: new RedisUsedConfigs(redis, keys, source.unreadable),
    lastMatches: new RedisLastMatches(redis, keys),
    records: new RedisNotificationLog({ ...source, clock, queues: { groups: noQueue, deliveries: noQueue } }),
    openTable: (kind) =>
      new RedisRowStore(kind, { appliedTo: () => 0, writeEntry: async (write) => void (await write(getWriter())) }),
    commitAlerts: async (writes) => {
      const { position, refused } = await runCommit(redis, keys, { ...getWriter(), writes, arms: [] });
      if (refused.length > 0) throw new Error('another process is writing alerts to this Redis');
      return position;
    },
  };
}
