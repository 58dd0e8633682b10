import { Injectable } from '@nestjs/common';
import { listFailingSetups } from '@tocsin/state/instance/member-report';
import { Platform } from '@tocsin/state/instance/platform';
import { OwnAlertsService } from '../../../ingest/own-alerts.service';
import { StateConnection } from '../../../storage/connection/state-connection';
import { checkClocks } from './notifier-setup';

/** The clocks are compared every ten seconds too, so the alert fires within 20 seconds. */
const REFRESH_INTERVAL_MS = 10_000;

/** Raises `TocsinClocksDiffer`. Its times come from the clock of Redis, so it arrives even if other alerts don't. */
@Injectable()
export class ClockAlertService {
  constructor(connection: StateConnection, ownAlerts: OwnAlertsService, { backend, hostname }: Platform) {
    if (backend.kind !== 'redis') return;
    const describe = () => {
      // Notifiers on one host share the alert, so one must not resolve it for another.
      const ofPeers = listFailingSetups(connection.listPeers(), 'clocks-differ');
      const problem = checkClocks(backend.skewMs())[0] ?? ofPeers.find((one) => one.hostname === hostname)?.problem;
      return problem === undefined ? null : { summary: problem.title, description: `On ${hostname}, ${problem.fix}.` };
    };
    const labels = { alertname: 'TocsinClocksDiffer', instance: hostname, severity: 'warning' };
    ownAlerts.register(labels, describe, REFRESH_INTERVAL_MS);
  }
}
