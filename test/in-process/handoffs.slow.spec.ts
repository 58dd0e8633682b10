import type { FiringGroups } from '@tocsin/api/acknowledgements';
import type { Receivers } from '@tocsin/api/receivers';
import type { TimelinePage } from '@tocsin/api/timeline';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { waitFor } from '../support/wait-for';
import { DB_POLICY, formatPeople, SHIFT_CONFIG, ShiftRun } from './support/shift-run';

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;

/** A weekly rotation whose first handoff is five minutes after the start of the run. */
const rotate = (people: string): string => `
schedules:
  db: { location: Europe/Berlin, rotations: [{ people: [${people}], start: 2025-12-29 13:05 }] }
${DB_POLICY}`;

const started = new Started();
afterEach(() => started.stopAll());

describe('the handoff message', () => {
  it('tells the next person in the rotation what is still firing, quietly and once', async () => {
    const shifts = await ShiftRun.start(started, rotate('alice, bob'));
    const { notifier, sink } = shifts;
    await notifier.fire(['DiskFull'], { instance: 'db1' });
    await notifier.pass(MINUTE_MS);
    const { groups } = (await notifier.request('GET', '/api/tocsin/v1/groups')) as FiringGroups;
    const acknowledgement = { by: 'alice', note: 'part arrives at noon' };
    await notifier.request('POST', `/api/tocsin/v1/groups/${groups[0]?.id}/acknowledgement`, acknowledgement);
    await notifier.pass(4 * MINUTE_MS);
    await shifts.waitForMessages(1);
    expect(sink.accepted.at(-1)?.body).toMatchObject({
      status: 'resolved',
      loudness: 'quiet',
      groupLabels: { alertname: 'TocsinHandoff' },
    });
    await shifts.reload(rotate('alice, bob'));
    await notifier.halt();
    await notifier.start();
    await notifier.pass(MINUTE_MS);
    await shifts.add({ schedule: 'db', person: 'carol', until: '1h' });
    const alert = 'Still firing: DiskFull db1, acknowledged by alice at 13:01: "part arrives at noon"';
    expect(await shifts.waitForMessages(2)).toEqual([
      `bob: You are on call for db until Mon 12 Jan 13:05 CET, after Alice.\n${alert}`,
      `carol: You are on call for db until Mon 5 Jan 14:06 CET, after Bob.\n${alert}`,
    ]);
  });

  it('follows a reload, unless the person has turned it off', async () => {
    const shifts = await ShiftRun.start(started, rotate('alice'));
    const people = formatPeople(shifts.sink.url).replace('bob: {', 'bob: { handoff_message: false,');
    await shifts.reload(rotate('bob'), people);
    await shifts.notifier.pass(1_000);
    await shifts.reload(rotate('carol'), people);
    expect(await shifts.waitForMessages(1)).toEqual([
      'carol: You are on call for db, after Bob.\nNo alerts are firing.',
    ]);
  });

  it('tells people about future shifts only if someone else gave them', async () => {
    const shifts = await ShiftRun.start(started, rotate('alice'));
    await shifts.add({ schedule: 'db', person: 'bob', from: '2026-01-07T08:00:00Z', until: '1d' });
    await shifts.add({
      schedule: 'db',
      person: 'carol',
      from: '2026-01-09T08:00:00Z',
      until: '1d',
      by: 'alice',
      note: 'ski',
    });
    expect(await shifts.waitForMessages(1)).toEqual([
      'carol: Alice gave you a shift: "ski"\ndb: Fri 9 Jan 09:00 to Sat 10 Jan 09:00 CET, instead of alice',
    ]);
  });

  it("doesn't use up the rate limit that a page needs", async () => {
    const shifts = await ShiftRun.start(started, rotate('alice'));
    await shifts.notifier.reload(`global: { delivery: { rate_limit: { per_second: 0.001 } } }${SHIFT_CONFIG}`);
    await shifts.add({ schedule: 'db', person: 'carol', until: '1h' });
    await waitFor('the recorded message', async () =>
      JSON.stringify(await shifts.notifier.request('GET', '/api/tocsin/v1/timeline')).includes('handoff message to'),
    );
    await shifts.notifier.fire(['DiskFull']);
    await shifts.notifier.pass(1_000);
    expect(shifts.sink.accepted.at(-1)).toMatchObject({ path: '/carol', body: { loudness: 'call' } });
  });

  it('shows a failing contact in the timeline and the status of the receiver, and is retried', async () => {
    const shifts = await ShiftRun.start(started, rotate('alice'));
    const { notifier, sink } = shifts;
    await sink.behave({ kind: 'status', status: 503 });
    await shifts.reload(rotate('bob'));
    await waitFor('the failure', async () => {
      const { receivers } = (await notifier.request('GET', '/api/tocsin/v1/receivers')) as Receivers;
      return receivers.find(({ name }) => name === 'bob')?.integrations[0]?.lastAttempt?.outcome === 'failed';
    });
    await sink.behave({ kind: 'accept' });
    await notifier.pass(10_000);
    expect(await shifts.waitForMessages(1)).toHaveLength(1);
    const { events } = (await notifier.request('GET', '/api/tocsin/v1/timeline?receiver=bob')) as TimelinePage;
    expect(events.at(-1)?.message).toMatch(/^notification to bob by webhook failed \(handoff message\): .*503/);
  });

  it('leaves a contact that rejects it marked as failing after a restart', async () => {
    const shifts = await ShiftRun.start(started, rotate('alice'));
    const { notifier, sink } = shifts;
    await sink.behave({ kind: 'status', status: 404 });
    await shifts.reload(rotate('bob'));
    await waitFor('the failure', async () =>
      JSON.stringify(await notifier.request('GET', '/api/tocsin/v1/receivers')).includes('404'),
    );
    await notifier.halt();
    await notifier.start();
    expect(await notifier.request('GET', '/api/tocsin/v1/timeline/notifications')).toMatchObject({
      integrations: [{ integration: 'bob/webhook/0', last: { outcome: 'failed' } }],
    });
  });
});

