import { readFileSync } from 'node:fs';
import type { Explanation } from '@tocsin/api/explanation';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { NotifierRun } from '../support/notifier-run';
import { EvaluatorRun } from './evaluator-run';
import { configWith, INTENDED, type Mistake, MISTAKES, silences } from './mistakes';
import { acknowledges } from './on-call';
import { explain, fires, LABELS, passes, receiverBehaves, resolves, type Step } from './situation';

const started = new Started();
afterEach(() => started.stopAll());

async function play(mistake: Omit<Mistake, 'what' | 'summary'>): Promise<NotifierRun> {
  const { labels, expression, steps = [] } = mistake;
  const options = expression === undefined ? {} : { evaluator: () => anEvaluatorWith(expression) };
  const run = await NotifierRun.start(started, configWith(mistake), options);
  for (const step of [fires({ ...LABELS, ...labels }), passes('1m'), ...steps]) await step(run);
  return run;
}

/** Returns an evaluator that lists the alert and its rule, but runs no queries. */
function anEvaluatorWith(query: string) {
  const alerts = [{ labels: LABELS, state: 'firing' }];
  const rule = { type: 'alerting', name: 'DiskFull', query, health: 'ok', labels: {}, annotations: {}, alerts };
  const body = JSON.stringify({ status: 'success', data: { groups: [{ interval: 15, rules: [rule] }] } });
  return {
    get: async (path: string) => (path.startsWith('/api/v1/rules') ? { status: 200, body } : { status: 404, body: '' }),
  };
}

const NAME = { alertname: 'DiskFull' };

