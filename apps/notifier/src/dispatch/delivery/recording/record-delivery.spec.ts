import { LEASE_MS } from '@tocsin/state/due-queue/due-queue';
import { describe, expect, it } from 'vitest';
import type { NotificationRecord } from '../../../storage/notifications/notification-record';
import { readFlushId } from '../../groups';
import { BUSY, DELIVERED, DeliveryFixture } from '../testing/delivery-fixture';

const INTEGRATION = 'team/webhook/0';

/** Returns a fixture whose only group has had one attempt with this outcome. */
async function attemptOnce(answer: DeliveryFixture['answer']): Promise<DeliveryFixture> {
  const fixture = new DeliveryFixture();
  fixture.answer = answer;
  await fixture.fire('a');
  await fixture.clock.advance(1_000);
  await fixture.work();
  return fixture;
}

/** Changes the group's record and makes its delivery due, as a flush does. */
async function changeRecord(
  { active, records, clock }: DeliveryFixture,
  change: (record: NotificationRecord) => NotificationRecord,
): Promise<void> {
  const groupId = [...active.groups.groups()][0]!.id;
  const record = (await records.load([groupId])).records.get(groupId)!.byIntegration.get(INTEGRATION)!;
  const changes = [{ integration: INTEGRATION, expectedRevision: record.revision, record: change(record) }];
  const arm = { partition: INTEGRATION, id: groupId, dueMs: clock.nowMs(), mode: 'earlier' } as const;
  expect(await records.write([{ groupId, fence: null, changes, arms: [arm] }])).toEqual(['written']);
}

describe('RecordDeliveryService', () => {
  it('flushes the group immediately after a page is rejected, so that the next person is paged', async () => {
    const fixture = await attemptOnce(async () => BUSY);
    const { deliveryQueue, flushQueue, deliverer, gates, active } = fixture;
    await changeRecord(fixture, (record) => ({
      ...record,
      pending: { ...record.pending!, kind: 'page', pagedAtMs: fixture.startMs, keepsConfiguredPriority: false },
    }));
    fixture.answer = async () => ({ kind: 'rejected', reason: 'clientError', message: 'no such user' });

    const deliveries = await deliveryQueue.claim(gates.capacities(), LEASE_MS);
    await deliverer.deliver(deliveries.claims.map((claim) => ({ ...claim, isHeld: () => true })));

    expect(fixture.attempts).toHaveLength(2);
    const flushes = await flushQueue.claim([{ partition: active.config.routes.partition, max: 10 }], LEASE_MS);
    expect(flushes.claims.map(({ id }) => readFlushId(id).kind)).toEqual(['early']);
  });

  it('still retries a deferred recipient after it discards a later notification', async () => {
    const missedRecipients = [{ address: 'bob', error: '450', isDeferred: true }];
    const fixture = await attemptOnce(async ({ onlyTo }) => (onlyTo ? DELIVERED : { ...DELIVERED, missedRecipients }));
    await changeRecord(fixture, (record) => ({ ...record, isCancelled: true }));
    await fixture.work();
    expect(fixture.attempts).toHaveLength(1);

    await fixture.clock.advance(5_000);
    await fixture.work();
    expect(fixture.attempts.map(({ notification }) => notification.onlyTo)).toEqual([undefined, ['bob']]);
  });
});
