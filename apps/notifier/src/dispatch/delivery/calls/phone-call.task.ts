import type { Clock } from '@tocsin/common/time/clock';
import { type DeliveryOutcome, getRequestedWaitMs } from '../../../receivers/delivery';
import { type CallPart, combineCallParts } from './call-content';
import type { AdmittedDelivery } from '../limits/delivery-gates.service';
import type { PhoneLine } from './phone-line.task';
import { getRetryDelayMs } from '../retries/backoff';

/** The result of an attempt to place a call. */
export interface CallResult {
  readonly outcome: DeliveryOutcome;
  /** When to retry after a failure, epoch ms. It is the same for all pages, so that they are retried as one call. */
  readonly retryAtMs: number;
}

/** The place of one due delivery in a `PhoneCall`. The call waits until the delivery has joined or left. */
export interface CallSeat extends AdmittedDelivery {
  /** Adds a page to the call. Resolves with null if no call is placed now, and throws if storage fails. */
  join(part: CallPart): Promise<CallResult | null>;
}

/** The longest backoff after a failed call. It is short, because new pages also wait for the retry. */
const MAX_RETRY_DELAY_MS = 10_000;

/** One call for all deliveries to a phone that a notifier has taken from the queue together. They share its outcome. */
export class PhoneCall {
  private readonly parts: CallPart[] = [];
  private readonly result = Promise.withResolvers<CallResult | null>();
  /** The number of deliveries that have neither joined nor left. The call is placed when it reaches 0. */
  private undecided = 0;
  /** Set if any page is left to another notifier. A call for the rest would use up the phone's limit before it. */
  private isYielded = false;

  constructor(
    private readonly admitted: AdmittedDelivery,
    /** Null if the phone has no rate limit. */
    private readonly line: PhoneLine | null,
    private readonly request: (call: CallPart) => Promise<DeliveryOutcome>,
    private readonly clock: Pick<Clock, 'nowMs'>,
  ) {}

  /** Makes the call wait for one more delivery. Add all seats before using any of them. */
  addSeat(): CallSeat {
    this.undecided++;
    let isDecided = false;
    const leave = (): void => {
      if (isDecided) return;
      isDecided = true;
      this.undecided--;
      if (this.undecided > 0) return;
      if (this.isYielded) this.result.resolve(this.admitted.yieldToPeers().then(() => null));
      else if (this.parts.length === 0) this.admitted.leave();
      else this.result.resolve(this.place());
    };
    const join = (part: CallPart): Promise<CallResult | null> => {
      this.parts.push(part);
      leave();
      return this.result.promise;
    };
    const yieldToPeers = async (): Promise<void> => {
      this.isYielded = true;
      leave();
      // All pages go back into the queue together, so that the other notifier covers them with one call.
      await this.result.promise;
    };
    // `place` reports the attempt once for the whole call.
    return { join, leave, yieldToPeers, attempted: () => undefined };
  }

  private async place(): Promise<CallResult | null> {
    const { admitted, line, clock } = this;
    let freeAtMs: number | undefined;
    try {
      const reservation = await line?.take();
      freeAtMs = reservation?.freeAtMs;
      if (reservation?.isGranted === false) return null;
      const outcome = await this.request(combineCallParts(this.parts));
      const endMs = clock.nowMs();
      admitted.attempted(outcome, endMs);
      const retryAtMs = endMs + Math.max(this.getBackoffMs(), getRequestedWaitMs(outcome));
      // The limit protects the person's sleep, so it must not delay the retry of a call that never rang.
      if (freeAtMs !== undefined && outcome.kind !== 'delivered' && !outcome.mayBeDelivered) {
        freeAtMs = Math.min(freeAtMs, retryAtMs);
        await line?.release(freeAtMs);
      }
      return { outcome, retryAtMs };
    } finally {
      admitted.leave(freeAtMs);
    }
  }

  private getBackoffMs(): number {
    const failures = Math.min(...this.parts.map(({ delivery }) => delivery.pending.attempts)) + 1;
    return Math.min(getRetryDelayMs(failures, 0.5), MAX_RETRY_DELAY_MS);
  }
}
