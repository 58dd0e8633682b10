import { Injectable } from '@nestjs/common';
import type { Alert } from '@tocsin/labels/alert';
import { readAlertName } from '@tocsin/labels/label-set';
import { NotifierMetrics } from '../dispatch/notifier.metrics';
import { AlertStore } from '../storage/alerts/alert-store';
import { AlertnameLimit } from '../storage/alerts/alertname-limit';
import { RejectedAlertsService } from './rejected-alerts.service';

/** The command-line options for accepting alerts. */
export abstract class IngestOptions {
  /**
   * The maximum number of alerts with the same name. Null if there is no limit. Source: `--alerts.per-alertname-limit`.
   */
  abstract readonly perAlertnameLimit: number | null;
}

/** Enforces `--alerts.per-alertname-limit`, and reports the alerts that exceed it. */
@Injectable()
export class AlertLimitService {
  /** Null if there is no limit. */
  private readonly limit: AlertnameLimit | null = null;

  constructor(
    private readonly options: IngestOptions,
    private readonly rejectedAlerts: RejectedAlertsService,
    private readonly metrics: NotifierMetrics,
    private readonly alertStore: AlertStore,
  ) {
    const { perAlertnameLimit } = options;
    metrics.all.perAlertLimit.set(perAlertnameLimit ?? 0);
    if (perAlertnameLimit === null) return;
    const limit = new AlertnameLimit(perAlertnameLimit, alertStore.alerts.values());
    alertStore.onChange((changes) => limit.apply(changes));
    this.limit = limit;
  }

  /** Returns the alerts that fit, and reports the others. As in Alertmanager, their sender gets no error. */
  admit(alerts: readonly Alert[], nowMs: number, sender: string): readonly Alert[] {
    const { limit } = this;
    if (limit === null) return alerts;
    const { admitted = [], dropped = [] } = Object.groupBy(alerts, (alert) =>
      limit.admit(alert, nowMs) ? 'admitted' : 'dropped',
    );
    if (dropped.length > 0) this.report(dropped, sender);
    return admitted;
  }

  /** Stops counting the admitted alerts that weren't stored, for example because of the memory budget. */
  freeUnlessStored(admitted: readonly Alert[]): void {
    if (this.limit === null) return;
    for (const alert of admitted) if (!this.alertStore.alerts.get(alert.fingerprint)) this.limit.free(alert);
  }

  private report(dropped: readonly Alert[], sender: string): void {
    const labelSets = dropped.map(({ labels }) => labels);
    for (const labels of labelSets) this.metrics.alertLimited(readAlertName(labels));
    const reason = `too many alerts have this name (--alerts.per-alertname-limit=${this.options.perAlertnameLimit})`;
    this.rejectedAlerts.report({ sender, reason, labelSets });
  }
}
