import type { FiringGroups } from '@tocsin/api/acknowledgements';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '@tocsin/common/time/units';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { explain } from './explain/situation';
import type { ClockedNotifier } from './support/clocked-notifier';
import { FakePagerduty } from './support/fake-pagerduty';
import { NOON_MS, NotifierRun } from './support/notifier-run';
import { PagingRun } from './support/paging-run';

const started = new Started();
afterEach(() => started.stopAll());

/** Sends alerts as Prometheus does: with a link, and four minutes to live. */
async function send(notifier: ClockedNotifier, names: readonly string[], fields: object = {}): Promise<void> {
  const times = { startsAt: new Date(NOON_MS), endsAt: new Date(notifier.clock.nowMs() + 4 * MINUTE_MS) };
  const common = { ...times, generatorURL: 'http://prometheus/graph', ...fields };
  await notifier.request(
    'POST',
    '/api/v2/alerts',
    names.map((alertname) => ({ labels: { alertname }, ...common })),
  );
}

async function restartAfter(notifier: ClockedNotifier, downtimeMs: number): Promise<void> {
  await notifier.halt();
  notifier.clock.set(notifier.clock.nowMs() + downtimeMs);
  await notifier.start();
}

/**
 * Starts a notifier with one group, in which `names` are escalating and `silenced` is silenced, and restarts it after
 * `downtimeMs`. `pass` moves the time, and returns the new notifications.
 */
async function startAfterDowntime(
  downtimeMs: number,
  fields: object = {},
  { names = ['old'], acknowledged = '', after = '30m' } = {},
) {
  const directory = await started.add(new TempDirectory());
  const pagerduty = await started.add(FakePagerduty.start());
  const writeFiles = (url: string): string => {
    const people = { alice: { contacts: [{ webhook: `${url}alice` }] } };
    const steps = [{ notify: [{ person: 'alice' }] }, { after, notify: [{ receiver: 'pager' }] }];
    directory.write('oncall.yml', JSON.stringify({ people, escalation_policies: { team: { steps } } }));
    return JSON.stringify({
      route: { receiver: 'team' },
      inhibit_rules: [{ source_matchers: ['alertname=old'], target_matchers: ['alertname=fresh'] }],
      receivers: [
        { name: 'team', webhook_configs: [{ url: `${url}team` }] },
        { name: 'pager', pagerduty_configs: [{ url: pagerduty.url, routing_key: 'pager' }] },
      ],
    });
  };
  const run = await NotifierRun.start(started, writeFiles, { onCallFile: directory.file('oncall.yml') });
  const { notifier } = run;
  let seen = 0;
  const pass = async (ms: number): Promise<string[]> => {
    await notifier.pass(ms);
    const added = run.gists.slice(seen).sort();
    seen += added.length;
    return added;
  };
  await notifier.silence({ alertname: 'silenced' }, 30 * MINUTE_MS);
  await send(notifier, [...names, 'silenced'], fields);
  expect(await pass(MINUTE_MS)).toEqual(['alice', 'team'].map((who) => `${who} firing ${names.join(', ')}`));
  if (acknowledged !== '') {
    const { groups } = (await notifier.request('GET', '/api/tocsin/v1/groups')) as FiringGroups;
    const body = { by: 'alice', alerts: [fingerprint({ alertname: acknowledged })] };
    await notifier.request('POST', `/api/tocsin/v1/groups/${groups[0]!.id}/acknowledgement`, body);
    await pass(5_000);
  }
  await restartAfter(notifier, downtimeMs);
  return { run, notifier, pagerduty, pass };
}

