import { ALL_EVALUATED, type EvaluatorStatus } from '@tocsin/api/live-events';
import type { EvaluationStatus } from '@tocsin/api/rules';
import type { Clock } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { hasPassed } from '@tocsin/common/time/set-back';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { INSTANCE_TTL_MS } from '@tocsin/state/instance/instance-registry';
import { type Evaluator, EVALUATOR_TIMEOUT_MS, readData } from '../evaluator/rule-lookup';

export interface EvaluatorStatusParts {
  readonly evaluator: Evaluator;
  /** The last heartbeat of any evaluator in Redis, epoch ms. Null: there is none, or Redis is not used or unavailable. */
  readonly lastHeartbeatMs: () => Promise<number | null>;
  readonly clock: Clock;
  /** Called when `current` has another result. */
  readonly onChange: () => void;
}

/** Checks also run while no page is open, so that a page opened later can show since when the evaluator is unavailable. */
const CHECK_INTERVAL_MS = 10_000;
/** While a page is open. */
const REFRESH_MS = 4_000;
/** How long an evaluator must be missing before the page says so, ms. A restart or a reconnect to Redis takes less. */
const GRACE_MS = 15_000;

/**
 * Finds out whether rules are evaluated, for the strips of the web page. An evaluator runs if the one of `--evaluator.url` answers, or
 * if any has a heartbeat in Redis. A notifier with neither, such as one behind Prometheus, expects no evaluator.
 */
export class EvaluatorStatusService {
  private status = ALL_EVALUATED;
  private seenAtMs: number | null = null;
  /** Time of the first check that found no evaluator. Null: the last one found one. */
  private missingSinceMs: number | null = null;
  private checkedAtMs = -Infinity;
  private refreshedAtMs = -Infinity;
  private readonly checks: PeriodicTask;

  constructor(private readonly parts: EvaluatorStatusParts) {
    const { clock } = parts;
    const round = () =>
      hasPassed(CHECK_INTERVAL_MS, this.checkedAtMs, clock.nowMs()) ? this.update(false) : undefined;
    this.checks = new PeriodicTask({ clock, delayMs: () => CHECK_INTERVAL_MS, round });
  }

  start(): void {
    this.checks.start();
  }

  /** Does not wait for a check: the evaluator may hang. */
  stop(): void {
    void this.checks.stop();
  }

  /** For open pages. Returns what is known, the same object until it changes, and asks again if that is old. */
  current(): EvaluatorStatus {
    const nowMs = this.parts.clock.nowMs();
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
        ? { ...ALL_EVALUATED, unavailableSince: formatRfc3339Millis(unavailableSinceMs) }
        : isShown
          ? await this.askStatus()
          : ALL_EVALUATED;
    if (JSON.stringify(status) === JSON.stringify(this.status)) return;
    this.status = status;
    this.parts.onChange();
  }

  /** Since when no evaluator runs, epoch ms. Null: one runs, none is expected, or it is too early to say. */
  private async check(): Promise<number | null> {
    const { evaluator, lastHeartbeatMs, clock } = this.parts;
    const nowMs = (this.checkedAtMs = clock.nowMs());
    const [health, heartbeatMs] = await Promise.all([
      evaluator.get('-/healthy', EVALUATOR_TIMEOUT_MS),
      lastHeartbeatMs(),
    ]);
    // A proxy answers with 502 or more for a dead evaluator.
    const answers = health.kind === 'response' ? health.status < 500 : health.kind === 'failed' && health.isRejected;
    const isRunning = answers || (heartbeatMs !== null && !hasPassed(INSTANCE_TTL_MS, heartbeatMs, nowMs));
    if (isRunning) this.seenAtMs = nowMs;
    const isExpected = health.kind !== 'no evaluator' || heartbeatMs !== null;
    this.missingSinceMs = isRunning || !isExpected ? null : (this.missingSinceMs ?? nowMs);
    if (this.missingSinceMs === null || !hasPassed(GRACE_MS, this.missingSinceMs, nowMs)) return null;
    return Math.max(this.seenAtMs ?? 0, heartbeatMs ?? 0) || this.missingSinceMs;
  }

  private async askStatus(): Promise<EvaluationStatus> {
    const response = await this.parts.evaluator.get('api/tocsin/v1/rules/status', EVALUATOR_TIMEOUT_MS);
    const answer = readData<EvaluationStatus>(response);
    return answer.kind === 'data' ? answer.data : ALL_EVALUATED;
  }
}
