import type { AuditEntries } from '@tocsin/api/access';
import type { Overrides } from '@tocsin/api/overrides';
import { tocsin } from '@tocsin/cli/testing/fake-server';
import { nullLog } from '@tocsin/common/log/log';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { Started } from '../support/started';
import { NOON_MS } from './support/notifier-run';
import { DB_POLICY, formatPeople, ShiftRun } from './support/shift-run';

const MINUTE_MS = 60_000;
const PATH = '/api/tocsin/v1/overrides';

const SCHEDULES = `
schedules:
  db: { location: Europe/Berlin, rotations: [{ people: [alice, bob], start: 2026-01-05 09:00 }] }
  web: { rotations: [{ people: [bob, dave], start: 2026-01-05 09:00 }] }
`;
const WEEKLY = SCHEDULES + DB_POLICY;

const started = new Started();
afterEach(async () => {
  vi.useRealTimers();
  await started.stopAll();
});

async function listOverrides({ notifier }: ShiftRun): Promise<Overrides['overrides']> {
  return ((await notifier.request('GET', PATH)) as Overrides).overrides;
}

describe('a live override', () => {
  it('pages the new person immediately, and the old one again when it ends', async () => {
    const shifts = await ShiftRun.start(started, WEEKLY);
    await shifts.notifier.fire(['DiskFull']);
    await shifts.notifier.pass(2 * MINUTE_MS);
    await shifts.add({ schedule: 'db', person: 'carol', until: '3m' });
    await shifts.notifier.pass(4 * MINUTE_MS);
    expect(shifts.run.notifications.filter((line) => line.includes('DiskFull'))).toEqual([
      '0s alice firing DiskFull',
      '120s carol firing DiskFull',
      '300s alice firing DiskFull',
    ]);
  });

  it('streams a year of hourly shifts, so that the response cannot delay notifications', async () => {
    const hourly = 'schedules: { db: { rotations: [{ people: [alice, bob], start: 2026-01-05, shift: 1h }] } }\n';
    const { notifier } = await ShiftRun.start(started, hourly + DB_POLICY);
    const body = JSON.stringify({ person: 'carol', insteadOf: 'bob', until: '365d' });
    const headers = { 'content-type': 'application/json' };
    const preview = await fetch(`${notifier.url}${PATH}/preview`, { method: 'POST', headers, body });
    expect(preview.headers.get('transfer-encoding')).toBe('chunked');
    expect(await preview.json()).toMatchObject({ shifts: { length: 365 * 12 }, warnings: [] });
    const listed = await fetch(`${notifier.url}/api/tocsin/v1/schedules?until=2027-01-05T12:00:00Z`);
    expect(listed.headers.get('transfer-encoding')).toBe('chunked');
    expect(await listed.json()).toMatchObject({ schedules: [{ name: 'db', shifts: { length: 365 * 24 } }] });
  });

  it('survives a restart and reloads, and ends when it is expired', async () => {
    const shifts = await ShiftRun.start(started, WEEKLY);
    const { id } = await shifts.add({ schedule: 'db', person: 'carol', from: '2020-01-01T00:00:00Z', until: '1d' });
    await shifts.notifier.halt();
    await shifts.notifier.start();
    await shifts.reload(WEEKLY);
    await shifts.reload(`${WEEKLY}\n# edited`);
    expect(await shifts.listShifts('weeks=1')).toEqual(['01-05T12:00 carol*', '01-06T12:00 alice', '01-12T08:00 bob']);
    await shifts.notifier.pass(MINUTE_MS);
    expect(await shifts.notifier.request('DELETE', `${PATH}/${id}`)).toMatchObject({
      shifts: [{ person: 'alice', insteadOf: 'carol', from: '2026-01-05T12:01:00.000Z' }],
    });
    expect(await shifts.listShifts('weeks=1')).toEqual(['01-05T12:01 alice', '01-12T08:00 bob']);
    expect(await listOverrides(shifts)).toEqual([]);
    expect(await shifts.notifier.request('DELETE', `${PATH}/${id}`)).toEqual({ shifts: [], warnings: [] });
    await expect(shifts.notifier.request('DELETE', `${PATH}/other`)).rejects.toThrow('404');
    const { entries } = (await shifts.notifier.request('GET', '/api/tocsin/v1/audit')) as AuditEntries;
    expect(entries.filter((entry) => entry.id === id).map(({ action }) => action)).toEqual([
      'override.expire',
      'override.create',
    ]);
    expect(entries.findLast((entry) => entry.id === id)?.summary).toMatch(/^as \w+, added an override: carol/);
  });

  it('loses to a later one, even from the same millisecond', async () => {
    const shifts = await ShiftRun.start(started, WEEKLY);
    for (const person of ['carol', 'dave', 'bob', 'carol', 'dave', 'bob']) {
      await shifts.add({ schedule: 'db', person, until: '1h' });
      expect((await shifts.listShifts())[0]).toBe(`01-05T12:00 ${person}*`);
    }
  });

  it('swaps two shifts, or changes nothing if either half is invalid', async () => {
    const shifts = await ShiftRun.start(started, WEEKLY);
    const week = (day: number) => ({ from: `2026-01-${day}T08:00:00Z`, until: '7d' });
    const swap = { schedule: 'db', person: 'alice', insteadOf: 'bob', ...week(12) };
    await expect(shifts.add({ ...swap, inReturn: week(26) })).rejects.toThrow(
      '400 alice is not on call in this period',
    );
    await shifts.notifier.request('POST', `${PATH}/preview`, { ...swap, inReturn: week(19) });
    expect(await listOverrides(shifts)).toEqual([]);
    const { id, inReturnId } = await shifts.add({ ...swap, inReturn: week(19) });
    expect((await listOverrides(shifts)).map((one) => one.id).sort()).toEqual([id, inReturnId].sort());
    expect(await shifts.listShifts('weeks=2')).toEqual(['01-05T12:00 alice', '01-12T08:00 alice*', '01-19T08:00 bob*']);
  });

  it('has no effect after a reload removes its person, is listed as such, and logs a warning', async () => {
    const warnings: string[] = [];
    const log = { ...nullLog, warn: (message: string) => void warnings.push(message) };
    const shifts = await ShiftRun.start(started, WEEKLY, { log });
    await shifts.add({ schedule: 'db', person: 'carol', until: '1d' });
    await shifts.reload(WEEKLY, formatPeople(shifts.sink.url, ['alice', 'bob', 'dave']));
    expect((await shifts.listShifts())[0]).toBe('01-05T12:00 alice');
    expect(await listOverrides(shifts)).toMatchObject([{ noEffect: 'the on-call file has no person "carol"' }]);
    expect(warnings).toContain('Override has no effect');
  });

  it('is rejected with the reason if it is invalid', async () => {
    const shifts = await ShiftRun.start(started, WEEKLY);
    const valid = { schedule: 'db', person: 'carol', until: '1h', by: 'carol' };
    const errorsByChange: [object, string][] = [
      [{ person: 'karol' }, 'unknown person "karol", did you mean "carol"?'],
      [{ insteadOf: 'zacharias' }, 'unknown person "zacharias"; the on-call file has alice, bob, carol, dave'],
      [{ schedule: 'webs' }, 'unknown schedule "webs", did you mean "web"?'],
      [{ schedule: undefined }, 'expected a schedule, a person to replace (insteadOf), or both'],
      [{ from: '2026-01-07T00:00:00Z', until: '2026-01-06T00:00:00Z' }, 'the override must end after it starts'],
      [{ until: '2026-01-05T11:00:00Z' }, 'the override ends in the past'],
      [{ until: '2027-01-08T00:00:00Z' }, 'the override ends more than a year from now'],
      [{ until: 'soon' }, 'until: expected a time'],
      [{ by: '' }, 'by: expected who adds the override'],
      [{ insteadOf: 'dave' }, 'dave is not on call in this period'],
      [{ person: 'alice' }, 'alice is already on call in this period'],
    ];
    for (const [change, error] of errorsByChange) {
      await expect(shifts.add({ ...valid, ...change })).rejects.toThrow(`400 ${error}`);
    }
    expect(await listOverrides(shifts)).toEqual([]);
  });
});

