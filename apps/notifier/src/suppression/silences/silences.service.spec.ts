import { type Log, nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { GO_ZERO_TIME_MS } from '@tocsin/go/time/rfc3339';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { describe, expect, it } from 'vitest';
import { DiskRowStore } from '../../storage/shared-rows/disk-row.store';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import type { SilenceDraft } from './change-silence';
import type { SilenceState } from './silence';
import { SILENCES, type SilenceStore } from './silence-store';
import type { SilencesOptions } from './silences-options';
import { aMatcher } from './testing/a-silence';
import { anOldSilencesService, aSilencesService } from './testing/a-silences-service';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const ALL: ReadonlySet<SilenceState> = new Set<SilenceState>(['active', 'pending', 'expired']);

function setUp(
  overrides: Partial<SilencesOptions> = {},
  wrapWrite: (write: SilenceStore['write']) => SilenceStore['write'] = (write) => write,
) {
  const clock = new FakeClock();
  const store = new DiskRowStore(SILENCES, new MemoryStore());
  const events: TimelineEvent[] = [];
  const lines: unknown[] = [];
  const errors: string[] = [];
  const log: Log = {
    ...nullLog,
    info: (message, fields) => void lines.push([message, fields]),
    error: (message) => void errors.push(message),
  };
  let lastId = 0;
  const timeline = { record: (event: TimelineEvent) => void events.push(event) };
  const write = wrapWrite((writes, maxCount) => store.write(writes, maxCount));
  const wrapped = Object.assign(Object.create(store) as SilenceStore, { write });
  const parts = { store: wrapped, log, timeline, ids: { next: () => `id${++lastId}` } };
  const service = aSilencesService(clock, parts, { logSilences: true, ...overrides });
  const oldSilences = anOldSilencesService(clock, wrapped, overrides, log);
  const draft = (changes: Partial<SilenceDraft> = {}): SilenceDraft => ({
    id: '',
    matcherSets: [[aMatcher('alertname=X'), aMatcher('a=~b"')]],
    startsAtMs: clock.nowMs(),
    endsAtMs: clock.nowMs() + hourMs,
    createdBy: 'me',
    comment: 'because',
    annotations: {},
    ...changes,
  });
  return { clock, store, service, oldSilences, draft, events, lines, errors };
}

const refused = (message: string) => ({ kind: 'refused', message });

describe('SilencesService', () => {
  it('creates, updates, replaces and expires silences, each with a log line and a timeline event', async () => {
    const { service, draft, clock, events, lines } = setUp();
    expect(await service.set(draft())).toEqual({ kind: 'stored', id: 'id1' });
    await clock.advance(10_500);
    const startsAtMs = service.get('id1')!.startsAtMs;
    expect(await service.set(draft({ id: 'id1', startsAtMs, comment: 'more' }))).toEqual({ kind: 'stored', id: 'id1' });
    expect(await service.set(draft({ id: 'id1', matcherSets: [[aMatcher('a=1')]] }))).toMatchObject({ kind: 'stored' });
    const [replacement] = [...service.silences.values()].filter(({ id }) => id !== 'id1');
    expect(await service.expire(replacement!.id)).toBe('expired');
    expect(await service.expire(replacement!.id)).toBe('expired');
    const matchers = 'alertname=X,a=~b"';
    const fields = {
      Id: 'id1',
      CreatedBy: 'me',
      Comment: 'because',
      StartsAt: '2026-01-01T00:00:00Z',
      EndsAt: '2026-01-01T01:00:00Z',
      Matchers: matchers,
    };
    const expired = { ...fields, Comment: 'more', EndsAt: '2026-01-01T00:00:10Z' };
    const id = replacement!.id;
    expect(lines).toEqual([
      ['create silence', fields],
      ['update silence', { ...fields, Comment: 'more', EndsAt: '2026-01-01T01:00:10Z' }],
      ['expire silence', expired],
      [
        'create silence',
        { ...fields, Id: id, StartsAt: '2026-01-01T00:00:10Z', EndsAt: '2026-01-01T01:00:10Z', Matchers: 'a=1' },
      ],
      [
        'expire silence',
        { ...fields, Id: id, StartsAt: '2026-01-01T00:00:10Z', EndsAt: '2026-01-01T00:00:10Z', Matchers: 'a=1' },
      ],
    ]);
    expect(
      events
        .filter((event) => event.kind === 'silence')
        .map(({ kind, message, detail }) => [kind, message, detail?.id, detail?.replaces]),
    ).toEqual([
      ['silence', 'silence {alertname="X",a=~"b\\""} created by me: because', 'id1', undefined],
      ['silence', 'silence {alertname="X",a=~"b\\""} updated (created by me: more)', 'id1', undefined],
      ['silence', 'silence {a="1"} created by me: because (replaces id1)', id, 'id1'],
      ['silence', 'silence {a="1"} expired (created by me: because)', id, undefined],
    ]);
    expect(events[0]).toMatchObject({ atMs: startsAtMs, detail: { createdBy: 'me', comment: 'because', startsAtMs } });
  });

  it('names who changed or expired a silence, not its creator', async () => {
    const { service, draft, events } = setUp();
    await service.set(draft());
    await service.set(draft({ id: 'id1', startsAtMs: service.get('id1')!.startsAtMs }), 'bob');
    await service.expire('id1', 'eve');
    expect(
      events
        .filter((event) => event.kind === 'silence')
        .slice(1)
        .map(({ message, detail }) => [message, detail?.changedBy]),
    ).toEqual([
      ['silence {alertname="X",a=~"b\\""} updated by bob (created by me: because)', 'bob'],
      ['silence {alertname="X",a=~"b\\""} expired by eve (created by me: because)', 'eve'],
    ]);
  });

  it('logs no changes without logSilences', async () => {
    const { service, draft, lines } = setUp({ logSilences: false });
    await service.set(draft());
    await service.expire('id1');
    expect(lines).toEqual([]);
  });

  it('starts a silence without start time now', async () => {
    const { service, draft, clock } = setUp();
    await service.set(draft({ startsAtMs: GO_ZERO_TIME_MS }));
    expect(service.get('id1')?.startsAtMs).toBe(clock.nowMs());
  });

  it('rejects unknown ids and invalid silences', async () => {
    const { service, draft, events } = setUp();
    expect(await service.set(draft({ id: 'x' }))).toEqual({ kind: 'not-found' });
    expect(await service.expire('x')).toBe('not-found');
    expect(await service.set(draft({ id: 'x', matcherSets: [] }))).toEqual(
      refused('invalid silence: at least one matcher set required'),
    );
    expect(service.get('x')).toBeNull();
    expect(events).toEqual([]);
  });

  it('stores several silences or, if one is rejected, none', async () => {
    const { service, draft, events } = setUp({ maxSilences: 2 });
    const two = [draft(), draft({ comment: 'second' })];
    expect(await service.setAll([...two, draft()])).toMatchObject({ kind: 'refused' });
    expect(await service.setAll([draft(), draft({ matcherSets: [] })])).toMatchObject({ kind: 'refused' });
    expect([service.silences.size, events]).toEqual([0, []]);
    const result = await service.setAll(two);
    expect(result).toEqual({ kind: 'stored', ids: [...service.silences.values()].map(({ id }) => id) });
    expect(events).toHaveLength(2);
  });

  it('limits the number of silences, including expired ones, but not updates', async () => {
    const { service, draft } = setUp({ maxSilences: 2 });
    await service.set(draft());
    await service.expire('id1');
    await service.set(draft());
    const tooMany = refused('exceeded maximum number of silences: 2 (limit: 2)');
    expect(await service.set(draft())).toEqual(tooMany);
    expect(await service.set(draft({ id: 'id2', matcherSets: [[aMatcher('a=1')]] }))).toEqual(tooMany);
    expect(service.query({ matchers: [], states: new Set(['active']) })).toHaveLength(1);
    expect(await service.set(draft({ id: 'id2', comment: 'x' }))).toMatchObject({ kind: 'stored' });
  });

  it('limits the size of new and updated silences', async () => {
    const { service, draft } = setUp({ maxSilenceBytes: 150 });
    expect(await service.set(draft())).toMatchObject({ kind: 'stored' });
    const long = 'x'.repeat(100);
    const tooLarge = {
      kind: 'refused',
      message: expect.stringMatching(/^silence exceeded maximum size: \d+ bytes \(limit: 150 bytes\)$/) as string,
    };
    expect(await service.set(draft({ comment: long }))).toEqual(tooLarge);
    expect(await service.set(draft({ id: 'id1', comment: long }))).toEqual(tooLarge);
  });

  it('decides again if another instance has changed the silence', async () => {
    let before: (() => Promise<unknown>) | null = null;
    const { service, draft, store } = setUp({}, (write) => async (writes, maxCount) => {
      const meanwhile = before;
      before = null;
      await meanwhile?.();
      return write(writes, maxCount);
    });
    await service.set(draft());
    const known = store.get('id1')!;
    const { version, ...silence } = known;
    before = () => store.write([{ kind: 'store', expectedVersion: version, row: { ...silence, comment: 'theirs' } }]);
    expect(await service.set(draft({ id: 'id1', comment: 'ours' }))).toEqual({ kind: 'stored', id: 'id1' });
    expect(service.get('id1')?.comment).toBe('ours');
    before = () => store.write([{ kind: 'delete', id: 'id1' }]);
    expect(await service.expire('id1')).toBe('not-found');
  });

  it('confirms the retry of a creation only when the silence is on disk', async () => {
    let isDiskFull = true;
    const { service, draft } = setUp({}, (write) => async (writes) => {
      const result = await write(writes);
      if (isDiskFull) throw new Error('the disk is full');
      return result;
    });
    const create = () => service.createOnce('keyed', draft(), () => undefined);
    await expect(create()).rejects.toThrow('the disk is full');
    await expect(create()).rejects.toThrow('the disk is full');
    isDiskFull = false;
    expect(await create()).toMatchObject({ kind: 'exists', silence: { id: 'keyed' } });
  });

  it('fails after repeated conflicts', async () => {
    const { service, draft } = setUp({}, () => async () => 'conflict');
    await expect(service.set(draft())).rejects.toThrow('changed by other notifiers');
  });

  it('deletes expired silences after the retention period, at each interval', async () => {
    const { service, oldSilences, draft, clock } = setUp({ dataRetentionMs: 10 * minuteMs });
    oldSilences.start();
    await service.set(draft({ endsAtMs: clock.nowMs() + 5 * minuteMs }));
    await service.set(draft({ endsAtMs: clock.nowMs() + 5 * minuteMs + 1 }));
    await clock.advance(15 * minuteMs - 1);
    expect(service.silences.size).toBe(2);
    await clock.advance(1);
    expect([...service.silences.values()].map(({ id }) => id)).toEqual(['id2']);
    await clock.advance(15 * minuteMs);
    expect(service.silences.size).toBe(0);
    await oldSilences.stop();
    expect(clock.pendingTimers).toBe(0);
  });

  it('retries a failed deletion at the next interval', async () => {
    let fails = true;
    const { service, oldSilences, draft, clock, errors } = setUp(
      { dataRetentionMs: 0 },
      (write) => async (writes, maxCount) => {
        if (fails && writes[0]?.kind === 'delete') throw new Error('Redis is unavailable');
        return write(writes, maxCount);
      },
    );
    oldSilences.start();
    await service.set(draft({ endsAtMs: clock.nowMs() + 1 }));
    await clock.advance(30 * minuteMs);
    expect(errors).toEqual(['Failed to delete expired silences']);
    fails = false;
    await clock.advance(15 * minuteMs);
    expect(service.silences.size).toBe(0);
    await oldSilences.stop();
  });

  it('finds silences by state and by matchers as written', async () => {
    const { service, draft, clock } = setUp();
    await service.set(draft());
    await service.set(draft({ startsAtMs: clock.nowMs() + 1, matcherSets: [[aMatcher('a=1')]] }));
    const ids = (matchers: string[], states = ALL) =>
      service.query({ matchers: matchers.map(aMatcher), states }).map(({ id }) => id);
    expect(ids([])).toEqual(['id1', 'id2']);
    expect(ids(['a=1'])).toEqual(['id2']);
    expect(ids([], new Set<SilenceState>(['active']))).toEqual(['id1']);
    expect(ids([], new Set())).toEqual([]);
  });
});
