import { Module } from '@nestjs/common';
import { DispatchModule } from '../../dispatch/dispatch.module';
import { HealthModule } from '../../insights/health/health.module';
import { AcknowledgementsModule } from '../../on-call/acknowledgements/acknowledgements.module';
import { OnCallModule } from '../../on-call/on-call.module';
import { SilencesModule } from '../../suppression/silences/silences.module';
import { EventsController } from './events.controller';
import { LiveChecksService } from './live-checks.service';
import { LiveFailuresService } from './live-failures.service';
import { LiveFeedService } from './live-feed.service';
import { LiveSourcesService } from './live-sources.service';

/** Streams changes to the web UI as server-sent events. */
@Module({
  imports: [AcknowledgementsModule, DispatchModule, HealthModule, OnCallModule, SilencesModule],
  controllers: [EventsController],
  providers: [LiveChecksService, LiveFailuresService, LiveFeedService, LiveSourcesService],
})
export class LiveModule {}
