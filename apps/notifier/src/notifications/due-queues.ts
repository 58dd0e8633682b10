import { DueQueue } from '@tocsin/state/due-queue/due-queue';

/** When each group is flushed next. */
export abstract class FlushQueue extends DueQueue {}

/** When each pending notification is attempted next. */
export abstract class DeliveryQueue extends DueQueue {}
