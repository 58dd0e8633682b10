import type { FiringGroups } from '@tocsin/api/acknowledgements';
import type { Silence } from '@tocsin/api/silences';
import { AdjustableClock } from '@tocsin/common/testing/adjustable-clock';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { randomRuns } from '@tocsin/common/testing/random-runs';
import { runToCompletion } from '@tocsin/common/time/slices';
import { checkConfig } from '@tocsin/notifier/config/check-config';
import { compileConfig } from '@tocsin/notifier/config/compile-config';
import { slowlyContainsTime, ZONES } from '@tocsin/notifier/suppression/time-intervals/testing/slow-calendar';
import type { TimeInterval } from '@tocsin/notifier/suppression/time-intervals/time-interval';
import fc from 'fast-check';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { ClockedNotifier } from '../support/clocked-notifier';
import { NOON_MS, NotifierRun } from '../support/notifier-run';
import { simulated } from '../support/simulated';

const started = new Started();
afterEach(() => started.stopAll());

const HOUR_MS = 3_600_000;
/** How long each alert fires. */
const LASTS_MS = 6 * HOUR_MS;

const config = (url: string) => `
route: { receiver: team, group_by: [alertname], group_wait: 10s, group_interval: 30s, repeat_interval: 5m }
receivers:
  - { name: team, webhook_configs: [{ url: "${url}" }] }
`;

/** Sends an alert again every minute. After 100 s, the wall clock is set by `setByMs`; the sender's clock is then
 *  `senderMs` ahead. */
async function play(setByMs: number, senderMs: number): Promise<NotifierRun> {
  const clock = new FakeClock(NOON_MS);
  const wall = new AdjustableClock(clock);
  const run = await NotifierRun.start(started, config, {}, new ClockedNotifier(clock, {}, undefined, wall));
  const confirm = (aheadMs: number): Promise<void> => {
    const endsAtMs = clock.nowMs() + aheadMs + 240_000;
    return run.notifier.post([{ labels: { alertname: 'a' }, startsAtMs: NOON_MS, endsAtMs }]);
  };
  await confirm(0);
  await run.notifier.pass(100_000);
  wall.setBy(setByMs);
  for (let minute = 0; minute < 6; minute++) {
    await run.notifier.pass(60_000);
    await confirm(senderMs);
  }
  return run;
}

