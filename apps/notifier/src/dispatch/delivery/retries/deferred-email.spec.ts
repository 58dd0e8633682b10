import { once } from 'node:events';
import { getFailureReason } from '@tocsin/api/timeline';
import { afterEach, describe, expect, it } from 'vitest';
import type { DeliveryLimits } from '../../../receivers/delivery';
import type { Notification } from '../../../receivers/integration';
import { NO_RECORD } from '../../../storage/notifications/notification-record';
import { decodeRecord, encodeRecord } from '../../../storage/notifications/record-codec';
import { NotificationCounts } from '../../../storage/timeline/notification-counts';
import { applyRetry, expireDeferred, mayRetry } from './deferred-email';
import { BUSY, DeliveryFixture } from '../testing/delivery-fixture';

const MINUTE = 60_000;
const RETRY_FOR_AN_HOUR = { retryForMs: 60 * MINUTE };

let fixture: DeliveryFixture;
/** The mail server's reply for Bob. It always accepts Alice. */
let reply: '250' | '450' | '550';
let inboxes: { alice: Notification[]; bob: Notification[] };

/** Fires an alert, whose first email is sent after a second. */
async function begin(firstReply: typeof reply, limits: Partial<DeliveryLimits> = {}): Promise<void> {
  fixture = new DeliveryFixture(limits, { groupIntervalMs: MINUTE, repeatIntervalMs: 10 * MINUTE });
  reply = firstReply;
  inboxes = { alice: [], bob: [] };
  fixture.answer = async (notification) => {
    const { onlyTo, sequence } = notification;
    const delivered = { kind: 'delivered', receiverData: { thread: sequence } } as const;
    if (onlyTo === undefined) inboxes.alice.push(notification);
    if (reply === '250') {
      inboxes.bob.push(notification);
      return delivered;
    }
    const missedRecipients = [{ address: 'bob', error: reply, isDeferred: reply === '450' }];
    return { ...(onlyTo === undefined ? delivered : BUSY), missedRecipients };
  };
  fixture.start();
  await fixture.fire('a');
}
afterEach(() => fixture.stop());

const pass = (ms: number) => fixture.clock.advance(ms);
const listReasons = (name: keyof typeof inboxes) => inboxes[name].map(({ reason }) => reason);
const listWarnings = () => fixture.events.filter(({ kind }) => kind === 'warning').map(getFailureReason);

async function loadRecord() {
  const groupId = fixture.events.find(({ kind }) => kind === 'delivered')?.group ?? '';
  return (await fixture.records.load([groupId])).records.get(groupId)?.byIntegration.get('team/webhook/0') ?? NO_RECORD;
}

