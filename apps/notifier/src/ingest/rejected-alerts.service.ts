import { Injectable } from '@nestjs/common';
import { ENTRY_LENGTH } from '@tocsin/api/timeline';
import { setNewest } from '@tocsin/common/collections';
import { Log } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { hasPassed } from '@tocsin/common/time/set-back';
import { type RateLimit, refill, takeToken, type TokenBucket } from '@tocsin/common/time/token-bucket';
import { fingerprint } from '@tocsin/labels/fingerprint';
import type { Labels } from '@tocsin/labels/label-set';
import { NotifierMetrics } from '../dispatch/notifier.metrics';
import { AlertStore } from '../storage/alerts/alert-store';
import {
  type DatedRejection,
  listAlertNames,
  type Rejection,
  sanitizeRejection,
  toReasonKey,
  toRejectedEvent,
} from '../storage/timeline/rejection';
import { Timeline } from '../storage/timeline/timeline-event';
import { TimelineOptions } from '../storage/timeline/timeline-options';
import { countEntries, encodeEvent } from '../storage/timeline/timeline-store';

/** The minimum time between two log lines for the same sender and reason. */
const LOG_INTERVAL_MS = 10 * 60_000;

/** The minimum time between two timeline events for an alert that keeps being rejected for the same reason. */
const EVENT_INTERVAL_MS = 60 * 60_000;

/** The limit on log lines for all senders together. */
const LOG_LIMIT: RateLimit = { burst: 60, perSecond: 1 / 10 };

/** The limit on timeline events for each sender and reason. */
const EVENT_LIMIT: RateLimit = { burst: 10, perSecond: 1 / 60 };

/** The fraction of the timeline's entries that rejections may use within `--timeline.retention`. */
const TIMELINE_SHARE = 0.05;

/** The limit on those entries, however large the timeline is. */
const MAX_ENTRIES = 10_000;

/** The maximum number of timeline entries that rejections may add in one burst. */
const MAX_BURST_ENTRIES = 400;

const MAX_ALERTS_PER_EVENT = 64;
const MAX_REMEMBERED_SOURCES = 1_000;
const MAX_REMEMBERED_ALERTS = 2_000;

/** The rate-limiting state for the rejections that have the same sender and reason. */
interface Source {
  loggedAtMs: number | null;
  /** The number of rejections since the last log line. */
  repeats: number;
  events: TokenBucket | null;
}

interface RejectedAlert {
  /** The latest rejection, with the labels of this alert only. */
  readonly rejection: DatedRejection;
  readonly reasonKey: string;
  /**
   * When this rejection was last recorded in the timeline, epoch ms. Null if rate limits have prevented that so far.
   */
  recordedAtMs: number | null;
}

/**
 * Reports rejected alerts in the log and the timeline, and remembers the latest ones for `explain`.
 *
 * Anyone who can reach the API can cause rejections, so everything here has a limit.
 */
@Injectable()
export class RejectedAlertsService {
  private readonly sourcesByKey = new Map<string, Source>();
  /**
   * The latest rejection of each alert. If a request's alerts couldn't be read, the key is its sender and reason
   * instead.
   */
  private readonly rejectedByFingerprint = new Map<string, RejectedAlert>();
  private readonly logBudget = new Budget(LOG_LIMIT);
  private readonly timelineBudget: Budget;

