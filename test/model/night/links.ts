import { nullLog } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import type { Delivery } from '@tocsin/notifier/dispatch/delivery/delivery-report.service';
import { createActionTokens } from '@tocsin/notifier/on-call/actions/action-links';
import { LINKED_ALERTS } from '@tocsin/notifier/on-call/actions/linked-alerts';
import { LinkedAlertsService } from '@tocsin/notifier/on-call/actions/linked-alerts.service';
import type { Notification } from '@tocsin/notifier/receivers/integration';
import { getLoudness, isNotifiedAsFiring } from '@tocsin/notifier/storage/notifications/notification-record';
import { DiskRowStore } from '@tocsin/notifier/storage/shared-rows/disk-row.store';
import { MemoryStore } from '@tocsin/state/disk/disk-table';

export const LINK_KEY = { current: () => 'key' };

/** Signs the links of a night's pages. All notifiers know the alerts of each link, even during a Redis outage. */
export class NightLinks {
  readonly linkedAlerts: LinkedAlertsService;

  constructor(clock: Clock) {
    this.linkedAlerts = new LinkedAlertsService(new DiskRowStore(LINKED_ALERTS, new MemoryStore()), clock, nullLog);
  }

  /** Returns the tokens of a page, as `NotificationActionsService` does. Updates get none, because no one uses them. */
  createActions({ integration: { receiver }, groupId, pending }: Delivery): Pick<Notification, 'buttons'> {
    if (getLoudness(pending) !== 'page') return {};
    const { decidedAtMs } = pending;
    const firing = pending.alerts.filter(isNotifiedAsFiring);
    const id = this.linkedAlerts.remember(firing.map(({ fingerprint }) => fingerprint));
    const alerts = { id, startedByMs: Math.max(decidedAtMs, ...firing.map(({ startsAtMs }) => startsAtMs)) };
    return { buttons: createActionTokens({ groupId, receiver, decidedAtMs, alerts }, LINK_KEY.current()) };
  }
}
