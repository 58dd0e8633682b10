import { describe, expect, it } from 'vitest';
import type { Notification } from './integration';
import { aNotification, aNotifiedAlert } from './integration.contract';
import { buildNtfyMessage } from './integrations/ntfy/ntfy.integration';
import { buildOpsgenieRequests } from './integrations/opsgenie/opsgenie.integration';
import { eventsV1, eventsV2, eventV1, eventV2 } from './integrations/pagerduty/pagerduty.integration';
import { buildSlackMessage } from './integrations/slack/slack.integration';
import { buildVictoropsMessage, buildVictoropsMessages } from './integrations/victorops/victorops.integration';
import { buildWebhookMessage } from './integrations/webhook/webhook.integration';
import { buildAcknowledgedMessage } from './templates/fallback-message';
import { NotificationFacts } from './templates/notification-facts';
import { Rendering, renderMessage } from './templates/rendering';
import { fakeTemplates } from './templates/testing/fake-templates';
import { configOf, rendered } from './testing/built-integration';

const atMs = Date.UTC(2026, 0, 5, 3);

function acknowledged<T>(make: (rendering: Rendering) => T, changes: Partial<Notification> = {}): T {
  const notification = aNotification({
    reason: 'acknowledged',
    alerts: ['db1', 'db2'].map((instance) => aNotifiedAlert({ labels: { alertname: 'DiskFull', instance } })),
    acknowledgement: { by: 'bob', atMs, note: 'looking at it', untilMs: null },
    ...changes,
  });
  const facts = new NotificationFacts(notification, 'team', 'http://x.test');
  const result = renderMessage(facts, fakeTemplates(), make, buildAcknowledgedMessage(facts));
  if (!result.ok) throw new Error(result.error);
  expect(result.fallbackReason).toBeNull();
  return result.message;
}

const withoutFallback = (rendering: Rendering): Rendering =>
  new Rendering(rendering.facts, null, () => fakeTemplates().of(rendering.facts));

describe('the notification that someone has acknowledged', () => {
  it('is a short text in chats', () => {
    const config = configOf('slack', { api_url: 'https://x.test', channel: '#ops' });
    expect(acknowledged((rendering) => buildSlackMessage(config, rendering, null))).toMatchObject({
      attachments: [
        {
          title: expect.stringMatching(/^\[ACKNOWLEDGED\] DiskFull/),
          text: 'Acknowledged by bob: looking at it\n\nDiskFull db1\nDiskFull db2',
        },
      ],
    });
  });

  it('names the alerts that no one has acknowledged', () => {
    const unacknowledged = [aNotifiedAlert({ labels: { alertname: 'DiskFull', instance: 'db3' } })];
    const changes = { acknowledgement: { by: 'bob', atMs, note: '', untilMs: null, unacknowledged } };
    const slack = configOf('slack', { api_url: 'https://x.test', channel: '#ops' });
    expect(acknowledged((rendering) => buildSlackMessage(slack, rendering, null), changes)).toMatchObject({
      attachments: [
        {
          title: expect.stringMatching(/^\[PARTLY ACKNOWLEDGED\] DiskFull/),
          text: 'Acknowledged by bob\n\nDiskFull db1\nDiskFull db2\n\nNot acknowledged, still firing:\nDiskFull db3',
        },
      ],
    });
    const ntfy = configOf('ntfy', { topic: 'bob' });
    expect(acknowledged((rendering) => buildNtfyMessage(ntfy, rendering), changes).tags).toBeUndefined();
    const webhook = acknowledged(
      (rendering) => buildWebhookMessage({ payload: null }, withoutFallback(rendering), 0),
      changes,
    );
    expect(JSON.parse(webhook)).toMatchObject({ acknowledgement: { by: 'bob', unacknowledged: 1 } });
  });

  it('acknowledges the incident in PagerDuty, with both APIs', () => {
    const config = configOf('pagerduty', { routing_key: 'key' });
    const event = acknowledged((rendering) => eventV2(config, 'key', rendering));
    expect(JSON.parse(event)).toMatchObject({ event_action: 'acknowledge', dedup_key: expect.any(String) });
    expect(JSON.parse(acknowledged((rendering) => eventV1(config, 'key', rendering)))).toMatchObject({
      event_type: 'acknowledge',
    });
  });

  it('acknowledges the alert in Opsgenie', () => {
    const config = configOf('opsgenie', { api_key: 'key' });
    const requests = acknowledged((rendering) => buildOpsgenieRequests(config, rendering));
    expect(requests).toEqual([
      {
        method: 'POST',
        url: expect.stringMatching(/\/v2\/alerts\/[0-9a-f]{64}\/acknowledge\?identifierType=alias$/),
        body: { user: 'bob', note: 'Acknowledged by bob: looking at it', source: expect.any(String) },
      },
    ]);
  });

  it('acknowledges the incident in VictorOps', () => {
    const config = configOf('victorops', { api_key: 'key', routing_key: 'team' });
    const message = acknowledged((rendering) => buildVictoropsMessage(config, rendering));
    expect(message.get('message_type')).toBe('ACKNOWLEDGEMENT');
    expect(message.get('state_message')).toContain('Acknowledged by bob: looking at it');
  });

  it('has the usual data in webhooks, and who acknowledged', () => {
    const message = acknowledged((rendering) => buildWebhookMessage({ payload: null }, withoutFallback(rendering), 0));
    expect(JSON.parse(message)).toMatchObject({
      status: 'firing',
      notification_reason: 'acknowledged',
      acknowledgement: { by: 'bob', at: '2026-01-05T03:00:00Z', note: 'looking at it' },
    });
  });
});