describe('an alert whose end passed during a downtime of over an hour', () => {
  it('notifies no one, even after another restart or when it times out', async () => {
    const { notifier, pagerduty, pass } = await startAfterDowntime(7 * DAY_MS);
    expect(await pass(MINUTE_MS)).toEqual([]);
    await restartAfter(notifier, MINUTE_MS);
    expect(await pass(20 * MINUTE_MS)).toEqual([]);
    expect(pagerduty.events).toBe(0);
    expect(await notifier.request('GET', '/api/v2/alerts/groups')).toEqual([]);
  });

  it('says in its explanation what it waits for', async () => {
    const { run } = await startAfterDowntime(2 * HOUR_MS);
    const { summary, answers } = await explain(run, { alertname: 'silenced' });
    expect(summary.sentence).toBe(
      'Firing since 12:00, but waiting for its sender to confirm it after a long downtime.',
    );
    expect(answers[0]?.sentence).toMatch(/^No notifications until its sender confirms it: it was last sent at 12:00/);
  });

  it('continues its escalation as soon as it is sent again, without repeating a notification', async () => {
    const { notifier, pagerduty, pass } = await startAfterDowntime(2 * HOUR_MS);
    await pass(MINUTE_MS);
    await send(notifier, ['old']);
    expect(await pass(5_000)).toEqual([]);
    expect(pagerduty.changes).toEqual(['opened pager']);
  });

  it('neither holds up nor inhibits a fresh alert in its group, and is not listed with it', async () => {
    const { notifier, pass } = await startAfterDowntime(2 * HOUR_MS);
    await send(notifier, ['fresh'], { startsAt: new Date(notifier.clock.nowMs()) });
    expect(await pass(5_000)).toEqual(['alice firing fresh', 'team firing fresh']);
  });

  it('does not count as new if another alert of its group is confirmed first', async () => {
    const { notifier, pass } = await startAfterDowntime(2 * HOUR_MS, {}, { names: ['a', 'b'], after: '3h' });
    await send(notifier, ['a']);
    expect(await pass(30_000)).toEqual([]);
    await send(notifier, ['a', 'b'], { endsAt: new Date(NOON_MS + DAY_MS) });
    expect(await pass(6 * MINUTE_MS)).toEqual([]);
  });

  it('is reported as resolved to those who were paged for it, even after a fresh alert', async () => {
    const { notifier, pass } = await startAfterDowntime(2 * HOUR_MS);
    await send(notifier, ['fresh'], { endsAt: new Date(NOON_MS + DAY_MS) });
    await pass(30_000);
    await send(notifier, ['old'], { endsAt: new Date(notifier.clock.nowMs()) });
    expect(await pass(6 * MINUTE_MS)).toContain('alice firing fresh; resolved old');
  });

  it('keeps its escalation if an acknowledged alert of its group is confirmed first', async () => {
    const { notifier, pagerduty, pass } = await startAfterDowntime(
      2 * HOUR_MS,
      {},
      { names: ['a', 'b'], acknowledged: 'a' },
    );
    await send(notifier, ['a']);
    await pass(30_000);
    await send(notifier, ['b']);
    await pass(5_000);
    expect(pagerduty.changes).toEqual(['opened pager']);
  });

  it('is notified once it is confirmed, if a notification has left it out', async () => {
    const { notifier, pass } = await startAfterDowntime(7 * DAY_MS, {}, { names: ['a'] });
    const lasting = { endsAt: new Date(NOON_MS + 8 * DAY_MS) };
    await send(notifier, ['fresh'], lasting);
    await pass(MINUTE_MS);
    await send(notifier, ['a'], lasting);
    expect(await pass(5 * MINUTE_MS)).toContain('team firing a, fresh');
  });

  it('inhibits again once it is confirmed', async () => {
    const { notifier, pass } = await startAfterDowntime(2 * HOUR_MS);
    await send(notifier, ['old', 'fresh']);
    expect(await pass(MINUTE_MS)).toEqual([]);
  });

  it('keeps its group from being reported as resolved until it times out', async () => {
    const { notifier, pass } = await startAfterDowntime(2 * HOUR_MS, { endsAt: new Date(NOON_MS + 20 * MINUTE_MS) });
    await send(notifier, ['old'], { endsAt: new Date(notifier.clock.nowMs()) });
    expect(await pass(19.5 * MINUTE_MS)).toEqual([]);
    expect(await pass(2 * MINUTE_MS)).toEqual(['alice resolved old', 'team resolved old']);
  });

  it.each([
    ['counts as new if it fires', 4 * MINUTE_MS, ['alice firing old', 'team firing old']],
    ['can still be resolved', 0, ['alice resolved old', 'team resolved old']],
  ])('%s after it has timed out', async (_, lifetimeMs, expected) => {
    const { notifier, pass } = await startAfterDowntime(2 * HOUR_MS);
    await pass(10 * MINUTE_MS);
    await send(notifier, ['old'], { endsAt: new Date(notifier.clock.nowMs() + lifetimeMs) });
    expect(await pass(MINUTE_MS)).toEqual(expected);
  });

  it('loses a page that was waiting for a phone, and gets it when it is confirmed', async () => {
    const run = await PagingRun.start(started, () => [{ phone: '+12025550123' }]);
    for (const name of ['first', 'waiting']) {
      await send(run.notifier, [name]);
      await run.notifier.pass(30_000);
    }
    await restartAfter(run.notifier, DAY_MS);
    await run.passMinutes(2);
    expect(run.listFields('phone', 'To')).toHaveLength(1);
    await send(run.notifier, ['waiting']);
    await run.passMinutes(1);
    expect(run.listFields('phone', 'To')).toHaveLength(2);
  });
});

describe('an alert notifies without being sent again', () => {
  it.each([
    ['after a shorter downtime', 55 * MINUTE_MS, {}],
    ['if it has no generatorURL', DAY_MS, { generatorURL: '' }],
    ['if its end has not passed', DAY_MS, { endsAt: new Date(NOON_MS + 2 * DAY_MS) }],
  ])('%s', async (_, downtimeMs, fields) => {
    const { pagerduty, pass } = await startAfterDowntime(downtimeMs, fields);
    expect(await pass(5_000)).toContain('team firing old, silenced');
    expect(pagerduty.changes).toEqual(['opened pager']);
  });
});
