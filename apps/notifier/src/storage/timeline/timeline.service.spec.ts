import type { EndedAlert } from '@tocsin/api/timeline';
import { type Log, nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { parseMatchers } from '@tocsin/labels/matchers/parse-matchers';
import { beforeEach, describe, expect, it } from 'vitest';
import type { AlertStore } from '../alerts/alert-store';
import type { LogSelection } from './event-log.store';
import type { TimelineEvent } from './timeline-event';
import { TimelineQueriesService, type TimelineQuery } from './timeline-queries.service';
import { encodeEvent, type TimelineBatch } from './timeline-store';
import { MAX_WAITING_BYTES, TimelineService } from './timeline.service';

/** Fails while `failure` is set. */
class FakeStore {
  readonly kept: TimelineBatch[] = [];
  failure: Error | null = null;
  attempts = 0;

  async append(events: readonly TimelineEvent[]): Promise<void> {
    this.attempts++;
    if (this.failure) throw this.failure;
    const text = events.map(encodeEvent).join('\n');
    this.kept.push({ id: String(this.kept.length + 1), keptAtMs: this.kept.length, text });
  }

  async *batches({ upTo = null, after = null }: LogSelection): AsyncGenerator<readonly TimelineBatch[]> {
    for (const batch of [...this.kept].reverse()) {
      const id = Number(batch.id);
      if ((upTo === null || id <= Number(upTo)) && id > Number(after)) yield [batch];
    }
  }
}

let store: FakeStore;
let clock: FakeClock;
let counted: { kept: number; dropped: number };
let logged: string[];
let timeline: TimelineService;

beforeEach(() => {
  store = new FakeStore();
  clock = new FakeClock();
  counted = { kept: 0, dropped: 0 };
  logged = [];
  const log: Log = {
    ...nullLog,
    error: (message, fields) => void logged.push(`${message}: ${String(fields?.['err'])}`),
    info: (message) => void logged.push(message),
  };
  const metrics = {
    historyMeasured: () => {},
    timelineRecorded: (events: number) => void (counted.kept += events),
    timelineDropped: (events: number) => void (counted.dropped += events),
  };
  timeline = new TimelineService(store as never, clock, metrics, log);
});

function record(...messages: (string | number)[]): void {
  for (const message of messages) timeline.record({ atMs: 0, kind: 'system', message: String(message) });
}

const messages = () =>
  store.kept.map(({ text }) => text.split('\n').map((line) => (JSON.parse(line) as TimelineEvent).message));
const upTo = (count: number) => Array.from({ length: count }, (_, index) => index);

describe('TimelineService', () => {
  it('stores events of 200 ms as one batch', async () => {
    record(1);
    await clock.advance(150);
    record(2);
    expect(store.attempts).toBe(0);
    await clock.advance(50);
    record(3);
    await clock.advance(200);
    expect(messages()).toEqual([['1', '2'], ['3']]);
    expect(clock.pendingTimers).toBe(0);
  });

  it('stores a full batch immediately', async () => {
    record(...upTo(256));
    await clock.advance(0);
    expect(counted).toEqual({ kept: 256, dropped: 0 });
  });

  it('keeps up with 2,000 events for each call that the store completes', async () => {
    const append = store.append.bind(store);
    store.append = (events) => {
      if (store.attempts < 20) record(...upTo(2_000));
      return append(events);
    };
    record(1);
    await timeline.flush();
    expect(counted).toEqual({ kept: 40_001, dropped: 0 });
  });

  it('retries after a failure without losing events, and logs the failure once', async () => {
    store.failure = new Error('unavailable');
    record(1);
    await clock.advance(200);
    record(2);
    await clock.advance(10_000);
    expect(store.attempts).toBeLessThan(8);
    store.failure = null;
    await clock.advance(2_000);
    expect(messages()).toEqual([['1', '2']]);
    expect(logged).toEqual(['Cannot write the timeline: unavailable', 'The timeline can be written again']);
  });

  it('drops and counts events if too many wait, and says so afterward', async () => {
    store.failure = new Error('unavailable');
    record(...upTo(9_000));
    await clock.advance(200);
    expect(counted.dropped).toBe(9_000 - 8_192);
    store.failure = null;
    await clock.advance(2_000);
    expect(messages().flat()).toEqual([
      ...upTo(8_192).map(String),
      '808 events are missing, because the timeline could not be written in time',
    ]);
  });

  it('limits waiting events and each call by bytes, and still takes small events', async () => {
    const calls: string[][] = [];
    store.append = async (events) => void calls.push(events.map(({ message }) => message));
    const detail = { alerts: [{ annotations: { summary: 'x'.repeat(2 ** 20) } }] };
    const recordLarge = () => timeline.record({ atMs: 0, kind: 'received', message: 'large', detail: detail as never });
    upTo(Math.ceil(MAX_WAITING_BYTES / 2 ** 20)).forEach(recordLarge);
    record(...upTo(2_000).map(() => 'small'.repeat(200)));
    await timeline.flush();
    recordLarge();
    await timeline.flush();
    expect(Math.max(...calls.map((call) => call.filter((message) => message === 'large').length))).toBe(4);
    expect(calls.flat().filter((message) => message.startsWith('small'))).toHaveLength(2_000);
    expect(calls.flat().slice(-2)).toEqual([expect.stringContaining('events are missing'), 'large']);
  });

  it('stores waiting events when it stops, and no later ones', async () => {
    record(1);
    await timeline.stop();
    record(2);
    expect(messages()).toEqual([['1']]);
    expect(counted.dropped).toBe(1);
    expect(clock.pendingTimers).toBe(0);
  });

  it('stops although the store fails', async () => {
    store.failure = new Error('unavailable');
    record(1);
    await timeline.stop();
    expect(counted.dropped).toBe(1);
    expect(clock.pendingTimers).toBe(0);
  });
});

describe('TimelineQueriesService', () => {
  const anything: TimelineQuery = {
    fingerprint: null,
    group: null,
    receiver: null,
    integration: null,
    kinds: null,
    matchers: [],
    fromMs: null,
    toMs: null,
    limit: 100,
    before: null,
    after: null,
  };
  const firing = new Map<string, EndedAlert>();
  const alertStore = { alerts: firing } as unknown as AlertStore;
  const query = (question: Partial<TimelineQuery> = {}) =>
    new TimelineQueriesService(store as never, timeline, alertStore).query({ ...anything, ...question });

  it('returns events that were just recorded', async () => {
    record(1, 2);
    const { events, next } = await query();
    expect(events.map(({ event }) => event.message)).toEqual(['2', '1']);
    expect(next).toBeNull();
  });

  it('finds events about firing and past alerts by their labels', async () => {
    const [disk, load] = [{ alertname: 'DiskFull' }, { alertname: 'HighLoad' }];
    firing.set('a', { fingerprint: 'a', labels: disk, annotations: {}, startsAtMs: 0, endsAtMs: 1 });
    const ended = [
      { fingerprint: 'b', labels: disk },
      { fingerprint: 'c', labels: load },
    ];
    for (const name of ['a', 'b', 'c']) {
      timeline.record({ atMs: 0, kind: 'delivered', fingerprints: [name], message: name });
    }
    timeline.record({
      atMs: 0,
      kind: 'received',
      fingerprints: ['b', 'c'],
      message: 'end',
      detail: { alerts: ended } as never,
    });
    const parsed = parseMatchers('alertname="DiskFull"', 'utf8');
    const { events } = await query({ matchers: parsed.ok ? parsed.matchers : [], kinds: ['delivered'] });
    expect(events.map(({ event }) => event.message)).toEqual(['b', 'a']);
  });

  it('continues on the next page, across batches', async () => {
    for (const batch of [[1, 2], [3], [4, 5, 6]]) {
      record(...batch);
      await timeline.flush();
    }
    const pages: string[][] = [];
    let before: TimelineQuery['before'] = null;
    do {
      const { events, next } = await query({ limit: 2, before });
      pages.push(events.map(({ event }) => event.message));
      before = next;
    } while (before !== null);
    expect(pages).toEqual([['6', '5'], ['4', '3'], ['2', '1'], []]);
  });

  it('returns only events since an earlier response, which may have been empty', async () => {
    record(1);
    const { events, latest } = await query({ group: 'g' });
    expect(events).toEqual([]);
    const unchanged = await query({ after: latest });
    expect(unchanged).toEqual({ events: [], next: null, latest });
    record(2);
    const later = await query({ after: unchanged.latest });
    expect(later.events.map(({ event }) => event.message)).toEqual(['2']);
    expect((await query({ after: later.latest })).events).toEqual([]);
  });

  it('does not read batches from before the start time', async () => {
    for (const message of [1, 2, 3]) {
      record(message);
      await timeline.flush();
    }
    let read = 0;
    const { batches } = store;
    store.batches = async function* (selection) {
      for await (const page of batches.call(store, selection)) {
        read++;
        yield page;
      }
    };
    // The fake store keeps batch n at the time n - 1.
    expect((await query({ fromMs: 2 })).events).toEqual([]);
    expect(read).toBe(2);
  });
});
