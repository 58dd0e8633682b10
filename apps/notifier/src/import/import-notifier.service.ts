import { Injectable } from '@nestjs/common';
import { describeError } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { DiskStore } from '@tocsin/state/disk/disk-store.client';
import { Platform } from '@tocsin/state/instance/platform';
import type { AlertWrite } from '../alerts/alert-store';
import { DowntimeRecoveryService } from '../alerts/downtime-recovery.service';
import { LinkKeyService, openDiskLinkKey } from '../on-call/link-key.store';
import { ActiveConfig } from '../pipeline/active-config';
import { GroupIndex } from '../pipeline/groups';
import { loadRoutesWithKeptIds } from '../reload/used-configs.service';
import { DiskUsedConfigs, UsedConfigs } from '../reload/used-configs.store';
import { RetentionOptions } from '../shared-rows/retention-options';
import { getSilenceState } from '../silences/silence';
import type { SilenceView } from '../silences/silence-store';
import { openMovedToRedisMarker, openDiskPorts } from '../state/disk-ports';
import { MergeBackService, type MergedCounts } from '../state/merge-back.service';
import { NotificationReplica, ReplicatedNotificationLog } from '../state/replicated-notification-log.store';
import { knownGroups, StatePorts } from '../state/state-ports';

/** The flag that names the directory from which earlier state is imported. */
export abstract class StorageOptions extends RetentionOptions {
  /**
   * The directory that may contain the state of an Alertmanager, or of a notifier without Redis. Null if there is none.
   * Source: `--storage.path`.
   */
  abstract readonly storagePath: string | null;
}

type DiskPorts = ReturnType<typeof openDiskPorts>;

/**
 * A storage directory is outdated, and isn't imported, if Redis was last used more than this long after the directory.
 */
const OUTDATED_AFTER_MS = 86_400_000;

/** Moves the state of a notifier that ran without Redis into Redis. */
@Injectable()
export class ImportNotifierService {
  constructor(
    private readonly options: StorageOptions,
    private readonly platform: Platform,
    private readonly target: StatePorts,
    private readonly usedConfigs: UsedConfigs,
    private readonly linkKey: LinkKeyService,
    private readonly active: ActiveConfig,
    private readonly clock: Clock,
  ) {}

  /** Imports the state in this directory. Never throws, because the notifier also works without the imported state. */
  async run(folder: string): Promise<void> {
    const { log } = this.platform;
    try {
      const { DiskStore } = await import('@tocsin/state/disk/disk-store.client');
      const store = await DiskStore.open(folder, log);
      try {
        await this.move(store, folder);
      } finally {
        await store.close();
      }
    } catch (error) {
      log.warn('Import from an earlier notifier failed; retrying at the next start', {
        directory: folder,
        err: describeError(error),
      });
    }
  }

  private async move(store: DiskStore, folder: string): Promise<void> {
    const ports = openDiskPorts(store, this.clock, this.options.dataRetentionMs, this.target.rows.kinds);
    const progress = openMovedToRedisMarker(store);
    if ((await progress.read()) === 'done') return;
    const lastUsedMs = await ports.liveness.lastBeatMs();
    if (lastUsedMs !== null && (await this.isOutdated(lastUsedMs))) {
      this.reportOutdated(ports.silences, lastUsedMs, folder);
      return;
    }
    await this.linkKey.continueFrom(openDiskLinkKey(store));
    await moveUsedConfigs(new DiskUsedConfigs(store), this.usedConfigs);
    const counts = await this.mergeIntoRedis(ports);
    this.platform.log.info('Moved the state of an earlier notifier to Redis', { directory: folder, ...counts });
    await removeState(ports, this.clock);
    await progress.write('done');
  }

  /**
   * Returns whether Redis was still in use long after the directory was last used. Importing the directory would then
   * bring back stale alerts and silences.
   */
  private async isOutdated(lastUsedMs: number): Promise<boolean> {
    const redisUsedMs = await this.target.liveness.lastBeatMs();
    return redisUsedMs !== null && redisUsedMs - lastUsedMs > OUTDATED_AFTER_MS;
  }

  private reportOutdated(silences: SilenceView, lastUsedMs: number, folder: string): void {
    const nowMs = this.clock.nowMs();
    const left = [...silences.values()].filter((silence) => getSilenceState(silence, nowMs) !== 'expired').length;
    if (left === 0) return;
    this.platform.log.warn(
      'Silences of an earlier notifier are not used: it stopped long ago, and Redis has newer state',
      {
        directory: folder,
        silences: left,
        stopped: formatRfc3339Millis(lastUsedMs),
        hint: 'to copy them, start a notifier without Redis on this directory, and use "tocsin silence query --output=json" and "tocsin silence import"',
      },
    );
  }

  /**
   * Merges the state from disk into Redis, with the same code that merges a notifier's local state after a Redis
   * outage.
   */
  private async mergeIntoRedis(ports: DiskPorts): Promise<MergedCounts> {
    const { active, clock } = this;
    const { instance, log } = this.platform;
    // Extend the alerts' end times by the downtime, so that each has as long left as when the old notifier stopped.
    const guard = new DowntimeRecoveryService(ports.alertStore, ports.liveness, clock, log, instance);
    await guard.start();
    await guard.stop();
    const replica = new NotificationReplica();
    await new ReplicatedNotificationLog(ports.records, replica, () => undefined).load([...ports.records.groupIds()]);
    const routes = await loadRoutesWithKeptIds(this.usedConfigs, active.config);
    const config = { ...active.config, routes };
    const index = new GroupIndex(routes, ports.alertStore.alerts.values());
    const groups = knownGroups({ config, groups: index }, this.options.dataRetentionMs);
    const none = new Set<string>();
    const changed = { alerts: none, groups: none, rows: new Map() };
    const local = { ports, lastKnownMs: new Map(), suspendedTimeouts: new Map(), changed };
    return new MergeBackService(this.target, replica, () => groups, clock).mergeBack(local, true);
  }
}

/** Copies the stored configurations. They hold the route IDs from which the IDs of the imported groups are derived. */
async function moveUsedConfigs(from: UsedConfigs, to: UsedConfigs): Promise<void> {
  const known = new Set((await to.all()).map(({ hash }) => hash));
  for (const config of await from.all()) if (!known.has(config.hash)) await to.remember(config);
}

/** Clears the imported state from disk, so that a later start without Redis can't revive stale silences and alerts. */
async function removeState(ports: DiskPorts, clock: Clock): Promise<void> {
  const { alertStore, rows, records } = ports;
  const forgets = Array.from(alertStore.alerts.values(), (alert): AlertWrite => ({
    kind: 'forget',
    fingerprint: alert.fingerprint,
    expected: alert,
  }));
  await alertStore.commit({ writes: forgets, arms: [] });
  for (const [{ idOf }, table] of rows.all()) {
    await table.write(Array.from(table.values(), (row) => ({ kind: 'delete', id: idOf(row) })));
  }
  const expiresAtMs = clock.nowMs();
  await records.expire(Array.from(records.groupIds(), (groupId) => ({ groupId, expiresAtMs })));
}
