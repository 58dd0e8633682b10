import { readFileSync } from 'node:fs';
import type { ExplanationSentence } from '@tocsin/api/explanation';
import type { TimelinePage } from '@tocsin/api/timeline';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { NotifierRun } from '../support/notifier-run';
import { TWILIO } from '../support/paging-run';
import { EvaluatorRun } from './evaluator-run';
import { NOTIFICATIONS } from './notifications';
import { acknowledges, ON_CALL, onCallConfig } from './on-call';
import { play, RULE_CHANGES, RULES } from './rules';
import { arrivesEnded, configOf, explain, fires, isSilenced, LABELS, passes, resolves } from './situation';

const started = new Started();
afterEach(() => started.stopAll());

/** Raw errors stand below the sentence. */
const shown = ({ sentence, errors = [] }: ExplanationSentence): string =>
  [sentence, ...errors.map((error) => `\`${error}\``)].join('<br>');

describe('the explanation for "Why was I (not) notified?"', () => {
  it.each(NOTIFICATIONS)('$what', async ({ config = {}, steps, at, state, answer }) => {
    const run = await NotifierRun.start(started, configOf(config));
    for (const step of steps) await step(run);
    const { answers } = await explain(run, LABELS, at);
    expect(answers.map((one) => ({ state: one.state, sentence: shown(one) }))).toEqual([{ state, sentence: answer }]);
  });

  it('stays the same if the end of the alert is repeated after the alert was deleted', async () => {
    const run = await NotifierRun.start(started, configOf({}));
    for (const step of [fires(), passes('1m'), resolves, passes('1h'), arrivesEnded, passes('1m')]) await step(run);
    const { answers } = await explain(run);
    expect(answers.map(({ sentence }) => sentence)).toEqual(['Resolved notification sent at 12:05:30.']);
  });
});

describe('the explanation for "Who is paged, and when?"', () => {
  it.each(ON_CALL)('$what', async ({ steps, alice, bob }) => {
    const run = await NotifierRun.start(started, onCallConfig);
    for (const step of steps) await step(run);
    const { answers } = await explain(run);
    expect(answers.map(({ integration, sentence }) => [integration, sentence])).toEqual([
      ['alice/webhook/0', alice],
      ['bob/webhook/0', bob],
    ]);
  });
});

