import { type NotificationHistory, type ReceivedDetail, type TimelinePage } from '@tocsin/api/timeline';
import { type Explanation } from '@tocsin/api/explanation';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { NOON_MS, NotifierRun } from './support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

const MINUTE = 60_000;

const config = (url: string) => `
global: { resolve_timeout: 2m }
route:
  receiver: team
  group_by: ['...']
  group_wait: 0s
  group_interval: 1m
receivers:
  - name: team
    webhook_configs: [{ url: "${url}" }]
`;

/** Each alert is in two groups. */
const twoGroups = (url: string) =>
  config(url).replace('receivers:', '  routes: [{ receiver: team, continue: true }, { receiver: team }]\nreceivers:');

/** Messages, oldest first, such as `60s firing: a`. */
async function timeline(run: NotifierRun, query = ''): Promise<string[]> {
  const page = (await run.notifier.request('GET', `/api/tocsin/v1/timeline?${query}`)) as TimelinePage;
  return page.events.map(({ at, message }) => `${(Date.parse(at) - NOON_MS) / 1_000}s ${message}`).reverse();
}

describe('the timeline', () => {
  it('says once why each alert resolved, and describes it', async () => {
    const run = await NotifierRun.start(started, twoGroups);
    const { notifier } = run;
    await notifier.fire(['Ended', 'Forgotten'], {}, 3 * MINUTE);
    await notifier.request('POST', '/api/v2/alerts', [
      { labels: { alertname: 'NoEnd' }, annotations: { summary: 's' } },
    ]);
    await notifier.pass(MINUTE / 2);
    await notifier.resolve(['Ended']);
    await notifier.pass(10 * MINUTE);
    const lines = (await timeline(run, 'kind=received')).filter((line) => line.includes('resolved'));
    expect(lines).toEqual([
      '30s resolved: Ended (its sender resolved it)',
      '120s resolved: NoEnd (its sender did not send it again before resolve_timeout had passed)',
      '180s resolved: Forgotten (its sender did not send it again before the end that it had given)',
    ]);
    const page = (await notifier.request('GET', '/api/tocsin/v1/timeline?kind=received')) as TimelinePage;
    const details = page.events.map(({ detail }) => detail as unknown as ReceivedDetail);
    expect(details.find(({ because }) => because === 'resolve-timeout')?.alerts).toMatchObject([
      {
        labels: { alertname: 'NoEnd' },
        annotations: { summary: 's' },
        startsAtMs: NOON_MS,
        endsAtMs: NOON_MS + 120_000,
      },
    ]);
  });
});

describe('the timeline of one alert', () => {
  it('is about this alert only', async () => {
    const run = await NotifierRun.start(started, (url) => config(url).replace("'...'", 'team'));
    const { notifier } = run;
    await notifier.fire(['a', 'b'], { team: 'x' });
    await notifier.fire(['c'], { team: 'x' });
    await notifier.pass(MINUTE);
    await notifier.resolve(['a', 'b'], { team: 'x' });
    await notifier.pass(MINUTE);
    const { events } = (await notifier.request('GET', '/api/tocsin/v1/timeline?kind=received')) as TimelinePage;
    const of = async (name: string) => {
      const event = events.find(({ message }) => message.startsWith(`firing: ${name}`));
      const fingerprint = event?.fingerprints?.[0] ?? '';
      const lines = await timeline(run, `fingerprint=${fingerprint}`);
      return lines.filter((line) => !line.includes('notification due') && !line.includes('suppressed'));
    };
    const webhook = 'team by webhook';
    expect(await of('a')).toEqual([
      '0s firing',
      `0s notified ${webhook} (first notification): firing`,
      `60s notified ${webhook} (new alerts added: {alertname="c"}): firing`,
      '60s resolved (its sender resolved it)',
      `120s notified ${webhook} (some alerts resolved): resolved`,
    ]);
    expect(await of('c')).toEqual([
      '0s firing: c',
      `60s notified ${webhook} (new alerts added: {alertname="c"}): firing`,
      `120s notified ${webhook} (some alerts resolved): firing`,
    ]);
  });
});

