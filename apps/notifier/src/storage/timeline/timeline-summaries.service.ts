import { Injectable } from '@nestjs/common';
import type { History, NotificationHistory, TimelineStorage } from '@tocsin/api/timeline';
import { forEachInSlices, runInSlices } from '@tocsin/common/time/slices';
import { HOUR_MS } from '@tocsin/common/time/units';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import pLimit from 'p-limit';
import { AlertStore } from '../alerts/alert-store';
import { MemoryOptions } from '../alerts/memory-budget';
import { toHistoryStart } from './event-json';
import { EventLog } from './event-log.store';
import { buildHistory, HISTORY_KINDS, type HistoryQuery, HistoryTraces } from './history';
import { COUNTED_KINDS, NotificationCounts, startOfHour } from './notification-counts';
import { Surroundings } from './surroundings';
import type { TimelineEvent } from './timeline-event';
import { STOP, TimelineQueriesService, type TimelineScan } from './timeline-queries.service';

/** A history that needs more memory covers only the end of its period. */
const HISTORY_HEAP_SHARE = 0.2;

const SURROUNDINGS_HEAP_SHARE = 0.3;

/** A day, with a margin for the client's clock. */
const RECENT_MS = 25 * HOUR_MS;

/** Sums up periods of the timeline. Each summary takes memory, so only one of each kind is made at a time. */
@Injectable()
export class TimelineSummariesService {
  private readonly historyTurns = pLimit(1);
  /** The screens that show the last day don't wait for a search of the past. */
  private readonly recentHistoryTurns = pLimit(1);
  private readonly surroundingsTurns = pLimit(1);
  private readonly countTurns = pLimit(1);
  /** The counts up to the batch `latest`. `beginsAtMs` is when the timeline began, if that was within their period. */
  private counted: { counts: NotificationCounts; latest: string | null; beginsAtMs: number | null } | null = null;

  constructor(
    private readonly queries: TimelineQueriesService,
    private readonly log: EventLog,
    private readonly alertStore: AlertStore,
    private readonly memory: MemoryOptions,
  ) {}

  /** Returns the rows of the web UI's History screen. */
  history(query: HistoryQuery, nowMs: number, signal?: AbortSignal): Promise<History> {
    const isRecent = (query.fromMs ?? -Infinity) >= nowMs - RECENT_MS;
    const takeTurn = isRecent ? this.recentHistoryTurns : this.historyTurns;
    return takeTurn(async () => {
      const { fingerprint, fromMs, toMs } = query;
      signal?.throwIfAborted();
      // The alerts come first, so that one that ends in the meantime is in the timeline.
      const stored = [...this.alertStore.alerts.values()];
      const labelMatchers = query.matchers.filter(({ name }) => name !== '@receiver');
      const alerts = await this.queries.findAlerts(labelMatchers, fromMs, signal);
      const traces = new HistoryTraces(query);
      const scan = { kinds: HISTORY_KINDS, fingerprint, signal };
      let shortened: Pick<History, 'shortenedToMs'> | undefined;
      await this.queries.forEach({ ...scan, alerts, fromMs, toMs }, (event) => {
        traces.add(event, alerts);
        if (traces.bytes > HISTORY_HEAP_SHARE * this.memory.heapLimitBytes) shortened = { shortenedToMs: event.atMs };
        return shortened && STOP;
      });
      await runInSlices(forEachInSlices(stored, (alert) => traces.addFiring(alert)));
      if (toMs !== null) await this.addLaterEvents(traces, toMs + 1, signal);
      const history = await runInSlices(buildHistory(traces, query, nowMs));
      return { ...history, ...shortened, ...toHistoryStart(await this.queries.findStartAfter(fromMs)) };
    });
  }

  /** Counts the notifications of the current hour and the 23 hours before it. It reads each event only once. */
  countNotifications(nowMs: number): Promise<NotificationHistory> {
    const fromMs = startOfHour(nowMs) - 23 * HOUR_MS;
    return this.countTurns(async () => {
      const beginsAtMs = await this.queries.findStartAfter(fromMs);
      // If the timeline has lost events of the period, or the last scan has failed halfway, the counting starts over.
      const known = this.counted?.beginsAtMs === beginsAtMs ? this.counted : null;
      this.counted = null;
      const counts = known?.counts ?? new NotificationCounts();
      const scan = { kinds: COUNTED_KINDS, fromMs, after: known?.latest ?? null };
      const latest = await this.queries.forEach(scan, (event) => counts.add(event));
      this.counted = { counts, latest, beginsAtMs };
      return { from: formatRfc3339Millis(beginsAtMs ?? fromMs), ...counts.summarize(fromMs) };
    });
  }

  /** Returns the events before and after a period that a backtest of it needs, oldest first. Null if too many. */
  listSurroundings(fromMs: number, toMs: number, signal?: AbortSignal): Promise<TimelineEvent[] | null> {
    return this.surroundingsTurns(async () => {
      const found = new Surroundings(fromMs, toMs, this.alertStore.alerts.values());
      const isFull = (): boolean => found.bytes > SURROUNDINGS_HEAP_SHARE * this.memory.heapLimitBytes;
      const read = (scan: TimelineScan, add: (event: TimelineEvent) => void) =>
        this.queries.forEach({ ...scan, signal }, (event) => (isFull() ? STOP : add(event)));
      const ofAlerts = { kinds: ['received', 'acknowledgement'], isChangesOnly: true } as const;
      await read({ ...ofAlerts, fromMs, toMs }, (event) => found.noteAlerts(event));
      await read({ ...ofAlerts, fromMs: toMs + 1 }, (event) => found.addLater(event));
      await read({ ...ofAlerts, ...found.selectEarlier() }, (event) => found.addEarlier(event));
      await read({ kinds: ['silence', 'system', 'config'] }, (event) => found.addOther(event));
      return isFull() ? null : found.list();
    });
  }

  async describeStorage(nowMs: number): Promise<TimelineStorage> {
    return { ...(await this.log.readUsage(nowMs)), ...toHistoryStart(await this.queries.findStartAfter(null)) };
  }

  private async addLaterEvents(traces: HistoryTraces, fromMs: number, signal: AbortSignal | undefined): Promise<void> {
    const add = (event: TimelineEvent): void => traces.addLater(event);
    const all = new Set(traces.byFingerprint.keys());
    if (all.size > 0)
      await this.queries.forEach({ kinds: HISTORY_KINDS, alerts: all, isChangesOnly: true, fromMs, signal }, add);
    const alerts = traces.listNeedingNotifications();
    if (alerts.size > 0) await this.queries.forEach({ kinds: ['delivered', 'failed'], alerts, fromMs, signal }, add);
  }
}
