import { nullLog } from '@tocsin/common/log/log';
import { LastReload } from '@tocsin/config/last-reload.service';
import type { ActiveConfig } from '@tocsin/notifier/config/active-config';
import type { NotifierConfig } from '@tocsin/notifier/config/notifier-config';
import { ConfigActivationService } from '@tocsin/notifier/config/reload/config-activation.service';
import { ConfigReloadService } from '@tocsin/notifier/config/reload/config-reload.service';
import { ReloadReportService } from '@tocsin/notifier/config/reload/reload-report.service';
import { RemovedGroupsService } from '@tocsin/notifier/config/reload/removed-groups.service';
import { RetireGroupsService } from '@tocsin/notifier/config/reload/retire-groups.service';
import { UsedConfigsService } from '@tocsin/notifier/config/reload/used-configs.service';
import type { UsedConfig, UsedConfigs } from '@tocsin/notifier/config/reload/used-configs.store';
import type { EarlyFlushesService } from '@tocsin/notifier/dispatch/flush/early-flushes.service';
import type { GroupTimersService } from '@tocsin/notifier/dispatch/group-timers.service';
import type { NotifierMetrics } from '@tocsin/notifier/dispatch/notifier.metrics';
import { CarryOverService } from '@tocsin/notifier/on-call/carry-over/carry-over.service';
import { NO_TIMELINE } from '@tocsin/notifier/storage/timeline/timeline-event';
import type { Connection } from './connection';
import { type SimulatedProcess, Unreachable } from './world';

/** What the notifiers know about each other's configurations. A real installation keeps it in Redis. */
export interface Installation {
  readonly usedConfigsByHash: Map<number, UsedConfig>;
  readonly listRunningConfigs: () => readonly NotifierConfig[];
}

/** The real services that replace a notifier's configuration, assembled as in `reload.module.ts`. */
export class ModelReloads {
  private readonly usedConfigs: UsedConfigsService;
  private readonly reloader: ConfigReloadService;
  private inFile: NotifierConfig;

  constructor(
    process: SimulatedProcess,
    connection: Connection,
    active: ActiveConfig,
    timers: GroupTimersService,
    earlyFlushes: EarlyFlushesService,
    metrics: NotifierMetrics,
    installation: Installation,
  ) {
    const { alertStore, records, acknowledgements, flushQueue, deliveryQueue } = connection.ports;
    const carryOver = new CarryOverService(alertStore, records, acknowledgements, process, nullLog);
    const options = { restartTimersOnReload: false };
    const activation = new ConfigActivationService(options, active, alertStore, flushQueue, carryOver, timers);
    const retire = new RetireGroupsService(active, records, flushQueue, deliveryQueue, NO_TIMELINE, process, nullLog);
    const registry = { live: () => installation.listRunningConfigs().map(toInstance) };
    const cluster = { instances: () => (process.world.isUnavailable ? null : registry) } as never;
    const removed = new RemovedGroupsService(active, retire, carryOver, cluster, process, nullLog);
    const store = openUsedConfigs(process, installation.usedConfigsByHash);
    const usedConfigs = new UsedConfigsService(store, active, activation, timers, earlyFlushes, removed, nullLog);
    this.usedConfigs = usedConfigs;
    this.inFile = active.config;
    this.reloader = new ConfigReloadService(
      { load: async () => ({ ok: true, config: this.inFile }), buildIntegrations: async () => active.integrations },
      { guard: null, file: null },
      active,
      activation,
      usedConfigs,
      { afterActivation: () => undefined, afterReload: () => earlyFlushes.rememberAll() } as never,
      new ReloadReportService(metrics, new LastReload(process), NO_TIMELINE, process, nullLog),
      process,
    );
    connection.stateSwitch.onSwitch((_, after) => {
      if (after === connection.shared) void this.reloader.runExclusively(() => usedConfigs.update());
    });
  }

  start(): Promise<void> {
    return this.reloader.runExclusively(() => this.usedConfigs.start());
  }

  async reload(config: NotifierConfig): Promise<boolean> {
    this.inFile = config;
    return (await this.reloader.reload()).ok;
  }

  /** Changes to the stored route IDs, as `createConfigComparisonTask` does when notifiers with the same configuration use different ones. */
  useStoredIds(): Promise<void> {
    return this.reloader.runExclusively(() => this.usedConfigs.update());
  }
}

function toInstance({ hash, routes }: NotifierConfig) {
  return { name: '', address: '', details: { config: String(hash), routes: routes.partition } };
}

function openUsedConfigs({ world }: SimulatedProcess, configsByHash: Map<number, UsedConfig>): UsedConfigs {
  const reach = async (): Promise<Map<number, UsedConfig>> => {
    if (world.isUnavailable) throw new Unreachable('used configurations');
    return configsByHash;
  };
  return {
    all: async () => [...(await reach()).values()],
    remember: async (config) => void (await reach()).set(config.hash, config),
    forget: async (hash) => void (await reach()).delete(hash),
  };
}
