import type { EndedAlert, ReceivedDetail } from '@tocsin/api/timeline';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { runToCompletion } from '@tocsin/common/time/slices';
import { fixedZone, UTC } from '@tocsin/go/time/zone';
import type { Labels } from '@tocsin/labels/label-set';
import { compileQueryMatchers } from '@tocsin/labels/matchers/matcher';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { describe, expect, it, vi } from 'vitest';
import { DiskTimeline } from '../../storage/timeline/disk-timeline.store';
import type { PersonTest } from '../../storage/timeline/pages';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import { TimelineQueriesService } from '../../storage/timeline/timeline-queries.service';
import { aLog, CONTRACT_LIMITS } from '../../storage/timeline/timeline-store.contract';
import { buildReport, type ReportQuery, type ReportSource } from './build-report';
import { ReportService } from './report.service';
import { aReportTimeline } from './testing/a-report-timeline';

/** Noon. */
const START_MS = Date.UTC(2027, 0, 4, 12);
const at = (minute: number): number => START_MS + minute * 60_000;

/** Alerts are named `Name` or `Name/instance`, which is also their fingerprint. */
const toLabels = (alert: string) => ({ alertname: alert.split('/')[0] ?? '', instance: alert.split('/')[1] ?? '' });

function anEvent(minute: number, kind: TimelineEvent['kind'], alerts: string[], detail: object): TimelineEvent {
  return { atMs: at(minute), kind, message: '', fingerprints: alerts, detail } as TimelineEvent;
}

function fires(alert: string, from: number, to: number, because = 'sender'): TimelineEvent[] {
  const ended = {
    fingerprint: alert,
    labels: toLabels(alert),
    annotations: {},
    startsAtMs: at(from),
    endsAtMs: at(to),
  };
  return [
    anEvent(from, 'received', [alert], { change: 'started' }),
    anEvent(to, 'received', [alert], { change: 'resolved', because, alerts: [ended] }),
  ];
}

function pages(minute: number, alerts = ['A'], receiver = 'alice'): TimelineEvent {
  const delivered = anEvent(minute, 'delivered', alerts, { calledAtMs: at(minute), sequence: at(minute) });
  return { ...delivered, group: 'g', receiver, integration: `${receiver}/webhook/0` };
}

const episode = (from: number, to: number, because?: string) => [...fires('A', from, to, because), pages(from + 0.5)];

const acknowledges = (minute: number) => anEvent(minute, 'acknowledgement', ['A'], { action: 'acknowledged' });

function silences(minute: number, matchers: string): TimelineEvent {
  return anEvent(minute, 'silence', [], { id: 's', matchers, startsAtMs: at(minute), endsAtMs: at(minute + 60) });
}

type Settings = Partial<ReportSource> & { isPerson?: PersonTest | null };

function startBuild(events: TimelineEvent[], query: Partial<ReportQuery> = {}, settings: Settings = {}) {
  const { isPerson = () => true, ...source } = settings;
  const sorted = events.toSorted((a, b) => a.atMs - b.atMs);
  const timeline = aReportTimeline(sorted, isPerson);
  const known = { timeline, beginsAtMs: null, alerts: [], rulesByName: new Map(), ...source };
  return buildReport(known, { fromMs: at(0), toMs: at(5_000), zone: UTC, matchers: [], ...query });
}

const build = (...args: Parameters<typeof startBuild>) => runToCompletion(startBuild(...args)).report;

/** Measures the work of a report: returns how often it reads the value of a label between one yield and the next. */
function countLabelReads(events: TimelineEvent[]): number[] {
  const get = vi.fn(Reflect.get);
  const watch = (alert: EndedAlert): EndedAlert => ({ ...alert, labels: new Proxy<Labels>(alert.labels, { get }) });
  const watched = events.map((event) => {
    const { alerts = [] } = event.detail as Partial<ReceivedDetail>;
    return { ...event, detail: { ...event.detail, alerts: alerts.map(watch) } } as TimelineEvent;
  });
  const totals = Array.from(startBuild(watched), () => get.mock.calls.length);
  totals.push(get.mock.calls.length);
  return totals.map((total, index) => total - (totals[index - 1] ?? 0));
}

