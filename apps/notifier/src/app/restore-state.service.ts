import { Injectable } from '@nestjs/common';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { ImportAlertmanagerService } from '../admin/import/import-alertmanager.service';
import { ImportHoldService } from '../admin/import/import-hold.service';
import { StateReadiness } from '../cluster/state-readiness.service';
import { ConfigSyncService } from '../config/reload/config-sync.service';
import { EarlyFlushesService } from '../dispatch/flush/early-flushes.service';
import { GroupTimersService } from '../dispatch/group-timers.service';
import { LinkKeyService } from '../on-call/actions/link-key.store';
import { DowntimeRecoveryService } from '../storage/alerts/downtime-recovery.service';
import { StateConnection } from '../storage/connection/state-connection';
import { StartAnnouncementService } from './start-announcement.service';

/**
 * Does everything that must happen before the notifier serves `/api/v2` and flushes groups.
 *
 * The steps belong to several modules, but are called from here because each step needs the result of the previous one.
 * Separate `@OnStart` hooks of the same phase would run concurrently.
 */
@Injectable()
export class RestoreStateService {
  constructor(
    private readonly importState: ImportAlertmanagerService,
    private readonly linkKey: LinkKeyService,
    private readonly configSync: ConfigSyncService,
    private readonly connection: StateConnection,
    private readonly importHold: ImportHoldService,
    private readonly timers: GroupTimersService,
    private readonly earlyFlushes: EarlyFlushesService,
    private readonly downtimeRecovery: DowntimeRecoveryService,
    private readonly readiness: StateReadiness,
    private readonly announcement: StartAnnouncementService,
  ) {}

  @OnStart('state')
  async restore(): Promise<void> {
    await this.importState.run();
    await this.linkKey.read();
    // Redis may have lost the key that signs links during an outage. Reading the key stores it again if it is missing.
    this.connection.onSwitch(() => void this.linkKey.read());
    await this.configSync.restore();
    await this.timers.start();
    await this.earlyFlushes.rememberAll();
    await this.downtimeRecovery.start();
    await this.importHold.restartIfInterrupted(this.downtimeRecovery.downtimeSinceMs);
    this.readiness.stateRestored();
    await this.announcement.announce(this.downtimeRecovery.downtimeSinceMs);
  }

  @OnStop('workers', 'group timers')
  stopTimers(): Promise<void> {
    return this.timers.stop();
  }

  @OnStop('workers', 'outage guard')
  stopDowntimeRecovery(): Promise<void> {
    return this.downtimeRecovery.stop();
  }
}
