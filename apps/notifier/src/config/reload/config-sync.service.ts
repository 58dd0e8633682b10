import { Injectable } from '@nestjs/common';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { StateConnection } from '../../storage/connection/state-connection';
import { Timeline } from '../../storage/timeline/timeline-event';
import { ActiveConfig } from '../active-config';
import { createConfigComparisonTask } from './config-divergence.service';
import { ConfigReloadService } from './config-reload.service';
import { UsedConfigsService } from './used-configs.service';

/**
 * Keeps the route IDs of the running configuration consistent with the IDs used before a restart and by other
 * notifiers.
 */
@Injectable()
export class ConfigSyncService {
  private readonly comparisons: PeriodicTask;

  constructor(
    private readonly reloader: ConfigReloadService,
    private readonly usedConfigs: UsedConfigsService,
    private readonly connection: StateConnection,
    active: ActiveConfig,
    timeline: Timeline,
    clock: Clock,
    log: Log,
  ) {
    const instances = () => connection.instances()?.live() ?? [];
    this.comparisons = createConfigComparisonTask(
      instances,
      () => active.config,
      clock,
      log,
      timeline,
      () => this.updateIds(),
    );
  }

  /**
   * Restores the route IDs, group timers, and escalations from the configurations that ran before this start. Call it
   * before groups without a timer are given a new timer.
   */
  async restore(): Promise<void> {
    await this.reloader.runExclusively(() => this.usedConfigs.start());
    // Sync the route IDs again after each Redis outage. They are only stored at startup and on reload, and Redis may
    // have lost them since.
    this.connection.onSwitch((isShared) => void (isShared && this.updateIds()));
  }

  @OnStart('workers')
  start(): void {
    this.comparisons.start();
  }

  @OnStop('workers', 'comparison of configurations')
  stop(): Promise<void> {
    return this.comparisons.stop();
  }

  private updateIds(): Promise<void> {
    return this.reloader.runExclusively(() => this.usedConfigs.update());
  }
}