describe('buildReport', () => {
  it.each<[string, TimelineEvent[], [escalations: number, acknowledged: number, autoResolved: number]]>([
    ['an alert that returns within 15 minutes', [...episode(0, 5), ...episode(19, 25)], [1, 0, 1]],
    ['an alert that returns after 15 minutes', [...episode(0, 5), ...episode(20, 25)], [2, 0, 2]],
    ['a return that pages no one', [...episode(0, 5), ...fires('A', 15, 15.2), ...episode(28, 30)], [1, 0, 1]],
    ['an acknowledgement', [...episode(0, 5), acknowledges(3)], [1, 1, 0]],
    ['an acknowledgement after a return', [...episode(0, 5), ...episode(10, 15), acknowledges(12)], [1, 1, 0]],
    ['an acknowledgement of an earlier escalation', [...episode(0, 5), acknowledges(3), ...episode(30, 35)], [2, 1, 1]],
    ['a silence', [...episode(0, 5), silences(3, '{alertname=~"A|B"}')], [1, 1, 0]],
    ['a silence by equal labels', [...episode(0, 5), silences(3, '{alertname="A",team=""}')], [1, 1, 0]],
    ['a silence by a missing label', [...episode(0, 5), silences(3, '{team=""}')], [1, 1, 0]],
    ['a silence with two sets', [...episode(0, 5), silences(3, '{alertname="B"} or {alertname="A"}')], [1, 1, 0]],
    ['a silence that matches in part', [...episode(0, 5), silences(3, '{alertname="A",team="db"}')], [1, 0, 1]],
    ['a silence for another alert', [...episode(0, 5), silences(3, '{alertname="B"}')], [1, 0, 1]],
    ['a silence after the end', [...episode(0, 5), silences(6, '{alertname="A"}')], [1, 0, 1]],
    ['an end with no data', episode(0, 5, 'no-data'), [1, 0, 0]],
    ['an end just before that of the period', episode(4_990, 4_999), [1, 0, 1]],
    ['an end and an acknowledgement after the period', [...episode(4_990, 5_010), acknowledges(5_005)], [1, 0, 0]],
    ['an escalation before the period', episode(-30, 5), [0, 0, 0]],
    ['a page whose alert fell into a gap', [pages(1)], [1, 0, 0]],
  ])('counts %s', (_, events, expected) => {
    const { escalations, acknowledged, autoResolved } = build(events).total;
    expect([escalations, acknowledged, autoResolved]).toEqual(expected);
  });

  it('finds an alert that is older than the timeline, even if there are only pages for days', () => {
    const events = [pages(1), pages(1_000), ...fires('A', -9_000, 4_000).slice(1)];
    expect(build(events).alerts).toMatchObject([{ alertname: 'A', escalations: 1, pages: 2, autoResolved: 1 }]);
  });

  it('finds an alert whose earlier timeout was recorded after its return', () => {
    const lateTimeout = fires('A', 0, 10, 'not-sent-again').map((event) => ({ ...event, atMs: at(12) }));
    // The sender gives the same start again, so the second end alone would look like a repeat of the first.
    const returned = [anEvent(11, 'received', ['A'], { change: 'started' }), ...fires('A', 0, 90).slice(1)];
    const events = [...lateTimeout.slice(1), ...returned, pages(60)];
    expect(build(events).alerts).toMatchObject([{ alertname: 'A', escalations: 1 }]);
  });

  it('counts a page once for all contact methods, and a night once across midnight', () => {
    const events = [
      ...fires('A', 0, 3_000),
      pages(1),
      pages(1),
      pages(630),
      pages(900),
      pages(2_100),
      pages(5, ['A'], 'bob'),
    ];
    expect(build(events).people).toEqual([
      { name: 'alice', pages: 4, atNight: 3, nightsInterrupted: 2 },
      { name: 'bob', pages: 1, atNight: 0, nightsInterrupted: 0 },
    ]);
    expect(build(events, { zone: fixedZone('', 11 * 3_600) }).people[0]).toMatchObject({ atNight: 1 });
  });

  it('takes the median time from the first page to the first acknowledgement', () => {
    const acknowledged = [acknowledges(1.5), acknowledges(9), acknowledges(103.5), acknowledges(230.5)];
    const events = [...episode(0, 40), ...episode(100, 140), ...episode(200, 240), ...acknowledged];
    expect(build(events).alerts[0]?.medianSecondsToAcknowledge).toBe(180);
  });

  it('counts a page for each of its alert names, and narrows it down by labels', () => {
    const events = [...fires('A/1', 0, 5), ...fires('B/2', 0, 9), pages(1, ['A/1', 'B/2']), pages(6, ['B/2'])];
    const { total, alerts } = build(events);
    expect([total.pages, ...alerts.map((row) => `${row.alertname} ${row.pages}`)]).toEqual([2, 'B 2', 'A 1']);
    const narrowed = build(events, { matchers: compileQueryMatchers([{ name: 'instance', op: '=', value: '1' }]) });
    expect([narrowed.people[0]?.pages, narrowed.alerts.length]).toEqual([1, 1]);
  });

  it('counts notifications about firing alerts by receiver if there are no people', () => {
    const notified = (minute: number, detail: object) => ({ ...pages(minute, ['A'], 'chat'), detail }) as TimelineEvent;
    const events = [
      ...fires('A', 0, 5),
      notified(1, {}),
      notified(2, { reason: 'acknowledged' }),
      notified(6, { resolved: ['A'] }),
    ];
    const report = build(events, {}, { isPerson: null });
    expect(report).toMatchObject({ counts: 'notifications', people: [{ name: 'chat', pages: 1 }] });
  });

  it('does work in proportion to the events if many escalations overlap many silences', () => {
    const countReads = (size: number): number => {
      const events = Array.from({ length: size }, (_, n) => {
        const silence = silences(2, `{alertname="A",instance="other${n}"}`);
        const page = { ...pages(1, [`A/${n}`]), group: `g${n}` };
        return [
          ...fires(`A/${n}`, 0, 60),
          page,
          { ...silence, detail: { ...silence.detail, id: `s${n}` } } as TimelineEvent,
        ];
      });
      return countLabelReads(events.flat()).reduce((sum, reads) => sum + reads);
    };
    expect(countReads(100)).toBeLessThan(2.5 * countReads(50));
  });

  it('yields after each page and escalation that has many alerts', () => {
    const alerts = Array.from({ length: 100 }, (_, n) => `A/${n}`);
    const events = [0, 100, 200, 300, 400].flatMap((from) => [
      ...alerts.flatMap((alert) => fires(alert, from, from + 20)),
      ...[1, 2, 3, 4, 5].map((minute) => pages(from + minute, alerts)),
    ]);
    expect(Math.max(...countLabelReads(events))).toBeLessThan(3 * alerts.length);
  });

  it('names the gaps in the period, and a timeline that begins late', () => {
    const dropped = (minute: number) =>
      anEvent(minute, 'system', [], { dropped: 1, fromMs: at(minute - 1), toMs: at(minute) });
    expect(build([dropped(60), dropped(6_000)], {}, { beginsAtMs: at(30) })).toMatchObject({
      from: '2027-01-04T12:30:00.000Z',
      shortenedBy: 'timeline',
      gaps: [{ from: '2027-01-04T12:59:00.000Z', to: '2027-01-04T13:00:00.000Z', reason: 'dropped events' }],
    });
  });

  it.each([
    ['the first start', { 30: 'started' }, false],
    ['the first start, followed by a restart', { 30: 'started', 31: 'stopped', 32: 'started' }, false],
    ['a restart', { 30: 'stopped', 31: 'started' }, true],
    ['other events, long before a start', { 90: 'started' }, true],
    ['other events', {}, true],
  ])('knows whether the retention cut a timeline that begins with %s', (_, changes, isCutByRetention) => {
    const events = Object.entries(changes).map(([minute, notifier]) =>
      anEvent(Number(minute), 'system', [], { notifier }),
    );
    expect(build(events, {}, { beginsAtMs: at(30) })).toMatchObject({ shortenedBy: 'timeline', isCutByRetention });
    expect(build(events, {}, { beginsAtMs: null }).isCutByRetention).toBe(false);
  });
});

