import { Module } from '@nestjs/common';
import { ConfigModule } from '../../config/config.module';
import { DispatchModule } from '../../dispatch/dispatch.module';
import { ServerUrlsModule } from '../../addresses/server-urls.module';
import { EvaluatorModule } from '../../evaluator-api/evaluator.module';
import { IngestModule } from '../../ingest/ingest.module';
import { OnCallModule } from '../../on-call/on-call.module';
import { TimelineModule } from '../../storage/timeline/timeline.module';
import { SilencesModule } from '../../suppression/silences/silences.module';
import { ExplainController } from './explain.controller';
import { ExplainService } from './explain.service';
import { FindRejectionService } from './find-rejection.service';
import { PreviewClient } from './preview.client';
import { RenderTemplateController, SimulateController } from './preview.controller';
import { RuleChecksService } from './rule-checks.service';
import { ConfigStatesService } from './sources/config-states.service';
import { DeliveryStateService } from './sources/delivery-state.service';
import { ExplainSourceService } from './sources/explain-source.service';
import { PastEventsService } from './sources/past-events.service';
import { RenderTemplateService } from './templates/render-template.service';

/** Explains what happened to an alert, simulates what would happen, and previews templates. */
@Module({
  imports: [
    ConfigModule,
    DispatchModule,
    EvaluatorModule,
    IngestModule,
    OnCallModule,
    ServerUrlsModule,
    SilencesModule,
    TimelineModule,
  ],
  controllers: [ExplainController, SimulateController, RenderTemplateController],
  providers: [
    ConfigStatesService,
    DeliveryStateService,
    ExplainService,
    ExplainSourceService,
    FindRejectionService,
    PastEventsService,
    PreviewClient,
    RenderTemplateService,
    RuleChecksService,
  ],
})
export class ExplainModule {}
