import type { Schedules } from '@tocsin/api/receivers';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FakeServer } from '../testing/fake-server';

const answer: Schedules = {
  schedules: [
    {
      name: 'db',
      location: 'Europe/Berlin',
      shifts: [
        { person: 'alice', from: '2026-12-22T02:00:00.000Z', until: '2026-12-28T08:00:00.000Z' },
        { person: null, from: '2026-12-28T08:00:00.000Z', until: '2026-12-28T16:00:00.000Z' },
        { person: 'bob', from: '2026-12-28T16:00:00.000Z', until: null },
      ],
    },
    {
      name: 'web',
      location: 'UTC',
      shifts: [{ person: 'carol', from: '2026-12-22T02:00:00.000Z', until: null }],
    },
  ],
};

describe('tocsin oncall', () => {
  let notifier: FakeServer;
  beforeEach(async () => {
    notifier = await FakeServer.start();
    notifier.responses = { 'GET /api/tocsin/v1/schedules': answer };
  });
  afterEach(() => notifier.stop());

  it('says who is on call now, until when, and who is next', async () => {
    expect(await notifier.tocsin('oncall')).toEqual({
      code: 0,
      out: `SCHEDULE  ON CALL  UNTIL                     THEN
db        alice    Mon 2026-12-28 09:00 CET  (no one)
web       carol    more than four weeks
`,
      err: '',
    });
  });

  it('lists the shifts of a schedule', async () => {
    expect((await notifier.tocsin('oncall', 'db')).out).toBe(
      `FROM                      UNTIL                     ON CALL
now                       Mon 2026-12-28 09:00 CET  alice
Mon 2026-12-28 09:00 CET  Mon 2026-12-28 17:00 CET  (no one)
Mon 2026-12-28 17:00 CET  more than four weeks      bob
`,
    );
    expect(await notifier.tocsin('oncall', 'dbs')).toMatchObject({
      code: 1,
      err: expect.stringContaining("there is no schedule named 'dbs', did you mean"),
    });
  });

  it('prints JSON, and says if there is no schedule', async () => {
    expect(JSON.parse((await notifier.tocsin('oncall', '-o', 'json')).out)).toEqual(answer.schedules);
    notifier.responses = { 'GET /api/tocsin/v1/schedules': { schedules: [] } };
    expect((await notifier.tocsin('oncall')).out).toBe('No schedules.\n');
  });
});
