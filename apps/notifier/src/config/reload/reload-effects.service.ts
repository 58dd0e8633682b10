import { Injectable } from '@nestjs/common';
import { callIsolated } from '@tocsin/common/errors/isolate';
import { OnStart } from '@tocsin/common/lifecycle/lifecycle.service';
import { DeliverDueService } from '../../dispatch/delivery/deliver-due.service';
import { EarlyFlushesService } from '../../dispatch/flush/early-flushes.service';
import { ChatConnectionsService } from '../../on-call/actions/chat-connections.service';
import { ShiftWorkersService } from '../../on-call/shifts/shift-workers.service';
import { IgnoredSettingsAlertService } from './ignored-settings-alert.service';

/** Updates the services whose work depends on the configuration that a reload has replaced. */
@Injectable()
export class ReloadEffectsService {
  private isStateRestored = false;

  constructor(
    private readonly shifts: ShiftWorkersService,
    private readonly chats: ChatConnectionsService,
    private readonly deliverer: DeliverDueService,
    private readonly ignoredSettingsAlert: IgnoredSettingsAlertService,
    private readonly earlyFlushes: EarlyFlushesService,
  ) {}

  @OnStart('workers')
  start(): void {
    this.isStateRestored = true;
  }

  /** Call it as soon as the new configuration is active. It does nothing until the state is restored. */
  afterActivation(): void {
    if (!this.isStateRestored) return;
    callIsolated(() => this.shifts.checkConfig());
    callIsolated(() => this.chats.followConfig());
  }

  /** Call it at the end of a successful reload. */
  afterReload(): Promise<void> {
    this.deliverer.cancelOutdatedAttempts();
    // Don't await the update, because a reload must not hang if the alert store is unavailable.
    void this.ignoredSettingsAlert.update();
    return this.earlyFlushes.rememberAll();
  }
}