describe('past shifts', () => {
  it('stay as they were when the rotation is edited, and include overrides', async () => {
    const shifts = await ShiftRun.start(started, rotate('alice, bob'));
    await shifts.notifier.pass(6 * MINUTE_MS);
    await shifts.add({ schedule: 'db', person: 'dave', until: '2m' });
    await shifts.notifier.pass(3 * MINUTE_MS);
    await shifts.reload(rotate('carol'));
    await shifts.notifier.pass(MINUTE_MS);
    const past = ['01-05T12:00 alice', '01-05T12:05 bob', '01-05T12:06 dave*', '01-05T12:08 bob', '01-05T12:09 carol'];
    expect(await shifts.listShifts('from=2025-11-01')).toEqual(past);
    expect(await shifts.listShifts('from=2026-01-05 13:07&until=2026-01-05T12:09:00Z')).toEqual([
      '01-05T12:07 dave*',
      '01-05T12:08 bob',
    ]);
  });

  it('include the handoffs during downtime, of which only the last is announced', async () => {
    const shifts = await ShiftRun.start(started, rotate('alice, bob, carol'));
    const { notifier } = shifts;
    await notifier.pass(MINUTE_MS);
    await notifier.halt();
    await notifier.pass(8 * DAY_MS);
    await notifier.start();
    const past = ['01-05T12:00 alice', '01-05T12:05 bob', '01-12T12:05 carol'];
    expect(await shifts.waitForMessages(1)).toEqual([expect.stringMatching(/^carol: .*after Bob/)]);
    expect(await shifts.listShifts('from=2026-01-01&until=2026-01-13')).toEqual(past);
  });

  it('are not rewritten by a restart with another file', async () => {
    const shifts = await ShiftRun.start(started, rotate('alice'));
    await shifts.notifier.pass(2 * MINUTE_MS);
    await shifts.notifier.halt();
    shifts.write(rotate('bob'));
    await shifts.notifier.start();
    await shifts.waitForMessages(1);
    expect(await shifts.listShifts('from=2026-01-01')).toEqual(['01-05T12:00 alice', '01-05T12:02 bob']);
  });
});

describe('GET /api/tocsin/v1/calendar.ics', () => {
  it("keeps each shift's UID as time passes, and responds with 404 for an unknown name", async () => {
    const { notifier } = await ShiftRun.start(started, rotate('alice, bob'));
    const get = (query: string) => fetch(`${notifier.url}/api/tocsin/v1/calendar.ics?${query}`);
    const read = async (query: string) => (await (await get(query)).text()).replace(/DTSTAMP.*\r\n/g, '');
    const before = await read('person=bob');
    expect(before.match(/SUMMARY:.*/g)).toEqual(Array(7).fill('SUMMARY:bob is on call for db'));
    expect(before).toContain('DTSTART:20260105T120500Z\r\nDTEND:20260112T120500Z');
    await notifier.pass(6 * MINUTE_MS);
    expect((await read('person=bob')).match(/UID:.*/g)).toEqual(before.match(/UID:.*/g));
    expect(await read('schedule=db')).toContain('DTSTART:20260105T120000Z\r\nDTEND:20260105T120500Z');
    expect((await get('schedule=db')).headers.get('content-type')).toBe('text/calendar; charset=utf-8');
    for (const query of ['person=bobby', 'schedule=dbs']) expect((await get(query)).status).toBe(404);
  });
});
