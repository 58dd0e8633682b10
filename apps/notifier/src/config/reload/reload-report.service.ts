import { Injectable } from '@nestjs/common';
import type { ConfigDetail } from '@tocsin/api/timeline';
import { Log } from '@tocsin/common/log/log';
import { toStackField } from '@tocsin/common/log/stack';
import { Clock } from '@tocsin/common/time/clock';
import { LastReload } from '@tocsin/config/last-reload.service';
import { NotifierMetrics } from '../../dispatch/notifier.metrics';
import { Timeline } from '../../storage/timeline/timeline-event';
import type { NotifierConfig } from '../notifier-config';

/** Reports the outcome of a reload in the metrics, the log, the timeline, and the API. */
@Injectable()
export class ReloadReportService {
  constructor(
    private readonly metrics: NotifierMetrics,
    private readonly lastReload: LastReload,
    private readonly timeline: Timeline,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {}

  reportSuccess(config: NotifierConfig): void {
    this.metrics.configLoaded(config, this.clock.nowMs());
    this.lastReload.recordSuccess();
    this.log.info('Completed loading of configuration file', {
      receivers: config.receivers.length,
      routes: config.routes.byId.size,
    });
    this.record('configuration reloaded', { hash: config.hash });
  }

  /** Resolves when the API also has the lines around the error. `cause` is the exception, if there was one. */
  reportFailure(error: string, cause?: unknown): Promise<void> {
    this.metrics.configReloadFailed();
    this.log.error('Loading configuration file failed', { err: error, ...toStackField(cause) });
    this.record(`configuration reload failed: ${error}`, {});
    return this.lastReload.recordFailure(error);
  }

  private record(message: string, detail: ConfigDetail): void {
    this.timeline.record({ atMs: this.clock.nowMs(), kind: 'config', message, detail });
  }
}
