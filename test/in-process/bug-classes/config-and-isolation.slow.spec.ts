import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { postBody } from '../../support/alertmanager-api';
import { Started } from '../../support/started';
import { afterEach, describe, expect, it } from 'vitest';
import { formatNotifications, simulated } from '../support/simulated';
import { NOON_MS, NotifierRun } from '../support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

const config = (url: string, more = '') => `
route: { receiver: team, group_by: [alertname], group_wait: 10s, group_interval: 30s, repeat_interval: 1h }
receivers:
  - name: team
    webhook_configs: [{ url: "${url}" }]
${more}
`;

describe('invalid items (AM#1150, AM#4979, GA PR#110)', () => {
  it('in a request do not prevent notifications about its valid alerts', async () => {
    const run = await NotifierRun.start(started, config);
    const { notifier } = run;
    const startsAt = formatRfc3339Millis(NOON_MS);
    const posted = [
      { labels: { alertname: 'good' }, startsAt },
      { labels: {}, startsAt },
      { labels: { alertname: 'backwards' }, startsAt, endsAt: formatRfc3339Millis(NOON_MS - 60_000) },
      { labels: { alertname: 'good too' }, startsAt },
    ];
    const response = await postBody(notifier.url, JSON.stringify(posted));
    expect(response.status).toBe(400);
    const text = await response.text();
    expect(text).toMatch(/at least one label pair required/);
    expect(text).toMatch(/start time must be before end time/);
    await notifier.pass(20_000);
    expect(run.notifications.sort()).toEqual(['10s firing good', '10s firing good too']);
  });

  it.each([
    ['an empty integration', 'webhook_configs: [{}]'],
    ['an integration that is null', 'webhook_configs: [null]'],
    ['an empty block', 'webhook_configs: [ ]\n    slack_configs: [{}]'],
    ['a receiver that is null', 'webhook_configs: []\n  - null'],
    [
      'everything at once',
      'webhook_configs: [{ url: x }, { url_file: "" }]\ninhibit_rules: [{ source_matchers: ["("] }]\nfoo: bar',
    ],
  ])(
    'in a configuration are reported with their position, and the previous configuration stays in use: %s',
    async (_, invalid) => {
      const run = await NotifierRun.start(started, config);
      const { notifier } = run;
      const result = await notifier.reload(`route: { receiver: team }\nreceivers:\n  - name: team\n    ${invalid}\n`);
      expect(result).toMatchObject({ ok: false, error: expect.stringMatching(/:\d+:\d+: /) as string });
      await notifier.fire(['a']);
      await notifier.pass(20_000);
      expect(run.notifications).toEqual(['10s firing a']);
    },
  );

  it('in a configuration are all reported together', async () => {
    const { notifier } = await NotifierRun.start(started, config);
    const result = await notifier.reload(
      'route: { receiver: nobody, group_wait: x }\nreceivers: [{ name: a, webhook_configs: [{}] }]\nfoo: 1\n',
    );
    for (const invalid of ['nobody', 'group_wait|duration', 'url', 'foo']) {
      expect(result).toMatchObject({ error: expect.stringMatching(invalid) as string });
    }
  });

  it('such as a missing url_file do not affect other integrations of the receiver', async () => {
    const broken = '  - name: unused\n    webhook_configs: []';
    const run = await NotifierRun.start(started, (url) =>
      config(url, broken).replace('webhook_configs: [{', 'webhook_configs: [{ url_file: not-there }, {'),
    );
    await run.notifier.fire(['a']);
    await run.notifier.pass(45_000);
    expect(run.notifications).toEqual(['10s firing a']);
    const { failedNotifications } = (await run.notifier.request('GET', '/api/tocsin/v1/failed-notifications')) as {
      failedNotifications: { integration: string; error: string }[];
    };
    expect(failedNotifications).toEqual([
      expect.objectContaining({ integration: 'team/webhook/0', error: expect.stringContaining('not-there') as string }),
    ]);
  });
});

