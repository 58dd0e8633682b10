import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { MemoryStore, type TextTable } from '@tocsin/state/disk/disk-table';
import { afterEach, describe, expect, it } from 'vitest';
import { metric } from '../../support/alertmanager-api';
import { Started } from '../../support/started';
import { waitFor } from '../../support/wait-for';
import { type SinkBehavior, WebhookSink } from '../../support/webhook-sink';
import { ClockedNotifier } from '../support/clocked-notifier';
import { NOON_MS, NotifierRun } from '../support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

const MINUTE_MS = 60_000;
const FAILED = 'alertmanager_notifications_failed_total{integration="webhook",reason="contextDeadlineExceeded"}';

/** A group for each alert. */
const config = (url: string, delivery = '', more = '') => `
global: { delivery: { ${delivery} } }
route:
  { receiver: team, group_by: [alertname], group_wait: 10s, group_interval: 1m, repeat_interval: 5m }
receivers:
  - { name: team, webhook_configs: [{ url: "${url}" }${more}] }
`;

interface FailedNotifications {
  readonly failedNotifications: readonly { error: string; attempts: number; groupLabels: Record<string, string> }[];
}

const failedNotifications = async ({ notifier }: NotifierRun) =>
  ((await notifier.request('GET', '/api/tocsin/v1/failed-notifications')) as FailedNotifications).failedNotifications;

describe('receiver that is down for half an hour', () => {
  it('causes no growth of state, timers or attempts (AM#5018, GPAM PR#154, PR#160, AM#2659, AM#5182, AM#4503)', async () => {
    const run = await NotifierRun.start(started, config);
    const { notifier, sink } = run;
    await sink.behave({ kind: 'status', status: 503 });
    const sizes: { rows: number; timers: number; attempts: number }[] = [];
    for (let minute = 0; minute < 30; minute++) {
      await notifier.fire([`churn${minute}`]);
      if (minute >= 3) await notifier.resolve([`churn${minute - 3}`]);
      await notifier.pass(MINUTE_MS);
      const tables = ['due-log-groups', 'due-log-deliveries', 'notification-log', 'notification-expiry'];
      const rows = tables.reduce((sum, table) => sum + [...notifier.store.textTable(table).entries()].length, 0);
      sizes.push({ rows, timers: notifier.clock.pendingTimers, attempts: sink.arrivals.length });
    }
    const most = (of: 'rows' | 'timers', from: number, to: number) =>
      Math.max(...sizes.slice(from, to).map((size) => size[of]));
    // Records are kept for two repeat intervals; after that nothing grows.
    expect(most('rows', 23, 30)).toBeLessThanOrEqual(most('rows', 13, 20) + 4);
    expect(most('timers', 23, 30)).toBeLessThanOrEqual(most('timers', 13, 20) + 4);
    // Three groups fire at a time, and the backoff allows each of them at most 15 attempts a minute.
    expect((sizes[29]?.attempts ?? 0) - (sizes[9]?.attempts ?? 0)).toBeLessThanOrEqual(20 * 3 * 15);
    expect(run.notifications).toEqual([]);
    await sink.behave({ kind: 'accept' });
    await notifier.pass(2 * MINUTE_MS);
    expect(new Set(run.gists)).toEqual(new Set(['firing churn27', 'firing churn28', 'firing churn29']));
  });
});

describe('failed notification of a group that has ended', () => {
  it('is listed for `--data.retention` at most, even if the group had a long `repeat_interval`', async () => {
    const yearly = (url: string) => config(url).replace('repeat_interval: 5m', 'repeat_interval: 365d');
    const run = await NotifierRun.start(started, yearly, { dataRetentionMs: 10 * MINUTE_MS });
    const { notifier, sink } = run;
    await sink.behave({ kind: 'status', status: 400 });
    await notifier.fire(['a']);
    await notifier.pass(30_000);
    await notifier.resolve(['a']);
    await notifier.pass(5 * MINUTE_MS);
    expect(await failedNotifications(run)).toMatchObject([{ groupLabels: { alertname: 'a' } }]);
    await notifier.pass(10 * MINUTE_MS);
    expect(await failedNotifications(run)).toEqual([]);
  });
});

describe('notification that the receiver does not accept (AM#311, AM#2857, AM#5322, G#43733)', () => {
  const status = (code: number): SinkBehavior => ({ kind: 'status', status: code });
  it.each<[string, SinkBehavior, number]>([
    ['rejected with 400', status(400), 1],
    ['rejected with 401', status(401), 1],
    ['rejected with 404', status(404), 1],
    ['rejected with 413', status(413), 1],
    ['throttled with 429', status(429), 20],
    ['failed with 500', status(500), 20],
    ['failed with 503', status(503), 20],
    ['connection refused', { kind: 'refuse' }, 20],
  ])(
    'fails after a limited number of attempts, and is sent once the receiver accepts it again: %s',
    async (_, behavior, most) => {
      const run = await NotifierRun.start(started, config);
      const { notifier, sink } = run;
      await sink.behave(behavior);
      await notifier.fire(['a']);
      await notifier.pass(69_999);
      expect(sink.arrivals.length).toBeLessThanOrEqual(most);
      // It is retried for one group interval.
      await notifier.pass(2_000);
      const [letter, ...others] = await failedNotifications(run);
      expect(letter).toMatchObject({ groupLabels: { alertname: 'a' }, error: expect.stringMatching(/\S/) as string });
      expect(others).toEqual([]);
      expect(await metric(notifier.url, 'tocsin_failed_notifications')).toBe(1);
      await sink.behave({ kind: 'accept' });
      await notifier.pass(2 * MINUTE_MS);
      expect(run.gists).toEqual(['firing a']);
      expect(await failedNotifications(run)).toEqual([]);
    },
  );
});

