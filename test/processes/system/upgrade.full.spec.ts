import { globSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { fillHistory, type History, readHistory, waitForBlocks } from '../../saved-state/history';
import { silenceOf } from '../../saved-state/scenario';
import { getAlerts, postAlerts } from '../../support/alertmanager-api';
import { anAlert, toResolved } from '../../support/alerts';
import { webhookConfig } from '../../support/configs';
import { FakeQueryApi } from '../../support/fake-query-api';
import { RunningProcess } from '../../support/process';
import { startRedis } from '../../support/redis';
import { buildRelease, LAST_RELEASE } from '../../support/released-program';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM, startEvaluator, startNotifier, startStandalone, type Tocsin } from '../../support/tocsin';
import { sleep, waitFor } from '../../support/wait-for';
import { gist, WebhookSink } from '../../support/webhook-sink';

/** The built program and the last release, one after the other and together. `test/in-process/saved-state.slow.spec.ts` looks at every
 *  kind of stored state. */

const GROUP_INTERVAL_MS = 1_000;
const BUILD_LIMIT_MS = 900_000;
const release = LAST_RELEASE?.version ?? '(skipped: the Git history has no release from 0.5.0 on)';

/** The defaults of the last release that the changelog says have changed, as `command flag`. The flags must remain. */
const CHANGED_DEFAULTS = [
  / --timeline\.max-entries \(default 200000\)$/,
  /^(?:report|backtest) --timeout \(default 30s\)$/,
];

const RULES = 'groups: [{ name: g, interval: 1s, rules: [{ alert: Down, expr: down }] }]';

const started = new Started();
let sink: WebhookSink;
let config: string;

afterEach(() => started.stopAll());

/** One alert in each group. It has fired for a minute. */
const alertIn = (group: string) => anAlert({ alertname: 'Down', group }, { startsAtMs: Date.now() - 60_000 });

/** Notifications of a group. */
const notified = (group: string) => sink.ofGroup(group).map((arrival) => gist(arrival));

/** Posts an alert to these notifiers and waits until its receiver was notified. */
async function fire(group: string, ...notifiers: readonly Tocsin[]): Promise<void> {
  await Promise.all(notifiers.map(({ url }) => postAlerts(url, [alertIn(group)])));
  await waitFor(`the notification of ${group}`, () => notified(group).length > 0);
}

async function resolve(group: string, ...notifiers: readonly Tocsin[]): Promise<void> {
  const alerts = toResolved([alertIn(group)]);
  await Promise.all(notifiers.map(({ url }) => postAlerts(url, alerts)));
  await waitFor(`the resolved notification of ${group}`, () => notified(group).includes('resolved Down'));
}

async function silence(group: string, { url }: Tocsin): Promise<void> {
  const body = JSON.stringify(silenceOf({ group }, Date.now(), Date.now() + 3_600_000));
  const headers = { 'content-type': 'application/json' };
  expect((await fetch(`${url}/api/v2/silences`, { method: 'POST', headers, body })).status).toBe(200);
}

/** Posts an alert and waits until the notifier suppresses it because of a silence. */
async function expectSilenced(group: string, { url }: Tocsin): Promise<void> {
  await postAlerts(url, [alertIn(group)]);
  await waitFor(`${group} to be silenced`, async () => {
    const [alert] = await getAlerts(url, `?filter=group="${group}"`);
    return alert?.status.state === 'suppressed';
  });
}

/** Also waits for notifications that should not come. */
async function expectNotifiedOnce(firing: readonly string[], resolved: readonly string[]): Promise<void> {
  await sleep(3 * GROUP_INTERVAL_MS);
  const expected = [
    ...firing.map((group) => [group, ['firing Down']] as const),
    ...resolved.map((group) => [group, ['firing Down', 'resolved Down']] as const),
  ];
  expect(Object.fromEntries(sink.groupNames.map((group) => [group, notified(group)]))).toEqual(
    Object.fromEntries(expected),
  );
}

/** Checks that a notifier has each event and audit entry of an earlier history exactly once, and in the same order. */
async function expectHistoryKept({ timeline, audit }: History, { url }: Tocsin): Promise<void> {
  const current = await readHistory(url);
  expect(current.timeline.slice(-timeline.length)).toMatchObject(timeline);
  expect(current.audit.slice(-audit.length)).toMatchObject(audit);
}