describe('the advice of a report', () => {
  const spikes = (minutes: number[]) => minutes.flatMap((length, index) => episode(index * 100, index * 100 + length));
  const keeping = { rulesByName: new Map([['A', [{ file: '', forMs: 0, keepFiringForMs: 60_000 }]]]) };

  it('allows for group_wait, and names the acknowledged escalations that would be lost', () => {
    expect(build([...spikes([1, 2.2, 4, 8, 30]), acknowledges(202), acknowledges(402)]).advice).toEqual([
      {
        alertname: 'A',
        longerFor: [
          { by: '2m', remaining: 3, acknowledgedAvoided: 0 },
          { by: '5m', remaining: 2, acknowledgedAvoided: 1 },
          { by: '10m', remaining: 1, acknowledgedAvoided: 1 },
          { by: '15m', remaining: 1, acknowledgedAvoided: 1 },
        ],
      },
    ]);
  });

  it.each<[string, TimelineEvent[], Partial<ReportSource>]>([
    ['four escalations', spikes([3, 3, 3, 3]), {}],
    ['an alert that is mostly acknowledged', [...spikes([3, 3, 3, 3, 3]), ...[1, 101, 201].map(acknowledges)], {}],
    ['a rule with keep_firing_for', spikes([3, 3, 3, 3, 3]), keeping],
    ['an alert that returns without paging', [...episode(0, 5), ...fires('A', 6, 9), pages(4, ['A'], 'bob')], {}],
  ])('has nothing for %s', (_, events, source) => expect(build(events, {}, source).advice).toEqual([]));

  it('bridges the longest gap of an alert that flaps', () => {
    const events = [...episode(0, 5), ...episode(8, 10), ...episode(16.5, 20)];
    expect(build(events).advice).toEqual([{ alertname: 'A', longerFor: [], keepFiringFor: '7m' }]);
    expect(build(events, {}, keeping).advice[0]?.keepFiringFor).toBe('8m');
  });
});

