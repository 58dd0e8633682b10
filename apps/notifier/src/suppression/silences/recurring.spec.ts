import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { beforeEach, describe, expect, it } from 'vitest';
import { DiskRowStore } from '../../storage/shared-rows/disk-row.store';
import { NO_TIMELINE } from '../../storage/timeline/timeline-event';
import type { SilenceDraft } from './change-silence';
import { planHandoffs } from './recurring';
import { SeriesService } from './recurring.service';
import { getSilenceState, type Silence } from './silence';
import { describeSavedSilence } from './silence-audit';
import { checkSilencePermission } from './silence-permission';
import { SILENCES, type SilenceStore } from './silence-store';
import type { SilencesOptions } from './silences-options';
import type { SilencesService } from './silences.service';
import { aMatcher, aSilence } from './testing/a-silence';
import { anOldSilencesService, aSilencesService } from './testing/a-silences-service';

const DAILY = { tocsin_repeat: '0 2 * * *', ticket: '17' };

/** Converts a day of January 2027 and a time, such as `01 02:00`, to epoch ms. */
const at = (text: string): number => Date.parse(`2027-01-${text.replace(' ', 'T')}Z`);
const between = (start: string, end: string) => ({ startsAtMs: at(start), endsAtMs: at(end) });

let clock: FakeClock;
let store: SilenceStore;
let silences: SilencesService;

function open(options: Partial<SilencesOptions> = {}): void {
  clock = new FakeClock(at('01 00:00'));
  store = new DiskRowStore(SILENCES, new MemoryStore());
  silences = aSilencesService(clock, { store }, options);
}
beforeEach(() => open());

async function passTo(time: string): Promise<void> {
  clock.set(at(time));
  await new SeriesService(store, NO_TIMELINE, clock, nullLog).continueAll();
}

const post = (changes: Partial<SilenceDraft> = {}) =>
  silences.set({ ...aSilence({ id: '', annotations: DAILY, ...between('01 02:00', '01 04:00') }), ...changes });

const listLive = (): Silence[] =>
  [...store.values()]
    .filter((silence) => getSilenceState(silence, clock.nowMs()) !== 'expired')
    .sort((a, b) => a.startsAtMs - b.startsAtMs);

function getLive(index: number): Silence {
  const silence = listLive().at(index);
  if (silence === undefined) throw new Error('there is no such silence');
  return silence;
}

/** Returns the active and pending silences, such as `01 02:00-04:00 repeats`. */
const describeLive = (): string[] =>
  listLive().map(({ startsAtMs, endsAtMs, annotations }) => {
    const [start, end] = [new Date(startsAtMs).toISOString(), new Date(endsAtMs).toISOString()];
    return `${start.slice(8, 10)} ${start.slice(11, 16)}-${end.slice(11, 16)}${'tocsin_repeat' in annotations ? ' repeats' : ''}`;
  });

