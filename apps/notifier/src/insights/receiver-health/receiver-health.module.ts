import { Module } from '@nestjs/common';
import { DispatchModule } from '../../dispatch/dispatch.module';
import { TimelineModule } from '../../storage/timeline/timeline.module';
import { TestNotificationsService } from './test-notifications.service';
import { ReceiverHealthService } from './receiver-health.service';
import { ReceiversController } from './receivers.controller';

/** Shows whether receivers accept notifications, and sends test notifications to them. */
@Module({
  imports: [DispatchModule, TimelineModule],
  controllers: [ReceiversController],
  providers: [ReceiverHealthService, TestNotificationsService],
})
export class ReceiverHealthModule {}
