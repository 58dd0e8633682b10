import { Injectable } from '@nestjs/common';
import { HEALTHY_EVALUATOR_STATUS, type EvaluatorStatus } from '@tocsin/api/live-events';
import type { EvaluationStatus } from '@tocsin/api/rules';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Clock } from '@tocsin/common/time/clock';
import { IGNORE_FAILURES, PeriodicTask } from '@tocsin/common/time/periodic-task';
import { hasPassed } from '@tocsin/common/time/set-back';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { INSTANCE_TTL_MS } from '@tocsin/state/instance/instance-registry';
import { EvaluatorClient, loadData } from '../../evaluator-api/evaluator.client';
import { EVALUATOR_TIMEOUT_MS } from '../../evaluator-api/rule-lookup';
import { StateConnection } from '../../storage/connection/state-connection';

/**
 * Checks run even while no one has the web UI open, so that it can later show when the evaluator became unavailable.
 */
const CHECK_INTERVAL_MS = 10_000;
/** The interval between checks while the web UI is open. */
const REFRESH_MS = 4_000;
/** How long an evaluator must be missing before the web UI says so. A restart or a reconnect to Redis takes less. */
const GRACE_MS = 15_000;

/**
 * Checks whether rules are being evaluated, for the web UI's banners. An evaluator counts as running if
 * `--evaluator.url` responds or if Redis has a recent evaluator heartbeat. Without that flag or any heartbeat,
 * no evaluator is expected.
 */
@Injectable()
export class EvaluatorStatusService {
  private status = HEALTHY_EVALUATOR_STATUS;
  private seenAtMs: number | null = null;
  /** When the evaluator was first found missing. Null if the last check found one. */
  private missingSinceMs: number | null = null;
  private checkedAtMs = -Infinity;
  private refreshedAtMs = -Infinity;
  private onChange = (): void => {};
  private readonly checks: PeriodicTask;

  constructor(
    private readonly evaluator: EvaluatorClient,
    private readonly connection: StateConnection,
    private readonly clock: Clock,
  ) {
    const round = () =>
      hasPassed(CHECK_INTERVAL_MS, this.checkedAtMs, clock.nowMs()) ? this.update(false) : undefined;
    // An evaluator in this process throws while it stops.
    this.checks = new PeriodicTask({ clock, delayMs: () => CHECK_INTERVAL_MS, round, report: IGNORE_FAILURES });
  }

  /** Runs in the first phase, because the web UI shows the evaluator's status even while Redis is unavailable. */
  @OnStart('http')
  start(): void {
    this.checks.start();
  }

  /** Stops checking. It doesn't wait for a running check, because the evaluator may hang. */
  @OnStop('intake', 'evaluator status')
  stop(): void {
    void this.checks.stop();
  }

  /** Sets the listener that is called when the result of `current` changes. */
  follow(onChange: () => void): void {
    this.onChange = onChange;
  }

  /** Since when no evaluator has been running, as of the last check, in RFC 3339. Undefined if one runs. */
  get unavailableSince(): string | undefined {
    return this.status.unavailableSince;
  }

  /** Returns the last known status, which is the same object until it changes, and refreshes it if it is stale. */
  current(): EvaluatorStatus {
    const nowMs = this.clock.nowMs();
    if (hasPassed(REFRESH_MS, this.refreshedAtMs, nowMs)) {
      this.refreshedAtMs = nowMs;
      // An evaluator in this process throws while it stops.
      this.update(true).catch(() => undefined);
    }
    return this.status;
  }

  private async update(isShown: boolean): Promise<void> {
    const unavailableSinceMs = await this.check();
    const status =
      unavailableSinceMs !== null
        ? { ...HEALTHY_EVALUATOR_STATUS, unavailableSince: formatRfc3339Millis(unavailableSinceMs) }
        : isShown
          ? await this.askStatus()
          : HEALTHY_EVALUATOR_STATUS;
    if (JSON.stringify(status) === JSON.stringify(this.status)) return;
    this.status = status;
    this.onChange();
  }

  /**
   * Returns since when no evaluator has been running, epoch ms. Null if an evaluator is running, none is expected, or
   * it has been missing for less than `GRACE_MS`.
   */
  private async check(): Promise<number | null> {
    const { evaluator, connection, clock } = this;
    const nowMs = (this.checkedAtMs = clock.nowMs());
    const [health, heartbeatMs] = await Promise.all([
      evaluator.get('-/healthy', EVALUATOR_TIMEOUT_MS),
      connection.evaluatorHeartbeatMs(),
    ]);
    // A proxy responds with 502 or higher if the evaluator is down.
    const responds = health.kind === 'response' ? health.status < 500 : health.kind === 'failed' && health.isRejected;
    const isRunning = responds || (heartbeatMs !== null && !hasPassed(INSTANCE_TTL_MS, heartbeatMs, nowMs));
    if (isRunning) this.seenAtMs = nowMs;
    const isExpected = health.kind !== 'no evaluator' || heartbeatMs !== null;
    this.missingSinceMs = isRunning || !isExpected ? null : (this.missingSinceMs ?? nowMs);
    if (this.missingSinceMs === null || !hasPassed(GRACE_MS, this.missingSinceMs, nowMs)) return null;
    return Math.max(this.seenAtMs ?? 0, heartbeatMs ?? 0) || this.missingSinceMs;
  }

  private async askStatus(): Promise<EvaluationStatus> {
    return (await loadData<EvaluationStatus>(this.evaluator, 'api/tocsin/v1/rules/status')) ?? HEALTHY_EVALUATOR_STATUS;
  }
}
