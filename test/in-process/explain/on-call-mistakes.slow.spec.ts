import type { FiringGroups } from '@tocsin/api/acknowledgements';
import { tocsin } from '@tocsin/cli/testing/fake-server';
import { useTimeZone } from '@tocsin/cli/testing/time-zone';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { ClockedNotifier } from '../support/clocked-notifier';
import { NOON_MS, NotifierRun } from '../support/notifier-run';
import { formatPeople } from '../support/shift-run';
import { acknowledges } from './on-call';
import { addsOverride, ON_CALL_MISTAKES, type OnCallMistake, ORDINARY } from './on-call-mistakes';
import { explain, fires, LABELS, passes } from './situation';

const started = new Started();
afterEach(() => started.stopAll());

const NAME = { alertname: 'DiskFull', instance: 'db1' };

async function play(
  situation: Omit<OnCallMistake, 'what' | 'summary'>,
  isLoaded = true,
  files?: TempDirectory,
): Promise<NotifierRun> {
  const { routes = '', labels = { severity: 'critical' }, before = [], after = [passes('1m')] } = situation;
  const { schedules = `db: { rotations: [{ people: [alice] }] }` } = situation;
  const { policies = 'db: { steps: [{ notify: [schedule: db] }, { after: 10m, notify: [person: carol] }] }' } =
    situation;
  const directory = files ?? (await started.add(new TempDirectory()));
  const configFile = directory.file('alertmanager.yml');
  const writeFiles = (url: string): string => {
    // Nothing listens on Erin's port.
    const people = `${formatPeople(url)}  erin: { contacts: [{ webhook: 'http://127.0.0.1:1/' }] }\n`;
    directory.write('oncall.yml', `${people}schedules: { ${schedules} }\nescalation_policies: { ${policies} }`);
    directory.write(
      'alertmanager.yml',
      `
route: { receiver: ${situation.receiver ?? 'db'}, group_by: [alertname], routes: [${routes}] }
receivers:
  - { name: db, webhook_configs: [{ url: '${url}' }] }
  - { name: chat, webhook_configs: [{ url: '${url}' }] }
  - { name: vendor, pagerduty_configs: [{ url: '${url}', routing_key: key }] }
time_intervals:
  - { name: weekend, time_intervals: [{ weekdays: [saturday, sunday], location: UTC }] }
  - { name: workdays, time_intervals: [{ weekdays: ['monday:friday'], location: UTC }] }
`,
    );
    return '';
  };
  const options = { configFile, onCallFile: isLoaded ? directory.file('oncall.yml') : null };
  const run = await NotifierRun.start(started, writeFiles, options);
  for (const step of [...before, fires({ ...LABELS, ...labels }), ...after]) await step(run);
  return run;
}

async function summarize(run: NotifierRun, at: string | null = null): Promise<string> {
  return (await explain(run, NAME, at)).summary.sentence;
}

async function expectSummary(situation: OnCallMistake): Promise<void> {
  const { summary, notes } = await explain(await play(situation), NAME);
  expect(summary.sentence).toBe(situation.summary);
  expect(summary.sentence.split('. ')[0]!.split(' ').length).toBeLessThanOrEqual(26);
  if (situation.note !== undefined) expect(notes.map(({ sentence }) => sentence)).toContain(situation.note);
}

describe('the command line', () => {
  useTimeZone('UTC');

  const print = async ({ notifier }: NotifierRun, ...argv: string[]) =>
    (await tocsin(...argv, `--notifier.url=${notifier.url}`)).out;

  it('prints the cause, and then what has happened and what comes next', async () => {
    const run = await play({});
    const text = await print(run, 'explain', 'DiskFull');
    const [cause, story, details] = text.split('\n\n');
    expect(cause).toMatch(/^DiskFull.*: Firing since 12:00, and alice was paged at 12:00:30\.$/);
    // Notifications of the same instant are recorded in any order.
    expect(story!.split('\n').sort()).toEqual([
      '  12:00     Started firing.',
      '  12:00:30  alice was paged. By webhook.',
      '  12:00:30  db notified.',
      '  12:10:30  (upcoming) carol is paged unless someone acknowledges.',
    ]);
    expect(details).not.toMatch(/(alice|carol) by webhook/);
    expect(await print(run, 'explain', 'DiskFull', '--verbose')).toContain('carol by webhook: Will be notified');
    await acknowledges()(run);
    expect(await print(run, 'explain', 'DiskFull')).toMatch(/ {2}alice acknowledged.*\n\n/);
    expect(await print(run, 'explain', 'DiskFull', '--at=2026-01-05T12:00:10Z')).toContain('Started firing.\n\n');
  });

  it.each([
    ['acknowledged by alice', '{ receiver: db }', 'db'],
    ['firing', '{ receiver: db, continue: true }, { receiver: chat }', 'chat'],
    [
      'acknowledged by alice',
      '{ receiver: db, continue: true }, { receiver: chat, mute_time_intervals: [workdays] }',
      'db',
    ],
    ['muted', '{ receiver: chat, mute_time_intervals: [workdays] }', 'none'],
  ])('lists an alert as %s with the routes %s, if acknowledged for %s', async (state, routes, receiver) => {
    const run = await play({ routes });
    const path = '/api/tocsin/v1/groups';
    const { groups } = (await run.notifier.request('GET', `${path}?receiver=${receiver}`)) as FiringGroups;
    for (const { id } of groups) await run.notifier.request('POST', `${path}/${id}/acknowledgement`, { by: 'alice' });
    expect(await print(run, 'alert')).toContain(`critical  DiskFull  db1     ${state}  `);
  });
});

describe('the first sentence about a firing alert', () => {
  it.each(ON_CALL_MISTAKES)('names the cause: $what', expectSummary);

  it.each(ORDINARY)('says who is paged, and finds no fault: $what', expectSummary);

  it('names an on-call file that lies beside the configuration, but is not loaded', async () => {
    expect(await summarize(await play({}, false))).toMatch(
      /^Firing since 12:00, but no one is paged, because Tocsin was started without --oncall.file, so \S+oncall.yml is not loaded\.$/,
    );
  });

  it.each([
    { receiver: 'db', expected: /^Firing since 12:00, and alice was paged .*\. \S+ was edited .* not reloaded/ },
    { receiver: 'chat', expected: /^\S+ was edited .* not reloaded.*\. Firing since 12:00, but no one is paged/ },
  ])("leads with a file that wasn't reloaded only if no one is paged: $receiver", async ({ receiver, expected }) => {
    const directory = await started.add(new TempDirectory());
    const run = await play({ receiver }, true, directory);
    directory.write('oncall.yml', '# edited');
    expect(await summarize(run)).toMatch(expected);
  });

  it("doesn't mistake a rule file for an on-call file", async () => {
    const notifier = new ClockedNotifier(new FakeClock(NOON_MS));
    notifier.write('oncall-rules.yml', 'groups: []');
    const config = (url: string) =>
      `{ route: { receiver: a }, receivers: [{ name: a, webhook_configs: [{ url: '${url}' }] }] }`;
    const run = await NotifierRun.start(started, config, {}, notifier);
    await fires()(run);
    expect(await summarize(run)).toBe('Firing since 12:00.');
  });

  it('says who had been notified by an earlier time, and why', async () => {
    const before = [addsOverride({ until: '5m' })];
    const run = await play({ before, after: [passes('2m'), acknowledges(), passes('20m')] });
    expect(await summarize(run, '2026-01-05T12:01:00Z')).toBe(
      'Firing since 12:00, and dave was notified instead of alice, because of an override that bob made.',
    );
  });
});
