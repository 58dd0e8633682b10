import { isDeepStrictEqual } from 'node:util';
import { Injectable } from '@nestjs/common';
import type { HealthProblem } from '@tocsin/api/health';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Clock, resultWithin } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { hasPassed } from '@tocsin/common/time/set-back';
import { ActiveConfig } from '../../config/active-config';
import { HealthService } from '../../insights/health/health.service';
import { findRepeatPageMs, isResponseOverdue } from '../../on-call/escalations/exhausted-escalation';
import { resolveSteps } from '../../on-call/policies/escalation-policy';
import { NotificationLog } from '../../storage/notifications/notification-log';

/** The findings that the web UI shows without being asked, and that no event announces. */
export interface LiveChecks {
  readonly problems: readonly HealthProblem[];
  /** When the next page is due, in epoch ms, by the ID of each group whose escalation has run out. */
  readonly nextPageMsByGroup: ReadonlyMap<string, number>;
}

export const NO_LIVE_CHECKS: LiveChecks = { problems: [], nextPageMsByGroup: new Map() };

const INTERVAL_MS = 2_000;
/** The checks pause if no one has read them for this long. The live feed reads them every five seconds. */
const IDLE_MS = 15_000;
/** How long a new client of the web UI waits for the checks. */
const MAX_WAIT_MS = 200;
/** The maximum number of groups whose escalations are loaded. It limits the cost of an alert storm. */
const MAX_GROUPS = 1_000;

/** Repeats the health checks and looks for exhausted escalations in the background while the web UI is open. */
@Injectable()
export class LiveChecksService {
  private latest = NO_LIVE_CHECKS;
  private readAtMs = -Infinity;
  private onChange = (): void => {};
  private readonly rounds: PeriodicTask;

  constructor(
    private readonly health: HealthService,
    private readonly active: ActiveConfig,
    private readonly records: NotificationLog,
    private readonly clock: Clock,
  ) {
    const round = () => (hasPassed(IDLE_MS, this.readAtMs, clock.nowMs()) ? undefined : this.load());
    this.rounds = new PeriodicTask({ clock, delayMs: () => INTERVAL_MS, round });
  }

  /** Starts the checks. Call it once, when the first client connects. */
  follow(onChange: () => void): void {
    this.onChange = onChange;
    this.rounds.start();
  }

  /** Doesn't wait for running checks, because Redis or the evaluator may hang. */
  @OnStop('intake', 'live checks')
  stop(): void {
    void this.rounds.stop();
  }

  current(): LiveChecks {
    this.readAtMs = this.clock.nowMs();
    return this.latest;
  }

  /** Runs the checks if they were paused, and waits briefly, so that a new client gets banners with its first data. */
  async refresh(): Promise<void> {
    if (!hasPassed(IDLE_MS, this.readAtMs, this.clock.nowMs())) return;
    this.latest = { ...NO_LIVE_CHECKS, problems: this.health.knownProblems };
    await resultWithin(this.clock, MAX_WAIT_MS, this.load());
  }

  /** Reports each finding as soon as it is known, so that a slow evaluator doesn't hold up the escalations. */
  private async load(): Promise<void> {
    await Promise.all([
      this.health.check().then(({ problems }) => this.update({ problems })),
      this.loadExhaustedEscalations().then(
        (nextPageMsByGroup) => this.update({ nextPageMsByGroup }),
        // If the records can't be loaded, the last known escalations stay. A banner reports that Redis is unavailable.
        () => undefined,
      ),
    ]);
  }

  private update(changes: Partial<LiveChecks>): void {
    const updated = { ...this.latest, ...changes };
    if (isDeepStrictEqual(updated, this.latest)) return;
    this.latest = updated;
    this.onChange();
  }

  private async loadExhaustedEscalations(): Promise<LiveChecks['nextPageMsByGroup']> {
    const nextPageMsByGroup = new Map<string, number>();
    const policies = this.active.config.escalationPolicies;
    if (policies.size === 0) return nextPageMsByGroup;
    const withPolicy = [...this.active.groups.groups()].filter(({ route }) => policies.has(route.receiver));
    const groups = withPolicy.slice(0, MAX_GROUPS);
    const { records } = await this.records.load(groups.map(({ id }) => id));
    const nowMs = this.clock.nowMs();
    for (const { id, route } of groups) {
      const escalation = records.get(id)?.escalation?.current;
      const policy = policies.get(route.receiver);
      if (!escalation || policy === undefined) continue;
      const steps = resolveSteps(policy, nowMs);
      if (!isResponseOverdue(escalation, steps, nowMs)) continue;
      const nextPageMs = findRepeatPageMs(escalation, steps, route.repeatIntervalMs);
      if (nextPageMs !== null) nextPageMsByGroup.set(id, nextPageMs);
    }
    return nextPageMsByGroup;
  }
}
