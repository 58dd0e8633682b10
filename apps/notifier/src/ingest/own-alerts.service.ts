import { Injectable } from '@nestjs/common';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { createLoggedAttempt, Log } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { type Labels, readAlertName } from '@tocsin/labels/label-set';
import { AlertStore } from '../storage/alerts/alert-store';
import { IngestAlertsService } from './ingest-alerts.service';
import { planOwnAlert } from './own-alert';

const REFRESH_INTERVAL_MS = 60_000;

/** Refreshes the built-in alerts that other services register, so that they fire while their problems last. */
@Injectable()
export class OwnAlertsService {
  private readonly refreshes: PeriodicTask[] = [];

  constructor(
    private readonly intake: IngestAlertsService,
    private readonly alertStore: AlertStore,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {}

  /**
   * Adds an alert that is updated at the start and then, by default, every minute. Call this from a constructor.
   * `describe` returns the annotations, or null if there is no problem.
   *
   * Returns a function that updates the alert immediately. If the store fails, it logs that, and the next refresh tries
   * again.
   */
  register(labels: Labels, describe: () => Labels | null, intervalMs = REFRESH_INTERVAL_MS): () => Promise<void> {
    const name = readAlertName(labels);
    const attempt = createLoggedAttempt(this.log, `Cannot update the alert ${name}`, `Updated ${name}`);
    const update = async () => {
      const nowMs = this.clock.nowMs();
      const alert = planOwnAlert(labels, describe(), this.alertStore.alerts, nowMs);
      if (alert !== null) await attempt(() => this.intake.ingest([alert], nowMs, 'the notifier'));
    };
    this.refreshes.push(new PeriodicTask({ clock: this.clock, delayMs: () => intervalMs, round: update }));
    return update;
  }

  @OnStart('workers')
  start(): void {
    for (const refresh of this.refreshes) refresh.startNow();
  }

  @OnStop('workers', 'built-in alerts')
  stop(): Promise<unknown> {
    return Promise.all(this.refreshes.map((refresh) => refresh.stop()));
  }
}
