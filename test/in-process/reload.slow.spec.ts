import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { EvaluatorRun } from './explain/evaluator-run';
import { InProcessNotifier } from './support/in-process-notifier';
import { MovableClock } from './support/movable-clock';
import { NotifierRun } from './support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

const config = (url: string, routes = '') => `
route:
  receiver: team
  group_by: [alertname]
  group_wait: 3s
  group_interval: 3s
  repeat_interval: 24h
  routes: [${routes}]
receivers:
  - name: team
    webhook_configs: [{ url: "${url}" }]
  - name: other
    webhook_configs: [{ url: "${url}other" }]
`;

describe('changed configuration', () => {
  it('keeps the timers of groups whose route is unchanged', async () => {
    const run = await NotifierRun.start(started, config);
    const { notifier, sink } = run;
    await notifier.fire(['a']);
    for (let turn = 0; turn < 5; turn++) {
      await notifier.pass(500);
      await notifier.reload(config(sink.url, turn % 2 === 0 ? '{ matchers: ["team=x"], receiver: other }' : ''));
    }
    await notifier.pass(10_000);
    expect(run.notifications).toEqual(['3s firing a']);
  });

  it.each([
    ['inhibition rule', '', 'inhibit_rules: [{ source_matchers: [alertname=source], target_matchers: [alertname=a] }]'],
    ['mute', '{ matchers: [alertname=a], mute_time_intervals: [always] }', ''],
  ])('notifies of an alert after group_wait if its %s was removed', async (_, route, rules) => {
    const muted = (url: string, route: string, rules: string): string =>
      `${config(url, route).replace('group_interval: 3s', 'group_interval: 1h')}${rules}
time_intervals: [{ name: always, time_intervals: [{ times: [{ start_time: '00:00', end_time: '24:00' }] }] }]
`;
    const run = await NotifierRun.start(started, (url) => muted(url, route, rules));
    const { notifier, sink } = run;
    await notifier.fire(['source', 'a']);
    await notifier.pass(10_000);
    expect(run.notifications).toEqual(['3s firing source']);
    await notifier.reload(muted(sink.url, route.replace('mute_time_intervals: [always]', 'continue: false'), ''));
    await notifier.pass(10_000);
    expect(run.notifications).toEqual(['3s firing source', '13s firing a']);
  });

  it.each(['reload', 'restart'])(
    'sends nothing to a receiver that no route uses any more, after a %s',
    async (change) => {
      const route = '{ matchers: ["team=x"], receiver: other, group_wait: 0s }';
      const run = await NotifierRun.start(started, (url) => config(url, route));
      const { notifier, sink } = run;
      await notifier.fire(['a'], { team: 'x' });
      await notifier.fire(['b']);
      await notifier.pass(3_000);
      expect(run.gists).toEqual(['other firing a', 'firing b']);
      if (change === 'reload') {
        await notifier.reload(config(sink.url));
      } else {
        await notifier.halt();
        await notifier.start(config(sink.url));
      }
      await notifier.pass(10_000);
      expect(run.gists.slice(2).sort()).toEqual(['firing a']);
    },
  );

  it.each([
    ['is loaded', '', { ok: true }],
    ['is rejected', 'foo: 1\n', { ok: false }],
  ])('does not delay requests while a large one %s', async (_, more, expected) => {
    const notifier = await started.add(InProcessNotifier.start(config('http://127.0.0.1:1/'), new MovableClock()));
    const list = (line: (at: number) => string) => Array.from({ length: 3_000 }, (_, at) => line(at)).join('');
    notifier.writeConfig(
      `route:\n  receiver: r0\n  routes:\n${list((at) => `  - { receiver: r${at}, matchers: [ team=t${at} ] }\n`)}` +
        `receivers:\n${list((at) => `- { name: r${at}, webhook_configs: [ { url: "http://127.0.0.1:1/" } ] }\n`)}${more}`,
    );
    let isReloading = true;
    const reloaded = notifier.reload().finally(() => (isReloading = false));
    let answers = 0;
    for (; isReloading; answers++) expect((await fetch(`${notifier.url}/-/healthy`)).status).toBe(200);
    expect(await reloaded).toMatchObject(expected);
    // Without pauses there are one or two.
    expect(answers).toBeGreaterThan(5);
  });

  it('is rejected if it is invalid, and the previous one stays in use', async () => {
    const run = await NotifierRun.start(started, config);
    const { notifier } = run;
    expect(await notifier.reload('route: { receiver: nobody }\nfoo: 1\n')).toMatchObject({ ok: false });
    await notifier.fire(['a']);
    await notifier.pass(3_000);
    await notifier.resolve(['a']);
    await notifier.pass(3_000);
    expect(run.notifications).toEqual(['3s firing a', '6s resolved a']);
  });
});

describe('a rule group whose interval becomes longer', () => {
  it('keeps its alerts firing', async () => {
    const rules = (interval: string): string =>
      `groups: [{ name: disks, interval: ${interval}, rules: [{ alert: DiskFull, expr: disk_free < 0.1 }] }]`;
    const directory = await started.add(new TempDirectory());
    const run = await EvaluatorRun.start(started, config, directory.write('rules.yml', rules('1m')));
    const { notifier } = run.notifier;
    run.metrics = 'disk is full';
    await notifier.pass(150_000);
    directory.write('rules.yml', rules('30m'));
    await run.reload();
    await notifier.pass(2 * 3_600_000);
    expect(run.notifier.gists).toEqual(['firing DiskFull']);
  });
});
