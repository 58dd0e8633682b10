import { listNotifiedAsFiring, type PersonTest, toDeliveredPage } from '../../storage/timeline/pages';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import type { Firing, FiringIndex } from './firing';

/** Any notification, or only a page. */
export type DeliveryKind = 'notification' | 'page';

/** The first notification or page about a firing. */
interface FirstDelivery {
  readonly firing: Firing;
  readonly kind: DeliveryKind;
}

/** Tracks when each firing was first in a notification, and first in a page. */
export class FirstDeliveries {
  private readonly atMs = { notification: new Map<Firing, number>(), page: new Map<Firing, number>() };

  constructor(
    private readonly firings: FiringIndex,
    private readonly isPerson: PersonTest,
  ) {}

  /** Records the next `delivered` event, and returns the firings for which it is the first notification or page. */
  add(event: TimelineEvent): FirstDelivery[] {
    const page = toDeliveredPage(event, this.isPerson);
    const kinds: readonly DeliveryKind[] = page === null ? ['notification'] : ['notification', 'page'];
    const atMs = page?.atMs ?? event.atMs;
    const notified = listNotifiedAsFiring(event).flatMap((fingerprint) => this.firings.findAt(fingerprint, atMs) ?? []);
    const firsts = kinds.flatMap((kind) => {
      return notified.filter((firing) => !this.atMs[kind].has(firing)).map((firing) => ({ firing, kind }));
    });
    for (const { firing, kind } of firsts) this.atMs[kind].set(firing, atMs);
    return firsts;
  }

  /** Returns the time in epoch ms, or Infinity if there has been no such delivery. */
  findMs(firing: Firing, kind: DeliveryKind): number {
    return this.atMs[kind].get(firing) ?? Infinity;
  }
}