describe('an email that misses a recipient', () => {
  it.each(['550', '450'] as const)('is delivered to the others, with a warning each time, after %s', async (code) => {
    await begin(code);
    await pass(13 * MINUTE);
    await fixture.resolve('a');
    await pass(5 * MINUTE);
    expect(listReasons('alice')).toEqual(['first notification', 'repeat interval elapsed', 'all alerts resolved']);
    expect(listWarnings()).toEqual([code, code, code]);
    expect(fixture.lines('warn', 'error')).toHaveLength(1);
    expect(await fixture.metric('tocsin_email_recipients_rejected_total')).toBe(3);
    expect(await fixture.records.failedCount()).toBe(0);
    expect(fixture.gates.state('team/webhook/0')?.last?.outcome.kind).toBe('delivered');
    const counted = new NotificationCounts();
    for (const event of fixture.events) counted.add(event);
    expect(counted.summarize(0).integrations).toMatchObject([
      { last: { outcome: 'delivered' }, missedRecipients: { addresses: 'bob', error: code } },
    ]);
  });

  it('is not retried once the address is rejected', async () => {
    await begin('450');
    await pass(1_100);
    reply = '550';
    await pass(5 * MINUTE);
    expect(fixture.times()).toEqual([1_000, 1_500]);
    expect(listWarnings()).toEqual(['550']);
  });

  it('is sent unchanged to a deferred address, even after flushes that had nothing to say', async () => {
    await begin('450', RETRY_FOR_AN_HOUR);
    await pass(3 * MINUTE);
    reply = '250';
    await pass(3 * MINUTE);
    expect(inboxes.bob).toEqual(
      inboxes.alice.map((email) => ({ ...email, onlyTo: ['bob'], superseded: expect.any(AbortSignal) })),
    );
    expect(listWarnings()).toEqual([]);
    expect((await loadRecord()).lastNotified).not.toHaveProperty('missedRecipients');
  });

  it('is retried after its group has become empty', async () => {
    await begin('250');
    await pass(2_000);
    reply = '450';
    await fixture.resolve('a');
    await pass(MINUTE + 5_000);
    reply = '250';
    await pass(MINUTE);
    expect(listReasons('bob')).toEqual(['first notification', 'all alerts resolved']);
  });

  it('is not retried if it says "resolved" about an alert that has fired again', async () => {
    await begin('250');
    await pass(2_000);
    reply = '450';
    await fixture.resolve('a');
    // The alert fires again just before the first retry, so its own email is still in `group_wait`.
    await pass(MINUTE - 600);
    await fixture.fire('a');
    reply = '250';
    await pass(2 * MINUTE);
    expect(listReasons('alice')).toContain('all alerts resolved');
    expect(listReasons('bob')).toEqual(['first notification', 'first notification']);
    expect(listWarnings()).toEqual(['450']);
  });

  it('is not retried after its deadline', async () => {
    await begin('450');
    await pass(MINUTE);
    expect(listWarnings()).toEqual([]);
    reply = '250';
    await pass(5 * MINUTE);
    expect(inboxes.bob).toEqual([]);
    expect(listWarnings()).toEqual(['450']);
  });

  it('neither delays nor follows the next email', async () => {
    await begin('450', RETRY_FOR_AN_HOUR);
    await pass(MINUTE);
    await fixture.resolve('a');
    reply = '250';
    await pass(10 * MINUTE);
    expect(listReasons('bob')).toEqual(['all alerts resolved']);
    expect(fixture.times().at(-1)).toBe(MINUTE + 1_000);
    expect(listWarnings()).toEqual(['450']);
  });

  it('gives way to the next email if its retry hangs', async () => {
    await begin('450', { ...RETRY_FOR_AN_HOUR, attemptTimeoutMs: 10 * MINUTE });
    const { answer } = fixture;
    fixture.answer = async (notification, signal) => {
      if (notification.superseded === undefined) return answer(notification, signal);
      await once(notification.superseded, 'abort');
      return { kind: 'retryable', reason: 'contextCanceled', message: 'aborted' };
    };
    await pass(MINUTE);
    await fixture.resolve('a');
    await pass(2_000);
    expect(listReasons('alice')).toEqual(['first notification', 'all alerts resolved']);
    expect(listWarnings()).toEqual(['450']);
  });

  it('is not retried again if its route was removed during a retry', async () => {
    await begin('450');
    await pass(2_000);
    const record = await loadRecord();
    const retried = record.deferred!;
    const nowMs = fixture.clock.nowMs();
    const retired = { ...record, deferred: expireDeferred(retried, nowMs) };
    expect(mayRetry(applyRetry(retired, retried, retried.recipients, nowMs, 0), nowMs)).toBe(false);
  });

  it('can be retried from its stored record, unless another notifier has sent a newer email', async () => {
    await begin('450');
    await pass(2_000);
    const record = await loadRecord();
    expect(decodeRecord(encodeRecord(record))).toEqual(record);
    const nowMs = fixture.clock.nowMs();
    const newer = { sequence: nowMs, atMs: nowMs, firing: [], resolved: [] };
    expect(mayRetry(record, nowMs)).toBe(true);
    expect(mayRetry({ ...record, lastNotified: newer }, nowMs)).toBe(false);
  });
});
