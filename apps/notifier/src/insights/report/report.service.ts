import { Injectable } from '@nestjs/common';
import type { Rules } from '@tocsin/api/rules';
import type { TimelineKind } from '@tocsin/api/timeline';
import { Clock } from '@tocsin/common/time/clock';
import { runInSlices } from '@tocsin/common/time/slices';
import { DAY_MS } from '@tocsin/common/time/units';
import { isResolved } from '@tocsin/labels/alert';
import pLimit from 'p-limit';
import { ActiveConfig } from '../../config/active-config';
import { EvaluatorClient, loadData } from '../../evaluator-api/evaluator.client';
import { AlertStore } from '../../storage/alerts/alert-store';
import type { NotifyReason } from '../../storage/notifications/notification-record';
import { buildTimedOutEvents } from '../../storage/timeline/alert-events';
import { createPersonTest } from '../../storage/timeline/pages';
import { TimelineQueriesService } from '../../storage/timeline/timeline-queries.service';
import { buildReport, type BuiltReport, type ReportQuery, type ReportSource } from './build-report';
import { readKnownRules, RULES_PATH } from './known-rules';
import { ReportTimeline } from './report-timeline';

const KINDS: readonly TimelineKind[] = ['received', 'delivered', 'acknowledgement', 'silence', 'system'];

/** Up to half of all notifications have this reason. None of them is a page, so the search skips them unparsed. */
const RESOLVED_REASON: NotifyReason = 'all alerts resolved';

/** Events are read from this long before the period, for the escalations that are under way when it begins. */
const LEAD_MS = DAY_MS;

/** Builds reports in short slices, so that notifications are not delayed. */
@Injectable()
export class ReportService {
  /** A report holds the events of its period in memory, so only one is built at a time. */
  private readonly oneAtATime = pLimit(1);

  constructor(
    private readonly queries: TimelineQueriesService,
    private readonly alertStore: AlertStore,
    private readonly active: ActiveConfig,
    private readonly evaluator: EvaluatorClient,
    private readonly clock: Clock,
  ) {}

  /** Builds the report of a period. If the evaluator is unavailable, the advice doesn't take the rules into account. */
  build(query: ReportQuery): Promise<BuiltReport> {
    return this.oneAtATime(async () => {
      const source = await this.readSource(query.fromMs);
      return runInSlices(buildReport(source, query));
    });
  }

  private async readSource(fromMs: number): Promise<ReportSource> {
    const nowMs = this.clock.nowMs();
    // Read the alerts before the timeline. In the other order, an alert that ends in between would be in neither.
    const stored = Object.groupBy(this.alertStore.alerts.values(), (alert) => {
      return isResolved(alert, nowMs) ? 'ended' : 'firing';
    });
    const { config } = this.active;
    const timeline = new ReportTimeline(config.people.length === 0 ? null : createPersonTest(config));
    // An alert that ended after its last update has timed out. The timeline records that only at its group's next
    // flush, so add those events here.
    const timedOut = (stored.ended ?? []).filter(({ endsAtMs, updatedAtMs }) => endsAtMs > updatedAtMs);
    for (const event of buildTimedOutEvents('', timedOut, nowMs)) timeline.add(event);
    const filter = { kinds: KINDS, fromMs: fromMs - LEAD_MS, exceptReason: RESOLVED_REASON };
    const [oldestBatchMs, rules] = await Promise.all([
      this.queries.forEach(filter, (event) => timeline.add(event)),
      loadData<Rules>(this.evaluator, RULES_PATH),
    ]);
    return {
      timeline,
      // A batch is stored a little later than its events happened.
      beginsAtMs: oldestBatchMs === null ? null : Math.min(oldestBatchMs, timeline.oldestMs),
      alerts: stored.firing ?? [],
      rulesByName: readKnownRules(rules),
    };
  }
}
