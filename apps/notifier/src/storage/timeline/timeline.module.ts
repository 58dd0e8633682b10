import { Module } from '@nestjs/common';
import { callIsolated } from '@tocsin/common/errors/isolate';
import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { Platform } from '@tocsin/state/instance/platform';
import { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { EventLog } from './event-log.store';
import { openEventLog } from './open-event-log.store';
import { SealingService } from './sealing.service';
import { Timeline } from './timeline-event';
import { TimelineOptions } from './timeline-options';
import { TimelineQueriesService } from './timeline-queries.service';
import { TimelineSummariesService } from './timeline-summaries.service';
import { TimelineController } from './timeline.controller';
import { TimelineService } from './timeline.service';

/** Other modules record events through `Timeline`, and search them through `TimelineQueriesService`. */
@Module({
  controllers: [TimelineController],
  providers: [
    TimelineService,
    factory({ provide: Timeline, inject: [TimelineService], useFactory: isolateTimeline }),
    factory({ provide: EventLog, inject: [Platform, TimelineOptions, UnreadableRows], useFactory: openTimeline }),
    SealingService,
    TimelineQueriesService,
    TimelineSummariesService,
  ],
  exports: [Timeline, TimelineQueriesService],
})
export class TimelineModule {}

/** Keeps an exception in the timeline from reaching the ingest, flush, or delivery that records an event. */
function isolateTimeline(timeline: Timeline): Timeline {
  return { record: (event) => callIsolated(() => timeline.record(event)) };
}

function openTimeline({ backend }: Platform, options: TimelineOptions, unreadable: UnreadableRows): EventLog {
  const limits = { retentionMs: options.timelineRetentionMs, maxBytes: options.timelineMaxBytes, givesWay: true };
  return openEventLog(backend, 'timeline', limits, unreadable);
}