describe('receiver whose quota is exhausted until tomorrow', () => {
  it('is asked every five minutes, and its notifications fail', async () => {
    const run = await NotifierRun.start(started, config);
    const { notifier, sink } = run;
    await sink.behave({ kind: 'status', status: 429, retryAfter: 86_400 });
    await notifier.fire(['a']);
    await notifier.pass(11 * MINUTE_MS);
    expect(run.attempts).toEqual(['10s firing a', '310s firing a', '610s firing a']);
    expect(await failedNotifications(run)).toMatchObject([
      { error: expect.stringContaining('status code 429') as string },
    ]);
    expect(await metric(notifier.url, FAILED)).toBeGreaterThan(0);
    await sink.behave({ kind: 'accept' });
    await notifier.pass(5 * MINUTE_MS);
    expect(run.gists).toEqual(['firing a']);
  });
});

describe('rate limit', () => {
  it('sends the first notification of a group before the retries of other groups (moira#591)', async () => {
    const run = await NotifierRun.start(started, (url) =>
      config(url, 'retry_for: 30m, rate_limit: { per_second: 0.2, burst: 1 }'),
    );
    const { notifier, sink } = run;
    await sink.behave({ kind: 'status', status: 503 });
    await notifier.fire(Array.from({ length: 20 }, (_, index) => `noise${index}`));
    await notifier.pass(3 * MINUTE_MS);
    await sink.behave({ kind: 'accept' });
    const beforeMs = notifier.clock.nowMs() - NOON_MS;
    await notifier.fire(['critical']);
    await notifier.pass(16_000);
    const line = run.notifications.find((text) => text.endsWith('firing critical'));
    // After group_wait, the next attempt is for the new group. The limit allows one every five seconds.
    expect(parseFloat(line ?? 'never') * 1_000 - beforeMs).toBeLessThanOrEqual(10_000 + 5_000);
  });
});

describe('receiver that responds after 40 s', () => {
  it('gets a notification once', async () => {
    const run = await NotifierRun.start(started, config);
    const { notifier, sink } = run;
    let respond = (): void => {};
    await sink.behave({ kind: 'accept', after: new Promise((resolve) => (respond = resolve)) });
    await notifier.fire(['a']);
    await notifier.pass(50_000);
    respond();
    await notifier.pass(2 * MINUTE_MS);
    expect(run.attempts).toEqual(['10s firing a']);
  });
});

describe('integrations of a receiver', () => {
  it('are not delayed by one that hangs (Prom#16355)', async () => {
    const other = await started.add(WebhookSink.start());
    const run = await NotifierRun.start(started, (url) => config(url, '', `, { url: "${other.url}" }`));
    const { notifier, sink } = run;
    let respond = (): void => {};
    await sink.behave({ kind: 'accept', after: new Promise((resolve) => (respond = resolve)) });
    await notifier.fire(['a', 'b', 'c']);
    await notifier.pass(10_000);
    await waitFor('the others', () => other.accepted.length === 3);
    expect(sink.accepted).toEqual([]);
    await waitFor('the attempts', () => sink.arrivals.length === 3);
    respond();
    await sink.behave({ kind: 'accept' });
    await notifier.pass(MINUTE_MS);
    expect([...run.gists].sort()).toEqual(['firing a', 'firing b', 'firing c']);
  });
});

/** A store in which writes to one table fail. */
class FailingStore extends MemoryStore {
  failures = 0;

  constructor(private readonly broken: string) {
    super();
  }

  override textTable(name: string): TextTable {
    const table = super.textTable(name);
    if (name !== this.broken) return table;
    const fail = (): never => {
      this.failures++;
      throw new Error('no space left on device');
    };
    return { ...table, put: fail, remove: fail };
  }
}

describe('timeline that cannot be written', () => {
  it('does not affect notifications (VM#10376)', async () => {
    const play = async (store: MemoryStore): Promise<string[]> => {
      const clock = new FakeClock(NOON_MS);
      const run = await NotifierRun.start(started, config, {}, new ClockedNotifier(clock, {}, store));
      await run.notifier.fire(['a', 'b']);
      await run.notifier.silence({ alertname: 'b' }, 120_000);
      await run.notifier.pass(400_000);
      await run.notifier.resolve(['a', 'b']);
      await run.notifier.pass(120_000);
      return [...run.notifications].sort();
    };
    const broken = new FailingStore('timeline');
    const expected = await play(new MemoryStore());
    expect(expected).toHaveLength(5);
    expect(await play(broken)).toEqual(expected);
    expect(broken.failures).toBeGreaterThan(0);
  });
});
