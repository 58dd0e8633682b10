import { afterEach, describe, expect, it } from 'vitest';
import { UNFINISHED_REASON } from '../../receivers/templates/fallback-message';
import type { RouteSpec } from '../../routing/route';
import type { DeliveryLimits, DeliveryOutcome } from '../../receivers/delivery';
import type { Integration } from '../../receivers/integration';
import { BUSY, DELIVERED, DeliveryFixture } from './testing/delivery-fixture';

const KEY = 'team/webhook/0';
const NAME = 'team by webhook';

let fixture: DeliveryFixture;

function begin(limits: Partial<DeliveryLimits> = {}, route: Partial<RouteSpec> = {}, own: Partial<Integration> = {}) {
  fixture = new DeliveryFixture(limits, route, own);
  fixture.start();
  return fixture;
}
afterEach(() => fixture.stop());

describe('DeliveryReportService', () => {
  it('logs when an integration starts to fail, when the reason changes, and when it works again', async () => {
    begin({}, { groupIntervalMs: 60_000 });
    fixture.answer = async () => BUSY;
    await fixture.fire(...Array.from({ length: 20 }, (_, index) => `alert-${index}`));
    await fixture.clock.advance(50_000);
    expect(fixture.lines('warn', 'error', 'info')).toEqual(['Notify attempt failed, will retry later']);
    fixture.answer = async () => ({ kind: 'retryable', reason: 'other', message: 'connect ECONNREFUSED' });
    await fixture.clock.advance(100_000);
    fixture.answer = async () => DELIVERED;
    await fixture.clock.advance(100_000);
    const lines = fixture.lines('warn', 'error', 'info');
    expect(lines.filter((line) => line === 'Notify attempt failed, will retry later')).toHaveLength(2);
    expect(lines.filter((line) => line === 'Notify success')).toHaveLength(1);
    expect(lines.length).toBeLessThanOrEqual(5);
  });

  it('records failed attempts and deliveries in the timeline', async () => {
    begin();
    const answers: DeliveryOutcome[] = [BUSY, BUSY, { ...BUSY, message: 'another' }, DELIVERED];
    fixture.answer = async () => answers.shift() ?? DELIVERED;
    await fixture.fire('a');
    await fixture.clock.advance(10_000);
    const own = fixture.events.filter(({ kind }) => kind === 'attempt' || kind === 'delivered');
    expect(own.map(({ kind, message }) => [kind, message])).toEqual([
      ['attempt', `attempt to notify ${NAME} failed: unexpected status code 503`],
      ['attempt', `attempt to notify ${NAME} failed: another`],
      ['delivered', `notified ${NAME} (first notification): 1 firing`],
    ]);
    expect(own[2]).toMatchObject({
      receiver: 'team',
      integration: KEY,
      groupKey: '{}:{alertname="a"}',
      detail: { attempts: 4, reason: 'first notification' },
    });
  });

  it('does not report a failure if the receiver asks to wait because of its rate limit', async () => {
    begin({}, { groupIntervalMs: 60_000 });
    const wait = { kind: 'retryable', reason: 'rateLimited', message: 'too many', retryAfterMs: 5_000 } as const;
    const answers: DeliveryOutcome[] = [wait, wait, DELIVERED];
    fixture.answer = async () => answers.shift() ?? DELIVERED;
    await fixture.fire('a');
    await fixture.clock.advance(30_000);
    expect(fixture.times()).toEqual([1_000, 6_000, 11_000]);
    expect(await fixture.metric('alertmanager_notification_requests_failed_total{integration="webhook"}')).toBe(0);
    expect(fixture.events.filter(({ kind }) => kind === 'attempt' || kind === 'failed')).toEqual([]);
    expect(fixture.events.filter(({ message }) => message.includes('rate limit: too many'))).toHaveLength(1);
  });

  it('does not blame a template for a fallback message after unfinished attempts', async () => {
    begin();
    fixture.answer = async () => ({ kind: 'delivered', fallbackReason: UNFINISHED_REASON });
    await fixture.fire('a');
    await fixture.clock.advance(2_000);
    expect(fixture.events.find(({ kind }) => kind === 'delivered')?.message).toContain(UNFINISHED_REASON);
    expect(await fixture.metric('tocsin_fallback_messages_total{integration="webhook"}')).toBe(0);
    expect(fixture.lines('error')).toEqual([]);
  });

  it('reports fallback messages to metrics and timeline, and logs each new reason once', async () => {
    begin({}, { groupIntervalMs: 60_000, repeatIntervalMs: 3_600_000 });
    let fallbackReason: string | undefined = 'template: :1:3: it is broken';
    fixture.answer = async () => ({ kind: 'delivered', ...(fallbackReason !== undefined && { fallbackReason }) });
    await fixture.fire('a');
    await fixture.fire('b');
    await fixture.clock.advance(2_000);
    expect(await fixture.metric('tocsin_fallback_messages_total{integration="webhook"}')).toBe(2);
    expect(fixture.events.filter(({ kind }) => kind === 'delivered')).toMatchObject([
      { message: expect.stringContaining('fallback message sent: template: :1:3'), detail: { fallbackReason } },
      { detail: { fallbackReason } },
    ]);
    const errors = (): unknown[] => fixture.logged.filter(({ level }) => level === 'error');
    expect(errors()).toMatchObject([{ fields: { err: fallbackReason } }]);

    fallbackReason = undefined;
    await fixture.fire('c');
    await fixture.clock.advance(2_000);
    fallbackReason = 'template: :1:3: it is broken';
    await fixture.fire('d');
    await fixture.clock.advance(2_000);
    expect(errors()).toHaveLength(2);
    expect(await fixture.metric('tocsin_fallback_messages_total{integration="webhook"}')).toBe(3);
  });
});