describe('ReportService', () => {
  async function serve(events: TimelineEvent[], heapLimitBytes = Infinity) {
    const clock = new FakeClock(at(9_000));
    const log = aLog(new DiskTimeline({ store: new MemoryStore(), name: 'timeline', clock, limits: CONTRACT_LIMITS }));
    await log.append([anEvent(-9_000, 'config', [], {}), ...events.toSorted((a, b) => a.atMs - b.atMs)]);
    const alertStore = { alerts: new Map() } as never;
    const queries = new TimelineQueriesService(log, { flush: async () => {} } as never, alertStore);
    const active = { config: { people: ['alice'], receivers: [] } } as never;
    const evaluator = { get: async () => ({ kind: 'no evaluator' }) } as never;
    const service = new ReportService(queries, alertStore, active, evaluator, { heapLimitBytes }, clock);
    return (await service.build({ fromMs: at(0), toMs: at(5_000), zone: UTC, matchers: [] })).report;
  }

  it('reports the same as if it kept all events', async () => {
    const events = [
      [...episode(-60, 30), pages(10)],
      [...episode(100, 110), silences(105, '{alertname="A"}')],
      [...fires('B', 200, 210), ...episode(300, 305)],
      [...episode(4_990, 5_100), acknowledges(5_010), ...episode(6_000, 6_010)],
    ].flat();
    const report = await serve(events);
    expect(report.total.pages).toBe(4);
    expect(report).toEqual(build(events));
  });

  it.each<[string, (minute: number) => TimelineEvent[]]>([
    ['pages', (minute) => [...episode(minute, minute + 30), ...[5, 10, 15, 20].map((later) => pages(minute + later))]],
    ['firings without a page', (minute) => fires('A', minute, minute + 5)],
    ['silences', (minute) => [silences(minute, '{alertname=~"B.*"}')]],
  ])('is right about the end of its period if there are too many %s', async (_, listEvents) => {
    const events = [...Array.from({ length: 99 }, (__, n) => listEvents(50 * n)).flat(), ...episode(4_980, 4_990)];
    const { shortenedBy, from, total } = await serve(events, 50_000);
    expect(shortenedBy).toBe('memory');
    expect(total.pages).toBeGreaterThan(0);
    expect(total).toEqual(build(events, { fromMs: Date.parse(from) }).total);
  });

  it('begins a shortened report later than it has stopped reading', async () => {
    const events = [...fires('A', 0, 5_000), ...Array.from({ length: 99 }, (_, n) => pages(50 * n))];
    // The pages since minute 2,900 fit.
    expect(Date.parse((await serve(events, 50_000)).from)).toBe(at(3_950));
  });
});
