import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { HOUR_MS } from '@tocsin/common/time/units';
import { compileQueryMatchers } from '@tocsin/labels/matchers/matcher';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { describe, expect, it, vi } from 'vitest';
import { DiskTimeline } from './disk-timeline.store';
import type { TimelineEvent } from './timeline-event';
import { ANY_EVENT, TimelineQueriesService } from './timeline-queries.service';
import { parseFeedPosition } from './timeline-query';
import { aLog, CONTRACT_LIMITS, maintainFully } from './timeline-store.contract';
import { TimelineSummariesService } from './timeline-summaries.service';

/** Each event fills a block. */
const at = (hour: number, alert: string) => ({
  atMs: hour * HOUR_MS,
  fingerprints: [alert],
  message: 'x'.repeat(13_000),
});

function fires(alert: string, from: number, to: number): TimelineEvent[] {
  const ended = {
    fingerprint: alert,
    labels: { alertname: alert },
    annotations: {},
    startsAtMs: from * HOUR_MS,
    endsAtMs: to * HOUR_MS,
  };
  return [
    { ...at(from, alert), kind: 'received', detail: { change: 'started' } },
    { ...at(to, alert), kind: 'received', detail: { change: 'resolved', alerts: [ended] } },
  ];
}

const notifies = (alert: string, hour: number): TimelineEvent => ({
  ...at(hour, alert),
  kind: 'delivered',
  receiver: 'db',
  integration: 'db/slack/0',
});

function silences(id: string, action: 'created' | 'expired', hour: number, untilHour: number): TimelineEvent {
  const detail = {
    id,
    action,
    matchers: '{}',
    createdBy: '',
    comment: '',
    startsAtMs: 0,
    endsAtMs: untilHour * HOUR_MS,
  };
  return { ...at(hour, id), kind: 'silence', detail };
}

async function openWith(...events: TimelineEvent[]) {
  const clock = new FakeClock(0);
  const store = new DiskTimeline({ store: new MemoryStore(), name: 'timeline', clock, limits: CONTRACT_LIMITS });
  const log = aLog(store);
  for (const event of events.toSorted((a, b) => a.atMs - b.atMs)) {
    clock.set(event.atMs);
    await log.append([event]);
  }
  await maintainFully(log, 0);
  const alertStore = { alerts: new Map() } as never;
  const queries = new TimelineQueriesService(log, { flush: async () => {} } as never, alertStore);
  const read = vi.spyOn(store.blocks, 'read');
  const countOpened = () => read.mock.calls.flat(2).length;
  const memory = { heapLimitBytes: Infinity };
  const summaries = new TimelineSummariesService(queries, log, alertStore, memory);
  return { log, queries, summaries, memory, countOpened, read };
}

const PERIOD = {
  ...ANY_EVENT,
  fromMs: 10 * HOUR_MS,
  toMs: 20 * HOUR_MS,
  matchers: [],
  text: null,
  isPeopleOnly: false,
  limit: 9,
};
const NOW_MS = 99 * HOUR_MS;

describe('the history of a past period', () => {
  it('shows how an alert ended afterward, without opening the blocks of other alerts', async () => {
    const suppressed = {
      ...at(25, 'A'),
      kind: 'verdict',
      message: 'muted',
      detail: { suppressedBy: ['mute_time_interval'] },
    } as const;
    const others = Array.from({ length: 20 }, (_, n) => fires('B', 11 + 3 * n, 12 + 3 * n)).flat();
    const { summaries, countOpened } = await openWith(
      ...fires('A', 1, 30),
      notifies('A', 15),
      notifies('A', 22),
      suppressed,
      notifies('A', 31),
      ...fires('A', 40, 41),
      ...others,
    );
    const matchers = compileQueryMatchers([{ name: 'alertname', op: '=', value: 'A' }]);
    const { rows, historyBeginsAt } = await summaries.history({ ...PERIOD, matchers }, NOW_MS);
    expect(rows).toMatchObject([
      { times: 1, endsAtMs: 30 * HOUR_MS, outcome: 'resolved while muted', receivers: [{ sent: 1 }] },
    ]);
    expect(historyBeginsAt).toBeUndefined();
    expect(countOpened()).toBeLessThan(12);
  });

  it('sees that a later notification has ended a suppression', async () => {
    const suppressed = { ...at(15, 'A'), kind: 'verdict', detail: { suppressedBy: ['silence'] } } as const;
    const { summaries } = await openWith(...fires('A', 1, 30), suppressed, notifies('A', 25));
    expect((await summaries.history(PERIOD, NOW_MS)).rows).toMatchObject([{ outcome: 'resolved by itself' }]);
  });

  it('does not hold up the history of the last day', async () => {
    const { summaries, read, countOpened } = await openWith(...fires('A', 11, 12), ...fires('B', 97, 98));
    read.mockReturnValueOnce(new Promise(() => {}));
    void summaries.history(PERIOD, NOW_MS);
    await expect.poll(countOpened).toBeGreaterThan(0);
    expect((await summaries.history({ ...PERIOD, fromMs: 75 * HOUR_MS, toMs: null }, NOW_MS)).rows).toHaveLength(1);
  });

  it('covers only the end of the period if memory is short, even if the alerts end later', async () => {
    const { summaries, memory } = await openWith(...fires('A', 11, 30), ...fires('B', 12, 31), ...fires('C', 13, 32));
    memory.heapLimitBytes = 15_000;
    expect(await summaries.history(PERIOD, NOW_MS)).toMatchObject({ total: 2, shortenedToMs: 12 * HOUR_MS });
  });

  it('says where the timeline begins', async () => {
    const { summaries } = await openWith(...fires('A', 22, 30));
    expect(await summaries.history(PERIOD, NOW_MS)).toMatchObject({
      rows: [],
      historyBeginsAt: '1970-01-01T22:00:00.000Z',
    });
  });
});

