import type { Silence } from '@tocsin/api/silences';
import { describe, expect, it } from 'vitest';
import { keepOnePerSeries } from './occurrences';
import { planSeries, toPostableSeries } from './plan-series';
import { DEFAULT_REPEAT, describeSchedule, getLengthMs, parseRepeat, type Repeat, toCron } from './repeat';
import { createSilenceFormFromUrl, type Draft, draftFromSilence, toLinkParams } from './silence-draft';

const HOUR_MS = 3_600_000;
/** A Tuesday, in the middle of an occurrence. */
const NOW_MS = Date.parse('2027-01-05T03:00:00Z');

/** A series on Tuesdays whose next occurrence has been skipped. */
const HEAD: Silence = {
  id: '11111111-1111-4111-8111-111111111111',
  status: { state: 'pending' },
  matchers: [{ name: 'job', value: 'backup', isRegex: false, isEqual: true }],
  startsAt: '2027-01-19T02:00:00.000Z',
  endsAt: '2027-01-19T04:00:00.000Z',
  updatedAt: '2027-01-01T00:00:00.000Z',
  createdBy: 'alice',
  comment: 'patches',
  annotations: { tocsin_repeat: '0 2 * * 2', tocsin_source: 'db/patch' },
};

describe('a schedule in the form', () => {
  it.each([
    ['30 23 * * *', 'daily', 'every day 23:30'],
    ['0 2 * * mon-fri', 'weekdays', 'every weekday 02:00'],
    ['0 2 * * tue', 'weekly', 'every Tuesday 02:00'],
    ['0 2 * * mon,wed,sun', 'weekly', 'every Mon, Wed, Sun 02:00'],
    ['0 2 * * tue#2', 'monthly', 'every month on the second Tuesday 02:00'],
    ['0 4 * * 0L', 'monthly', 'every month on the last Sunday 04:00'],
    ['0 4 15 * *', 'monthly', 'every month on day 15, 04:00'],
    ['0 4 L * *', 'monthly', 'every month on the last day 04:00'],
    ['0 */6 * * *', 'cron', 'cron 0 */6 * * *'],
    ['0 2 1 * tue', 'cron', 'cron 0 2 1 * tue'],
    ['0 2 1 1 *', 'cron', 'cron 0 2 1 1 *'],
  ])('reads "%s" as %s, describes it, and writes it back', (cron, kind, text) => {
    const annotations = { tocsin_repeat: cron, tocsin_repeat_location: 'Europe/Berlin' };
    const repeat = parseRepeat(annotations, 2 * HOUR_MS);
    expect([repeat.kind, toCron(repeat), getLengthMs(repeat)]).toEqual([kind, cron, 2 * HOUR_MS]);
    expect(describeSchedule(annotations)).toBe(`${text} Europe/Berlin`);
  });

  it('keeps a length that two times of day cannot express', () => {
    expect(getLengthMs(parseRepeat({ tocsin_repeat: '0 0 * * sat' }, 48 * HOUR_MS))).toBe(48 * HOUR_MS);
  });

  it('is part of the link to the form', () => {
    const draft = draftFromSilence(HEAD, true, 'bob');
    const linked = createSilenceFormFromUrl(toLinkParams(draft), 'bob');
    expect(linked.repeat).toMatchObject({ kind: 'weekly', weekdays: [2], from: '02:00', to: '04:00' });
  });
});

describe('planSeries', () => {
  function save(draft: Draft, changes: Partial<Repeat>) {
    const series = planSeries({ ...DEFAULT_REPEAT, ...draft.repeat, ...changes }, draft, NOW_MS);
    return series.ok ? toPostableSeries(draft, series) : series.error;
  }

  it('begins a copy with the occurrence that is under way, and without the mark of its file', () => {
    const saved = save(draftFromSilence(HEAD, true, 'bob'), {});
    expect(saved).toMatchObject({ startsAt: '2027-01-05T02:00:00.000Z', endsAt: '2027-01-05T04:00:00.000Z' });
    expect(saved).toHaveProperty('annotations', { tocsin_repeat: '0 2 * * tue', tocsin_repeat_location: 'UTC' });
  });

  it.each<[Partial<Repeat>, object]>([
    [{ to: '05:00' }, { startsAt: HEAD.startsAt, endsAt: '2027-01-19T05:00:00.000Z', annotations: HEAD.annotations }],
    [{ from: '02:30' }, { startsAt: '2027-01-12T02:30:00.000Z', annotations: { tocsin_repeat: '30 2 * * tue' } }],
  ])('keeps a skip unless the start changes: %j', (changes, expected) => {
    expect(save(draftFromSilence(HEAD, false, 'bob'), changes)).toMatchObject(expected);
  });

  it.each<[Partial<Repeat>, string]>([
    [{ weekdays: [] }, 'Select at least one day.'],
    [{ to: '02:00' }, 'Enter two different times.'],
    [{ untilMs: 0 }, 'No occurrence begins before the last date.'],
    [{ kind: 'cron', cron: 'often' }, 'Expected five fields of cron'],
    [{ kind: 'cron', cron: '0 * * * *' }, 'A silence of 2h would never pause'],
  ])('rejects %j', (changes, error) => {
    expect(save(draftFromSilence(HEAD, true, 'bob'), changes)).toContain(error);
  });
});

describe('keepOnePerSeries', () => {
  it('leaves out the pending occurrence of a series that is active', () => {
    const active = { ...HEAD, id: '11111111-1111-4111-8111-000000000000' };
    const other = { ...HEAD, id: '22222222-1111-4111-8111-111111111111' };
    expect(keepOnePerSeries([HEAD, other], [active])).toEqual([other]);
  });
});
