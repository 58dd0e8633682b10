import { Injectable } from '@nestjs/common';
import type { Health } from '@tocsin/api/health';
import { countIf } from '@tocsin/common/collections';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Clock, resultWithin, sleep } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { DeliveryFactsService } from './delivery-facts.service';
import type { EvaluatorFacts } from './evaluator-checks';
import { EvaluatorFactsService } from './evaluator-facts.service';
import { HealthReporter } from './health-report';
import { InstallationFactsService } from './installation-facts.service';

/** The checks also run while no one asks for them, so that their history has no gaps. */
const BACKGROUND_INTERVAL_MS = 60_000;

/** After a suspension or a clock jump, all timers are due together. This wait lets overdue evaluations go first. */
const CATCH_UP_MS = 1_000;

/** How long the checks wait for a Redis that hangs. */
const STATE_TIMEOUT_MS = 3_000;

/** How long the checks wait for the evaluators. Requests to one in the same process have no timeout of their own. */
const EVALUATORS_TIMEOUT_MS = 10_000;

/** A run that takes longer was interrupted by a suspension or a clock jump, which makes every request time out. */
const MAX_RUN_MS = 3 * EVALUATORS_TIMEOUT_MS;

const TIMED_OUT: EvaluatorFacts = { kind: 'no response', reason: 'the request timed out' };

/** Runs the health checks for the web UI, its banners, and `tocsin status`. */
@Injectable()
export class HealthService {
  private readonly reporter = new HealthReporter();
  private readonly background: PeriodicTask;
  private readonly stopping = new AbortController();
  private running: Promise<Health> | null = null;
  private latest: Health | null = null;

  constructor(
    private readonly installation: InstallationFactsService,
    private readonly evaluator: EvaluatorFactsService,
    private readonly deliveries: DeliveryFactsService,
    private readonly clock: Clock,
  ) {
    const round = () => this.checkInBackground();
    this.background = new PeriodicTask({ clock, delayMs: () => BACKGROUND_INTERVAL_MS, round });
  }

  @OnStart('workers')
  start(): void {
    this.background.start();
  }

  /** Doesn't wait for running checks, because the evaluator may hang. */
  @OnStop('intake', 'health checks')
  stop(): void {
    this.stopping.abort();
    void this.background.stop();
  }

  /** The problems that the last run found, which is at most about a minute ago. Empty before the first run. */
  get knownProblems(): Health['problems'] {
    return this.latest?.problems ?? [];
  }

  /** Runs all checks. Concurrent callers share one run. */
  check(): Promise<Health> {
    this.running ??= this.runChecks().finally(() => {
      this.running = null;
    });
    return this.running;
  }

  private async checkInBackground(): Promise<void> {
    const startMs = this.clock.nowMs();
    await sleep(this.clock, CATCH_UP_MS, this.stopping.signal);
    const hasJumpedAgain = this.clock.nowMs() - startMs > 10 * CATCH_UP_MS;
    if (!this.stopping.signal.aborted && !hasJumpedAgain) await this.check();
  }

  private async runChecks(): Promise<Health> {
    const startMs = this.clock.nowMs();
    const readingDeliveries = this.deliveries.read().catch(() => null);
    const installation = await this.installation.read();
    const liveEvaluators = countIf(installation.members, ({ role }) => role === 'evaluator');
    const [evaluator, deliveries] = await Promise.all([
      resultWithin(this.clock, EVALUATORS_TIMEOUT_MS, this.evaluator.read(liveEvaluators)),
      resultWithin(this.clock, STATE_TIMEOUT_MS, readingDeliveries),
    ]);
    const facts = { ...installation, evaluator: evaluator ?? TIMED_OUT, deliveries };
    const nowMs = this.clock.nowMs();
    this.latest = this.reporter.report(facts, nowMs, { isInterrupted: nowMs - startMs > MAX_RUN_MS });
    return this.latest;
  }
}
