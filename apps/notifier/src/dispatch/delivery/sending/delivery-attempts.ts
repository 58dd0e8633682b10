import type { Clock } from '@tocsin/common/time/clock';
import type { DeliveryOutcome } from '../../../receivers/delivery';
import type { Integration, Notification, OnRequest, OnResponse } from '../../../receivers/integration';

/** Runs delivery attempts with a timeout, and can cancel those in progress. */
export class DeliveryAttempts {
  private readonly running = new Map<AbortController, Integration>();

  constructor(private readonly clock: Pick<Clock, 'setTimer'>) {}

  /** Makes one attempt. A failure, including a timeout or a cancellation, is returned, not thrown. */
  async run(
    integration: Integration,
    notification: Notification,
    timeoutMs: number,
    onResponse?: OnResponse,
    onRequest?: OnRequest,
  ): Promise<DeliveryOutcome> {
    const attempt = new AbortController();
    this.running.set(attempt, integration);
    const timer = this.clock.setTimer(timeoutMs, () =>
      attempt.abort(new DOMException(`timed out after ${timeoutMs} ms`, 'TimeoutError')),
    );
    try {
      return await integration.notify(notification, attempt.signal, onResponse, onRequest);
    } finally {
      timer.cancel();
      this.running.delete(attempt);
    }
  }

  /** Makes all running attempts fail. */
  cancelAll(): void {
    this.cancel(() => true);
  }

  /** Makes the running attempts of the selected integrations fail. */
  cancel(isSelected: (integration: Integration) => boolean): void {
    for (const [attempt, integration] of this.running) if (isSelected(integration)) attempt.abort();
  }
}
