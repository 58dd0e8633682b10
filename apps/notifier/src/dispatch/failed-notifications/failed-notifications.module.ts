import { Module } from '@nestjs/common';
import { TimelineModule } from '../../storage/timeline/timeline.module';
import { DispatchModule } from '../dispatch.module';
import { FailedNotificationsController } from './failed-notifications.controller';
import { FailedNotificationRequestsService } from './failed-notification-requests.service';
import { FailedNotificationsService } from './failed-notifications.service';
import { MissedFailoversService } from './missed-failovers.service';

/** Lists the notifications that could not be delivered, and retries or dismisses them. */
@Module({
  imports: [DispatchModule, TimelineModule],
  controllers: [FailedNotificationsController],
  providers: [FailedNotificationsService, FailedNotificationRequestsService, MissedFailoversService],
  exports: [FailedNotificationsService],
})
export class FailedNotificationsModule {}
