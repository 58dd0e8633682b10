import type { Clock } from '@tocsin/common/time/clock';
import type { DeliveryOutcome } from '../../notifications/delivery-outcome';
import type { Integration, Notification } from '../../notifications/integration';

/** Attempts to notify integrations, each within the time limit of its integration. */
export class Attempts {
  private readonly running = new Set<AbortController>();

  constructor(private readonly clock: Pick<Clock, 'setTimer'>) {}

  async run(integration: Integration, notification: Notification): Promise<DeliveryOutcome> {
    const attempt = new AbortController();
    this.running.add(attempt);
    const { attemptTimeoutMs } = integration.limits;
    const timer = this.clock.setTimer(attemptTimeoutMs, () =>
      attempt.abort(new DOMException(`timed out after ${attemptTimeoutMs} ms`, 'TimeoutError')),
    );
    try {
      return await integration.notify(notification, attempt.signal);
    } finally {
      timer.cancel();
      this.running.delete(attempt);
    }
  }

  /** Running attempts fail. */
  cancelAll(): void {
    for (const attempt of this.running) attempt.abort();
  }
}
