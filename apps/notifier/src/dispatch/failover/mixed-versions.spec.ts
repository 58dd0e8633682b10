import { LEASE_MS } from '@tocsin/state/due-queue/due-queue';
import type { Instance } from '@tocsin/state/instance/instance-registry';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { DELIVERED } from '../delivery/testing/delivery-fixture';
import { decideTurn } from './failover';
import { toPeer } from './peers';
import { ClusterFixture } from './testing/cluster-fixture';

const INTEGRATION = 'team/webhook/0';
const OLD = toPeer({ name: 'old' } as Instance);

describe('a notifier beside one of version 0.5.0', () => {
  it.each([
    ['waits for the old one to make its first request', 'retryable', 0, 5, 'yield'],
    ['leaves the next retry to the old one', 'retryable', 1, 0, 'yield'],
    ['makes the retry after that itself', 'retryable', 2, 1, 'send'],
    ['leaves further retries to the old one if its own request was rejected', 'rejected', 2, 1, 'yield'],
  ] as const)('%s', (_, kind, attempts, yields, expected) => {
    const failover = { failures: [{ notifier: 'new', kind, reason: 'serverError' }], timeouts: 0 } as const;
    expect(decideTurn({ failover, attempts, lastError: '' }, INTEGRATION, 'new', [OLD], yields).kind).toBe(expected);
  });

  it('retries a deferred recipient even if the old one removes the queue entry and then stops', async () => {
    const cluster = new ClusterFixture();
    onTestFinished(() => cluster.stop());
    const { clock, deliveryQueue } = cluster;
    const missedRecipients = [{ address: 'bob', error: '450', isDeferred: true }];
    cluster.otherPeers.push(OLD);
    cluster.join('new', [{ ...DELIVERED, missedRecipients }, DELIVERED]);
    await cluster.fire('a');
    await clock.advance(1_100);

    cluster.catchingUp.add('new');
    await clock.advance(500);
    const { claims } = await deliveryQueue.claim([{ partition: INTEGRATION, max: 1 }], LEASE_MS);
    expect(claims).toHaveLength(1);
    await deliveryQueue.complete(claims.map((claim) => ({ claim, unchanged: null, changed: clock.nowMs() })));
    cluster.otherPeers.pop();
    cluster.catchingUp.clear();

    await clock.advance(60_000);
    expect(cluster.story()).toEqual(['new delivers at 0', 'new delivers at 2']);

    await clock.advance(10 * 60_000);
    const dueTimes = vi.spyOn(deliveryQueue, 'dueTimes');
    await clock.advance(10_000);
    expect(dueTimes, 'the watch ends after the deadline').not.toHaveBeenCalled();
  });
});