describe('a notification that was interrupted', () => {
  it.each([
    ['soon', 10_000, 'It is sent again'],
    ['after its deadline', 10 * MINUTE, 'It is sent again if it is still due'],
  ])('is sent again if the notifier starts %s, and did not fail', async (_, downMs, next) => {
    const run = await NotifierRun.start(started, config);
    const { notifier, sink } = run;
    await sink.behave({ kind: 'hang' });
    await notifier.fire(['a']);
    await expect(notifier.halt()).rejects.toThrow('did not shut down gracefully');
    await sink.behave({ kind: 'accept' });
    await notifier.pass(downMs);
    await notifier.start();
    await notifier.pass(MINUTE);
    expect(run.gists).toEqual(['firing a']);
    expect(await notifier.request('GET', '/api/tocsin/v1/failed-notifications')).toEqual({
      failedNotifications: [],
      next: null,
    });
    const lines = await timeline(run);
    expect(lines.filter((line) => / (notifier|notification to) /.test(line))).toEqual([
      '0s notifier one started',
      expect.stringMatching(/^\d+s notifier one stopped$/),
      expect.stringMatching(/notifier one started(; none was running since 2026-01-05T12:0.*)?$/),
      expect.stringMatching(
        new RegExp(
          `notification to team by webhook interrupted \\(first notification\\): the notifier stopped .*\\. ${next}$`,
        ),
      ),
    ]);
    expect(lines.at(-1)).toMatch(/notified team by webhook/);
  });
});

describe('an explanation', () => {
  it('says why the alert resolved', async () => {
    const { notifier } = await NotifierRun.start(started, config);
    await notifier.fire(['a']);
    await notifier.pass(1_000);
    await notifier.resolve(['a']);
    const explain = async () =>
      (await notifier.request('POST', '/api/tocsin/v1/explain', { labels: { alertname: 'a' } })) as Explanation;
    expect((await explain()).alert?.resolved).toEqual({ because: 'sender', text: 'its sender resolved it' });
    await notifier.fire(['a']);
    expect((await explain()).alert?.resolved).toBeUndefined();
  });
});

describe('the notifications of the last 24 hours', () => {
  const brokenTemplate = (url: string) => `
route: { receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 5m }
receivers:
  - name: team
    webhook_configs: [{ url: '${url}', payload: { first: '{{ (index .Alerts 9).Status }}' } }]
`;

  it('are counted by hour and outcome, even after a restart', async () => {
    const run = await NotifierRun.start(started, brokenTemplate);
    const { notifier, sink } = run;
    const history = async () =>
      (await notifier.request('GET', '/api/tocsin/v1/timeline/notifications')) as NotificationHistory;
    expect(await history()).toEqual({ from: '2026-01-05T12:00:00.000Z', integrations: [], escalations: [] });

    await notifier.fire(['Sent'], {}, 120 * MINUTE);
    await sink.behave({ kind: 'status', status: 500 });
    await notifier.fire(['Retried'], {}, 120 * MINUTE);
    await sink.behave({ kind: 'accept' });
    await notifier.pass(MINUTE);
    await notifier.passTo(NOON_MS + 60 * MINUTE);
    await sink.behave({ kind: 'status', status: 400 });
    await notifier.fire(['Rejected']);
    const counted = await history();
    expect(counted).toEqual({
      from: '2026-01-05T12:00:00.000Z',
      escalations: [],
      integrations: [
        {
          integration: 'team/webhook/0',
          hours: [
            { from: '2026-01-05T12:00:00.000Z', sent: 2, retried: 1, failed: 0 },
            { from: '2026-01-05T13:00:00.000Z', sent: 0, retried: 0, failed: 1 },
          ],
          fallback: { sent: 2, at: expect.any(String), error: expect.stringContaining('index out of range') },
          last: { at: '2026-01-05T13:00:00.000Z', outcome: 'failed', error: expect.stringContaining('400') },
        },
      ],
    });

    await notifier.halt();
    await notifier.start();
    expect(await history()).toEqual(counted);
  });
});
