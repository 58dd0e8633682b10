import { reasonOf } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { hasState } from '@tocsin/state/disk/load-state.service';
import type { AlertWrite } from '../alerts/alert-store';
import { OutageGuardService } from '../alerts/outage-guard.service';
import { ImportAlertmanagerService } from '../import/import-alertmanager.service';
import { GroupIndex } from '../pipeline/groups';
import { routesWithKeptIds } from '../reload/used-configs.service';
import { DiskUsedConfigs, type UsedConfigs } from '../reload/used-configs.store';
import { silenceState } from '../silences/silence';
import type { SilenceView } from '../silences/silence-store';
import { MergeBackService, type MergedCounts } from '../state/merge-back.service';
import { NotificationReplica, ReplicatedNotificationLog } from '../state/replicated-notification-log.store';
import { knownGroups } from '../state/state-ports';
import type { OpenNotifier } from '../app/open-notifier';
import { movedToRedis, openDiskPorts } from '../app/open-state';

type DiskPorts = ReturnType<typeof openDiskPorts>;

/** A folder is not imported into a Redis that was used for this long after it, ms. */
const OUTDATED_AFTER_MS = 86_400_000;

/** Imports what others have stored in `--storage.path`, once: a notifier without Redis, or an Alertmanager. */
export async function importState(opened: OpenNotifier): Promise<void> {
  const { storagePath, backend } = opened.options;
  if (storagePath === null) return;
  // The notifier without Redis has already imported the files of the Alertmanager.
  const isFromNotifier = backend.kind === 'redis' && hasState(storagePath);
  await (isFromNotifier ? importNotifier(opened, storagePath) : importAlertmanager(opened, storagePath));
}

/** Moves the state of the folder into Redis. Never throws: the notifier also works without it. */
async function importNotifier(opened: OpenNotifier, folder: string): Promise<void> {
  const { backend, dataRetentionMs, log } = opened.options;
  const { clock } = backend;
  try {
    const { DiskStore } = await import('@tocsin/state/disk/disk-store.client');
    const store = await DiskStore.open(folder, log);
    const ports = openDiskPorts(store, clock, dataRetentionMs, opened.stores.rows.kinds);
    const progress = movedToRedis(store);
    try {
      if ((await progress.read()) === 'done') return;
      const lastUsedMs = await ports.liveness.lastBeatMs();
      if (lastUsedMs !== null && (await isOutdated(lastUsedMs, opened))) {
        reportOutdated(ports.silences, lastUsedMs, opened, folder);
        return;
      }
      await opened.linkKey.continueFrom(ports.linkKey);
      await moveUsedConfigs(new DiskUsedConfigs(store), opened.stores.usedConfigs);
      log.info('Moved the state of an earlier notifier to Redis', { folder, ...(await mergeIntoRedis(ports, opened)) });
      await removeState(ports, clock);
      await progress.write('done');
    } finally {
      await store.close();
    }
  } catch (error) {
    log.warn('Import from an earlier notifier failed; retrying at the next start', { folder, err: reasonOf(error) });
  }
}

/** They say under which ids the groups of the folder are stored. */
async function moveUsedConfigs(from: UsedConfigs, to: UsedConfigs): Promise<void> {
  const known = new Set((await to.all()).map(({ hash }) => hash));
  for (const config of await from.all()) if (!known.has(config.hash)) await to.remember(config);
}

/** Whether Redis was still in use long after the folder. Then its old alerts and silences would come as a surprise. */
async function isOutdated(lastUsedMs: number, { stores }: OpenNotifier): Promise<boolean> {
  const redisUsedMs = await stores.liveness.lastBeatMs();
  return redisUsedMs !== null && redisUsedMs - lastUsedMs > OUTDATED_AFTER_MS;
}

function reportOutdated(
  silences: SilenceView,
  lastUsedMs: number,
  { options: { backend, log } }: OpenNotifier,
  folder: string,
): void {
  const nowMs = backend.clock.nowMs();
  const left = [...silences.values()].filter((silence) => silenceState(silence, nowMs) !== 'expired').length;
  if (left === 0) return;
  log.warn('Silences of an earlier notifier are not used: it stopped long ago, and Redis has newer state', {
    folder,
    silences: left,
    stopped: formatRfc3339Millis(lastUsedMs),
    hint: 'to copy them, start a notifier without Redis on this folder, and use "tocsin silence query --output=json" and "tocsin silence import"',
  });
}

/** Otherwise, a later start without Redis would bring back silences that have been expired, and alerts that have been resolved. */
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

/** Merges the state as that of a notifier that worked alone while Redis was unavailable. */
async function mergeIntoRedis(ports: DiskPorts, { options, stores, active }: OpenNotifier): Promise<MergedCounts> {
  const { backend, instance, dataRetentionMs, log } = options;
  const { clock } = backend;
  // Alerts get back the lifetime that they had left when the notifier stopped.
  const guard = new OutageGuardService(ports.alertStore, ports.liveness, clock, log, instance);
  await guard.start();
  await guard.stop();
  const replica = new NotificationReplica();
  await new ReplicatedNotificationLog(ports.records, replica, () => undefined).load([...ports.records.groupIds()]);
  const routes = await routesWithKeptIds(stores.usedConfigs, active.config);
  const config = { ...active.config, routes };
  const index = new GroupIndex(routes, ports.alertStore.alerts.values());
  const groups = knownGroups({ config, groups: index }, dataRetentionMs);
  const none = new Set<string>();
  const changed = { alerts: none, groups: none, rows: new Map() };
  const local = { ports, lastKnownMs: new Map(), suspendedTimeouts: new Map(), changed };
  return new MergeBackService(stores, replica, () => groups, clock).mergeBack(local, true);
}

async function importAlertmanager({ options, stores, active, timeline }: OpenNotifier, folder: string): Promise<void> {
  const { backend, log } = options;
  const { alertStore, silences, records, importProgress } = stores;
  const { config, integrations } = active;
  const service = new ImportAlertmanagerService({
    folder,
    progress: importProgress,
    isUnused: () => alertStore.alerts.size === 0 && silences.size === 0,
    silences,
    records,
    routes: config.routes,
    isIntegration: (key) => integrations.byKey(key) !== undefined,
    clock: backend.clock,
    log,
    timeline,
  });
  await service.run();
}
