import { Injectable } from '@nestjs/common';
import type { RedisDetail } from '@tocsin/api/timeline';
import { createFailureLog } from '@tocsin/common/log/log';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { Platform } from '@tocsin/state/instance/platform';
import { Timeline } from '../../storage/timeline/timeline-event';
import type { MergedCounts } from './merge-back.service';

const MESSAGES_BY_PHASE = {
  shared: 'Redis is in use again: the state is shared',
  restoring: 'Restoring state to Redis',
  outage: 'Redis unavailable for too long: the notifier entered outage mode',
} as const;

/** Writes the events of a Redis outage to the timeline and the log. */
@Injectable()
export class OutageReportService {
  private readonly mergeFailure;

  constructor(
    private readonly timeline: Timeline,
    private readonly platform: Platform,
  ) {
    this.mergeFailure = createFailureLog(platform.log);
  }

  recordAvailability(isAvailable: boolean, atMs: number): void {
    const { instance } = this.platform;
    const redis = isAvailable ? 'available' : 'unavailable';
    const message = `Redis ${redis}${isAvailable ? ' again' : ''} for notifier ${instance}`;
    this.timeline.record({ atMs, kind: 'cluster', message, detail: { redis, instance } satisfies RedisDetail });
  }

  recordPhase(phase: keyof typeof MESSAGES_BY_PHASE, atMs: number): void {
    const state = { key: 'cluster:state', value: phase };
    this.timeline.record({ atMs, kind: 'cluster', message: MESSAGES_BY_PHASE[phase], state });
  }

  logLostData(epoch: string | undefined, alerts: number): void {
    this.platform.log.error('Redis lost data: restoring it from the memory of this notifier', { epoch, alerts });
  }

  /** Logs the start of outage mode. `reachedAtMs` is null if this notifier has never reached Redis. */
  logOutageMode(reachedAtMs: number | null, alerts: number): void {
    this.platform.log.error('Redis unavailable, entering outage mode; notifications may be duplicated', {
      reachedAt: reachedAtMs === null ? 'never' : formatRfc3339Millis(reachedAtMs),
      alerts,
    });
  }

  logMerge(counts: MergedCounts): void {
    this.platform.log.info('Merged the state of this notifier into Redis', { ...counts });
  }

  logMergeFailure(error: unknown): void {
    this.mergeFailure.failed('Merging the state into Redis failed', error);
  }

  /** Logs nothing unless a failure was logged before. */
  logMergeRecovery(): void {
    this.mergeFailure.recovered('Merging the state into Redis works again');
  }
}
