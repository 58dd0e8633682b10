import { Injectable } from '@nestjs/common';
import { chunk, countIf } from '@tocsin/common/collections';
import { Log, createLoggedAttempt } from '@tocsin/common/log/log';
import { Clock, getMsUntilNextSecond } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { MAX_AHEAD_MS, type TimeAhead, isImplausiblyInFuture } from '@tocsin/common/time/set-back';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { LONG_DOWNTIME_MS } from '@tocsin/labels/alert';
import { Platform } from '@tocsin/state/instance/platform';
import { StateConnection } from '../connection/state-connection';
import { correctRows } from '../shared-rows/change-rows.service';
import { RowTables } from '../shared-rows/row-tables';
import { AlertStore, type AlertWrite, getAlerts, type StoredAlert } from './alert-store';
import { Liveness, DOWNTIME_AFTER_MS } from './liveness.store';
import { MAX_BATCH_WRITES } from './plan-writes';
import { rewriteAlerts } from './reopen-alerts';
import { correctLifetime, type LifetimeExtension, type Downtime, restoreLifetime } from './restore-lifetime';

/** How long the recovery lock lasts if its owner doesn't renew it. */
const LOCK_TTL_MS = 10_000;

/**
 * Keeps alerts from timing out during downtime, when no notifier is running to receive their refreshes.
 *
 * Afterward, each alert gets back the lifetime that it had left. Groups must not be flushed until then; see `isClear`.
 */
@Injectable()
export class DowntimeRecoveryService {
  private clearAtMs: number | null = null;
  /** When the most recent downtime began, epoch ms. Null if this process hasn't detected any. */
  downtimeSinceMs: number | null = null;
  /** When the first heartbeat after the last interruption was stored, epoch ms. */
  private resumedAtMs = -Infinity;
  private readonly heartbeats: PeriodicTask;
  /** Time of the last heartbeat. */
  private latestMs = Infinity;
  private latestMonotonicMs = 0;
  /** When this process started, or continued after a long suspension, epoch ms. */
  private runningSinceMs = 0;
  /** The last forward jump of the clock. Null if there was none, or if the clock has been set back since. */
  private ahead: TimeAhead | null = null;
  /** Monotonic time of the last heartbeat that was stored, ms. */
  private storedAtMs = -Infinity;
  /** The alerts that were extended after the most recent downtime, by fingerprint. */
  private extended = new Map<string, LifetimeExtension>();
  private hasWaitingAlerts = (): boolean => false;
  private readonly attempt;

  constructor(
    private readonly alertStore: AlertStore,
    private readonly liveness: Liveness,
    private readonly tables: RowTables,
    private readonly platform: Platform,
    private readonly clock: Clock,
    private readonly log: Log,
    connection: StateConnection,
  ) {
    connection.onSwitch((isShared) => isShared && this.waitForHeartbeat());
    this.attempt = createLoggedAttempt(log, 'Heartbeat could not be stored', 'Heartbeats are stored again');
    this.heartbeats = new PeriodicTask({
      clock,
      delayMs: () => getMsUntilNextSecond(clock.nowMs()),
      round: () => this.beat(),
    });
  }

  /** Starts the heartbeats. Resolves after the first one, and after any recovery from downtime. */
  async start(): Promise<void> {
    await this.beat();
    this.heartbeats.start();
  }

  /** Resolves when the current heartbeat has finished. */
  stop(): Promise<void> {
    return this.heartbeats.stop();
  }

  /**
   * Returns whether groups may be flushed. False while alerts are waiting to be stored, or are being extended after
   * downtime. Also false if this notifier's last heartbeat is too old: there may then have been downtime that it hasn't
   * detected yet.
   */
  isClear(nowMs: number): boolean {
    return this.clearAtMs !== null && nowMs - this.clearAtMs <= DOWNTIME_AFTER_MS && !this.hasWaitingAlerts();
  }

  /** Makes `isClear` return false while received alerts are waiting to be stored. */
  setWaitingAlertsCheck(hasWaitingAlerts: () => boolean): void {
    this.hasWaitingAlerts = hasWaitingAlerts;
  }

  /**
   * Returns when this notifier's heartbeats last resumed, such as after a Redis outage or after its machine was
   * suspended, in epoch ms. It may have missed alerts before that time. Returns `nowMs` if they haven't resumed yet.
   */
  getGapEndMs(nowMs: number): number {
    return this.isClear(nowMs) ? this.resumedAtMs : nowMs;
  }

  /**
   * Blocks flushes until the next heartbeat. Call it when Redis is back after an outage: the alerts there may have
   * timed out because no notifier could refresh them, and the next heartbeat detects that.
   */
  waitForHeartbeat(): void {
    this.clearAtMs = null;
  }

  /** Returns the reason for the readiness endpoint, or null if the notifier is ready. */
  notReadyBecause(): string | null {
    if (this.clearAtMs === null) return 'alerts are being extended after downtime';
    return this.isClear(this.clock.nowMs()) ? null : 'the state is unavailable';
  }

  private async beat(): Promise<void> {
    await this.attempt(async () => {
      if (!(await this.sendHeartbeat())) await this.sendHeartbeat();
    });
  }

