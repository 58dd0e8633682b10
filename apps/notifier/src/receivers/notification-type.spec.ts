import { describe, expect, it } from 'vitest';
import type { Notification } from './integration';
import { aNotification, aNotifiedAlert } from './integration.contract';
import { buildPushoverParameters } from './integrations/pushover/pushover.integration';
import { buildSnsMessage } from './integrations/sns/sns-message';
import { buildTelegramMessage } from './integrations/telegram/telegram.integration';
import { buildWebhookMessage } from './integrations/webhook/webhook.integration';
import { wantsAcknowledgements } from './integrations/webhook/webhook.schema';
import { GoTemplates } from './templates/go-templates';
import { HbsTemplates } from './templates/handlebars/hbs-templates';
import { NotificationFacts } from './templates/notification-facts';
import { configOf, rendered } from './testing/built-integration';

const go = new GoTemplates(() => 0);
// This is the name of the file with the built-in templates.
go.add(
  'default.tmpl',
  '{{ define "a b" }}{{ template "c" . }}{{ end }}{{ define "c" }}{{ .NotificationType }}{{ end }}',
);
go.add('loop.tmpl', '{{ define "loop" }}{{ if false }}{{ template "loop" . }}{{ end }}{{ end }}');
const handlebars = new HbsTemplates([{ name: 'own', text: '{{#if acknowledgement}}!{{/if}}' }], () => 0);

const free = aNotifiedAlert({ fingerprint: 'a', labels: { alertname: 'DiskFull', instance: 'db1' } });
const taken = { ...free, fingerprint: 'b', acknowledgedBy: 'bob' };
const acknowledgement = { by: 'bob', atMs: 1, note: 'db1: looking', untilMs: null };
const acknowledged = { reason: 'acknowledged', alerts: [taken], acknowledgement } as const;

describe('.NotificationType in templates', () => {
  const previous = { sequence: 1, atMs: 1, firing: ['a'], resolved: [], acknowledged: { a: 1 } };
  it.each<[string, Partial<Notification>]>([
    ['page', { reason: 'new alerts added', alerts: [taken, free] }],
    ['page', { reason: 'not acknowledged', loudness: 'page' }],
    ['page', { reason: 'repeat interval elapsed', loudness: 'page' }],
    ['update', { reason: 'repeat interval elapsed' }],
    ['update', { reason: 'new alerts added', loudness: 'quiet' }],
    ['update', { reason: 'new alerts added', alerts: [taken] }],
    ['acknowledged', acknowledged],
    ['unacknowledged', { reason: 'not acknowledged', loudness: 'page', previous }],
    ['unacknowledged', { reason: 'some alerts resolved', previous }],
    ['resolved', { reason: 'all alerts resolved', alerts: [{ ...free, endsAtMs: 1 }] }],
    ['unknown', { reason: 'no data', alerts: [{ ...free, endsAtMs: 1 }] }],
  ])('is %s, even with max_alerts (%#)', (text, changes) => {
    const facts = new NotificationFacts(aNotification({ alerts: [free], ...changes }), 'team', '').limitedTo(1);
    expect(go.of(facts).text('{{ .NotificationType }}')).toEqual({ ok: true, text });
    expect(handlebars.of(facts).text('{{notificationType}}')).toEqual({ ok: true, text });
  });
});

describe('the payload of a webhook', () => {
  it.each<['go' | 'handlebars', unknown, boolean]>([
    ['go', null, false],
    ['go', { text: '{{ .Status }} {{ .CommonLabels.reason }} example.NotificationType' }, false],
    ['go', { text: '{{ template "slack.default.text" . }}{{ template "loop" . }}' }, false],
    ['go', { cards: [{ text: '{{- with $.Acknowledgement }}!{{ end }}' }] }, true],
    ['go', '{{ .NotificationReason }}', false],
    ['go', { text: '{{- template "a b" . }}' }, true],
    [
      'handlebars',
      {
        reason:
          'notificationType: {{commonLabels.reason}} {{eq status "notificationType"}} {{> webhook.default.payload}}',
      },
      false,
    ],
    ['handlebars', { text: '{{#each alerts}}{{@root.notificationType}}{{/each}}' }, true],
    ['handlebars', '{"reason":{{json reason}}}', false],
    ['handlebars', { text: '{{~> own}}' }, true],
  ])('in %s, %j gets acknowledgements: %s', (template_language, payload, gets) => {
    const config = configOf('webhook', { url: 'http://x.test', payload }, { template_language });
    expect(wantsAcknowledgements(config, { go, handlebars }[template_language])).toBe(gets);
  });

  it.each([
    [true, null],
    [false, '{{ .NotificationType }}'],
  ])('does not decide if send_acknowledgements is %s', (send_acknowledgements, payload) => {
    const config = configOf('webhook', { url: 'http://x.test', payload, send_acknowledgements });
    expect(wantsAcknowledgements(config, go)).toBe(send_acknowledgements);
  });

  it.each<[unknown, Partial<Notification>, string]>([
    [{ text: '{{ .Acknowledgement }}' }, acknowledged, 'Acknowledged by bob (db1, looking)'],
    ['text: {{ .Acknowledgement }}', acknowledged, 'Acknowledged by bob (db1, looking)'],
    [{ text: '{{ .Acknowledgement }}' }, { alerts: [taken] }, 'Acknowledged by bob (DiskFull db1)'],
  ])('%j has who acknowledged the alerts as a text, although it is read as YAML', (payload, changes, text) => {
    const message = rendered((rendering) => buildWebhookMessage({ payload }, rendering, 0), changes, go);
    expect(JSON.parse(message)).toEqual({ text });
  });
});

describe('a configured priority', () => {
  it.each<[string, Partial<Notification>, string]>([
    ['an update in a step', { reason: 'some alerts resolved', loudness: 'quiet' }, '1'],
    ['an acknowledgement', acknowledged, '-1'],
  ])('of Pushover is for %s: %#', (_, changes, priority) => {
    const config = configOf('pushover', { token: 't', user_key: 'u', priority: '1' });
    const parameters = rendered((one) => buildPushoverParameters(config, { token: 't', user: 'u' }, one), changes, go);
    expect(parameters).toMatchObject({ priority });
  });

  it('of SNS is not for an acknowledgement, but the attributes that subscriptions filter by are', () => {
    const attributes = { 'AWS.SNS.MOBILE.APNS.PRIORITY': '10', team: 'db' };
    const config = configOf('sns', { topic_arn: 'arn', attributes });
    const { input } = rendered((rendering) => buildSnsMessage(config, rendering, () => ''), acknowledged, go);
    expect(Object.keys(input.MessageAttributes ?? {})).toEqual(['team']);
  });
});

describe('a long message in Telegram', () => {
  const links = { acknowledge: 'http://tocsin.test/a/x_1', silence: '' };
  // A fallback message shortens each alert, so it takes several to reach the limit.
  const alerts = Array.from({ length: 3 }, () => ({ ...free, annotations: { description: 'x'.repeat(5_000) } }));

  it.each([{}, { parse_mode: '' }, { message: '{{ broken }}' }])('keeps the link to acknowledge with %j', (own) => {
    const config = configOf('telegram', { bot_token: 't', chat_id: 1, ...own });
    const text = rendered((rendering) => buildTelegramMessage(config, rendering, '1'), { alerts, links }, go).get(
      'text',
    );
    expect(text).toHaveLength(4_096);
    expect(text).toMatch(/…\n\nAcknowledge: http:\/\/tocsin.test\/a\/x_1$/);
  });
});
