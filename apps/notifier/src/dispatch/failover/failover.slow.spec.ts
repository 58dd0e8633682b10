import { describe, expect, it, onTestFinished } from 'vitest';
import { BUSY, DELIVERED } from '../delivery/testing/delivery-fixture';
import { ClusterFixture, type Response } from './testing/cluster-fixture';

const REVOKED: Response = { kind: 'rejected', reason: 'authError', message: 'unexpected status code 403' };
const HANGS: Response = { ...DELIVERED, afterMs: 86_400_000 };
const takes = (seconds: number): Response => ({ ...DELIVERED, afterMs: seconds * 1_000 });
const asksToWait = (seconds: number): Response => ({ ...BUSY, reason: 'rateLimited', retryAfterMs: seconds * 1_000 });

type Notifiers = Readonly<Record<string, readonly Response[]>>;

function startCluster(notifiers: Notifiers, ...settings: ConstructorParameters<typeof ClusterFixture>): ClusterFixture {
  const cluster = new ClusterFixture(...settings);
  for (const [name, responses] of Object.entries(notifiers)) cluster.join(name, responses);
  onTestFinished(() => cluster.stop());
  return cluster;
}

async function fireAndWait(cluster: ClusterFixture, groups: number, seconds: number): Promise<void> {
  await cluster.fire(...Array.from({ length: groups }, (_, index) => `alert ${cluster.sinceStart()} ${index}`));
  await cluster.clock.advance(seconds * 1_000);
}