describe('the explanation after the end of a shift', () => {
  const config = (url: string): string => `${onCallConfig(url).replace(/steps:[^]*$/, '')}
    steps: [{ notify: [schedule: db] }]
schedules: { db: { rotations: [{ people: [alice, bob], start: 2026-01-05 11:00, shift: 2h }] } }
`;

  it.each([
    ['', 'Not notified: no one is on call in schedule db.'],
    [
      ', receiver: bob',
      'No one is on call in schedule db. Notified at 12:00:30. Not acknowledged yet, and the escalation policy has no more steps: bob was paged at 12:00:30. The next page is due at 12:10:30.',
    ],
  ])('says that no one is on call%s', async (others, answer) => {
    const withGap = (url: string) =>
      config(url).replace('2026-01-05', '2027-01-05').replace('schedule: db', `$&${others}`);
    const run = await NotifierRun.start(started, withGap);
    for (const step of [fires(), passes('1m')]) await step(run);
    expect((await explain(run)).answers.map(shown)).toEqual([answer]);
  });

  it('says who is on call now', async () => {
    const run = await NotifierRun.start(started, config);
    for (const step of [fires(), passes('62m'), fires({ alertname: 'DiskSlow' })]) await step(run);
    const sentences = async (labels = LABELS, at?: string) =>
      (await explain(run, labels, at)).answers.map(({ integration, sentence }) => [integration, sentence]);
    const [bob, alice] = ['bob/webhook/0', 'alice/webhook/0'];
    expect(await sentences()).toEqual([
      [
        bob,
        'Notified at 13:00. Not acknowledged yet, and the escalation policy has no more steps: bob was paged at 13:00. The next page is due at 17:00.',
      ],
      [alice, 'Notified at 12:00:30. The next update comes when it resolves: alice is not on call now.'],
    ]);
    expect(await sentences({ alertname: 'DiskSlow', instance: '' })).toEqual([
      [bob, 'Will be notified at 13:05:30, in 3m30s (group_interval 5m).'],
      [alice, 'Not notified: alice is not on call now.'],
    ]);
  });

  it('has the time of the reminder as soon as the last step has run', async () => {
    const run = await NotifierRun.start(started, config);
    for (const step of [fires(), passes('1m')]) await step(run);
    expect((await explain(run)).groups).toMatchObject([{ nextReminder: '2026-01-05T16:00:30.000Z' }]);
  });

  it('promises no update to a phone, which never gets one', async () => {
    const twilio = await started.add(HttpPeer.start((_, response) => response.end('{}')));
    const global = `global: ${JSON.stringify({ ...TWILIO, twilio_api_url: twilio.origin() })}`;
    const phone = "{ name: alice, twilio_configs: [{ to: '+12025550123' }] }";
    const withEarlyHandoff = (url: string) => config(url).replace('11:00', '10:02');
    const withPhone = (url: string) => withEarlyHandoff(url).replace(/\{ name: alice.*/, phone) + global;
    const run = await NotifierRun.start(started, withPhone);
    for (const step of [fires(), passes('3m')]) await step(run);
    const { answers } = await explain(run);
    expect(answers.at(-1)?.sentence).toBe('Notified at 12:00:30. No more calls: alice is not on call now.');
  });
});

describe('the explanation for a new alert', () => {
  it('names the end of the acknowledgement of another one, if it is sent then', async () => {
    const run = await NotifierRun.start(started, configOf({ webhook: 'send_acknowledgements: true' }));
    const steps = [fires({ alertname: 'DiskSlow' }), passes('1m'), acknowledges('2m'), passes('1m'), fires()];
    for (const step of steps) await step(run);
    const { answers } = await explain(run);
    expect(answers.map(({ sentence }) => sentence)).toEqual([
      'Will be notified at 12:03, in 1m (the acknowledgement of another alert times out then).',
    ]);
    await passes('1m')(run);
    expect(run.notifications.at(-1)).toBe('180s firing DiskFull, DiskSlow');
  });
});

describe('the explanation for "Who is paged, and when?" while the alert is pending', () => {
  it('says who is notified only if no one acknowledges', async () => {
    const run = await EvaluatorRun.start(started, onCallConfig);
    await play(run, { metrics: [['disk is full', 3]] });
    const { answers } = await explain(run.notifier);
    expect(answers.map(({ sentence }) => sentence)).toEqual([
      'Not notified: pending until 12:05:42. Then the first notification follows (group_wait 30s).',
      'Not notified: pending until 12:05:42. Then a notification follows if no one acknowledges (after 10m).',
    ]);
  });
});

describe('the explanation for "Is it firing?"', () => {
  it.each(RULES)('$what', async (situation) => {
    const run = await EvaluatorRun.start(started);
    await play(run, situation);
    const { firing, answers } = await explain(run.notifier);
    expect([firing, ...answers].map(shown)).toEqual([situation.firing, situation.notified]);
  });

  it("adds the datasource's latest warnings", async () => {
    const run = await EvaluatorRun.start(started);
    run.warnings = ['a store is down'];
    await play(run, { metrics: [['disk is not full', 1]] });
    const { notes } = await explain(run.notifier);
    expect(notes.map(shown)).toEqual(['Its rule got a warning from the datasource: a store is down']);
  });
});

describe('the explanation for "Is it firing?" after a change of its rule', () => {
  const rules = readFileSync('test/in-process/explain/rules.yml', 'utf8');

  it.each(RULE_CHANGES)('$what', async ({ edit: [before, after], after: [returned, minutes], firing }) => {
    const directory = await started.add(new TempDirectory());
    const run = await EvaluatorRun.start(started, {}, directory.write('rules.yml', rules));
    await play(run, { metrics: [['disk is full', 10]] });
    directory.write('rules.yml', rules.replace(before, after));
    await run.reload();
    await play(run, { metrics: [[returned, minutes]] });
    const { sentence } = (await explain(run.notifier)).firing;
    // The path of the file decides in which second of a minute the rule is evaluated.
    expect(sentence.replace(/(\d\d:\d\d):\d\d/g, '$1')).toBe(firing);
  });
});

describe('an alert whose data is missing', () => {
  /** As an evaluator sends it. It has been firing since noon. */
  async function send({ notifier }: NotifierRun, forMs: number, noData?: string, value?: string) {
    const slotMs = notifier.clock.nowMs();
    const alert = {
      labels: LABELS,
      annotations: noData === undefined ? {} : { tocsin_no_data: noData },
      startsAtMs: Date.parse('2026-01-05T12:00Z'),
      endsAtMs: slotMs + forMs,
      generatorURL: '',
      ...(value !== undefined && { resolution: { because: 'no-result', value } as const }),
    };
    await notifier.receive({ v: 1, ruleGroupId: 'g', slotMs, alerts: [alert] });
    await notifier.pass(60_000);
  }
  const sentences = async (run: NotifierRun) => {
    const { firing, answers } = await explain(run);
    return [firing.sentence, answers[0]?.sentence];
  };
  const timeline = async ({ notifier }: NotifierRun, kind = 'received') => {
    const { events } = (await notifier.request('GET', `/api/tocsin/v1/timeline?kind=${kind}`)) as TimelinePage;
    return events.map(({ message }) => message).reverse();
  };

  it('has no data, and resolves with its value when the data is back', async () => {
    const run = await NotifierRun.start(started, configOf({}));
    await send(run, 240_000);
    await send(run, 240_000, 'target db1 is down');
    expect((await sentences(run))[0]).toBe('Firing since 12:00, but it has no data: target db1 is down.');
    await send(run, 240_000);
    await send(run, 0, undefined, '71, threshold 80');
    expect((await sentences(run))[0]).toBe('Resolved at 12:03: 71, threshold 80.');
    expect(await timeline(run)).toEqual([
      'firing: DiskFull',
      'no data: DiskFull (target db1 is down)',
      'has data again: DiskFull',
      'resolved: DiskFull (71, threshold 80)',
    ]);
  });

  it.each([
    ['no data for one hour: nobody knows whether this goes on', 'No data for one hour'],
    ['target db1 is down', 'No data (target db1 is down)'],
  ])('is not described as resolved if it ends with "%s"', async (noData, start) => {
    const run = await NotifierRun.start(started, configOf({}));
    await send(run, 240_000);
    await send(run, 0, noData);
    const text = `${start}: the problem may still be there`;
    expect(await sentences(run)).toEqual([
      `Timed out at 12:01. ${text}.`,
      expect.stringMatching(/^"No data" notification will be sent at 12:05:30/),
    ]);
    expect((await timeline(run)).at(-1)).toBe(`ended: DiskFull. ${text}`);
    await passes('5m')(run);
    expect((await timeline(run, 'delivered')).at(-1)).toMatch(/: 1 timed out with no data$/);
  });
});

describe('the alert that is meant', () => {
  const meant = async (run: NotifierRun, labels: Record<string, string>) => {
    const { labels: found, matching, firing } = await explain(run, labels);
    return { found, matching, firing: firing.sentence };
  };
  const db2 = { alertname: 'DiskFull', instance: 'db2', team: 'db' };

  it('is the only one that has at least the given labels, firing, pending or resolved', async () => {
    const run = await EvaluatorRun.start(started);
    run.metrics = 'disk is full';
    await run.notifier.notifier.pass(120_000);
    const pending =
      'Not firing yet: pending since 12:00:42, fires at 12:05:42 if its expression still returns it (for 5m).';
    expect(await meant(run.notifier, { alertname: 'DiskFull' })).toEqual({
      found: LABELS,
      matching: [],
      firing: pending,
    });
    await fires(db2)(run.notifier);
    expect(await meant(run.notifier, { instance: 'db2' })).toMatchObject({ found: db2, firing: 'Firing since 12:02.' });
    await run.notifier.notifier.resolve(['DiskFull'], { instance: 'db2', team: 'db' });
    expect(await meant(run.notifier, { instance: 'db2' })).toMatchObject({
      found: db2,
      firing: 'Resolved at 12:02: its sender resolved it.',
    });
  });

  it('has to be chosen if several have at least these labels, and none exactly these', async () => {
    const run = await EvaluatorRun.start(started);
    run.metrics = 'disk is full';
    await run.notifier.notifier.pass(120_000);
    await fires(db2)(run.notifier);
    expect(await meant(run.notifier, { alertname: 'DiskFull' })).toMatchObject({
      found: { alertname: 'DiskFull' },
      matching: [
        { labels: db2, state: 'firing' },
        { labels: LABELS, state: 'pending' },
      ],
    });
    expect(await meant(run.notifier, LABELS)).toMatchObject({ found: LABELS, matching: [] });
    await fires({ alertname: 'DiskFull' })(run.notifier);
    expect(await meant(run.notifier, { alertname: 'DiskFull' })).toMatchObject({ matching: [] });
  });

  it('is the one that fires, even if a resolved test alert has only that name', async () => {
    const { notifier } = await EvaluatorRun.start(started);
    const name = { alertname: 'Outage' };
    await fires(name)(notifier);
    await notifier.notifier.resolve(['Outage'], {});
    expect((await meant(notifier, name)).firing).toMatch(/^Resolved at/);
    await fires({ ...name, instance: 'db1' })(notifier);
    expect((await meant(notifier, name)).firing).toMatch(/^Firing since/);
  });

  it('does not change where the API routes the given labels, which scripts rely on', async () => {
    const { notifier } = await EvaluatorRun.start(started);
    for (const alertname of ['A', 'B']) await fires({ alertname, team: 'web' })(notifier);
    const { matching, groups, answers } = await explain(notifier, { team: 'web' });
    expect([matching.length, groups.length, answers.length]).toEqual([2, 1, 1]);
  });

  it('has to be chosen from fewer alerts if their labels are huge', async () => {
    const run = await EvaluatorRun.start(started);
    for (const n of '12345') await fires({ alertname: 'Huge', n, text: 'a'.repeat(400_000) })(run.notifier);
    const { matching, firing } = await meant(run.notifier, { alertname: 'Huge' });
    expect([matching.length, firing]).toEqual([3, '5 alerts have at least these labels.']);
  });

  it('has the labels that its rule sets, also for its route', async () => {
    const run = await EvaluatorRun.start(started, {
      route: 'routes: [{ receiver: nobody, matchers: [team="storage"] }]',
    });
    const labels = { alertname: 'QueueFull', queue: 'mail' };
    const explained = await explain(run.notifier, labels);
    expect(explained.labels).toEqual({ ...labels, team: 'storage', severity: 'critical' });
    expect(explained.answers.map(({ receiver }) => receiver)).toEqual(['nobody']);
    const exact = await run.notifier.notifier.request('POST', '/api/tocsin/v1/explain', { labels, exact: true });
    expect(exact).toMatchObject({ labels, answers: [{ receiver: 'team' }] });
  });

  it('has the external labels of the evaluator while it is pending, also for silences', async () => {
    const directory = await started.add(new TempDirectory());
    const relabelling = 'alerting: { alert_relabel_configs: [{ action: labeldrop, regex: replica }] }';
    const config = directory.write(
      'prometheus.yml',
      `global: { external_labels: { cluster: eu1, replica: a } }\n${relabelling}`,
    );
    const run = await EvaluatorRun.start(started, {}, undefined, config);
    await isSilenced(7_200_000, {}, { name: 'cluster', value: 'eu1' })(run.notifier);
    const sent = { ...LABELS, cluster: 'eu1' };
    const ifItFired = await explain(run.notifier, { alertname: 'DiskFull' });
    expect(ifItFired.answers[0]?.sentence).toContain('no notification would be sent: silenced until 14:00');
    run.metrics = 'disk is full';
    await run.notifier.notifier.pass(120_000);
    for (const typed of [{ alertname: 'DiskFull' }, { alertname: 'DiskFull', cluster: 'eu1' }, sent]) {
      const { labels, firing, answers } = await explain(run.notifier, typed);
      expect(labels).toEqual(sent);
      expect(firing.sentence).toMatch(/^Not firing yet: pending since /);
      expect(answers[0]?.sentence).toMatch(/^Not notified: pending until .* silenced until 14:00 /);
    }
    await run.notifier.notifier.pass(300_000);
    expect(await explain(run.notifier, { alertname: 'DiskFull' })).toMatchObject({
      labels: sent,
      alert: { status: 'firing' },
    });
  });

  it('is not the alert with further labels if exactly the given ones are meant', async () => {
    const run = await EvaluatorRun.start(started);
    await fires(db2)(run.notifier);
    const body = { labels: { alertname: 'DiskFull', team: 'db' }, exact: true };
    expect(await run.notifier.notifier.request('POST', '/api/tocsin/v1/explain', body)).toMatchObject({
      firing: { sentence: 'Not firing: DiskFull fires with additional labels, for example instance="db2".' },
    });
  });

  it.each([
    [
      'an alert that fires with other labels',
      { alertname: 'DiskFull', instance: 'db99', team: 'db' },
      'Not firing: DiskFull fires with other labels, for example instance="db2".',
    ],
    [
      'an alert that fires without a label',
      { ...db2, disk: 'sda' },
      'Not firing: DiskFull fires with other labels, for example without disk.',
    ],
    [
      'a rule that sets other labels',
      { alertname: 'QueueFull', severity: 'info' },
      'Not firing: the rule QueueFull has other labels, {severity="critical", team="storage"}.',
    ],
    [
      'an unknown name',
      { alertname: 'DiskFul' },
      'Not firing: the evaluator has no rule DiskFul, but it has DiskFull.',
    ],
  ])('is not known, but the explanation names %s', async (_, labels, sentence) => {
    const run = await EvaluatorRun.start(started);
    await fires({ alertname: 'DiskFull', instance: 'db3', team: 'web' })(run.notifier);
    await fires(db2)(run.notifier);
    expect((await meant(run.notifier, labels)).firing).toBe(sentence);
  });
});
