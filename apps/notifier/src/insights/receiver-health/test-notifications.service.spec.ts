import { isTestNotification } from '@tocsin/api/timeline';
import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { NO_AUDIT_LOG } from '@tocsin/http/server/access/audit-log';
import { beforeEach, describe, expect, it } from 'vitest';
import { anIntegration, aNotifierConfig } from '../../app/testing/a-config';
import type { ActiveConfig } from '../../config/active-config';
import { IntegrationRegistry } from '../../receivers/configured.integration';
import { DEFAULT_LIMITS } from '../../receivers/delivery';
import type { Integration, Notification } from '../../receivers/integration';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import type { TestRequest } from './test-notification';
import { TestNotificationsService } from './test-notifications.service';

const request: TestRequest = { labels: {}, annotations: {}, status: 'firing', integration: null, resolve: null };

let clock: FakeClock;
let sent: (readonly [integration: string, notification: Notification])[];
let events: TimelineEvent[];
beforeEach(() => {
  clock = new FakeClock();
  sent = [];
  events = [];
});

type Overrides = Partial<Pick<Integration, 'kind' | 'index' | 'notify' | 'sendResolved' | 'limits'>>;

/** An integration of the receiver `team`. */
function integration({ notify, ...rest }: Overrides = {}): Integration {
  const base = anIntegration({ receiver: 'team', ...rest });
  return {
    ...base,
    notify: async (notification, signal) => {
      sent.push([base.key, notification]);
      return notify ? notify(notification, signal) : { kind: 'delivered' };
    },
  };
}

/** The receiver `team` has these integrations. `unusable`: errors of integrations that could not be created, by key. */
function serviceWith(
  integrations: readonly Integration[],
  unusable: ReadonlyMap<string, string> = new Map(),
): TestNotificationsService {
  const configured = [
    ...integrations.map(({ kind, index }) => ({ kind, index })),
    ...[...unusable.keys()].map((key) => ({ kind: key.split('/')[1] ?? '', index: Number(key.split('/')[2]) })),
  ];
  const receiver = { name: 'team', labels: {}, templateLanguage: 'go', integrations: configured };
  const config = aNotifierConfig({
    receivers: [receiver] as unknown as ReturnType<typeof aNotifierConfig>['receivers'],
  });
  const active = { config, integrations: new IntegrationRegistry(integrations, unusable) };
  return new TestNotificationsService(
    active as ActiveConfig,
    clock,
    { record: (event) => void events.push(event) },
    NO_AUDIT_LOG,
    nullLog,
  );
}

