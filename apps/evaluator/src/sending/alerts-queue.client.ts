import { InjectQueue } from '@nestjs/bullmq';
import { Injectable } from '@nestjs/common';
import { Log } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { type AlertsMessage, alertsQueue } from '@tocsin/state/queue/alerts.queue';
import { BullmqProducer } from '@tocsin/state/queue/bullmq-producer';
import { Queue } from 'bullmq';

/** Adds alerts to the queue that the notifiers consume. */
@Injectable()
export class AlertsQueueProducer extends BullmqProducer<AlertsMessage> {
  constructor(@InjectQueue(alertsQueue.name) queue: Queue<unknown>, clock: Clock, log: Log) {
    super(alertsQueue, queue, clock, log);
  }
}