describe('a recurring silence', () => {
  it('passes its schedule and everything else on in one write when it begins', async () => {
    await post({ login: 'ops' });
    const writes: number[] = [];
    store.onChange((changes) => writes.push(changes.length));
    await passTo('01 02:00');
    expect(writes).toEqual([2]);
    expect(describeLive()).toEqual(['01 02:00-04:00', '02 02:00-04:00 repeats']);
    expect(getLive(0).annotations).toEqual({ ticket: '17' });
    expect(getLive(1)).toMatchObject({ annotations: DAILY, createdBy: 'me', login: 'ops', comment: 'because' });
    expect(getLive(1).id).toMatch(/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/);
  });

  it('keeps the posted length if its start is in the past', async () => {
    clock.set(at('01 03:00'));
    await post();
    expect(describeLive()).toEqual(['01 03:00-04:00', '02 02:00-04:00 repeats']);
  });

  it.each([
    ['expired', (silence: Silence) => silences.expire(silence.id), []],
    ['extended', (silence: Silence) => post({ ...silence, endsAtMs: at('01 06:00') }), ['01 02:00-06:00']],
    ['replaced', (silence: Silence) => post({ ...silence, startsAtMs: at('01 01:00') }), ['01 02:01-04:00']],
  ])('continues unchanged if an occurrence is %s before it has passed the schedule on', async (_, change, active) => {
    await post();
    clock.set(at('01 02:01'));
    await change(getLive(0));
    await passTo('01 02:02');
    expect(describeLive()).toEqual([...active, '02 02:00-04:00 repeats']);
  });

  it('rejects another schedule for an occurrence that has begun, and names the pending one', async () => {
    await post();
    await passTo('01 02:00');
    const result = await post({ ...getLive(0), annotations: { tocsin_repeat: '0 3 * * *' } });
    expect(result).toEqual({ kind: 'refused', message: expect.stringContaining(getLive(1).id) });
  });

  it.each([
    ['updates', { comment: 'new' }],
    ['replaces', { matcherSets: [[aMatcher('job=other')]] }],
  ])('keeps its schedule if a client without annotations %s it', async (_, changes) => {
    await post();
    await post({ ...getLive(0), ...changes, annotations: {} });
    await passTo('01 05:00');
    expect(listLive()).toMatchObject([{ ...changes, annotations: DAILY, startsAtMs: at('02 02:00') }]);
  });

  it('stops when the pending occurrence is expired', async () => {
    await post();
    await passTo('01 02:00');
    await silences.expire(getLive(1).id);
    await passTo('02 02:00');
    expect(listLive()).toEqual([]);
  });

  it('stays stopped if a client without annotations recreates the expired silence', async () => {
    await post();
    const { id } = getLive(0);
    await silences.expire(id);
    await post({ id, annotations: {}, ...between('01 00:00', '01 09:00') });
    expect(describeLive()).toEqual(['01 00:00-09:00']);
  });

  it('loses no occurrence after the pending one was moved to an earlier time', async () => {
    await post();
    await passTo('01 05:00');
    await post({ ...getLive(0), ...between('01 20:00', '01 22:00') });
    await passTo('01 20:00');
    expect(describeLive()).toEqual(['01 20:00-22:00', '02 02:00-04:00 repeats']);
  });

  it.each([
    ['20 03:00', ['20 02:00-04:00', '21 02:00-04:00 repeats']],
    ['20 04:00', ['21 02:00-04:00 repeats']],
  ])('continues after downtime that outlasts the retention and ends at %s', async (time, expected) => {
    await post();
    clock.set(at(time));
    await anOldSilencesService(clock, store).deleteOld();
    await passTo(time);
    expect(describeLive()).toEqual(expected);
  });

  it('continues beyond the maximum number of silences', async () => {
    open({ maxSilences: 1 });
    clock.set(at('01 03:00'));
    await post();
    await passTo('02 02:00');
    expect(describeLive()).toEqual(['02 02:00-04:00', '03 02:00-04:00 repeats']);
    expect(await post(between('03 02:00', '03 03:00'))).toMatchObject({ kind: 'refused' });
  });

  it('gets the same rows on notifiers that notice its start at different times', async () => {
    const rowsAfter = async (...times: string[]) => {
      open();
      const row = aSilence({ annotations: DAILY, ...between('01 02:00', '01 04:00') });
      await store.write([{ kind: 'store', expectedVersion: 0, row }]);
      for (const time of times) await passTo(time);
      return listLive().map((silence) => [silence.id, SILENCES.encode(silence)]);
    };
    expect(await rowsAfter('01 02:00', '02 02:00', '03 02:00')).toEqual(await rowsAfter('03 03:30'));
  });

  it('is an ordinary silence if it was imported with an invalid schedule', async () => {
    const row = aSilence({ annotations: { tocsin_repeat: 'often' }, ...between('01 02:00', '01 04:00') });
    await store.write([{ kind: 'store', expectedVersion: 0, row }]);
    await passTo('01 02:00');
    expect(describeLive()).toEqual(['01 02:00-04:00']);
  });

  it.each([
    ['tocsin_repeat', { tocsin_repeat: '0 0 30 2 *' }],
    ['tocsin_repeat', { tocsin_repeat: '0 */2 * * *' }],
    ['tocsin_repeat', { tocsin_until: 'resolved' }],
    ['tocsin_repeat_location', { tocsin_repeat_location: 'Berlin' }],
    ['tocsin_repeat_until', { tocsin_repeat_until: '2027-01-01T01:00:00Z' }],
  ])('is rejected with the name %s and an example for %j', async (name, annotations) => {
    const message = expect.stringMatching(`annotation ${name}: .*such as`);
    expect(await post({ annotations: { ...DAILY, ...annotations } })).toEqual({ kind: 'refused', message });
    expect(store.size).toBe(0);
  });
});

describe('access control for a recurring silence', () => {
  const rights = { only: null, silenceLimits: { maxDurationMs: 3_600_000, commentPattern: null, requireOneOf: [] } };
  const series = aSilence({ annotations: DAILY, ...between('01 02:00', '01 04:00') });
  const plain = { ...series, annotations: {} };

  it.each([
    ['a new series', series, null, false],
    ['an edit of a series without annotations', plain, series, false],
    ['a single silence', plain, null, true],
  ])('decides whether %s may exceed the maximum duration in the past', (_, silence, edited, isAllowed) => {
    expect(checkSilencePermission(rights, silence, edited, at('01 03:30')) === null).toBe(isAllowed);
  });

  it('names the schedule in the audit log', () => {
    expect(describeSavedSilence(series, '').summary).toContain('repeating "0 2 * * *" in UTC');
  });
});

describe('planHandoffs', () => {
  it('can be interrupted between two series that begin at the same time', async () => {
    for (const comment of ['a', 'b', 'c']) await post({ comment });
    expect([...planHandoffs(store, at('01 02:00'))]).toHaveLength(2);
  });
});
