import { createServer, type Server } from 'node:http';
import type { Report } from '@tocsin/api/report';
import type { TimelineEvent, TimelinePage } from '@tocsin/api/timeline';
import { runToCompletion } from '@tocsin/common/time/slices';
import { LOCAL } from '@tocsin/go/time/zone';
import { fingerprint } from '@tocsin/labels/fingerprint';
import type { Labels } from '@tocsin/labels/label-set';
import { buildReport } from '@tocsin/notifier/insights/report/build-report';
import { aReportTimeline } from '@tocsin/notifier/insights/report/testing/a-report-timeline';
import { getPort } from './get-port';

/** An alert that fired in the past. Times are epoch ms. */
export interface PastAlert {
  readonly labels: Labels;
  readonly startsAtMs: number;
  readonly endsAtMs: number;
  /** The default is `pager`. */
  readonly receiver?: string;
  /** When the receiver sent it to PagerDuty. Absent if it didn't. */
  readonly pagedAtMs?: number;
  /** The person who got that page instead of PagerDuty. */
  readonly person?: string;
  /** An acknowledgement in the group of the receiver. */
  readonly acknowledgement?: { readonly atMs: number; readonly by: string; readonly note: string };
}

/** A stand-in for a notifier with a long history. It serves a timeline and its report, and no alerts, silences, or schedules. */
export class RecordedNotifier {
  private constructor(private readonly server: Server) {}

  /** `startedAtMs` is the time of the timeline's first event. */
  static async start(startedAtMs: number, alerts: readonly PastAlert[]): Promise<RecordedNotifier> {
    const started = toEvent(startedAtMs, 'system', { notifier: 'started' });
    const events = [started, ...alerts.flatMap(toEvents)].sort((a, b) => Date.parse(b.at) - Date.parse(a.at));
    const server = createServer(({ url = '' }, response) => {
      const { pathname, searchParams } = new URL(url, 'http://localhost');
      if (pathname.endsWith('/report')) return void response.end(JSON.stringify(buildMonthReport(events)));
      const kinds = searchParams.get('kind')?.split(',') ?? [];
      const found = events.filter(({ kind }) => kinds.includes(kind)).map((event) => ({ ...event, id: '' }));
      const page: TimelinePage = { events: found, next: null, latest: null };
      response.end(JSON.stringify(pathname.startsWith('/api/v2/') ? [] : { ...page, schedules: [] }));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return new RecordedNotifier(server);
  }

  get url(): string {
    return `http://127.0.0.1:${getPort(this.server.address())}`;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }
}

/** Returns the report of the last 28 days. `newestFirst` is the timeline. */
function buildMonthReport(newestFirst: readonly TimelineEvent[]): Report {
  const events = newestFirst.toReversed().map((event) => ({ ...event, atMs: Date.parse(event.at) }));
  const timeline = aReportTimeline(events, () => true);
  const source = { timeline, beginsAtMs: null, alerts: [], rulesByName: new Map() };
  const toMs = Date.now();
  return runToCompletion(buildReport(source, { fromMs: toMs - 28 * 86_400_000, toMs, zone: LOCAL, matchers: [] }))
    .report;
}

function toEvents(past: PastAlert): TimelineEvent[] {
  const { labels, startsAtMs, endsAtMs, receiver = 'pager', pagedAtMs, person, acknowledgement } = past;
  const alert = { fingerprint: fingerprint(labels), labels, annotations: {}, startsAtMs, endsAtMs };
  const events = [
    toEvent(startsAtMs, 'received', { change: 'started' }),
    toEvent(endsAtMs, 'received', { change: 'resolved', because: 'sender', alerts: [alert] }),
  ];
  if (pagedAtMs !== undefined) {
    const delivered = toEvent(pagedAtMs, 'delivered', { reason: 'first notification', sequence: pagedAtMs });
    const toPerson = person === undefined ? {} : { receiver: person, detail: { calledAtMs: pagedAtMs } };
    events.push({
      ...delivered,
      group: alert.fingerprint,
      integration: `${receiver}/pagerduty/0`,
      ...toPerson,
    } as TimelineEvent);
  }
  if (acknowledgement !== undefined) {
    const { atMs, by, note } = acknowledgement;
    events.push(toEvent(atMs, 'acknowledgement', { action: 'acknowledged', by, note }));
  }
  return events.map((event) => ({ receiver, ...event, fingerprints: [alert.fingerprint] }));
}

function toEvent(atMs: number, kind: TimelineEvent['kind'], detail: Record<string, unknown>): TimelineEvent {
  return { at: new Date(atMs).toISOString(), kind, message: '', detail } as TimelineEvent;
}
