import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { Pipeline } from '../support/pipeline';
import { formatNotifications, simulated } from '../support/simulated';
import { NotifierRun } from '../support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

const DAY_MS = 86_400_000;
const HOUR_MS = 3_600_000;

/** `extra`: a route that matches no alert, to change the configuration. */
const config = (url: string, extra = '') => `
route:
  receiver: team
  group_by: [alertname]
  group_wait: 20s
  group_interval: 50s
  repeat_interval: 8m
  routes: [${extra}]
receivers:
  - { name: team, webhook_configs: [{ url: "${url}" }] }
`;

describe('group timers', () => {
  it('are not affected by a reload every four seconds (AM#627, AM#2492, AM#2417, AM#2320, AM#3473)', async () => {
    const repeating = (url: string, extra = '') =>
      config(url, extra).replace('repeat_interval: 8m', 'repeat_interval: 3m');
    const play = async (everyTime: (run: NotifierRun, second: number) => Promise<void>): Promise<string[]> => {
      const run = await NotifierRun.start(started, repeating);
      for (let second = 0; second < 480; second += 4) {
        if (second === 4) await run.notifier.fire(['a']);
        if (second === 100) await run.notifier.fire(['b']);
        if (second === 280) await run.notifier.resolve(['b']);
        await everyTime(run, second);
        await run.notifier.pass(4_000);
      }
      return run.notifications;
    };
    const expected = await play(async () => {});
    expect(expected.slice(0, 2)).toEqual(['24s firing a', '120s firing b']);
    expect(expected.filter((line) => line.endsWith('firing a'))).toHaveLength(3);
    const reloaded = await play(async ({ notifier, sink }, second) => {
      const extra = second % 8 === 0 ? '{ matchers: [x="y"], group_wait: 1s }' : '';
      expect(await notifier.reload(repeating(sink.url, extra))).toMatchObject({ ok: true });
    });
    expect(reloaded).toEqual(expected);
  });

  it('are not affected by a restart within group_wait (AM#2492)', async () => {
    const run = await NotifierRun.start(started, config);
    await run.notifier.fire(['a']);
    await run.notifier.pass(15_000);
    await run.notifier.halt();
    run.notifier.clock.set(run.notifier.clock.nowMs() + 2_000);
    await run.notifier.start();
    await run.notifier.pass(60_000);
    expect(run.notifications).toEqual(['20s firing a']);
  });
});

describe('a notification whose receiver needs ten seconds', () => {
  it('is sent once if the notifier stops meanwhile', async () => {
    const run = await NotifierRun.start(started, config);
    const { notifier, sink } = run;
    await notifier.fire(['a']);
    const answered = new Promise<void>((answer) => notifier.clock.setTimer(30_000, answer));
    await sink.behave({ kind: 'accept', after: answered });
    await notifier.pass(20_000);
    expect(run.attempts).toEqual(['20s firing a']);
    await notifier.halt();
    await notifier.start();
    await notifier.pass(60_000);
    expect(run.attempts).toEqual(['20s firing a']);
  });
});

describe('a request that hangs during a reload', () => {
  const slowConfig = (url: string, otherUrl = url) => `
route: { receiver: team, group_wait: 0s, group_interval: 1h }
receivers:
  - { name: team, webhook_configs: [{ url: "${url}" }] }
  - { name: other, webhook_configs: [{ url: "${otherUrl}" }] }
`;

  it.each([
    [
      'is repeated at the new URL of its webhook',
      (url: string) => slowConfig(`${url}new`),
      ['firing a', 'new firing a'],
    ],
    ['continues if only another webhook has changed', (url: string) => slowConfig(url, `${url}new`), ['firing a']],
  ])('%s', async (_, edit, expected) => {
    const run = await NotifierRun.start(started, slowConfig);
    const { notifier, sink } = run;
    const response = Promise.withResolvers<void>();
    await sink.behave({ kind: 'accept', after: response.promise });
    await notifier.fire(['a']);
    await notifier.pass(5_000);
    await expect.poll(() => sink.arrivals).toHaveLength(1);
    await sink.behave({ kind: 'accept' });
    await notifier.reload(edit(sink.url));
    response.resolve();
    await notifier.pass(10_000);
    expect(run.gists).toEqual(expected);
  });
});

