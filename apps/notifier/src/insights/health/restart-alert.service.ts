import { Injectable } from '@nestjs/common';
import { OnStart } from '@tocsin/common/lifecycle/lifecycle.service';
import { describeRestartAlert, listHostsToRestart } from '@tocsin/state/instance/member-report';
import { Platform } from '@tocsin/state/instance/platform';
import { OwnAlertsService } from '../../ingest/own-alerts.service';
import { StateConnection } from '../../storage/connection/state-connection';

/** Raises the built-in alert `TocsinNeedsRestart` from this notifier's first unhandled error until its restart. */
@Injectable()
export class RestartAlertService {
  private readonly update;

  constructor(
    connection: StateConnection,
    ownAlerts: OwnAlertsService,
    private readonly platform: Platform,
  ) {
    const { hostname } = platform;
    const labels = { alertname: 'TocsinNeedsRestart', component: 'notifier', instance: hostname, severity: 'warning' };
    this.update = ownAlerts.register(labels, () => {
      // Notifiers on one host share the alert, so a healthy one must not resolve it for another.
      const isNeeded = listHostsToRestart(connection.instances()?.live() ?? []).includes(hostname);
      return isNeeded ? describeRestartAlert('notifier', hostname) : null;
    });
  }

  @OnStart('workers')
  start(): void {
    // `update` logs a failure of the store, and the next refresh tries again.
    this.platform.unhandledErrors?.onFirst(() => void this.update());
  }
}
