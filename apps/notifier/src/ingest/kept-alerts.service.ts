import { Injectable } from '@nestjs/common';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { Clock, type Timer } from '@tocsin/common/time/clock';
import type { Alert } from '@tocsin/labels/alert';
import { ActiveDispatch } from '../dispatch/active-dispatch';
import { AlertStore } from '../storage/alerts/alert-store';
import { DowntimeRecoveryService } from '../storage/alerts/downtime-recovery.service';
import { getBudgetBytes, MemoryOptions } from '../storage/alerts/memory-budget';
import { StateConnection } from '../storage/connection/state-connection';
import { StateUnavailableError } from '../storage/connection/state.errors';
import { type BudgetRejection, IngestAlertsService } from './ingest-alerts.service';
import { type Arrival, KeptAlerts, type KeptBatch } from './kept-alerts';
import { MemoryBudgetService } from './memory-budget.service';

/** The memory for kept new alerts, as a share of the memory budget. */
const BUDGET_SHARE = 1 / 8;

const RETRY_MS = 250;

/** A batch is dropped after this many failures that Redis didn't cause, because it holds back all notifications. */
const MAX_UNEXPECTED_FAILURES = 10;

/**
 * Stores received alerts, and keeps those that Redis doesn't take until it is back or outage mode begins (ADR 59).
 * Prometheus doesn't retry a request.
 */
@Injectable()
export class KeptAlertsService {
  private readonly kept: KeptAlerts;
  /** Not null while an attempt to store the kept alerts is scheduled or running. */
  private timer: Timer | null = null;
  private isStopped = false;
  private unexpectedFailures = 0;
  private hasLoggedOverflow = false;

  constructor(
    options: MemoryOptions,
    private readonly intake: IngestAlertsService,
    private readonly budget: MemoryBudgetService,
    alertStore: AlertStore,
    active: ActiveDispatch,
    private readonly connection: StateConnection,
    downtime: DowntimeRecoveryService,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {
    const listReceivers = (alert: Alert) => active.groups.listGroupsForAlert(alert).map(({ route }) => route.receiver);
    this.kept = new KeptAlerts(alertStore.alerts, listReceivers, getBudgetBytes(options.heapLimitBytes) * BUDGET_SHARE);
    // A flush would report an alert as resolved if its refresh is still waiting here.
    downtime.setWaitingAlertsCheck(() => this.kept.size > 0);
  }

  /** Ingests alerts within the memory budget. Throws even if it keeps them, because a crash would lose them. */
  async ingest(alerts: readonly Alert[], nowMs: number, sender?: string): Promise<BudgetRejection | null> {
    try {
      return await this.store({ alerts, sender, atMs: nowMs });
    } catch (error) {
      // On a single server, the disk store itself keeps what it can't write.
      if (this.connection.status() !== null) this.keep(alerts, { sender, atMs: nowMs });
      throw error;
    }
  }

  @OnStop('workers', 'kept alerts')
  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
    if (this.kept.size === 0) return;
    this.log.warn('Stopping while alerts are waiting for Redis; they take effect only if they are sent again', {
      alerts: this.kept.size,
    });
  }

  private async store({ alerts, atMs, sender }: KeptBatch): Promise<BudgetRejection | null> {
    const rejection = await this.intake.ingest(alerts, atMs, sender, this.budget);
    if (this.kept.size > 0) this.remove(alerts);
    return rejection;
  }

  private keep(alerts: readonly Alert[], arrival: Arrival): void {
    const nowMs = this.clock.nowMs();
    for (const alert of alerts) {
      const isKept = this.kept.add(alert, arrival, nowMs);
      if (isKept || this.hasLoggedOverflow) continue;
      this.hasLoggedOverflow = true;
      this.log.warn('Too many alerts are waiting for Redis; dropping some new ones', { kept: this.kept.size });
    }
    if (this.timer === null) this.scheduleRetry();
  }

  private remove(alerts: readonly Alert[]): void {
    const nowMs = this.clock.nowMs();
    for (const alert of alerts) this.kept.removeIfSuperseded(alert, nowMs);
    if (this.kept.size === 0) this.hasLoggedOverflow = false;
  }

  private scheduleRetry(): void {
    this.timer = null;
    if (this.isStopped || this.kept.size === 0) return;
    this.timer = this.clock.setTimer(RETRY_MS, () => void this.retry().finally(() => this.scheduleRetry()));
  }

  /** Stores the kept alerts in order, up to the first failure. */
  private async retry(): Promise<void> {
    const status = this.connection.status();
    if (status?.isAvailable === false && status.phase !== 'outage') return;
    for (const batch of this.kept.listBatches()) {
      const alerts = batch.alerts.filter((alert) => this.kept.has(alert));
      try {
        await this.store({ ...batch, alerts });
      } catch (error) {
        if (error instanceof StateUnavailableError || ++this.unexpectedFailures < MAX_UNEXPECTED_FAILURES) return;
        this.log.error('Cannot store alerts that waited for Redis; dropping them', {
          alerts: alerts.length,
          err: error,
        });
        this.remove(alerts);
      }
    }
    this.unexpectedFailures = 0;
  }
}