describe('the counts of notifications', () => {
  it('cover the last 24 hours, and read each block once', async () => {
    const { log, summaries, countOpened } = await openWith(notifies('A', 10), notifies('A', 11), notifies('A', 30));
    const countAt = async (hour: number) => {
      const { from, integrations } = await summaries.countNotifications((hour + 0.5) * HOUR_MS);
      return { from: Date.parse(from) / HOUR_MS, sent: integrations[0]?.hours.map(({ sent }) => sent) };
    };
    expect(await countAt(30)).toEqual({ from: 10, sent: [1, 1, 1] });
    await log.append([notifies('A', 30)]);
    expect(await countAt(30)).toEqual({ from: 10, sent: [1, 1, 2] });
    expect(countOpened()).toBe(2);
    expect(await countAt(34)).toEqual({ from: 11, sent: [1, 2] });
    expect(await countAt(35)).toEqual({ from: 12, sent: [2] });
  });
});

describe('the surroundings of a period', () => {
  it.each([
    [
      'an alert that fires throughout, and at other times',
      [...fires('A', 1, 2), ...fires('A', 5, 30), ...fires('A', 40, 41)],
      [5, 30],
    ],
    ['alerts at other times', [...fires('A', 1, 2), ...fires('B', 30, 31)], []],
    ['a silence that reaches into it', [silences('s', 'created', 1, 15), silences('t', 'created', 2, 3)], [1]],
    ['a silence that was expired before it', [silences('s', 'created', 1, 15), silences('s', 'expired', 3, 3)], [1, 3]],
  ])('are found for %s', async (_, events, hours) => {
    const { summaries } = await openWith(...events);
    const found = await summaries.listSurroundings(PERIOD.fromMs, PERIOD.toMs);
    expect(found?.map(({ atMs }) => atMs / HOUR_MS)).toEqual(hours);
  });

  it('are not returned in part if they do not fit into the memory', async () => {
    const { summaries, memory } = await openWith(...fires('A', 5, 30), ...fires('B', 6, 31));
    memory.heapLimitBytes = 10_000;
    expect(await summaries.listSurroundings(PERIOD.fromMs, PERIOD.toMs)).toBeNull();
  });
});

describe('a search of sealed events', () => {
  it('stops when its client has gone', async () => {
    const { queries } = await openWith(...fires('A', 1, 2), ...fires('A', 3, 4));
    const client = new AbortController();
    const visit = vi.fn(({ atMs }: TimelineEvent) => atMs === 3 * HOUR_MS && client.abort(new Error('gone')));
    await expect(queries.forEach({ signal: client.signal }, visit)).rejects.toThrow('gone');
    expect(visit).toHaveBeenCalledTimes(2);
  });

  it('can end at the start of the last firing', async () => {
    const { queries } = await openWith(...fires('A', 1, 2), ...fires('A', 3, 4));
    const { events } = await queries.query({
      ...PERIOD,
      fromMs: null,
      fingerprint: 'A',
      before: null,
      after: null,
      isLastFiringOnly: true,
    });
    expect(events.map(({ event }) => event.atMs / HOUR_MS)).toEqual([4, 3]);
  });
});

describe('the feed', () => {
  const openAt = (...hours: number[]) => openWith(...hours.map((hour) => notifies('A', hour)));
  const follow = async ({ queries }: { queries: TimelineQueriesService }, after: string | null = null) => {
    const query = { ...ANY_EVENT, matchers: [], after: parseFeedPosition(after ?? '') };
    const { events, ...page } = await queries.follow(query, new AbortController().signal);
    return { ...page, hours: events.map(({ event }) => event.atMs / HOUR_MS) };
  };

  it.each([
    ['its batch was sealed', [1, 2, 3, 4], false],
    ['a crash has given its ID to another batch', [1, 3, 4], true],
    ['a restore has emptied the timeline', [3, 4], true],
  ])('continues at a position after %s', async (_, hours, hasGap) => {
    const { latest } = await follow(await openAt(1, 2));
    expect(await follow(await openAt(...hours), latest)).toMatchObject({ hours: [3, 4], hasGap });
  });

  it('reports a corrupt block as a gap', async () => {
    const opened = await openAt(1, 2);
    opened.read.mockResolvedValueOnce([new Uint8Array(9)]);
    expect(await follow(opened)).toMatchObject({ hours: [2], hasGap: true });
  });
});
