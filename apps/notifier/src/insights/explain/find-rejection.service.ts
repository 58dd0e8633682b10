import { Injectable } from '@nestjs/common';
import { descending } from '@tocsin/common/order';
import { DAY_MS } from '@tocsin/common/time/units';
import { type Labels, labelSetsEqual, readAlertName } from '@tocsin/labels/label-set';
import { compileQueryMatchers } from '@tocsin/labels/matchers/matcher';
import { hasLabels } from '../../evaluator-api/rule-lookup';
import { FloodsService } from '../../ingest/floods.service';
import { RejectedAlertsService } from '../../ingest/rejected-alerts.service';
import { describeShortage } from '../../storage/alerts/memory-budget';
import { type DatedRejection, listRejections } from '../../storage/timeline/rejection';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import type { TimelineQuery } from '../../storage/timeline/timeline-queries.service';
import type { Explanation } from './explanation';
import { PastEventsService } from './sources/past-events.service';

/** How far back to search for a rejection that explains why an alert is missing. */
const LOOKBACK_MS = DAY_MS;

/**
 * How far back to search for a rejected request whose alerts couldn't be read. Two hours are enough, because a sender
 * that keeps failing causes a new event every hour.
 */
const UNREAD_LOOKBACK_MS = 2 * 3_600_000;

const MAX_EVENTS = 1_000;

/** Looks for alerts that the API rejected. */
@Injectable()
export class FindRejectionService {
  constructor(
    /** The timeline, which has the rejections of all notifiers but may have dropped some because of its limits. */
    private readonly past: PastEventsService,
    /** Has the latest rejections of this notifier. */
    private readonly rejectedAlerts: RejectedAlertsService,
    /** Has the recent floods at this notifier. A flood has too many alerts for `rejectedAlerts` to remember each. */
    private readonly floods: FloodsService,
  ) {}

  /**
   * Finds the latest time that the API rejected an alert. For an unknown alert, falls back to a flood that it would
   * belong to, or to a recent rejected request whose alerts couldn't be read; those results have no `labelSets`.
   * Returns null if there is none of these, or if the alert has been accepted since.
   *
   * `typed` are the labels that the user entered. Unless `isExact` is true, the rejected alert may have more labels.
   */
  async find(explanation: Explanation, typed: Labels, isExact: boolean): Promise<DatedRejection | null> {
    const { alert, isFiring, labels, matching, nowMs } = explanation;
    if (matching.length > 0) return null;
    const fromMs = Math.max(nowMs - LOOKBACK_MS, alert === null ? -Infinity : alert.updatedAtMs + 1);
    const events = await this.queryEvents({ kinds: ['rejected'], fromMs, toMs: nowMs, limit: MAX_EVENTS });
    const remembered = this.rejectedAlerts.listRecent().filter(({ atMs }) => atMs >= fromMs && atMs <= nowMs);
    const rejections = [...remembered, ...listRejections(events)].sort(descending('atMs'));

    const isMeant = (rejected: Labels): boolean =>
      isExact || isFiring ? labelSetsEqual(rejected, labels) : hasLabels(rejected, typed);
    const named = rejections.find(({ labelSets }) => labelSets.some(isMeant));
    const unread = rejections.find(
      ({ labelSets, atMs }) => labelSets.length === 0 && atMs > nowMs - UNREAD_LOOKBACK_MS,
    );
    if (alert !== null) return named ?? null;
    const rejection = named ?? this.findFloodRejection(explanation) ?? unread;
    if (rejection === undefined) return null;

    // The alert may have been accepted, resolved and deleted since then.
    const matchers = compileQueryMatchers(Object.entries(typed).map(([name, value]) => ({ name, op: '=', value })));
    const accepted = await this.queryEvents({
      kinds: ['received'],
      matchers,
      fromMs: rejection.atMs + 1,
      toMs: nowMs,
    });
    return accepted.length === 0 ? rejection : null;
  }

  private findFloodRejection({ labels, groups, nowMs }: Explanation): DatedRejection | undefined {
    const receivers = groups.map(({ group }) => group.route.receiver);
    const flood = this.floods.findRecent(readAlertName(labels), receivers);
    if (flood === undefined || flood.atMs > nowMs) return undefined;
    return { atMs: flood.atMs, sender: flood.sender, status: 503, reason: describeShortage([flood]), labelSets: [] };
  }

  /** Returns no events while Redis is unavailable, so that everything else can still be explained. */
  private queryEvents(filter: Partial<TimelineQuery>): Promise<readonly TimelineEvent[]> {
    return this.past.query(filter).catch(() => []);
  }
}