  constructor(
    { timelineMaxBytes, timelineRetentionMs }: TimelineOptions,
    private readonly alertStore: AlertStore,
    private readonly metrics: NotifierMetrics,
    private readonly timeline: Timeline,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {
    const entries = Math.min(MAX_ENTRIES, ((timelineMaxBytes ?? Infinity) / ENTRY_LENGTH) * TIMELINE_SHARE);
    const burst = Math.min(entries, MAX_BURST_ENTRIES);
    this.timelineBudget = new Budget({ burst, perSecond: entries / (timelineRetentionMs / 1_000) });
  }

  /** Counts a rejection and remembers it. Also logs it and adds it to the timeline, as far as the rate limits allow. */
  report(reported: Rejection): void {
    const rejection = sanitizeRejection(reported);
    const nowMs = this.clock.nowMs();
    this.metrics.alertsRejected(rejection.status);

    const sourceKey = `${rejection.sender} ${rejection.status} ${toReasonKey(rejection.reason)}`;
    const source = this.sourcesByKey.get(sourceKey) ?? { loggedAtMs: null, repeats: 0, events: null };
    setNewest(this.sourcesByKey, MAX_REMEMBERED_SOURCES, sourceKey, source);
    const isLogDue = source.loggedAtMs === null || hasPassed(LOG_INTERVAL_MS, source.loggedAtMs, nowMs);
    // Half of each rate limit is reserved for senders that haven't been logged recently. That way, neither
    // unauthenticated clients nor one noisy sender can crowd out the first report about another sender.
    const mayUseReserve = isLogDue && rejection.status !== 401 && rejection.status !== 429;

    if (isLogDue && this.logBudget.spend(1, mayUseReserve, nowMs)) this.writeLog(rejection, source, nowMs);
    else source.repeats++;

    const unrecorded = this.remember(rejection, sourceKey, nowMs).filter(({ recordedAtMs }) => recordedAtMs === null);
    for (let start = 0; start < unrecorded.length; start += MAX_ALERTS_PER_EVENT) {
      const alerts = unrecorded.slice(start, start + MAX_ALERTS_PER_EVENT);
      const { allowed, next } = takeToken(source.events, EVENT_LIMIT, nowMs);
      source.events = next;
      if (!allowed) return;
      this.record(rejection, alerts, mayUseReserve && start === 0, nowMs);
    }
  }

  /** Lists the latest rejection of each alert that this process remembers, newest first. */
  listRecent(): DatedRejection[] {
    return Array.from(this.rejectedByFingerprint.values(), ({ rejection }) => rejection).reverse();
  }

  private writeLog({ sender, status, reason, labelSets }: Rejection, source: Source, nowMs: number): void {
    this.log.warn('Alerts rejected; no one is notified of them', {
      sender,
      alertname: labelSets.length > 0 ? listAlertNames(labelSets) : undefined,
      status,
      reason,
      repeats: source.repeats > 0 ? source.repeats : undefined,
    });
    source.loggedAtMs = nowMs;
    source.repeats = 0;
  }

  /**
   * Remembers the rejection for each of its alerts, and returns the remembered entries. If the request's alerts
   * couldn't be read, there is one entry for the whole request.
   */
  private remember(rejection: Rejection, sourceKey: string, nowMs: number): RejectedAlert[] {
    const reasonKey = toReasonKey(rejection.reason);
    const rememberOne = (key: string, labelSets: readonly Labels[]): RejectedAlert => {
      const recordedAtMs = this.findCurrentEventMs(key, reasonKey, nowMs);
      const alert = { rejection: { ...rejection, labelSets, atMs: nowMs }, reasonKey, recordedAtMs };
      setNewest(this.rejectedByFingerprint, MAX_REMEMBERED_ALERTS, key, alert);
      return alert;
    };
    if (rejection.labelSets.length === 0) return [rememberOne(sourceKey, [])];
    return rejection.labelSets.map((labels) => rememberOne(fingerprint(labels), [labels]));
  }

  /**
   * Returns the time of the timeline event that already describes this rejection. Null if the timeline needs a new one.
   */
  private findCurrentEventMs(key: string, reasonKey: string, nowMs: number): number | null {
    const known = this.rejectedByFingerprint.get(key);
    if (known?.reasonKey !== reasonKey || known.recordedAtMs === null) return null;
    const wasAcceptedSince = (this.alertStore.alerts.get(key)?.updatedAtMs ?? -Infinity) > known.recordedAtMs;
    return wasAcceptedSince || hasPassed(EVENT_INTERVAL_MS, known.recordedAtMs, nowMs) ? null : known.recordedAtMs;
  }

  private record(rejection: Rejection, alerts: readonly RejectedAlert[], mayUseReserve: boolean, nowMs: number): void {
    const labelSets = alerts.flatMap((alert) => alert.rejection.labelSets);
    const event = toRejectedEvent({ ...rejection, labelSets }, nowMs);
    if (!this.timelineBudget.spend(countEntries(encodeEvent(event)), mayUseReserve, nowMs)) return;
    this.timeline.record(event);
    for (const alert of alerts) alert.recordedAtMs = nowMs;
  }
}

/** A token bucket that keeps half of its tokens for callers who may use the reserve. */
class Budget {
  private bucket: TokenBucket | null = null;

  constructor(private readonly limit: RateLimit) {}

  /** Takes the tokens and returns true, or takes none and returns false. */
  spend(tokens: number, mayUseReserve: boolean, nowMs: number): boolean {
    const left = refill(this.bucket, this.limit, nowMs).tokens - tokens;
    if (left < (mayUseReserve ? 0 : this.limit.burst / 2)) return false;
    this.bucket = { tokens: left, atMs: nowMs };
    return true;
  }
}