/** Runs a command of a program, and returns what it printed. Fails the test unless the command succeeds. */
async function run(program: string, ...args: string[]): Promise<string> {
  const running = await RunningProcess.spawn({ command: program, args, env: { REDIS_URL: '' } });
  const { code } = await running.exited;
  expect(code, running.output).toBe(0);
  return running.output;
}

/** Returns the flags in a program's man page by command, each with its default: `--timeout (default 30s)`. */
async function readFlagsByCommand(program: string): Promise<Map<string, string[]>> {
  const [, ...sections] = (await run(program, '--help-man')).replaceAll('\\-', '-').split('\n.SS tocsin ');
  return new Map(
    sections.map((section) => {
      const [command = ''] = section.split(/\n| [^a-z]/, 1);
      const flags = section.matchAll(/^\\fB(-[^=\\]+).*\n.*?( \(default .*\))?$/gm);
      return [command, Array.from(flags, ([, flag, byDefault = '']) => `${flag}${byDefault}`)];
    }),
  );
}

describe.skipIf(LAST_RELEASE === null)(`with the last release, ${release}`, () => {
  let directory: TempDirectory;
  let released: string;

  beforeAll(() => {
    directory = new TempDirectory();
    released = buildRelease(LAST_RELEASE!, directory);
  }, BUILD_LIMIT_MS);
  afterAll(() => directory.stop());

  async function startSink(): Promise<void> {
    sink = await started.add(WebhookSink.start());
    config = webhookConfig(sink.url, { groupWaitMs: 200, groupIntervalMs: GROUP_INTERVAL_MS });
  }

  it('all commands and flags still exist, with the same defaults', async () => {
    const before = await readFlagsByCommand(released);
    const now = await readFlagsByCommand(PROGRAM);
    expect(before.get('notifier')).toContain('--data.retention (default 120h)');
    for (const [command, flags] of before) {
      if (now.has(command)) {
        const expected = flags.map((flag) => {
          const hasChanged = CHANGED_DEFAULTS.some((pattern) => pattern.test(`${command} ${flag}`));
          return hasChanged ? expect.stringContaining(flag.split(' ', 1)[0]!) : flag;
        });
        expect(now.get(command), command).toEqual(expect.arrayContaining(expected));
      } else {
        // The man page leaves out aliases.
        const help = (await run(PROGRAM, ...command.split(' '), '--help')).replaceAll(/\s+/g, ' ');
        for (const part of flags.flatMap((flag) => flag.split(' ('))) expect(help, command).toContain(part);
      }
    }
  });

  it.each([
    ['check config', 'examples/!(demo)/**/{alertmanager,prometheus,tocsin}.yml'],
    ['check config', 'apps/notifier/**/testdata/good/*.yml'],
    ['check rules', '{examples/**/rules,apps/evaluator/**/testdata/good/*}.yml'],
    ['test rules', 'examples/**/rules_test.yml'],
    ['test routes', 'examples/**/routes_test.yml'],
  ])("`tocsin %s` accepts the release's %s", async (command, pattern) => {
    const files = globSync(directory.file(pattern));
    expect(files).not.toEqual([]);
    await run(PROGRAM, ...command.split(' '), ...files);
  });

  it.each(['a directory', 'Redis'])('its backup is restored to %s', async (target) => {
    await startSink();
    const old = await started.add(startNotifier({ config, program: released, flags: ['--web.enable-admin-api'] }));
    const alerts = [alertIn('firing'), alertIn('resolving')];
    await postAlerts(old.url, alerts);
    await silence('silenced', old);
    await waitFor('both notifications', () => sink.accepted.length === 2);
    // A shutdown waits until the deliveries are recorded, so the backup has them.
    await old.replaceBy(released);
    const { audit } = await readHistory(old.url);
    expect(audit).toMatchObject([{ action: 'silence.create' }]);
    const restored = await started.add(new TempDirectory());
    const backup = restored.file('tocsin.backup');
    await run(released, 'backup', backup, `--notifier.url=${old.url}`);
    await old.kill();

    const redis = target === 'Redis' ? await started.add(startRedis()) : undefined;
    const flags = redis
      ? [`--redis.url=${redis.url}`, `--redis.prefix=${redis.prefix}`]
      : [`--storage.path=${restored.file('data')}`];
    await run(PROGRAM, 'restore', backup, ...flags);
    const current = await started.add(startNotifier({ config, directory: restored, ...(redis && { redis }) }));
    expect(await getAlerts(current.url)).toHaveLength(2);
    expect((await readHistory(current.url)).audit).toContainEqual(audit[0]);
    await postAlerts(current.url, alerts);
    await expectSilenced('silenced', current);
    await resolve('resolving', current);
    await expectNotifiedOnce(['firing'], ['resolving']);
  });

  it(
    'a rolling upgrade with firing alerts, a pending retry, and an escalation loses and repeats nothing',
    { timeout: 600_000 },
    async () => {
      sink = await started.add(WebhookSink.start());
      const pager = await started.add(WebhookSink.start());
      const tickets = await started.add(WebhookSink.start());
      await tickets.behave({ kind: 'status', status: 503, retryAfter: 1 });
      // The policy has enough steps to outlast the test, however long the upgrade takes.
      const steps = Array.from({ length: 120 }, (_, at) => `step${at}`);
      config = `
route:
  receiver: chat
  group_by: [group]
  group_wait: 0s
  group_interval: 1s
  routes:
    - { matchers: [group="retried"], receiver: tickets, group_interval: 1h }
    - { matchers: [group="escalating"], receiver: db }
receivers:
  - { name: chat, webhook_configs: [{ url: "${sink.url}" }] }
  - { name: tickets, webhook_configs: [{ url: "${tickets.url}" }] }
  - { name: db }
${steps.map((name) => `  - { name: ${name}, webhook_configs: [{ url: "${pager.url}${name}" }] }`).join('\n')}
escalation_policies:
  db:
    steps:
${steps.map((name, at) => `      - { after: ${at * 5}s, notify: [receiver: ${name}] }`).join('\n')}
`;
      const redis = await started.add(startRedis());
      const datasource = await started.add(FakeQueryApi.start());
      const firing = new Set(['before', 'retried', 'escalating']);
      datasource.setResults(() => [...firing].map((group) => ({ labels: { group }, value: 1 })));
      const ruleFile = directory.write('upgrade-rules.yml', RULES);
      // Otherwise, a retry would link to whichever processes last had the alert, and another body gets another key.
      const flags = ['--web.external-url=http://tocsin.example.org'];
      const old = { redis, program: released, startLimitMs: 120_000, flags };
      const notifier = { ...old, config };
      const evaluator = { ...old, ruleFile, datasourceUrl: datasource.url };
      const cluster = {
        notifier1: await started.add(startNotifier(notifier)),
        evaluator1: await started.add(startEvaluator(evaluator)),
        notifier2: await started.add(startNotifier(notifier)),
        evaluator2: await started.add(startEvaluator(evaluator)),
      };
      const listSteps = (status: string) =>
        pager.arrivals
          .filter(({ body }) => body.status === status)
          .map(({ path }) => path.slice(1))
          .sort();
      await waitFor('a request to each receiver', () =>
        [sink, pager, tickets].every(({ arrivals }) => arrivals.length > 0),
      );

      // While each process is replaced, one more alert fires. Each mix of versions then runs a step of the escalation.
      for (const [name, member] of Object.entries(cluster)) {
        firing.add(name);
        await member.replaceBy(PROGRAM);
        const pages = pager.arrivals.length;
        await waitFor(`notifications after ${name}`, () => notified(name).length > 0 && pager.arrivals.length > pages);
      }
      await tickets.behave({ kind: 'accept' });
      await waitFor('the retry', () => tickets.accepted.length > 0, { limitMs: 180_000 });
      const groups = ['before', ...Object.keys(cluster)];
      await expectNotifiedOnce(groups, []);

      firing.clear();
      await waitFor('the resolved notifications', () => groups.every((group) => notified(group).length > 1));
      await waitFor(
        'the end of the escalation',
        () => listSteps('resolved').length >= new Set(listSteps('firing')).size,
      );
      await expectNotifiedOnce([], groups);
      expect(listSteps('firing')).toEqual(steps.slice(0, listSteps('firing').length).sort());
      expect(listSteps('resolved')).toEqual(listSteps('firing'));
      expect(tickets.accepted.map((arrival) => gist(arrival))).toEqual(['firing Down']);
      for (const { body } of tickets.arrivals) expect(body).toEqual(tickets.arrivals[0]?.body);
      expect(new Set(tickets.arrivals.map(({ idempotencyKey }) => idempotencyKey)).size).toBe(1);
    },
  );

  it('two notifiers on a Redis are upgraded one after the other, rolled back, and upgraded again', async () => {
    await startSink();
    const redis = await started.add(startRedis());
    const a = await started.add(startNotifier({ config, redis, program: released }));
    const b = await started.add(startNotifier({ config, redis, program: released }));
    await fire('old', a, b);
    await silence('silenced-by-old', b);
    await fillHistory(b.url);
    const history = await readHistory(b.url);

    await a.replaceBy(PROGRAM);
    await waitForBlocks(a.url);
    await fire('new-and-old', a, b);
    await fire('only-old', b);
    await expectSilenced('silenced-by-old', a);
    await silence('silenced-by-new', a);
    await expectSilenced('silenced-by-new', b);
    await resolve('only-old', a);

    await b.replaceBy(PROGRAM);
    await fire('new', a, b);
    await resolve('new-and-old', a, b);
    await expectHistoryKept(history, b);

    await a.replaceBy(released);
    await resolve('new', b);
    await fire('back', a);
    await b.replaceBy(released);
    await resolve('back', b);
    await expectSilenced('silenced-by-new', b);

    await a.replaceBy(PROGRAM);
    await expectHistoryKept(history, a);
    await expectNotifiedOnce(['old'], ['only-old', 'new-and-old', 'new', 'back']);
  });

  it.each(['one process', 'one of two notifiers'])('an escalation continues when %s is upgraded', async (how) => {
    sink = await started.add(WebhookSink.start());
    const escalating = `
route: { receiver: db, group_wait: 0s, group_interval: 1s }
receivers:
  - { name: db }
${['alice', 'bob'].map((name) => `  - { name: ${name}, webhook_configs: [{ url: "${sink.url}${name}" }] }`).join('\n')}
escalation_policies:
  db: { steps: [{ notify: [receiver: alice] }, { after: 20s, notify: [receiver: bob] }] }
`;
    const redis = how === 'one process' ? undefined : await started.add(startRedis());
    const start = () => started.add(startNotifier({ config: escalating, program: released, ...(redis && { redis }) }));
    const [upgraded] = await Promise.all(redis ? [start(), start()] : [start()]);
    const listPages = (name: string) =>
      sink.accepted
        .filter(({ path, body }) => path === `/${name}` && 'loudness' in body && body.loudness === 'call')
        .map((arrival) => gist(arrival, 'group'));
    await postAlerts(upgraded!.url, [alertIn('first')]);
    await waitFor('the first page', () => listPages('alice').length > 0);
    await postAlerts(upgraded!.url, [alertIn('second')]);
    await waitFor('a notification of the second alert', () => sink.accepted.length > 1);

    await upgraded!.replaceBy(PROGRAM);
    await waitFor('the second step', () => listPages('bob').length > 0);
    await waitFor('the page for the second alert', () => listPages('alice').includes('firing first, second'));
    expect(listPages('bob')[0]).toBe('firing first, second');
  });

  it.each(['notifier', 'evaluator'])('the last release of the %s works with this version of the other', async (old) => {
    await startSink();
    const redis = await started.add(startRedis());
    const datasource = await started.add(FakeQueryApi.start());
    datasource.setResults(() => [{ labels: { group: 'rule' }, value: 1 }]);
    const [notifier, evaluator] = old === 'notifier' ? [released, PROGRAM] : [PROGRAM, released];
    await started.add(startNotifier({ config, redis, program: notifier }));
    const evaluating = { rules: RULES, datasourceUrl: datasource.url, redis, program: evaluator };
    await started.add(startEvaluator(evaluating));
    await waitFor('the notification of the rule', () => notified('rule').length > 0);
    datasource.setResults(() => []);
    await waitFor('the resolved notification of the rule', () => notified('rule').length > 1);
    await expectNotifiedOnce([], ['rule']);
  });

  it('one process is upgraded on the same directory, rolled back, and upgraded again', async () => {
    await startSink();
    const tocsin = await started.add(startStandalone({ config, program: released }));
    await fire('old', tocsin);
    await silence('silenced-by-old', tocsin);
    await fillHistory(tocsin.url);
    const history = await readHistory(tocsin.url);

    await tocsin.replaceBy(PROGRAM);
    await waitForBlocks(tocsin.url);
    await expectSilenced('silenced-by-old', tocsin);
    await fire('new', tocsin);
    await silence('silenced-by-new', tocsin);

    await tocsin.replaceBy(released);
    await expectSilenced('silenced-by-old', tocsin);
    await expectSilenced('silenced-by-new', tocsin);
    await resolve('old', tocsin);

    await tocsin.replaceBy(PROGRAM);
    await expectHistoryKept(history, tocsin);
    await expectNotifiedOnce(['new'], ['old']);
  });
});
