import { Injectable } from '@nestjs/common';
import type { NotifierDetail } from '@tocsin/api/timeline';
import { LifecycleService, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { Platform } from '@tocsin/state/instance/platform';
import { StatePorts } from '../cluster/ports/state-ports';
import { ActiveConfig } from '../config/active-config';
import { StateConnection } from '../storage/connection/state-connection';
import { Timeline } from '../storage/timeline/timeline-event';
import { OpenPorts } from '../web/server/open-ports.client';
import { InstanceDetailsService } from './instance-details.service';

/**
 * Tells the timeline, the log, and the other notifiers that this notifier has started. Tells the timeline when it
 * stops.
 */
@Injectable()
export class StartAnnouncementService {
  private hasStarted = false;

  constructor(
    private readonly platform: Platform,
    private readonly state: StatePorts,
    private readonly active: ActiveConfig,
    private readonly lifecycle: LifecycleService,
    private readonly log: Log,
    private readonly connection: StateConnection,
    private readonly details: InstanceDetailsService,
    private readonly ports: OpenPorts,
    private readonly timeline: Timeline,
    private readonly clock: Clock,
  ) {}

  /**
   * Records the start in the timeline and the log, and joins the cluster. `downSinceMs` is when the preceding downtime
   * began, or null if there was none. The start event includes that time because a crash leaves no stop event.
   */
  async announce(downSinceMs: number | null): Promise<void> {
    this.hasStarted = true;
    this.record('started', downSinceMs);
    this.logRestored();
    await this.connection.join(this.ports.address, () => this.details.read());
  }

  @OnStop('workers', 'timeline event')
  recordStop(): void {
    if (this.hasStarted) this.record('stopped');
  }

  private record(change: 'started' | 'stopped', downSinceMs: number | null = null): void {
    const more = downSinceMs === null ? '' : `; none was running since ${formatRfc3339Millis(downSinceMs)}`;
    const { instance } = this.platform;
    const message = `notifier ${instance} ${change}${more}`;
    const detail = {
      notifier: change,
      instance,
      ...(downSinceMs !== null && { downSinceMs }),
    } satisfies NotifierDetail;
    this.timeline.record({ atMs: this.clock.nowMs(), kind: 'system', message, detail });
  }

  private logRestored(): void {
    this.log.info('State restored', {
      alerts: this.state.alertStore.alerts.size,
      silences: this.state.silences.size,
      groups: [...this.active.groups.groups()].length,
      durationMs: this.clock.nowMs() - this.lifecycle.startedAtMs,
    });
  }
}