describe('a notification in a cluster', () => {
  it.each<[string, Notifiers, string[]]>([
    ['once if all is well', { a: [takes(14)], b: [DELIVERED] }, ['a delivers at 0']],
    ['despite a revoked secret', { a: [REVOKED], b: [DELIVERED] }, ['a fails at 0', 'b delivers at 0']],
    ['despite a failing proxy', { a: [BUSY], b: [DELIVERED] }, ['a fails at 0', 'b delivers at 0']],
    ['despite a notifier that hangs', { a: [HANGS], b: [DELIVERED] }, ['a fails at 0', 'b delivers at 15']],
    [
      'despite two revoked secrets',
      { a: [REVOKED], b: [REVOKED], c: [DELIVERED] },
      ['a fails at 0', 'b fails at 0', 'c delivers at 0'],
    ],
    [
      'despite two that hang',
      { a: [HANGS], b: [HANGS], c: [DELIVERED] },
      ['a fails at 0', 'b fails at 15', 'c delivers at 37'],
    ],
    [
      'by the last notifier if the receiver is slow',
      { a: [takes(90)], b: [takes(90)] },
      ['a fails at 0', 'b delivers at 15'],
    ],
    [
      'with two requests if the receiver takes 20 s',
      { a: [takes(20)], b: [takes(20)], c: [takes(20)] },
      ['a fails at 0', 'b delivers at 15'],
    ],
    ['without an early abort by a single notifier', { a: [takes(90)] }, ['a delivers at 0']],
    [
      'after a 503, although the other notifier is rejected',
      { a: [BUSY, DELIVERED], b: [REVOKED] },
      ['a fails at 0', 'b fails at 0', 'a delivers at 0'],
    ],
    [
      'after a 503, although the other notifier hangs',
      { a: [BUSY, DELIVERED], b: [HANGS] },
      ['a fails at 0', 'b fails at 0', 'a delivers at 15'],
    ],
    ['by the same notifier if no other takes it', { a: [BUSY, DELIVERED], b: [] }, ['a fails at 0', 'a delivers at 5']],
    [
      'after the Retry-After of a 503',
      { a: [{ ...BUSY, retryAfterMs: 30_000 }], b: [DELIVERED] },
      ['a fails at 0', 'b delivers at 30'],
    ],
    [
      'if one notifier is always asked to wait',
      { a: [asksToWait(30)], b: [DELIVERED] },
      ['a fails at 0', 'b delivers at 30'],
    ],
    [
      'if the healthy notifier is asked to wait',
      { a: [REVOKED], b: [asksToWait(30), DELIVERED] },
      ['a fails at 0', 'b fails at 0', 'b delivers at 30'],
    ],
    [
      'after a 503, although the other notifier is always asked to wait',
      { a: [BUSY, DELIVERED], b: [asksToWait(30)] },
      ['a fails at 0', 'b fails at 0', 'b fails at 30', 'a delivers at 60'],
    ],
  ])('is delivered %s', async (_, notifiers, story) => {
    const cluster = startCluster(notifiers);
    await fireAndWait(cluster, 1, 120);
    expect(cluster.story()).toEqual(story);
    expect(new Set(cluster.requests.map(({ sequence }) => sequence)).size).toBe(1);
    expect(cluster.events.filter(({ kind }) => kind === 'failed')).toEqual([]);
  });

  it.each<[string, Notifiers, number]>([
    ['both notifiers were rejected', { a: [REVOKED], b: [REVOKED] }, 2],
    ['three notifiers were rejected', { a: [REVOKED], b: [REVOKED], c: [REVOKED], d: [REVOKED] }, 3],
    ['no other notifier has taken it for five seconds', { a: [REVOKED], b: [] }, 1],
  ])('fails for good once %s', async (_, notifiers, requests) => {
    const cluster = startCluster(notifiers);
    await fireAndWait(cluster, 1, 7);
    expect(cluster.requests).toHaveLength(requests);
    expect(cluster.events.filter(({ kind }) => kind === 'failed')).toMatchObject([
      { detail: { failure: 'authError' } },
    ]);
  });

  it('is retried with a backoff, and fails at its deadline, if the receiver is down', async () => {
    const cluster = startCluster({ a: [BUSY], b: [BUSY] }, { retryForMs: 60_000 });
    await fireAndWait(cluster, 1, 65);
    expect(cluster.requests).toHaveLength(12);
    expect(await cluster.records.failedCount()).toBe(1);
  });

  it.each([
    [300, 302],
    [30, 95],
  ])('fails if the receiver hangs for everyone, with a group_interval of %i s', async (interval, seconds) => {
    const cluster = startCluster({ a: [HANGS], b: [HANGS] }, {}, { groupIntervalMs: interval * 1_000 });
    await fireAndWait(cluster, 1, seconds);
    expect(await cluster.records.failedCount()).toBe(1);
  });

  it("doesn't fail if a slow receiver accepts it just after the next flush", async () => {
    const cluster = startCluster({ a: [takes(20)], b: [takes(20)] }, {}, { groupIntervalMs: 30_000 });
    await fireAndWait(cluster, 1, 90);
    expect(cluster.story()).toEqual(['a fails at 0', 'b delivers at 15']);
    expect(cluster.events.filter(({ kind }) => kind === 'failed')).toEqual([]);
  });

  it("is retried without waiting for another notifier's Retry-After", async () => {
    const cluster = startCluster({ a: [asksToWait(300)], b: [BUSY, DELIVERED] });
    await fireAndWait(cluster, 1, 10);
    await fireAndWait(cluster, 1, 10);
    expect(cluster.story()).toEqual(['a fails at 0', 'b fails at 10', 'b delivers at 15']);
  });

  it.each([
    ['waits for a notifier that is catching up with Redis after a rejection', REVOKED, 'b delivers at 18'],
    ["doesn't wait for a notifier that is catching up with Redis after a 503", BUSY, 'a delivers at 5'],
  ])('%s', async (_, response, delivery) => {
    const cluster = startCluster({ a: [response, DELIVERED], b: [DELIVERED] });
    cluster.catchingUp.add('b');
    await fireAndWait(cluster, 1, 19.5);
    cluster.catchingUp.clear();
    await cluster.clock.advance(5_000);
    expect(cluster.story()).toEqual(['a fails at 0', delivery]);
  });

  it('stays no longer than 15 s with a notifier that is known to hang', async () => {
    const cluster = startCluster({ a: [HANGS], b: [DELIVERED, DELIVERED, BUSY, BUSY, DELIVERED] });
    await fireAndWait(cluster, 2, 40);
    await fireAndWait(cluster, 1, 55);
    expect(cluster.story().at(-1)).toBe('b delivers at 89');
  });

  it("adds each notifier's error to the timeline once", async () => {
    const cluster = startCluster({ a: [REVOKED], b: [BUSY] });
    await fireAndWait(cluster, 1, 30);
    expect(cluster.events.filter(({ kind }) => kind === 'attempt')).toHaveLength(2);
  });

  it('is taken over even if its deadline has passed by then', async () => {
    const cluster = startCluster({ a: [REVOKED], b: [takes(14)] }, { maxInFlight: 1, retryForMs: 10_000 });
    await fireAndWait(cluster, 2, 40);
    expect(cluster.story()).toEqual(['a fails at 0', 'a fails at 0', 'b delivers at 0', 'b delivers at 14']);
  });

  it('is not given up while the healthy notifier is busy with other large ones', async () => {
    const cluster = startCluster({ a: [REVOKED], b: [takes(14)] });
    const labelSets = Array.from({ length: 12 }, (_, index) => ({ alertname: `Large${index}` }));
    await cluster.send(labelSets, { annotations: { text: 'x'.repeat(200_000) } });
    await cluster.clock.advance(100_000);
    expect(cluster.requests.filter(({ isDelivered }) => isDelivered)).toHaveLength(12);
  });

  it('waits for an explicit timeout, even beyond its deadline', async () => {
    const cluster = startCluster({ a: [HANGS], b: [DELIVERED] }, { attemptTimeoutMs: 40_000, retryForMs: 20_000 });
    await fireAndWait(cluster, 1, 60);
    expect(cluster.story()).toEqual(['a fails at 0', 'b delivers at 40']);
  });

  it.each([1, 7, 10])('goes to another notifier although a flush replaces it every %i s', async (seconds) => {
    const cluster = startCluster({ a: [HANGS], b: [DELIVERED] }, {}, { groupIntervalMs: seconds * 1_000 });
    await fireAndWait(cluster, 1, 60);
    expect(cluster.story()).toEqual(['a fails at 0', 'b delivers at 10']);
  });

  it.each([
    ['its rate limit', { rate: { perSecond: 0.1, burst: 10 } }, [DELIVERED]],
    ['its concurrency limit', { maxInFlight: 1 }, [takes(10)]],
    ['Retry-After', { maxInFlight: 2 }, [asksToWait(60), DELIVERED]],
  ])('is not given up while the healthy notifier waits for %s', async (_, limits, healthy) => {
    const cluster = startCluster({ a: [REVOKED], b: healthy }, limits);
    await fireAndWait(cluster, 12, 200);
    expect(cluster.requests.filter(({ isDelivered }) => isDelivered)).toHaveLength(12);
  });

  it.each([
    ['is rejected', REVOKED, 5],
    ['hangs', HANGS, 25],
  ])('is one of 1,000 that all arrive once if a notifier %s', async (_, broken, seconds) => {
    const cluster = startCluster({ a: [broken], b: [takes(0.1)] });
    await fireAndWait(cluster, 1_000, seconds);
    expect(cluster.requests.filter(({ isDelivered }) => isDelivered)).toHaveLength(1_000);
  });
});

