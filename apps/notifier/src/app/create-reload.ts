import { CloseRemovedGroupsService } from '../pipeline/flush/close-removed-groups.service';
import type { EarlyFlushesService } from '../pipeline/flush/early-flushes.service';
import { ConfigReloadService } from '../pipeline/reload/config-reload.service';
import { UsedConfigsService } from '../pipeline/reload/used-configs.service';
import type { OpenNotifier } from './open-notifier';

export interface Reload {
  readonly reload: ConfigReloadService['reload'];
  readonly stop: ConfigReloadService['stop'];
  /** See `UsedConfigsService.start`. */
  readonly usePreviousConfigs: () => Promise<void>;
  /** See `UsedConfigsService.update`. */
  readonly updateIds: () => Promise<void>;
  /** Closes groups that a reload has removed. */
  readonly closeRemoved: CloseRemovedGroupsService;
}

export function createReload(opened: OpenNotifier, earlyFlushes: Pick<EarlyFlushesService, 'rememberAll'>): Reload {
  const { options, stores, connection, active, timers, metrics, timeline, configSource, routeLabelsOf } = opened;
  const { log, backend } = options;
  const { clock } = backend;
  const { alertStore, records, flushQueue, deliveryQueue } = stores;
  const closeRemoved = new CloseRemovedGroupsService({
    active,
    alertStore,
    records,
    flushQueue,
    deliveryQueue,
    instances: () => connection.instances()?.live() ?? null,
    clock,
    log,
    timeline,
    routeLabelsOf,
  });
  const mode = options.restartTimersOnReload ? 'restart timers' : 'keep timers';
  const usedConfigs = new UsedConfigsService({
    store: stores.usedConfigs,
    active,
    alertStore,
    flushQueue,
    timers,
    earlyFlushes,
    closeRemoved,
    log,
    mode,
  });
  const reloader = new ConfigReloadService({
    source: configSource,
    active,
    alertStore,
    flushQueue,
    timers,
    clock,
    metrics,
    log,
    timeline,
    mode,
    withKeptIds: (config) => usedConfigs.withKeptIds(config),
    onRemoved: (removed) => usedConfigs.reloaded(removed),
    onReloaded: () => earlyFlushes.rememberAll(),
  });
  return {
    reload: () => reloader.reload(),
    stop: () => reloader.stop(),
    usePreviousConfigs: () => reloader.inTurn(() => usedConfigs.start()),
    updateIds: () => reloader.inTurn(() => usedConfigs.update()),
    closeRemoved,
  };
}
