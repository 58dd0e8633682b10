import { Module } from '@nestjs/common';
import { ConfigModule } from '../../config/config.module';
import { DispatchModule } from '../../dispatch/dispatch.module';
import { FailedNotificationsModule } from '../../dispatch/failed-notifications/failed-notifications.module';
import { EvaluatorModule } from '../../evaluator-api/evaluator.module';
import { IngestModule } from '../../ingest/ingest.module';
import { SendersModule } from '../../ingest/senders/senders.module';
import { LinksModule } from '../../on-call/actions/links.module';
import { TimelineModule } from '../../storage/timeline/timeline.module';
import { DeliveryFactsService } from './delivery-facts.service';
import { EvaluatorFactsService } from './evaluator-facts.service';
import { EvaluatorStatusService } from './evaluator-status.service';
import { FaultAlertService } from './fault-alert.service';
import { HealthController } from './health.controller';
import { HealthService } from './health.service';
import { InstallationFactsService } from './installation-facts.service';
import { RestartAlertService } from './restart-alert.service';
import { RetryingIntegrationsService } from './retrying-integrations.service';
import { ClockAlertService } from './setup/clock-alert.service';
import { NotifierSetupService } from './setup/notifier-setup.service';
import { UnfinishedGroupsService } from './unfinished-groups.service';
import { UnloadedChangesService } from './unloaded-changes.service';

/** Checks whether monitoring works, from the targets to the notifications. */
@Module({
  imports: [
    ConfigModule,
    DispatchModule,
    EvaluatorModule,
    FailedNotificationsModule,
    IngestModule,
    LinksModule,
    SendersModule,
    TimelineModule,
  ],
  controllers: [HealthController],
  providers: [
    ClockAlertService,
    DeliveryFactsService,
    UnfinishedGroupsService,
    EvaluatorFactsService,
    EvaluatorStatusService,
    FaultAlertService,
    HealthService,
    InstallationFactsService,
    NotifierSetupService,
    RestartAlertService,
    RetryingIntegrationsService,
    UnloadedChangesService,
  ],
  exports: [EvaluatorStatusService, HealthService, NotifierSetupService],
})
export class HealthModule {}
