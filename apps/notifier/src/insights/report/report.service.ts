import { Injectable } from '@nestjs/common';
import type { Rules } from '@tocsin/api/rules';
import { Clock } from '@tocsin/common/time/clock';
import { pause, runInSlices } from '@tocsin/common/time/slices';
import { DAY_MS } from '@tocsin/common/time/units';
import { isResolved } from '@tocsin/labels/alert';
import pLimit from 'p-limit';
import { ActiveConfig } from '../../config/active-config';
import { EvaluatorClient, loadData } from '../../evaluator-api/evaluator.client';
import { AlertStore } from '../../storage/alerts/alert-store';
import { MemoryOptions } from '../../storage/alerts/memory-budget';
import type { NotifyReason } from '../../storage/notifications/notification-record';
import { buildTimedOutEvents } from '../../storage/timeline/alert-events';
import { createPersonTest, MAY_BE_PAGE } from '../../storage/timeline/pages';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import { STOP, TimelineQueriesService, type TimelineScan } from '../../storage/timeline/timeline-queries.service';
import { buildReport, type BuiltReport, type ReportQuery, type ReportSource } from './build-report';
import { readKnownRules, RULES_PATH } from './known-rules';
import { ReportCollector } from './report-collector';
import { ReportTimeline } from './report-timeline';

/** How much of the heap a report may fill by the end of each pass. Beyond that, it covers only the end of its period. */
const HEAP_SHARES = { pages: 0.4, alerts: 0.5, others: 0.6 };

/** Retries and delayed contact methods can deliver a page this long after the period. */
const LAG_MS = DAY_MS;

/** Up to half of all notifications have this reason. None of them is a page, so the search skips them unparsed. */
const RESOLVED_REASON: NotifyReason = 'all alerts resolved';

/** Events are read from this long before the period, for the escalations that are under way when it begins. */
const LEAD_MS = DAY_MS;

/** Builds reports in short slices, so that notifications are not delayed. */
@Injectable()
export class ReportService {
  /** A report holds the pages of its period in memory, so only one is built at a time. */
  private readonly oneAtATime = pLimit(1);

  constructor(
    private readonly queries: TimelineQueriesService,
    private readonly alertStore: AlertStore,
    private readonly active: ActiveConfig,
    private readonly evaluator: EvaluatorClient,
    private readonly memory: MemoryOptions,
    private readonly clock: Clock,
  ) {}

  /** Builds the report of a period. If the evaluator is unavailable, the advice doesn't take the rules into account. */
  build(query: ReportQuery, signal?: AbortSignal): Promise<BuiltReport> {
    return this.oneAtATime(async () => {
      signal?.throwIfAborted();
      const [{ fromMs, ...source }, rules] = await Promise.all([
        this.readTimeline(query, signal),
        loadData<Rules>(this.evaluator, RULES_PATH),
      ]);
      const work = buildReport({ ...source, rulesByName: readKnownRules(rules) }, { ...query, fromMs });
      const built = await runInSlices(work, { pause: () => pause().then(() => signal?.throwIfAborted()) });
      return fromMs === query.fromMs ? built : { ...built, report: { ...built.report, shortenedBy: 'memory' } };
    });
  }

  /** Reads the pages, and then only the events that concern them. `fromMs` is later if not all of them fit. */
  private async readTimeline(
    query: ReportQuery,
    signal: AbortSignal | undefined,
  ): Promise<Omit<ReportSource, 'rulesByName'> & { fromMs: number }> {
    const { queries } = this;
    const nowMs = this.clock.nowMs();
    // Read the alerts before the timeline. In the other order, an alert that ends in between would be in neither.
    const stored = Object.groupBy(this.alertStore.alerts.values(), (alert) => {
      return isResolved(alert, nowMs) ? 'ended' : 'firing';
    });
    const { config } = this.active;
    const timeline = new ReportTimeline(config.people.length === 0 ? null : createPersonTest(config));
    let fromMs = query.fromMs - LEAD_MS;
    const collector = new ReportCollector(timeline, query, await queries.findAlerts(query.matchers, fromMs, signal));
    const read = (scan: TimelineScan, heapShare: number, add: (event: TimelineEvent) => void) =>
      queries.forEach({ ...scan, fromMs, signal }, (event) => {
        add(event);
        if (collector.bytes <= heapShare * this.memory.heapLimitBytes) return undefined;
        fromMs = Math.min(event.atMs, query.toMs);
        timeline.dropPagesBefore(fromMs);
        return STOP;
      });
    const deliveries = { kinds: ['delivered'], toMs: query.toMs + LAG_MS, exceptReason: RESOLVED_REASON } as const;
    const linePattern = timeline.isPerson === null ? undefined : MAY_BE_PAGE;
    await read({ ...deliveries, linePattern }, HEAP_SHARES.pages, (event) => collector.addDelivery(event));

    // An alert that ended after its last update has timed out. The timeline records that only at its group's next
    // flush, so add those events here.
    const timedOut = (stored.ended ?? []).filter(({ endsAtMs, updatedAtMs }) => endsAtMs > updatedAtMs);
    for (const event of buildTimedOutEvents('', timedOut, nowMs)) collector.addAlertEvent(event);
    const ofAlerts = { kinds: ['received', 'acknowledgement'], alerts: collector.paged, isChangesOnly: true } as const;
    await read(ofAlerts, HEAP_SHARES.alerts, (event) => collector.addAlertEvent(event));
    const alerts = collector.finishAlerts(stored.firing ?? []);
    await read({ kinds: ['silence', 'system'] }, HEAP_SHARES.others, (event) => collector.addOther(event));

    const beginsAtMs = await queries.findStartAfter(fromMs);
    timeline.oldestMs = beginsAtMs ?? fromMs;
    // A shortened report needs a lead, too. After a storm, a whole one could leave nothing to report.
    const leadMs = Math.min(LEAD_MS, Math.floor((query.toMs - fromMs) / 2));
    return { timeline, beginsAtMs, alerts, fromMs: Math.max(fromMs + leadMs, query.fromMs) };
  }
}