describe('notifier after a jump in time (VM#10985, AM#2646, AM#3368)', () => {
  it('repeats a notification only once more if the wall clock was set back by an hour', async () => {
    const undisturbed = await play(0, 0);
    const set = await play(-HOUR_MS, 0);
    expect(undisturbed.notifications).toEqual(['10s firing a', '340s firing a']);
    expect(set.notifications).toEqual(['10s firing a', '101s firing a', '431s firing a']);
  });

  it('resolves no alerts if the wall clock was set forward by an hour', async () => {
    const { notifications, gists } = await play(HOUR_MS, HOUR_MS);
    expect(new Set(gists)).toEqual(new Set(['firing a']));
    // The jump ends the repeat interval once; the next one starts from there.
    expect(notifications.length).toBeLessThanOrEqual(3);
  });

  it.each([
    ['five minutes', 300_000, false],
    ['a day', 24 * HOUR_MS, false],
    ['five minutes, with a restart', 300_000, true],
    ['a day, with a restart', 24 * HOUR_MS, true],
  ])('notifies as before after the wall clock was ahead for 3 s by %s', async (_, aheadMs, restart) => {
    const clock = new FakeClock(NOON_MS);
    const wall = new AdjustableClock(clock);
    const run = await NotifierRun.start(started, config, {}, new ClockedNotifier(clock, {}, undefined, wall));
    const { notifier } = run;
    // The clock of the sender is right.
    await notifier.fire(['before']);
    await notifier.pass(60_000);
    wall.setBy(aheadMs);
    await notifier.pass(1_500);
    await notifier.fire(['during']);
    await notifier.pass(1_500);
    wall.setBy(-aheadMs);
    await notifier.pass(1_000);
    if (restart) {
      await notifier.halt();
      await notifier.start();
    }
    const sentBefore = run.gists.length;
    await notifier.fire(['after']);
    await notifier.pass(60_000);
    const sent = run.gists.slice(sentBefore);
    expect(sent).toContain('firing after');
    if (aheadMs < HOUR_MS) expect(run.gists).toContain('firing during');
    await notifier.fire(['before', 'during']);
    await notifier.resolve(['after']);
    await notifier.pass(60_000);
    expect(run.gists).toContain('resolved after');
    // Repetitions are late by at most another repeat interval.
    const repeatedFrom = run.gists.length;
    await notifier.pass(630_000);
    expect(new Set(run.gists.slice(repeatedFrom))).toEqual(new Set(['firing before', 'firing during']));
  });

  it('keeps what users did while the wall clock was ahead by a day', async () => {
    const dayMs = 24 * HOUR_MS;
    const clock = new FakeClock(NOON_MS);
    const wall = new AdjustableClock(clock);
    const { notifier } = await NotifierRun.start(started, config, {}, new ClockedNotifier(clock, {}, undefined, wall));
    const groups = async () => ((await notifier.request('GET', '/api/tocsin/v1/groups')) as FiringGroups).groups;
    await notifier.fire(['a', 'b'], {}, 3 * dayMs);
    const expired = await notifier.silence({ alertname: 'other' }, 3 * dayMs);
    const paths = (await groups()).map(({ id }) => `/api/tocsin/v1/groups/${id}/acknowledgement`);
    await notifier.pass(60_000);
    wall.setBy(dayMs);
    await notifier.pass(2_000);
    for (const path of paths) await notifier.request('POST', path, { by: 'bob', until: '5m' });
    await notifier.request('DELETE', paths[0]!);
    await notifier.request('DELETE', `/api/v2/silence/${expired}`);
    const created = await notifier.silence({ alertname: 'another' }, 2 * dayMs);
    wall.setBy(-dayMs);
    await notifier.pass(2_000);

    const silences = (await notifier.request('GET', '/api/v2/silences')) as Silence[];
    const states = new Map(silences.map(({ id, status }) => [id, status.state]));
    expect([states.get(expired), states.get(created)]).toEqual(['expired', 'active']);
    const people = async () =>
      (await groups()).map(({ acknowledgements = [] }) => acknowledgements.map(({ by }) => by));
    expect((await people()).sort()).toEqual([[], ['bob']]);
    await notifier.pass(300_000);
    expect(await people()).toEqual([[], []]);
  });

  it('leaves the receiver with the current state after random jumps and restarts', async () => {
    const step = fc.record({
      aheadMs: fc.constantFrom(0, 0, 4_000, 300_000, 24 * HOUR_MS, -300_000),
      fires: fc.subarray(['a', 'b', 'c']),
      forMs: fc.constantFrom(1_500, 20_000, 60_000),
      restarts: fc.boolean(),
    });
    const steps = fc.array(step, { minLength: 1, maxLength: 5 });
    await fc.assert(
      fc.asyncProperty(steps, fc.subarray(['a', 'b', 'c']), async (trace, last) => {
        const clock = new FakeClock(NOON_MS);
        const wall = new AdjustableClock(clock);
        const run = await NotifierRun.start(started, config, {}, new ClockedNotifier(clock, {}, undefined, wall));
        const { notifier } = run;
        let aheadMs = 0;
        const known = new Set<string>();
        // Senders repeat their alerts. The first message may be ignored: differences of up to five seconds are not corrected.
        const end = { aheadMs: 0, fires: last, forMs: 10_000, restarts: false };
        for (const next of [...trace, end, end]) {
          wall.setBy(next.aheadMs - aheadMs);
          aheadMs = next.aheadMs;
          await notifier.pass(1_100);
          const resolved = [...known].filter((name) => !next.fires.includes(name));
          if (next.fires.length > 0) await notifier.fire(next.fires);
          if (resolved.length > 0) await notifier.resolve(resolved);
          for (const name of next.fires) known.add(name);
          await notifier.pass(next.forMs);
          if (!next.restarts) continue;
          await notifier.halt();
          await notifier.start();
        }
        // Longer than the longest delay of the queues, and than the wait of groups without a due time.
        await notifier.pass(120_000);
        const state = new Map<string, string>();
        for (const part of run.gists.flatMap((line) => line.split('; '))) {
          const [status = '', ...names] = part.split(/,? /);
          for (const name of names) state.set(name, status);
        }
        const firing = [...state].flatMap(([name, status]) => (status === 'firing' ? [name] : []));
        expect(firing.sort()).toEqual(last);
        await notifier.stop();
      }),
      { numRuns: randomRuns(50) },
    );
  });

  it('resolves no alerts that expired while it was stopped (AM#952, Prom#5277, VM#1665)', async () => {
    const run = await NotifierRun.start(started, config);
    const { notifier } = run;
    await notifier.fire(['a'], {}, 240_000);
    await notifier.pass(20_000);
    await notifier.halt();
    notifier.clock.set(notifier.clock.nowMs() + 2 * HOUR_MS);
    await notifier.start();
    await notifier.pass(120_000);
    expect(new Set(run.gists)).toEqual(new Set(['firing a']));
    // No sender updates the alert, so it resolves after the rest of its lifetime.
    await notifier.pass(180_000);
    expect(run.gists.at(-1)).toBe('resolved a');
  });
});

/** A time interval as the configuration loader compiles it. */
function intervalOf(interval: string): TimeInterval {
  const text = configWithMuting('http://127.0.0.1:1/', interval);
  const checked = runToCompletion(checkConfig(text, 'fallback'));
  if (!checked.ok) throw new Error(checked.findings.map(({ message }) => message).join());
  const [found] = compileConfig(checked.file, text).timeIntervals.get('mute') ?? [];
  if (found === undefined) throw new Error('expected a time interval');
  return found;
}