describe('a notification to an incident that was acknowledged there', () => {
  const known = { sequence: 1, atMs, firing: ['a'], resolved: [], acknowledged: { a: atMs } };
  const db1 = aNotifiedAlert({ labels: { alertname: 'DiskFull', instance: 'db1' }, acknowledgedBy: 'bob' });
  const db2 = aNotifiedAlert({ labels: { alertname: 'DiskFull', instance: 'db2' } });
  const pagerduty = configOf('pagerduty', { routing_key: 'key' });
  const opsgenie = configOf('opsgenie', { api_key: 'key', api_url: 'http://x.test' });
  const victorops = configOf('victorops', { api_key: 'key', routing_key: 'team' });

  const sent = (notification: Partial<Notification>) => {
    const events = (make: typeof eventsV2) =>
      rendered((rendering) => make(pagerduty, 'key', rendering), notification).map(
        (event) => JSON.parse(event) as Record<string, string>,
      );
    const alerts = rendered((rendering) => buildOpsgenieRequests(opsgenie, rendering), notification);
    const messages = rendered((rendering) => buildVictoropsMessages(victorops, rendering), notification);
    return {
      v2: events(eventsV2).map((event) => event['event_action']),
      v1: events(eventsV1).map((event) => event['event_type']),
      opsgenie: alerts.map(({ url }) => new URL(url).pathname.replace(/[0-9a-f]{64}/, 'ALIAS')),
      victorops: messages.map((message) => message.get('message_type')),
      keys: new Set([
        ...events(eventsV2).map((event) => event['dedup_key']),
        ...events(eventsV1).map((event) => event['incident_key']),
        ...messages.map((message) => message.get('entity_id')),
      ]).size,
    };
  };

  it('makes the service notify people again if one of the alerts is unacknowledged', () => {
    expect(sent({ alerts: [db1, db2], previous: known })).toEqual({
      v2: ['resolve', 'trigger'],
      v1: ['resolve', 'trigger'],
      opsgenie: ['/v2/alerts/ALIAS/unacknowledge', '/v2/alerts'],
      victorops: ['RECOVERY', 'CRITICAL'],
      keys: 1,
    });
  });

  it.each([
    ['somebody works on all of them', { alerts: [db1], previous: known }],
    ['it is not acknowledged any more', { alerts: [db1, db2], previous: { ...known, acknowledged: undefined } }],
  ])('is an update if %s', (_, { previous, ...notification }) => {
    const { acknowledged, ...others } = previous;
    const before = acknowledged === undefined ? others : { ...others, acknowledged };
    expect(sent({ ...notification, previous: before })).toMatchObject({
      v2: ['trigger'],
      v1: ['trigger'],
      opsgenie: ['/v2/alerts'],
      victorops: ['CRITICAL'],
    });
  });
});
