import { Injectable } from '@nestjs/common';
import type { TimelineKind } from '@tocsin/api/timeline';
import { Clock } from '@tocsin/common/time/clock';
import { ConcurrencyLimit } from '@tocsin/common/time/concurrency-limit';
import { runInSlices } from '@tocsin/common/time/slices';
import { isResolved } from '@tocsin/labels/alert';
import { AlertStore } from '../alerts/alert-store';
import { EvaluatorClient } from '../evaluator/evaluator.client';
import { EVALUATOR_TIMEOUT_MS } from '../evaluator/rule-lookup';
import type { NotifyReason } from '../notifications/notification-record';
import { ActiveConfig } from '../pipeline/active-config';
import { buildTimedOutEvents } from '../timeline/alert-events';
import { createPersonTest } from '../timeline/pages';
import { TimelineQueriesService } from '../timeline/timeline-queries.service';
import { buildReport, type BuiltReport, type ReportQuery, type ReportSource } from './build-report';
import { readKnownRules, RULES_PATH } from './known-rules';

const KINDS: readonly TimelineKind[] = ['received', 'delivered', 'acknowledgement', 'silence', 'system'];

/** Half of all notifications have this reason. None of them is a page, so they aren't even parsed. */
const RESOLVED: NotifyReason = 'all alerts resolved';

/** Events are read from this long before the period, for the escalations that are under way when it begins. */
const LEAD_MS = 24 * 3_600_000;

/** Builds reports in short slices, so that notifications are not delayed. */
@Injectable()
export class ReportService {
  /** A report holds the events of its period in memory, so only one is built at a time. */
  private readonly builds = new ConcurrencyLimit(1);

  constructor(
    private readonly timeline: TimelineQueriesService,
    private readonly alertStore: AlertStore,
    private readonly active: ActiveConfig,
    private readonly evaluator: EvaluatorClient,
    private readonly clock: Clock,
  ) {}

  /** Builds the report of a period. If the evaluator is unavailable, the advice doesn't take the rules into account. */
  build(query: ReportQuery): Promise<BuiltReport> {
    return this.builds.run(async () => runInSlices(buildReport(await this.load(query.fromMs), query)));
  }

  private async load(fromMs: number): Promise<ReportSource> {
    const nowMs = this.clock.nowMs();
    // The alerts come first, so that one that ends in the meantime is in the timeline.
    const stored = Object.groupBy(this.alertStore.alerts.values(), (alert) => {
      return isResolved(alert, nowMs) ? 'ended' : 'firing';
    });
    const [{ events, oldestMs }, rules] = await Promise.all([
      this.timeline.listSince(KINDS, fromMs - LEAD_MS, RESOLVED),
      this.evaluator.get(RULES_PATH, EVALUATOR_TIMEOUT_MS),
    ]);
    // The notifiers of a cluster store their events in batches, so the timeline is only roughly ordered by time.
    events.reverse().sort((a, b) => a.atMs - b.atMs);
    // An alert's timeout is recorded in the timeline only at its group's next flush.
    const timedOut = (stored.ended ?? []).filter(({ endsAtMs, updatedAtMs }) => endsAtMs > updatedAtMs);
    const { config } = this.active;
    return {
      events: events.concat(buildTimedOutEvents('', timedOut, nowMs)),
      beginsAtMs: oldestMs === null ? null : Math.min(oldestMs, events[0]?.atMs ?? Infinity),
      alerts: stored.firing ?? [],
      isPerson: config.people.length === 0 ? null : createPersonTest(config),
      rulesByName: readKnownRules(rules),
    };
  }
}
