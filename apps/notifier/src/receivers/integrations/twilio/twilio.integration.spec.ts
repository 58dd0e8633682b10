import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Notification } from '../../integration';
import { aNotification, aNotifiedAlert, httpIntegrationContract } from '../../integration.contract';
import { NotificationFacts } from '../../templates/notification-facts';
import { builtIntegration } from '../../testing/built-integration';
import { buildCallTwiml } from './twilio.integration';

const ACCOUNT = { account_sid: 'AC1', from: '+12025550100', to: '+12025550123' };
const MAX_TWIML_LENGTH = 4_000;

httpIntegrationContract({
  kind: 'twilio',
  hasTemplates: false,
  create: (address, secret) => builtIntegration('twilio', { ...ACCOUNT, api_url: address, auth_token: secret }),
  success: (_, response) => response.writeHead(201).end('{"sid":"CA1","status":"queued"}'),
  retried: [429, 500, 503],
  rejected: [400, 401, 404],
  tooLarge: ([request]) => {
    const { length } = new URLSearchParams(request?.body).get('Twiml') ?? '';
    return length > MAX_TWIML_LENGTH ? `${length} characters` : undefined;
  },
});

describe('a phone call', () => {
  const links = { acknowledge: 'https://tocsin.test/a&b/a/TOKEN', silence: 'https://tocsin.test/a&b/a/OTHER' };

  function toTwiml(alertname: string, summary: string, others: Partial<Notification>): string {
    const alerts = [aNotifiedAlert({ labels: { alertname }, annotations: { summary } })];
    const notification = aNotification({ alerts, groupLabels: { alertname }, ...others });
    return buildCallTwiml(new NotificationFacts(notification, 'alice', 'https://tocsin.test'));
  }

  it('reads the title, the summary, and the reason three times, and offers the keys', () => {
    expect(toTwiml('Disk<Full>', '3% left\u0000\n& falling\uffff', { why: 'You are on call for db.', links })).toBe(
      '<?xml version="1.0" encoding="UTF-8"?><Response>' +
        '<Gather action="https://tocsin.test/a&amp;b/a/TOKEN?do=key" numDigits="1"><Say loop="3">' +
        'Alert from Tocsin. Disk&lt;Full&gt;. 3% left &amp; falling. You are on call for db. ' +
        'Press 1 to acknowledge, or 2 to reassign to the next person.</Say></Gather></Response>',
    );
  });

  it("names the node and its cluster, and not the exporter's namespace", () => {
    const groupLabels = { namespace: 'monitoring' };
    const labels = { ...groupLabels, alertname: 'NodeDown', node: 'w3', pod: 'kube-state-metrics-x', cluster: 'prod' };
    expect(toTwiml('', '', { alerts: [aNotifiedAlert({ labels })], groupLabels })).toContain('NodeDown on w3 in prod.');
  });

  it('offers no keys without a link', () => {
    expect(toTwiml('DiskFull', '', {})).toContain('<Response><Say loop="3">Alert from Tocsin. DiskFull.</Say>');
  });

  it('stays within the limit after escaping, and keeps the reason and the keys', () => {
    const long = '&"'.repeat(5_000);
    const twiml = toTwiml(long, long, { why: `Bob reassigned this to you: ${long}`, links });
    expect(twiml.length).toBeLessThanOrEqual(MAX_TWIML_LENGTH);
    expect(twiml).toMatch(/Bob reassigned this to you.*Press 1/);
    expect(twiml).not.toMatch(/&(?!amp;|quot;)/);
  });

  const apiKey = { basic_auth: { username: 'SK1', password: 'key' } };
  const forOthers = { basic_auth: { username: 'proxy', password: 'other' } };

  it.each([
    ['its own API key', { http_config: apiKey }, {}, 'SK1:key'],
    ['its own basic_auth rather than the token', { http_config: forOthers }, { twilio_auth_token: 't' }, 'proxy:other'],
    ['an API key in global', {}, { http_config: apiKey, twilio_auth_token: 't' }, 'SK1:key'],
    ['the token rather than another password in global', { auth_token: 't' }, { http_config: forOthers }, 'AC1:t'],
  ])('authenticates with %s', async (_, own, global, credentials) => {
    const peer = await HttpPeer.start((__, response) => response.writeHead(201).end('{}'));
    onTestFinished(() => peer.stop());
    const integration = builtIntegration('twilio', { ...ACCOUNT, api_url: peer.origin(), ...own }, { global });
    await integration.notify(aNotification(), new AbortController().signal);
    expect(peer.only.headers.authorization).toBe(`Basic ${btoa(credentials)}`);
  });

  it("reports Twilio's message when the call is rejected", async () => {
    const error = { code: 21219, message: 'The number +12025550123 is unverified.', status: 400 };
    const peer = await HttpPeer.start((_, response) => response.writeHead(400).end(JSON.stringify(error)));
    onTestFinished(() => peer.stop());
    const integration = builtIntegration('twilio', { ...ACCOUNT, api_url: peer.origin(), auth_token: 'token' });
    expect(await integration.notify(aNotification(), new AbortController().signal)).toMatchObject({
      kind: 'rejected',
      message: 'unexpected status code 400: The number +12025550123 is unverified.',
    });
  });
});