  /** Returns false if it had to recover from downtime first. The caller should then send another heartbeat. */
  private async sendHeartbeat(): Promise<boolean> {
    const nowMs = this.clock.nowMs();
    const monotonicMs = performance.now();
    const jumpMs = nowMs - this.latestMs - (monotonicMs - this.latestMonotonicMs);
    if (isImplausiblyInFuture(this.latestMs, nowMs)) await this.correctTimes(nowMs, jumpMs);
    if (jumpMs > MAX_AHEAD_MS) this.ahead = { fromMs: nowMs - MAX_AHEAD_MS, byMs: jumpMs };
    if (Math.abs(nowMs - this.latestMs) > LONG_DOWNTIME_MS) this.runningSinceMs = nowMs;
    this.latestMs = nowMs;
    this.latestMonotonicMs = monotonicMs;
    const beat = await this.liveness.beat(nowMs);
    if (beat.kind === 'ok') {
      this.resumedAtMs = Math.min(nowMs, this.getGapEndMs(nowMs));
      this.clearAtMs = nowMs;
      this.storedAtMs = performance.now();
      return true;
    }
    this.clearAtMs = null;
    this.downtimeSinceMs = beat.sinceMs;
    // Redis has no heartbeats for the time of its own outage either, but this notifier received alerts during that.
    const isLong = this.runningSinceMs - beat.sinceMs > LONG_DOWNTIME_MS;
    return !(await this.restoreAlerts({ sinceMs: beat.sinceMs, noticedMs: nowMs, isLong }));
  }

  /** Extends the alerts by the downtime. Returns false if another notifier holds the lock and is doing so. */
  private async restoreAlerts(outage: Downtime): Promise<boolean> {
    const progress = await this.lock('');
    if (progress === null) return false;
    const fingerprints = [...this.alertStore.alerts.values()]
      .filter(
        (alert) => alert.fingerprint > progress.doneTo && restoreLifetime(alert, outage, outage.noticedMs) !== null,
      )
      .map(({ fingerprint }) => fingerprint)
      .sort();
    if (fingerprints.length > 0) {
      const wasRunning = performance.now() - this.storedAtMs <= DOWNTIME_AFTER_MS;
      const cause = wasRunning
        ? 'The clock jumped forward, or the machine was suspended'
        : 'No notifier was running for a while';
      this.log.warn(`${cause}: firing alerts time out that much later, so that none resolves by mistake`, {
        since: formatRfc3339Millis(outage.sinceMs),
        duration: formatPrometheusDuration(outage.noticedMs - outage.sinceMs),
        alerts: fingerprints.length,
      });
    }
    this.extended = new Map();
    for (const batch of chunk(fingerprints, MAX_BATCH_WRITES)) {
      await rewriteAlerts(this.alertStore, batch, (alert) => this.extend(alert, outage, this.clock.nowMs()));
      if ((await this.lock(batch.at(-1) ?? '')) === null) return false;
    }
    const alerts = countIf(getAlerts(this.alertStore.alerts, fingerprints), (alert) => alert.isUnconfirmed === true);
    if (alerts > 0)
      this.log.warn('Alerts from before a long downtime notify no one until they are sent again', { alerts });
    await this.liveness.recovered(this.platform.instance, this.clock.nowMs());
    return true;
  }

  private extend(alert: StoredAlert, outage: Downtime, nowMs: number): AlertWrite | null {
    const write = restoreLifetime(alert, outage, nowMs);
    if (write?.kind !== 'touch' && write?.kind !== 'store') return write;
    const { endsAtMs } = write.kind === 'store' ? write.alert : write;
    this.extended.set(alert.fingerprint, { beforeMs: alert.endsAtMs, endsAtMs, leftMs: endsAtMs - nowMs });
    return write;
  }

  /** Corrects timestamps that lie in the future. Runs at startup and after the clock was set back. */
  private async correctTimes(nowMs: number, jumpMs: number): Promise<void> {
    await this.correctLifetimes(nowMs);
    const { ahead } = this;
    // Correct the timestamps of silences and other shared rows only if this backward jump undoes an earlier forward
    // jump. Otherwise, those timestamps may have been right all along.
    if (ahead !== null && Math.abs(jumpMs + ahead.byMs) <= MAX_AHEAD_MS)
      await correctRows(this.tables, ahead, this.clock.nowMs());
    this.ahead = null;
  }

  private async correctLifetimes(nowMs: number): Promise<void> {
    const plan = (alert: StoredAlert) => correctLifetime(alert, this.extended.get(alert.fingerprint), nowMs);
    const fingerprints = [...this.alertStore.alerts.values()].filter(plan).map(({ fingerprint }) => fingerprint);
    if (fingerprints.length > 0) {
      this.log.warn('The clock has been set back: alerts with wrong times are corrected', {
        alerts: fingerprints.length,
      });
    }
    await rewriteAlerts(this.alertStore, fingerprints, plan);
    this.extended = new Map();
  }

  private lock(doneTo: string): Promise<{ doneTo: string } | null> {
    return this.liveness.acquireRestoreLock({
      owner: this.platform.instance,
      nowMs: this.clock.nowMs(),
      ttlMs: LOCK_TTL_MS,
      doneTo,
    });
  }
}