describe('tocsin override', () => {
  async function start(sections: string) {
    const shifts = await ShiftRun.start(started, sections);
    vi.useFakeTimers({ toFake: ['Date'], now: NOON_MS });
    return (...args: string[]) => tocsin(...args, `--notifier.url=${shifts.notifier.url}`);
  }

  it('takes over until the shift ends, warns about a missing backup, and expires the override', async () => {
    const policy = '{ db: { steps: [{ notify: [schedule: db] }, { after: 10m, notify: [person: carol] }] } }';
    const run = await start(`${SCHEDULES}escalation_policies: ${policy}`);
    expect(await run('override', 'add', 'db', '--person=carol', '--by=bob', '--note=flu')).toEqual({
      code: 0,
      out: 'db  Mon 2026-01-05 13:00 CET to Mon 2026-01-12 09:00 CET   carol instead of alice\n',
      err: 'warning: carol is then in steps 1 and 2 of db\n',
    });
    expect((await run('oncall', 'db')).out).toContain('carol (override)');
    const { out } = await run('override', 'query');
    const [, id = '', row] = /\n(\S+) +(.*)/.exec(out) ?? [];
    expect(row).toBe('db        carol    Mon 2026-01-05 13:00 CET  Mon 2026-01-12 09:00 CET  bob  flu');
    expect((await run('override', 'expire', id)).out).toContain('alice instead of carol');
    expect((await run('override')).out).toBe('No overrides.\n');
  });

  it("reads times in the schedule's time zone, and replaces a person in all schedules", async () => {
    const run = await start(WEEKLY);
    const weekend = await run('override', 'add', 'db', '--person=carol', '--from=2026-01-09 18:00', '--until=50h');
    expect(weekend.out).toBe('db  Fri 2026-01-09 18:00 CET to Sun 2026-01-11 20:00 CET   carol instead of alice\n');
    const unquoted = await run('override', 'add', 'db', '--person=carol', '--from=2026-01-09', '18:00');
    expect(unquoted).toMatchObject({ code: 1, err: expect.stringContaining('unexpected 18:00') });
    const period = ['--from=2026-01-10T00:00:00Z', '--until=2026-01-14T00:00:00Z'];
    const { out } = await run('override', 'add', '--person=carol', '--instead-of=bob', ...period, '-o', 'json');
    expect(JSON.parse(out)).toMatchObject({
      shifts: [
        { schedule: 'db', from: '2026-01-12T08:00:00.000Z', until: '2026-01-14T00:00:00.000Z' },
        { schedule: 'web', from: '2026-01-10T00:00:00.000Z', until: '2026-01-12T09:00:00.000Z' },
      ],
    });
  });
});