describe('limit of alerts per alertname', () => {
  it('keeps known alerts and lets them resolve (Prom#12415, AM PR#5381)', async () => {
    const run = await NotifierRun.start(started, config, { perAlertnameLimit: 3 });
    const { notifier } = run;
    const post = async (ids: readonly number[], endsInMs: number): Promise<void> => {
      const nowMs = notifier.clock.nowMs();
      const startsAtMs = NOON_MS - 1;
      for (const id of ids) {
        await notifier.post([{ labels: { alertname: 'x', id: `${id}` }, startsAtMs, endsAtMs: nowMs + endsInMs }]);
      }
    };
    // Alternately one more than the limit and one less.
    for (let turn = 0; turn < 10; turn++) {
      await post(turn % 2 === 0 ? [1, 2, 3, 4] : [1, 2], 600_000);
      await notifier.pass(30_000);
    }
    expect(run.gists).toEqual(['firing x, x, x']);
    await post([1, 2, 3], 0);
    await notifier.pass(30_000);
    expect(run.gists).toEqual(['firing x, x, x', 'resolved x, x, x']);
  });
});

describe('replicated senders', () => {
  it('cause the same notifications as one sender (AM#4152, VM#7600)', async () => {
    const sent = (senders: number) =>
      Array.from({ length: 20 }, (_, turn) =>
        Array.from({ length: senders }, (_, sender) => ({
          labels: { alertname: 'a' },
          // Each sender evaluates at its own offset. After a restart, the third one reports a later start of the alert.
          at: `${turn * 30 + sender * 7}s${sender + 1}ms`,
          startsAt: `${turn > 10 && sender === 2 ? turn * 30 : 0}s`,
          endsAt: `${turn * 30 + sender * 7 + 120}s`,
        })),
      ).flat();
    const play = async (senders: number) =>
      formatNotifications(await simulated(config('http://127.0.0.1:1/'), { duration: '30m', alerts: sent(senders) }));
    const [single, triple] = [await play(1), await play(3)];
    expect(single.map((line) => line.replace(/^\S+ /, ''))).toEqual(['firing a', 'resolved a']);
    expect(triple.map((line) => line.replace(/^\S+ /, ''))).toEqual(['firing a', 'resolved a']);
  });
});

describe('webhook with max_alerts', () => {
  it('is sent valid JSON with the number of omitted alerts (AM#1700, AM#1840, G#48812)', async () => {
    const run = await NotifierRun.start(started, (url) =>
      config(url).replace('group_by: [alertname]', 'group_by: []').replace('[{ url', '[{ max_alerts: 2, url'),
    );
    await run.notifier.fire(['a"', 'b\\', 'c\n', 'd😀', 'e']);
    await run.notifier.pass(20_000);
    const [arrival] = run.sink.accepted;
    expect(arrival?.body).toMatchObject({ truncatedAlerts: 3 });
    expect(arrival?.body.alerts).toHaveLength(2);
  });
});

describe('state of another version (AM#5330)', () => {
  const closing = (url: string) => config(url).replace('receiver: team,', 'receiver: team, on_muted: close,');

  it('is loaded with unknown fields', async () => {
    const rewrite = (text: string) => text.replaceAll(/"(revision|createdBy)":/g, '"fromTheFuture":{"a":[1]},"$1":');
    const run = await NotifierRun.start(started, closing);
    const { notifier, sink } = run;
    await notifier.fire(['notified', 'silenced']);
    await notifier.silence({ alertname: 'silenced' }, 120_000);
    await notifier.pass(20_000);
    await sink.behave({ kind: 'status', status: 400 });
    await notifier.fire(['refused']);
    await notifier.pass(12_000);
    await sink.behave({ kind: 'accept' });
    await notifier.halt();
    const rewritten = ['notification-log', 'silences'].filter((name) => {
      const table = notifier.store.textTable(name);
      const rows = [...table.entries()].map(({ key, value }) => ({ key, value, text: rewrite(value) }));
      for (const { key, text } of rows) table.put(key, text);
      return rows.some(({ value, text }) => value !== text);
    });
    expect(rewritten).toEqual(['notification-log', 'silences']);
    await notifier.start();
    expect(await notifier.request('GET', '/api/tocsin/v1/failed-notifications')).toMatchObject({
      failedNotifications: [{ attempts: 1 }],
    });
    const silences = (await notifier.request('GET', '/api/v2/silences')) as { status: { state: string } }[];
    expect(silences.map(({ status }) => status.state)).toEqual(['active']);
    await notifier.pass(60_000);
    expect(run.gists).toEqual(['firing notified', 'firing refused']);
    await notifier.resolve(['notified']);
    await notifier.pass(180_000);
    expect(run.gists).toEqual(['firing notified', 'firing refused', 'resolved notified', 'firing silenced']);
    expect(await notifier.request('GET', '/api/tocsin/v1/failed-notifications')).toMatchObject({
      failedNotifications: [],
    });
  });
});