describe('TestNotificationsService', () => {
  it('tests all integrations of a receiver and records the results', async () => {
    const service = serviceWith([
      integration(),
      integration({ kind: 'slack', notify: async () => ({ kind: 'delivered', fallbackReason: 'template: x' }) }),
      integration({ kind: 'email', notify: async () => ({ kind: 'retryable', reason: 'other', message: 'no mail' }) }),
      integration({ kind: 'pagerduty', notify: async () => ({ kind: 'delivered', receiverData: { a: 1 } }) }),
    ]);
    expect(await service.send('team', request)).toEqual({
      kind: 'done',
      integrations: [
        { integration: 'team/webhook/0' },
        { integration: 'team/slack/0', fallbackReason: 'template: x' },
        { integration: 'team/email/0', outcome: 'failed', error: 'no mail' },
        { integration: 'team/pagerduty/0', ended: true },
      ].map((fields) => ({ outcome: 'delivered', durationMs: 0, ...fields })),
    });
    expect(events.map(({ kind, message }) => `${kind} ${message}`).sort()).toEqual([
      'attempt test notification to team by email failed: no mail',
      'delivered test notification to team by pagerduty delivered',
      'delivered test notification to team by slack delivered, fallback message sent: template: x',
      'delivered test notification to team by webhook delivered',
    ]);
    expect(events.every((event) => event.group === undefined && isTestNotification(event))).toBe(true);
  });

  it('resolves the incident that it opened', async () => {
    const notify = async () => ({ kind: 'delivered', receiverData: { a: 1 } }) as const;
    await serviceWith([integration({ kind: 'pagerduty', notify })]).send('team', request);
    const [firing, resolved] = sent.map(([, notification]) => notification);
    expect(resolved?.groupKey).toBe(firing?.groupKey);
    expect(resolved).toMatchObject({ reason: 'all alerts resolved', receiverData: { a: 1 } });
  });

  it('fails if the resolved notification is rejected', async () => {
    const notify: Integration['notify'] = async ({ reason }) =>
      reason === 'first notification'
        ? { kind: 'delivered' }
        : { kind: 'rejected', reason: 'clientError', message: 'unexpected status code 400' };
    expect(await serviceWith([integration({ kind: 'opsgenie', notify })]).send('team', request)).toMatchObject({
      integrations: [{ outcome: 'failed', error: 'resolved notification failed: unexpected status code 400' }],
    });
  });

  it('tests a single integration', async () => {
    const service = serviceWith([integration(), integration({ index: 1 })]);
    await service.send('team', { ...request, integration: 'webhook/1' });
    expect(sent.map(([key]) => key)).toEqual(['team/webhook/1']);
  });

  it('rejects unknown receivers and integrations without counting them for the rate limit', async () => {
    const service = serviceWith([integration()]);
    for (let count = 0; count < 5; count++) {
      expect(await service.send('other', request)).toEqual({ kind: 'unknown receiver' });
      expect(await service.send('team', { ...request, integration: 'slack/0' })).toEqual({
        kind: 'unknown integration',
        known: ['webhook/0'],
      });
    }
    expect(await service.send('team', request)).toMatchObject({ kind: 'done' });
    expect(await serviceWith([]).send('team', request)).toEqual({ kind: 'unknown integration', known: [] });
  });

  it('allows a burst of three tests, then one every 20 s', async () => {
    const service = serviceWith([integration()]);
    const send = async (count: number) => {
      const results = await Promise.all(Array.from({ length: count }, () => service.send('team', request)));
      return results.map((result) => (result.kind === 'rate limited' ? result.retryAfterMs : result.kind));
    };
    expect(await send(4)).toEqual(['done', 'done', 'done', 20_000]);
    await clock.advance(15_000);
    expect(await send(1)).toEqual([5_000]);
    await clock.advance(5_000);
    expect(await send(2)).toEqual(['done', 20_000]);
  });

  it.each([
    ["the integration's timeout", 30_000, 30_000],
    ['55 seconds by default', null, 55_000],
  ])('aborts attempts after %s', async (_name, attemptTimeoutMs, durationMs) => {
    const notify: Integration['notify'] = (_, signal) =>
      new Promise((resolve) =>
        signal.addEventListener('abort', () =>
          resolve({ kind: 'retryable', reason: 'contextDeadlineExceeded', message: String(signal.reason.name) }),
        ),
      );
    const result = serviceWith([integration({ notify, limits: { ...DEFAULT_LIMITS, attemptTimeoutMs } })]).send(
      'team',
      request,
    );
    await clock.advance(durationMs);
    expect(await result).toMatchObject({
      integrations: [{ durationMs, outcome: 'failed', error: 'TimeoutError' }],
    });
  });

  it('aborts attempts when it is stopped', async () => {
    const notify: Integration['notify'] = (_, signal) =>
      new Promise((resolve) =>
        signal.addEventListener('abort', () => resolve({ kind: 'retryable', reason: 'other', message: 'aborted' })),
      );
    const service = serviceWith([integration({ notify })]);
    const result = service.send('team', request);
    service.stop();
    expect(await result).toMatchObject({ integrations: [{ outcome: 'failed', error: 'aborted' }] });
  });

  it('returns why an integration could not be created', async () => {
    const service = serviceWith([integration()], new Map([['team/webhook/1', 'unable to load CA']]));
    expect(await service.send('team', request)).toMatchObject({
      integrations: [{ outcome: 'delivered' }, { outcome: 'failed', error: 'unable to load CA' }],
    });
  });

  it('does not reveal unexpected errors, and still tests the other integrations', async () => {
    const notify: Integration['notify'] = () => Promise.reject(new Error('secret'));
    const service = serviceWith([integration({ notify }), integration({ index: 1 })]);
    expect(await service.send('team', request)).toMatchObject({
      integrations: [{ outcome: 'failed', error: 'internal error, see the log' }, { outcome: 'delivered' }],
    });
  });
});