describe('repeat_interval', () => {
  it('of 30 days leads to one repeated notification in 40 days (AM#1806, AM#2890, AM#2934, AM#2961, G#72308, SigNoz#10043)', async () => {
    const groupIntervalMs = 6 * HOUR_MS;
    const pipeline = Pipeline.inMemory({ repeatIntervalMs: 30 * DAY_MS, groupIntervalMs });
    const beganMs = pipeline.clock.nowMs();
    const notifiedOnDay: number[] = [];
    pipeline.respond = async () => {
      notifiedOnDay.push(Math.floor((pipeline.clock.nowMs() - beganMs) / DAY_MS));
      return { kind: 'delivered' };
    };
    for (let day = 0; day < 40; day++) {
      // The alert is sent again every day, and the notifier restarts every week.
      await pipeline.fireFor(2 * DAY_MS, 'a');
      await pipeline.workFor(DAY_MS, HOUR_MS);
      if (day % 7 === 0) await pipeline.restart();
    }
    expect(pipeline.received).toEqual(['firing a', 'firing a']);
    expect(notifiedOnDay).toEqual([0, 30]);
  });

  it('of 30 days is kept if the notifier is stopped for 20 days (AM#1806)', async () => {
    const pipeline = Pipeline.inMemory({ repeatIntervalMs: 30 * DAY_MS, groupIntervalMs: HOUR_MS });
    await pipeline.fireFor(50 * DAY_MS, 'a');
    await pipeline.workFor(DAY_MS, HOUR_MS);
    // The notifier is stopped for longer than any retention, and the alert still fires.
    pipeline.clock.set(pipeline.clock.nowMs() + 20 * DAY_MS);
    await pipeline.restart();
    await pipeline.workFor(5 * DAY_MS, HOUR_MS);
    expect(pipeline.received).toEqual(['firing a']);
  });
});

const twin = (index: number) =>
  `{ matchers: [severity="critical", team="a"], receiver: team, continue: true, group_by: [alertname], repeat_interval: ${index}h }`;

describe('routes with the same matchers', () => {
  it('notify independently of each other (AM#3564, AM#3808, AM#3817, AM#4727)', async () => {
    const simulation = await simulated(config('http://127.0.0.1:1/', `${twin(1)}, ${twin(2)}`), {
      duration: '5h',
      alerts: [{ labels: { alertname: 'x', severity: 'critical', team: 'a' } }],
    });
    // The first route repeats every hour, the second every two hours.
    expect(formatNotifications(simulation).filter((line) => line.startsWith('20s '))).toHaveLength(2);
    expect(simulation.notifications.length).toBe(2 + 4 + 2);
  });
});

describe('groups', () => {
  it('stay the same if sibling routes change their order (AM#4727)', async () => {
    const parent = (child: string) =>
      `{ matchers: [team="a"], continue: true, routes: [{ matchers: [x="${child}"], group_by: [alertname] }] }`;
    const [one, two] = [parent('1'), parent('2')];
    const other = '{ matchers: [team="b"], group_wait: 1s, continue: true }';
    const orders = [
      [one, two, other],
      [other, two, one],
      [two, other, one],
    ];
    const inOrder = (url: string, at: number) => config(url, orders[at]?.join(', '));
    const run = await NotifierRun.start(started, (url) => inOrder(url, 0));
    await run.notifier.fire(['x'], { team: 'a', x: '1' });
    await run.notifier.fire(['y'], { team: 'a', x: '2' });
    await run.notifier.pass(30_000);
    // Each alert matches the child of one parent route, and the other parent route.
    expect([...run.gists].sort()).toEqual(['firing x', 'firing x', 'firing y', 'firing y']);
    for (const at of [1, 2, 0]) {
      await run.notifier.reload(inOrder(run.sink.url, at));
      await run.notifier.pass(120_000);
    }
    expect(run.notifications).toHaveLength(4);
  });

  it('stay the same if matchers and group_by change their order (AM#881)', async () => {
    const route = (matchers: string, by: string) => `{ matchers: [${matchers}], group_by: [${by}] }`;
    const run = await NotifierRun.start(started, (url) =>
      config(url, route('team="a", severity=~"c.*"', 'x, alertname')),
    );
    await run.notifier.fire(['a'], { team: 'a', severity: 'critical', x: '1' });
    await run.notifier.pass(30_000);
    const keys = () => run.sink.accepted.map(({ body }) => body.groupKey);
    expect(keys()).toHaveLength(1);
    await run.notifier.reload(config(run.sink.url, route('severity=~"c.*", team="a"', 'alertname, x')));
    await run.notifier.pass(120_000);
    expect(keys()).toHaveLength(1);
    await run.notifier.resolve(['a'], { team: 'a', severity: 'critical', x: '1' });
    await run.notifier.pass(60_000);
    expect(run.notifications.map((line) => line.replace(/^\S+ /, ''))).toEqual(['firing a', 'resolved a']);
    expect(new Set(keys()).size).toBe(1);
  });
});