/** As in `configWithMuting`. */
const GROUP_INTERVAL_MS = 600_000;

/** All alerts are muted in the interval. Each has its own group, flushed every ten minutes. */
const configWithMuting = (url: string, interval: string) => `
route:
  receiver: team
  group_by: [alertname]
  group_wait: 0s
  group_interval: 10m
  repeat_interval: 30d
  routes: [{ matchers: [alertname!=""], mute_time_intervals: [mute] }]
time_intervals:
  - { name: mute, time_intervals: [${interval}] }
receivers:
  - { name: team, webhook_configs: [{ url: "${url}" }] }
`;

/** Compares the time of each alert's first notification with a slow, simple calendar. Returns how many were delayed. */
async function compare(interval: string, startMs: number, everyMs: number, count: number): Promise<number> {
  const slow = intervalOf(interval);
  const startTimes = Array.from({ length: count }, (_, index) => startMs + index * everyMs);
  const { notifications } = await simulated(
    configWithMuting('http://127.0.0.1:1/', interval),
    {
      duration: `${Math.round((count * everyMs + LASTS_MS) / 1_000)}s`,
      alerts: startTimes.map((atMs, index) => ({
        labels: { alertname: `a${index}` },
        at: new Date(atMs).toISOString(),
        endsAt: new Date(atMs + LASTS_MS).toISOString(),
      })),
    },
    startMs,
  );
  let delayed = 0;
  for (const [index, atMs] of startTimes.entries()) {
    const expectedMs = firstFlushOutside(slow, atMs);
    const first = notifications.find(({ alerts: [alert] }) => alert?.labels['alertname'] === `a${index}`);
    const expected = expectedMs < atMs + LASTS_MS ? new Date(expectedMs).toISOString() : null;
    expect([atMs, first ? new Date(first.atMs).toISOString() : null]).toEqual([atMs, expected]);
    if (expectedMs > atMs) delayed++;
  }
  return delayed;
}

/** When an alert that fires from `atMs` on is notified: two minutes after the end of the interval, or with a regular flush that
 *  comes earlier or at most ten seconds later. */
function firstFlushOutside(slow: Parameters<typeof slowlyContainsTime>[0], atMs: number): number {
  let regularMs = atMs;
  while (slowlyContainsTime(slow, regularMs) && regularMs < atMs + LASTS_MS) regularMs += GROUP_INTERVAL_MS;
  if (regularMs === atMs) return atMs;
  // Intervals end at full minutes.
  let endMs = Math.ceil((regularMs - GROUP_INTERVAL_MS) / 60_000) * 60_000;
  while (slowlyContainsTime(slow, endMs)) {
    endMs += 60_000;
    if (endMs > regularMs) return regularMs;
  }
  const earlyMs = endMs + 2 * 60_000;
  return regularMs - earlyMs <= 10_000 ? regularMs : earlyMs;
}

describe('muting by time intervals (AM#5447)', () => {
  const days: Readonly<Record<string, readonly [string, string]>> = {
    'Europe/Berlin': ['2026-03-29', '2026-10-25'],
    'America/New_York': ['2026-03-08', '2026-11-01'],
    'America/St_Johns': ['2026-03-08', '2026-11-01'],
    'Australia/Sydney': ['2026-10-04', '2026-04-05'],
    'Australia/Lord_Howe': ['2026-10-04', '2026-04-05'],
  };
  it.each(ZONES.flatMap((zone) => (days[zone] ?? []).map((day) => [zone, day] as const)))(
    'follows local time when clocks change: %s, %s',
    async (zone, day) => {
      const interval = `{ times: [{ start_time: "01:30", end_time: "03:15" }], location: ${zone} }`;
      // Starts the day before in UTC, so that the night is included in every time zone.
      const startMs = Date.parse(`${day}T00:00:00Z`) - 12 * HOUR_MS;
      expect(await compare(interval, startMs, 17 * 60_000, 100)).toBeGreaterThan(1);
    },
  );

  it.each([
    ['last day of February in a leap year', "{ days_of_month: ['-1'] }", '2028-02-27T12:00:00Z'],
    [
      'last day of February in another year',
      "{ days_of_month: ['-1'], location: Australia/Sydney }",
      '2027-02-26T12:00:00Z',
    ],
    [
      'last three days of a month, with a clock change',
      "{ days_of_month: ['-3:-1'], location: Europe/Berlin }",
      '2026-03-28T12:00:00Z',
    ],
    ['29 February', "{ days_of_month: ['29'], months: ['2'] }", '2028-02-28T12:00:00Z'],
    [
      'counted from the end of February',
      "{ days_of_month: ['-29:-28'], months: ['february'] }",
      '2028-01-31T12:00:00Z',
    ],
  ])('finds the days of the month: %s', async (_, interval, start) => {
    expect(await compare(interval, Date.parse(start), 47 * 60_000, 75)).toBeGreaterThan(3);
  });
});
