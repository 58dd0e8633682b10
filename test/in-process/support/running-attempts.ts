import { settle } from '@tocsin/common/testing/fake-clock';
import type { Clock } from '@tocsin/common/time/clock';
import { DeliveryAttempts } from '@tocsin/notifier/dispatch/delivery/sending/delivery-attempts';
import { waitFor } from '../../support/wait-for';

const countByClock = new WeakMap<object, number>();

// Every request to a receiver passes through this method. A spy would keep the arguments of all calls in memory.
const { run } = DeliveryAttempts.prototype;
DeliveryAttempts.prototype.run = function (...args) {
  const clock = this['clock'];
  const add = (count: number): void => void countByClock.set(clock, (countByClock.get(clock) ?? 0) + count);
  add(1);
  const outcome = run.apply(this, args);
  void Promise.allSettled([outcome]).then(() => add(-1));
  return outcome;
};

/** A receiver that can leave requests without a response until the test says otherwise. */
export interface HoldingReceiver {
  readonly heldRequests: number;
}

/**
 * Waits until each delivery attempt of the notifiers with this clock has ended or is held by `receiver`, and returns
 * whether it had to wait. Attempts read files and use the network in real time, which simulated time must not outrun.
 *
 * Throws after a minute.
 */
export async function waitForAttempts(clock: Clock, receiver: HoldingReceiver | null): Promise<boolean> {
  const haveEnded = (): boolean => (countByClock.get(clock) ?? 0) <= (receiver?.heldRequests ?? 0);
  if (haveEnded()) return false;
  await waitFor('the running delivery attempts to end', () => settle().then(haveEnded), { everyMs: 1 });
  return true;
}
