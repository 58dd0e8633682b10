import type { FiringGroups } from '@tocsin/api/acknowledgements';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { MemoryStore, Tables } from '@tocsin/state/disk/disk-table';
import { redisKeys } from '@tocsin/state/redis/redis-keys';
import type { Redis } from 'ioredis';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { WebhookSink } from '../support/webhook-sink';
import { ClockedNotifier } from './support/clocked-notifier';
import { SimulatedCluster } from './support/simulated-cluster';

const started = new Started();
afterEach(() => started.stopAll());

const HOUR_MS = 3_600_000;
const GROUPS_PER_ROUND = 10;
const WARM_UP_ROUNDS = 6;
const ROUNDS = 18;
/** How much a size may vary by chance. One leaked element for each round adds up to more. */
const SLACK = 3;

/** The timeline keeps its long default retention, so that only its length limits it. */
const OPTIONS = { dataRetentionMs: HOUR_MS, auditRetentionMs: HOUR_MS, timelineMaxBytes: 10_240 };

/** One integration accepts every notification, and the other one rejects it for good. */
const toConfig = (url: string): string => `
route: { receiver: team, group_by: [pod], group_wait: 0s, group_interval: 1s, repeat_interval: 30m }
receivers: [{ name: team, webhook_configs: [{ url: "${url}" }, { url: "${url}rejected" }] }]`;

/** A notifier with one kind of storage, whose time the test moves. */
interface ChurnedNotifier {
  readonly clock: FakeClock;
  request(method: string, path: string, body?: unknown): Promise<unknown>;
  /** Moves time forward and does all work that becomes due. */
  pass(ms: number): Promise<void>;
  /** Jumps an hour ahead, without doing any work. */
  skipHour(): Promise<void>;
  /** Returns the number of rows or elements, by table or kind of key. */
  measure(): Promise<Map<string, number>>;
}

async function startSink(): Promise<WebhookSink> {
  const sink = await started.add(WebhookSink.start());
  sink.onArrival(({ path }) => void sink.behave(path === '/' ? { kind: 'accept' } : { kind: 'status', status: 400 }));
  return sink;
}

async function startWithTables(sink: WebhookSink): Promise<ChurnedNotifier> {
  const clock = new FakeClock(Date.UTC(2026, 0, 1));
  const tables = new Tables();
  const notifier = await started.add(new ClockedNotifier(clock, OPTIONS, new MemoryStore(tables)));
  await notifier.start(toConfig(sink.url));
  return {
    clock,
    request: (method, path, body) => notifier.request(method, path, body),
    pass: (ms) => notifier.pass(ms),
    skipHour: async () => clock.set(clock.nowMs() + HOUR_MS),
    measure: async () => new Map(Array.from(tables, ([name, rows]) => [name, rows.size])),
  };
}

async function startWithRedis(sink: WebhookSink): Promise<ChurnedNotifier> {
  const starting = SimulatedCluster.start(() => toConfig(sink.url), { graceMs: 2 * HOUR_MS, notifiers: 1 });
  const cluster = await started.add(starting);
  const { clock, operator } = cluster;
  const notifier = cluster.notifiers[0]!;
  await cluster.during(notifier.halt());
  await cluster.during(notifier.resume(cluster.place, OPTIONS));
  return {
    clock,
    request: async (method, path, body) => {
      const init = { method, headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
      const response = await cluster.during(fetch(`${notifier.url}${path}`, init));
      const text = await response.text();
      expect(response.ok, text).toBe(true);
      return text === '' ? null : (JSON.parse(text) as unknown);
    },
    pass: (ms) => cluster.pass(ms),
    skipHour: async () => {
      clock.set(clock.nowMs() + HOUR_MS);
      // Redis's own clock decides when keys expire, and when this stream is trimmed.
      await operator.xtrim(redisKeys(cluster.place.prefix).deliveredNotifications(), 'MAXLEN', 0);
      for (const key of await operator.keys('*')) {
        const leftMs = await operator.pttl(key);
        if (leftMs > 0) await operator.pexpire(key, leftMs - HOUR_MS);
      }
    },
    measure: async () => {
      const sizes = new Map<string, number>();
      for (const key of await operator.keys('*')) {
        const kind = key.replace(/:[\da-f-]{8,}$/, '');
        sizes.set(kind, (sizes.get(kind) ?? 0) + (await countElements(operator, key)));
      }
      return sizes;
    },
  };
}

async function countElements(redis: Redis, key: string): Promise<number> {
  const commands: Record<string, string> = { hash: 'HLEN', list: 'LLEN', set: 'SCARD', stream: 'XLEN', zset: 'ZCARD' };
  return Number(await redis.call(commands[await redis.type(key)] ?? 'EXISTS', key));
}

/** Fires alerts in new groups, acknowledges and silences one, resolves them all, and lets an hour go by. */
async function churn(notifier: ChurnedNotifier, round: number): Promise<void> {
  const { clock, request, pass } = notifier;
  const fromNow = (ms: number): string => new Date(clock.nowMs() + ms).toISOString();
  const startsAt = fromNow(-1_000);
  const pods = Array.from({ length: GROUPS_PER_ROUND }, (_, at) => `pod-${round}-${at}`);
  const post = async (endsAt: string): Promise<void> => {
    const alerts = pods.map((pod) => ({ labels: { alertname: `Down${round}`, pod }, startsAt, endsAt }));
    await request('POST', '/api/v2/alerts', alerts);
    await pass(1_500);
  };

  await post(fromNow(HOUR_MS));
  const { groups } = (await request('GET', '/api/tocsin/v1/groups')) as FiringGroups;
  await request('POST', `/api/tocsin/v1/groups/${groups[0]!.id}/acknowledgement`, { by: 'alice' });
  const matchers = [{ name: 'pod', value: pods[1], isRegex: false }];
  await request('POST', '/api/v2/silences', {
    matchers,
    startsAt,
    endsAt: fromNow(60_000),
    createdBy: 'bob',
    comment: 'churn',
  });
  await post(fromNow(0));
  await notifier.skipHour();
  await pass(1_500);
}

describe.each([
  ['table', startWithTables],
  ['Redis key', startWithRedis],
])('under steady churn', (name, start) => {
  it(`every ${name} of a notifier stops growing`, async () => {
    const sink = await startSink();
    const notifier = await start(sink);
    const sizes: Map<string, number>[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      await churn(notifier, round);
      sizes.push(await notifier.measure());
    }
    expect(sink.accepted.length).toBeGreaterThan(ROUNDS);

    // Some sizes rise and fall with periodic cleanups, so compare the lowest late size with the highest early one.
    const kinds = new Set(sizes.flatMap((byKind) => [...byKind.keys()]));
    const histories = Array.from(kinds, (kind) => ({ kind, history: sizes.map((byKind) => byKind.get(kind) ?? 0) }));
    const growing = histories.filter(
      ({ history }) =>
        Math.min(...history.slice(-WARM_UP_ROUNDS)) > Math.max(...history.slice(0, WARM_UP_ROUNDS)) + SLACK,
    );
    expect(kinds.size).toBeGreaterThan(5);
    expect(growing).toEqual([]);
  });
});
