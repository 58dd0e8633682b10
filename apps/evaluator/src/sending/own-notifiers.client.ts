import type { AlertsMessage } from '@tocsin/state/queue/alerts.queue';
import type { QueueProducer } from '@tocsin/state/queue/queue';

/** The value of `--notifier.queue`. */
export type QueueUse = 'auto' | 'never';

/** The options for how alerts get to Tocsin's own notifiers. */
export abstract class SendingOptions {
  /** The value of `--notifier.queue`. */
  abstract readonly notifierQueue: QueueUse;
  /** The notifier in this process. Absent if the evaluator runs on its own. */
  abstract readonly notifier?: { receive(message: AlertsMessage): Promise<void> };
}

/** The ways to reach Tocsin's own notifiers without HTTP. Both are null with `--notifier.queue=never`. */
export abstract class OwnNotifiers {
  /** The BullMQ queue from which notifiers read alerts. Null without Redis. */
  abstract readonly queue: QueueProducer<AlertsMessage> | null;
  /** The notifier in this process. Null if there is none. */
  abstract readonly inProcess: { receive(message: AlertsMessage): Promise<void> } | null;
}

/** The injection token of the queue's producer. Nothing provides it if the evaluator doesn't use the queue. */
export const ALERTS_PRODUCER = Symbol('AlertsProducer');

/** Returns the ways to the notifiers that the options allow. */
export function selectOwnNotifiers(options: SendingOptions, queue?: QueueProducer<AlertsMessage>): OwnNotifiers {
  if (options.notifierQueue === 'never') return { queue: null, inProcess: null };
  return { queue: queue ?? null, inProcess: options.notifier ?? null };
}