describe('a phone call in a cluster', () => {
  const startPhones = (broken: Response) =>
    startCluster(
      { a: [broken], b: [DELIVERED] },
      { rate: { perSecond: 1 / 120, burst: 1 } },
      {},
      { takesOnlyPages: true },
    );

  it('is repeated by another notifier, as one call, if it was rejected', async () => {
    const cluster = startPhones(REVOKED);
    await fireAndWait(cluster, 3, 200);
    expect(cluster.story()).toEqual(['a fails at 0', 'b delivers at 0']);
    expect(cluster.requests[1]?.alerts).toBe(3);
  });

  it('counts toward the limit if it got no response, and is then repeated by another notifier with newer pages', async () => {
    const cluster = startPhones(HANGS);
    await fireAndWait(cluster, 2, 60);
    await fireAndWait(cluster, 1, 200);
    expect(cluster.story()).toEqual(['a fails at 0', 'b delivers at 120']);
    expect(cluster.requests[1]?.alerts).toBe(3);
  });
});

describe('the fault of a notifier', () => {
  const listFaults = ({ notifiers }: ClusterFixture): string[] =>
    [...notifiers].flatMap(([name, { failover }]) => {
      const fault = failover.findFault();
      return fault === null ? [] : `${name} can't ${fault.task}: ${fault.error}`;
    });

  it.each<[string, Notifiers, number, string[]]>([
    [
      'is a rejection of what another delivers',
      { a: [REVOKED], b: [DELIVERED] },
      1,
      ["a can't notify team by webhook: unexpected status code 403"],
    ],
    ['is that its requests hang', { a: [HANGS], b: [DELIVERED] }, 2, ["a can't notify team by webhook: timed out"]],
    ['is not a single 503', { a: [BUSY], b: [DELIVERED] }, 1, []],
    ['is not a receiver that rejects everyone', { a: [REVOKED], b: [REVOKED] }, 2, []],
    ['is not a slow receiver', { a: [takes(20)], b: [takes(20)] }, 2, []],
    ['is not a receiver that was down for a while', { a: [BUSY], b: [BUSY, BUSY, DELIVERED] }, 1, []],
    ['ends with its next delivery', { a: [REVOKED, DELIVERED], b: [DELIVERED] }, 2, []],
  ])('%s', async (_, notifiers, alerts, faults) => {
    const cluster = startCluster(notifiers);
    for (let count = 0; count < alerts; count++) await fireAndWait(cluster, 1, 40);
    expect(listFaults(cluster)).toEqual(faults);
  });

  it('ends after an hour without notifications', async () => {
    const cluster = startCluster({ a: [REVOKED], b: [DELIVERED] });
    await fireAndWait(cluster, 1, 3_590);
    expect(listFaults(cluster)).toHaveLength(1);
    await cluster.clock.advance(20_000);
    expect(listFaults(cluster)).toEqual([]);
  });
});