describe('the summary of an explanation', () => {
  it.each(MISTAKES)('names the cause: $what', async (mistake) => {
    const { summary } = await explain(await play(mistake), NAME);
    expect(summary.sentence).toBe(mistake.summary);
  });

  it.each(INTENDED)('finds no fault with $what', async (intended) => {
    const { summary } = await explain(await play(intended), NAME);
    expect(summary.sentence).toBe('Firing since 12:00.');
  });

  it("ignores the expression in an alert's link, which any sender can make costly to parse", async () => {
    const run = await play({ sections: 'inhibit_rules: [{ source_matchers: [alertname="Down"], equal: [instance] }]' });
    const generatorURL = `http://prometheus/graph?g0.expr=${encodeURIComponent('sum(up) < bool 1')}`;
    const alerts = [LABELS, { alertname: 'Down' }].map((labels) => ({ labels, generatorURL }));
    await run.notifier.request('POST', '/api/v2/alerts', alerts);
    const { summary, notes } = await explain(run);
    expect(summary.sentence).toContain('not inhibited by Down');
    expect(JSON.stringify([summary, notes])).not.toMatch(/bool|sum\(/);
  });

  it('names a missing label only if the alert is lost without it', async () => {
    const hint = 'routed only to team: the alert has no label severity (routes need severity="critical").';
    const routes = '{ receiver: pager, matchers: [severity="critical"] }';
    const run = await play({ routes });
    expect((await explain(run)).notes).toEqual([]);
    await run.notifier.reload(configWith({ routes })(run.sink.url).replace(/name: team, .*/, 'name: team }'));
    expect((await explain(run)).summary.sentence).toBe(`Firing since 12:00, but ${hint}`);
  });

  it('leads with the near miss for an alert that is not firing, and lists further ones as notes', async () => {
    const run = await play({ routes: '{ receiver: pager, matchers: [team="db"] }', steps: [silences(['team=DB'])] });
    const { summary, notes } = await explain(run, { team: 'Db' });
    expect(summary.sentence).toMatch(/^Not routed to pager: .* \(the case differs\)\. Not firing\.$/);
    expect(notes.map(({ sentence }) => sentence)).toEqual([
      expect.stringMatching(/^Not silenced: the silence by jane/),
    ]);
  });

  it('names a file that was edited but not reloaded, and then a reload that failed', async () => {
    const run = await play({});
    const config = configWith({})(run.sink.url);
    const summarize = async () => (await explain(run)).summary.sentence;
    run.notifier.write('alertmanager.yml', config);
    expect(await summarize()).toBe('Firing since 12:00.');
    run.notifier.write('alertmanager.yml', `${config}# edited`);
    expect(await summarize()).toMatch(
      /^\S+alertmanager.yml was edited at .*, but not reloaded, so the configuration from 12:00 is still in effect\. Firing/,
    );
    await run.notifier.reload(`${config}# edited`);
    expect(await summarize()).toBe('Firing since 12:00.');
    // Files have the real time, so a failure must come after that to be the latest news.
    await run.notifier.halt();
    run.notifier.clock.set(Date.now() + 60_000);
    await run.notifier.start();
    await run.notifier.reload(config.replace('receiver: team', 'receiver: teams'));
    expect(await summarize()).toMatch(
      /^The reload at \S+ failed \(\S+alertmanager.yml:2: .*"teams".*\), so the config/,
    );
  });

  it('names the error of a receiver, even if the sender gave only the end of the alert', async () => {
    const run = await NotifierRun.start(started, configWith({}));
    await receiverBehaves({ kind: 'status', status: 404 })(run);
    await run.notifier.request('POST', '/api/v2/alerts', [{ labels: LABELS, endsAt: '2026-01-05T13:00:00Z' }]);
    await passes('1m')(run);
    expect((await explain(run)).summary.sentence).toMatch(/but not delivered to team by webhook: .* 404\.$/);
  });

  it('names a rule file that no pattern matches', async () => {
    const directory = await started.add(new TempDirectory());
    directory.write('queue.yml', 'groups: [{ name: queue, rules: [{ alert: QueueLong, expr: queue_length > 9 }] }]');
    directory.write('disk.yaml', 'groups:\n- name: disk\n  rules:\n  - alert: DiskFull\n  # - alert: Old\n');
    const { notifier } = await EvaluatorRun.start(started, {}, directory.file('*.yml'));
    expect((await explain(notifier, NAME)).summary.sentence).toMatch(
      /^Not firing: its rule is in \S+disk.yaml, which is not among the evaluator's rule files \(\S+\*.yml\)\.$/,
    );
    expect((await explain(notifier, { alertname: 'Old' })).summary.sentence).toContain('has no rule Old');
  });

  it('is in the reference', () => {
    const rows = MISTAKES.map(({ what, summary }) => `| ${what} | ${summary} |`);
    // If it fails, copy the expected rows to the page.
    expect(readFileSync('docs/reference/explanations.md', 'utf8')).toContain(rows.join('\n'));
  });
});

describe('an explanation for an earlier time', () => {
  const lines = ({ summary, answers }: Explanation): string[] => [
    summary.sentence,
    ...answers.map(({ receiver, sentence }) => `${receiver}: ${sentence}`),
  ];
  const explainAt = async (run: NotifierRun, time: string): Promise<string[]> =>
    lines(await explain(run, NAME, `2026-01-05T${time}Z`));

  it('knows nothing of what happened later, even after the alert was deleted', async () => {
    const extendsSilence: Step = async ({ notifier }) => {
      const [silence] = (await notifier.request('GET', '/api/v2/silences')) as object[];
      await notifier.request('POST', '/api/v2/silences', { ...silence, endsAt: '2026-01-05T14:00:00Z' });
    };
    const steps = [passes('9m'), acknowledges(), passes('10m'), silences(['instance=db1']), passes('10m')];
    const run = await play({ steps: [...steps, extendsSilence, passes('2h'), resolves, passes('3h')] });
    expect(await explainAt(run, '11:59:00')).toEqual([
      "Tocsin can't tell whether it was firing: the timeline begins at 12:00.",
      'team: If it had fired then, a notification would have been sent at 11:59:30 (group_wait 30s).',
    ]);
    expect((await explain(run, { alertname: 'Other' }, '2026-01-05T12:05:00Z')).summary.sentence).toBe('Not firing.');
    expect(await explainAt(run, '12:00:10')).toEqual([
      'Firing since 12:00.',
      'team: Not notified yet (group_wait 30s).',
    ]);
    expect(await explainAt(run, '12:05:00')).toEqual(['Firing since 12:00.', 'team: Notified at 12:00:30.']);
    expect((await explainAt(run, '12:15:00'))[1]).toMatch(
      /^team: Notified at 12:00:30, but not again: acknowledged by/,
    );
    expect(await explainAt(run, '12:25:00')).toEqual([
      'Firing since 12:00, but silenced by jane with {instance="db1"}.',
      'team: Notified at 12:00:30, but not again: silenced until 13:20 (55m) by jane: "moving eu1".',
    ]);
    expect(await explainAt(run, '15:00:00')).toEqual([
      expect.stringMatching(/^Resolved at 14:30/),
      'team: Resolved notification sent at 14:30:30.',
    ]);
  });

  it('is inhibited only by the alerts that were firing then', async () => {
    const sections = 'inhibit_rules: [{ source_matchers: [alertname="HostDown"], equal: [instance] }]';
    const hostIsBack: Step = ({ notifier }) => notifier.resolve(['HostDown'], { instance: 'db1' });
    const steps = [fires({ ...LABELS, alertname: 'HostDown' }), passes('10m'), hostIsBack, passes('2h')];
    const run = await play({ sections, steps });
    const summaries = [];
    for (const time of ['12:00:40', '12:05:00', '12:20:00']) summaries.push((await explainAt(run, time))[0]);
    expect(summaries).toEqual([
      'Firing since 12:00.',
      'Firing since 12:00, but inhibited by HostDown: rule #1 compares only instance.',
      'Firing since 12:00.',
    ]);
  });

  it('reports a failure that has been fixed since', async () => {
    const steps = [
      receiverBehaves({ kind: 'status', status: 500 }),
      passes('2m'),
      receiverBehaves({ kind: 'status', status: 200 }),
      passes('10m'),
    ];
    const run = await play({ routes: '{ group_wait: 90s }', steps });
    expect((await explainAt(run, '12:02:00'))[0]).toBe(
      'Firing since 12:00, but not delivered to team by webhook: unexpected status code 500.',
    );
  });

  it('finds no fault with a route that was added later', async () => {
    const run = await play({ labels: { severity: 'Critical' }, steps: [passes('10m')] });
    const routes = '{ receiver: pager, matchers: [severity="critical"] }';
    await run.notifier.reload(configWith({ routes })(run.sink.url));
    expect(await explainAt(run, '12:05:00')).toEqual(['Firing since 12:00.', 'team: Notified at 12:00:30.']);
  });

  it('says first that the alert was not firing, even if no route matches its name alone', async () => {
    const run = await play({ routes: '{ receiver: pager, matchers: [severity="critical"] }' });
    expect((await explain(run, { alertname: 'Other' }, '2026-01-05T12:00:30Z')).summary.sentence).toBe('Not firing.');
  });

  it('names the receiver of that time after the route has changed', async () => {
    const run = await play({ steps: [passes('10m')] });
    await run.notifier.reload(configWith({ routes: '{ receiver: pager }' })(run.sink.url));
    await passes('10m')(run);
    const explanation = await explain(run, NAME, '2026-01-05T12:05:00Z');
    expect(lines(explanation)).toEqual(['Firing since 12:00.', 'team: Notified at 12:00:30.']);
    expect(explanation.notes.at(-1)?.sentence).toMatch(/^The configuration was loaded again at 12:11/);
  });
});
