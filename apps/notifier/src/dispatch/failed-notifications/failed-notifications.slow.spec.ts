import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { StateConnection } from '../../storage/connection/state-connection';
import { toFailedNotificationId } from '../../storage/notifications/notification-log';
import { BUSY, DELIVERED, DeliveryFixture } from '../delivery/testing/delivery-fixture';
import { MissedFailoversService } from './missed-failovers.service';

const KEY = 'team/webhook/0';
const NAME = 'team by webhook';
const MINUTE_MS = 60_000;

let fixture: DeliveryFixture;
beforeEach(() => {
  fixture = new DeliveryFixture({}, { groupIntervalMs: 5 * MINUTE_MS });
  fixture.start();
});
afterEach(() => fixture.stop());

const REJECTED = { kind: 'rejected', reason: 'clientError', message: 'unexpected status code 400' } as const;

async function ids(): Promise<string[]> {
  const { entries } = await fixture.failedNotifications.list(100, '');
  return entries.map(({ groupId, integration }) => toFailedNotificationId(groupId, integration));
}

/** The receiver rejects the notifications of these alerts, and accepts all later ones. Returns the ids. */
async function rejectAlerts(...names: string[]): Promise<string[]> {
  fixture.answer = async () => REJECTED;
  await fixture.fire(...names);
  await fixture.clock.advance(2_000);
  fixture.answer = async () => DELIVERED;
  return ids();
}

