import type { History } from '@tocsin/api/timeline';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { NotifierRun } from '../support/notifier-run';
import { acknowledges, onCallConfig } from './on-call';
import { configOf, fires, isSilenced, passes, receiverBehaves, resolves } from './situation';

const started = new Started();
afterEach(() => started.stopAll());

describe('the history', () => {
  const history = async ({ notifier }: NotifierRun, query = '') =>
    (await notifier.request('GET', `/api/tocsin/v1/timeline/history?${query}`)) as History;
  const lines = async (run: NotifierRun, query = '') =>
    (await history(run, query)).rows.map(({ alerts, times, outcome, receivers }) => {
      const to = receivers.map(({ name, sent, pages, problem }) => [name, sent, pages, problem?.kind].join(' ').trim());
      return [`${alerts.length} ${alerts[0]?.labels['alertname']} ×${times}`, outcome, ...to.sort()].join(', ');
    });

  it('has one row for a flapping alert, with its pages and who acknowledged it', async () => {
    const run = await NotifierRun.start(started, onCallConfig);
    const first = [fires(), passes('11m'), resolves, passes('3h')];
    for (const step of [...first, fires(), passes('8m'), acknowledges(), resolves, passes('1h')]) await step(run);
    const { rows, pages } = await history(run);
    expect(rows).toMatchObject([{ times: 2, state: 'acknowledged', outcome: 'alice acknowledged after 8m' }]);
    expect(pages.map(({ receiver, isDelivered }) => `${receiver} ${isDelivered}`)).toEqual([
      'alice true',
      'bob true',
      'alice true',
    ]);
    expect(await lines(run, 'people=true&to=2026-01-05T13:00:00Z')).toEqual([
      '1 DiskFull ×1, resolved by itself, alice 2 1, bob 2 1',
    ]);
    expect(await lines(run, 'from=2026-01-05T16:00:00Z')).toEqual([]);
  });

  it('says that a silenced alert has resolved', async () => {
    const run = await NotifierRun.start(started, configOf({ route: 'group_by: [alertname]' }));
    for (const step of [isSilenced(), fires(), passes('1m'), resolves, passes('10m')]) await step(run);
    expect((await history(run)).rows).toMatchObject([
      { outcome: 'resolved while silenced by jane', alerts: [{ hasEnded: true }] },
    ]);
  });

  it('joins alerts of one name, says why no one was notified, and can be filtered', async () => {
    const run = await NotifierRun.start(started, configOf({ route: 'group_by: [alertname]' }));
    const slow = ['a', 'b'].map((instance) => fires({ alertname: 'Slow', instance }));
    const fails = [receiverBehaves({ kind: 'status', status: 404 }), fires({ alertname: 'Lost' })];
    for (const step of [isSilenced(), fires(), passes('1m'), ...slow, passes('1m'), ...fails, passes('1m')])
      await step(run);
    const [lost, joined, silenced] = [
      '1 Lost ×1, still firing, team 0 0 failed',
      '2 Slow ×1, still firing, team 1 0',
      '1 DiskFull ×1, silenced by jane',
    ];
    expect(await lines(run)).toEqual([lost, joined, silenced]);
    expect(await lines(run, 'kind=failed')).toEqual([lost]);
    expect(await lines(run, `filter=${encodeURIComponent('{"@receiver"="team"}')}`)).toEqual([lost, joined]);
    expect(await lines(run, 'text=DB1')).toEqual([silenced]);
    expect(await lines(run, 'people=true')).toEqual([]);
    expect(await history(run, 'limit=1')).toMatchObject({ rows: [{ total: 1 }], total: 3 });
  });
});