describe('FailedNotificationsService', () => {
  it('lists failed notifications with group, reason and error', async () => {
    await rejectAlerts('a');
    const { entries } = await fixture.failedNotifications.list(100, '');
    expect(entries).toMatchObject([
      {
        integration: KEY,
        failed: {
          receiver: 'team',
          groupKey: '{}:{alertname="a"}',
          groupLabels: { alertname: 'a' },
          reason: 'first notification',
          attempts: 1,
          error: 'unexpected status code 400',
          atMs: fixture.startMs + 1_000,
        },
      },
    ]);
  });

  it('removes a failed notification after the next delivery', async () => {
    expect(await rejectAlerts('a')).toHaveLength(1);
    await fixture.clock.advance(5 * MINUTE_MS);
    expect(fixture.summaries()).toEqual(['firing a', 'firing a']);
    expect(await ids()).toEqual([]);
  });

  it('retries with the current alerts, once', async () => {
    const [id = ''] = await rejectAlerts('a');
    expect(await fixture.failedNotifications.retry(id)).toEqual({ retried: 1, ended: 0 });
    await fixture.clock.advance(0);
    expect(fixture.summaries()).toEqual(['firing a', 'firing a']);
    expect(await ids()).toEqual([]);
    await fixture.clock.advance(20 * MINUTE_MS);
    expect(fixture.attempts).toHaveLength(2);
    expect(await fixture.failedNotifications.retry(id)).toBeNull();
  });

  it('keeps the failed notification if the retry fails, too', async () => {
    const [id = ''] = await rejectAlerts('a');
    fixture.answer = async () => REJECTED;
    await fixture.failedNotifications.retry(id);
    await fixture.clock.advance(1_000);
    expect(fixture.attempts).toHaveLength(2);
    expect(await ids()).toEqual([id]);
  });

  it('does not retry a first notification whose alert has just resolved, because it would send nothing', async () => {
    const [id = ''] = await rejectAlerts('a');
    await fixture.resolve('a');
    expect(await fixture.failedNotifications.retry(id)).toEqual({ retried: 0, ended: 1 });
    await fixture.clock.advance(20 * MINUTE_MS);
    expect(fixture.summaries()).toEqual(['firing a']);
    expect(await ids()).toEqual([id]);
  });

  it('does not retry if all alerts of the group are resolved, and keeps the failed notification', async () => {
    const [id = ''] = await rejectAlerts('a');
    await fixture.resolve('a');
    await fixture.clock.advance(10 * MINUTE_MS);
    expect(await fixture.failedNotifications.retry(id)).toEqual({ retried: 0, ended: 1 });
    expect(await ids()).toEqual([id]);
    expect(await fixture.failedNotifications.dismiss(id)).toBe(true);
    expect(await ids()).toEqual([]);
  });

  it('dismisses a failed notification without sending it', async () => {
    const [id = ''] = await rejectAlerts('a');
    expect(await fixture.failedNotifications.dismiss(id)).toBe(true);
    expect(await ids()).toEqual([]);
    expect(await fixture.failedNotifications.dismiss(id)).toBe(false);
    await fixture.clock.advance(MINUTE_MS);
    expect(fixture.attempts).toHaveLength(1);
  });

  it('does not extend the expiry of records when it dismisses one', async () => {
    const [id = ''] = await rejectAlerts('a');
    await fixture.resolve('a');
    await fixture.clock.advance(10 * MINUTE_MS);
    await fixture.failedNotifications.dismiss(id);
    await fixture.clock.advance(9 * 60 * MINUTE_MS);
    const groupId = id.slice(0, id.lastIndexOf('-'));
    expect((await fixture.records.load([groupId])).records.get(groupId)?.byIntegration.size).toBe(0);
  });

  it('retries all failed notifications of a receiver', async () => {
    expect(await rejectAlerts('a', 'b', 'c')).toHaveLength(3);
    expect(await fixture.failedNotifications.retryReceiver('another')).toEqual({ retried: 0, ended: 0 });
    expect(await fixture.failedNotifications.retryReceiver('team')).toEqual({ retried: 3, ended: 0 });
    await fixture.clock.advance(0);
    expect(fixture.summaries().slice(3).sort()).toEqual(['firing a', 'firing b', 'firing c']);
  });

  it('has at most one for each group and integration', async () => {
    fixture.answer = async () => BUSY;
    await fixture.fire('a');
    await fixture.clock.advance(60 * MINUTE_MS);
    expect(await ids()).toHaveLength(1);
  });

  it('rejects unknown ids', async () => {
    for (const id of ['', 'x', 'x-', '-00000000', 'ffffffffffffffffffffffff-00000000']) {
      expect(await fixture.failedNotifications.retry(id), id).toBeNull();
      expect(await fixture.failedNotifications.dismiss(id), id).toBe(false);
    }
  });

  it('records failures, retries and dismissals in the timeline', async () => {
    const [first = '', second = ''] = await rejectAlerts('a', 'b');
    await fixture.failedNotifications.retry(first);
    await fixture.failedNotifications.dismiss(second);
    const own = fixture.events.filter(({ kind }) => kind === 'failed').map(({ message }) => message);
    expect(own).toEqual([
      `notification to ${NAME} failed (first notification): unexpected status code 400`,
      `notification to ${NAME} failed (first notification): unexpected status code 400`,
      `failed notification to ${NAME} retried`,
      `failed notification to ${NAME} dismissed`,
    ]);
  });
});

describe('MissedFailoversService', () => {
  it('retries once what failed while its notifier was cut off from Redis, and nothing else', async () => {
    const status = { phase: 'shared', isAvailable: true };
    const connection = { status: () => status } as StateConnection;
    const missed = new MissedFailoversService(connection, fixture.failedNotifications, fixture.clock);
    missed.start();
    onTestFinished(() => missed.stop());
    await rejectAlerts('before');
    status.isAvailable = false;
    await rejectAlerts('during');
    await fixture.clock.advance(20_000);
    expect(fixture.attempts).toHaveLength(2);

    status.isAvailable = true;
    await fixture.clock.advance(6_000);
    await rejectAlerts('after');
    await fixture.clock.advance(MINUTE_MS);
    expect(fixture.summaries()).toEqual(['firing before', 'firing during', 'firing during', 'firing after']);
  });
});
