import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { encodeJson } from '@tocsin/go/encoding/json';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import type { Notification } from '../../integration';
import { aNotification, aNotifiedAlert, httpIntegrationContract } from '../../integration.contract';
import { BROKEN, fakeTemplates } from '../../templates/testing/fake-templates';
import { builtIntegration, configOf, rendered } from '../../testing/built-integration';
import { buildVictoropsMessage } from './victorops.integration';

httpIntegrationContract({
  kind: 'victorops',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'victorops',
      {
        api_url: address,
        api_key: secret,
        routing_key: 'team',
        state_message: broken ? '{{ broken }}' : '{{ huge }}',
        http_config: { authorization: { credentials: secret } },
      },
      { templates },
    ),
  success: (_, response) => response.end('{"result":"success"}'),
  retried: [500, 503],
  rejected: [400, 403, 404, 429],
});

describe('sending to victorops', () => {
  const peer = peerForTests();
  const signal = new AbortController().signal;

  it.each([
    ['without changes', '', 'key', 'team', '/key/team'],
    ['after another path', '/integrations/', 'key', 'team', '/integrations/key/team'],
    ['escaped', '', 'a?b', '{{ team }}', '/a%3Fb/two%20words'],
  ])('adds API key and routing key to the URL: %s', async (_, path, api_key, routing_key, target) => {
    const entry = { api_url: peer.origin() + path, api_key, routing_key };
    const integration = builtIntegration('victorops', entry, { templates: fakeTemplates({ team: 'two words' }) });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    expect(peer.only.target).toBe(target);
  });

  it('reads the key file for each notification', async () => {
    const file = join(testDirectory(), 'key');
    const integration = builtIntegration('victorops', { api_url: peer.origin(), api_key_file: file, routing_key: 'r' });
    for (const key of ['first\n', ' second ']) {
      writeFileSync(file, key);
      expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    }
    expect(peer.requests.map(({ target }) => target)).toEqual(['/first/r', '/second/r']);
  });

  it('redacts short keys in error messages', async () => {
    peer.answer = (request, response) => response.writeHead(400).end(`no such key: ${request.target.slice(1, 6)}`);
    const integration = builtIntegration('victorops', { api_url: peer.origin(), api_key: 'k1234', routing_key: 'r' });
    expect(await integration.notify(aNotification(), signal)).toMatchObject({
      message: 'unexpected status code 400: no such key: <redacted>',
    });
  });

  it('does not send a message if the template of the routing key fails', async () => {
    const entry = { api_url: peer.origin(), api_key: 'k', routing_key: '{{ broken }}' };
    const integration = builtIntegration('victorops', entry);
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'rejected',
      reason: 'other',
      message: `failed to template routing key: ${BROKEN}`,
    });
    expect(peer.requests).toEqual([]);
  });
});

const entry = { api_key: 'k', routing_key: 'r' };
type Rest = [notification?: Partial<Notification>, values?: Record<string, string>];
const renderMessageText = (own: object, ...[notification, values]: Rest): string => {
  const config = configOf('victorops', { ...entry, ...own });
  return rendered(
    (rendering) => encodeJson(buildVictoropsMessage(config, rendering)),
    notification,
    fakeTemplates(values),
  );
};

const ID = '17c4e445d234645c9e547ff6d32a864af0ebdadcd1902771c24c8d366637ff41';
const resolved = { alerts: [aNotifiedAlert({ endsAtMs: 1 })] };

describe('buildVictoropsMessage', () => {
  it('has sorted members', () => {
    expect(renderMessageText({})).toBe(
      `{"entity_display_name":"victorops.default.entity_display_name","entity_id":"${ID}","message_type":"CRITICAL",` +
        '"monitoring_tool":"victorops.default.monitoring_tool","state_message":"victorops.default.state_message"}\n',
    );
  });

  it('contains all settings', () => {
    const own = {
      message_type: '{{ type }}',
      entity_display_name: 'e',
      monitoring_tool: 'm',
      state_message: 's',
      custom_fields: { runbook: '{{ alertStore }}', Field: 'f' },
    };
    expect(renderMessageText(own, {}, { type: 'INFO', alertStore: 'b' })).toBe(
      `{"Field":"f","entity_display_name":"e","entity_id":"${ID}","message_type":"INFO",` +
        '"monitoring_tool":"m","runbook":"b","state_message":"s"}\n',
    );
  });

  it.each([
    ['INFO', {}, 'INFO'],
    ['WARNING', {}, 'WARNING'],
    ['info', {}, 'CRITICAL'],
    ['', {}, 'CRITICAL'],
    ['RECOVERY', {}, 'CRITICAL'],
    ['INFO', resolved, 'RECOVERY'],
    ['{{ broken }}', {}, 'CRITICAL'],
  ])('has for message_type %j and notification %j the type %s', (message_type, notification, type) => {
    expect(JSON.parse(renderMessageText({ message_type }, notification))).toMatchObject({ message_type: type });
  });

  it('truncates the message', () => {
    const message = renderMessageText({ state_message: '{{ huge }}' }, {}, { huge: '😀'.repeat(21_000) });
    expect(JSON.parse(message)).toMatchObject({ state_message: `${'😀'.repeat(20_479)}…` });
  });

  it('is a fallback message if a template fails', () => {
    expect(JSON.parse(renderMessageText({ custom_fields: { bad: '{{ broken }}', good: 'g' } }))).toMatchObject({
      entity_display_name: '[FIRING:1] DiskFull',
      state_message: expect.stringMatching(/DiskFull.*it is broken/s),
      bad: '',
      good: 'g',
    });
  });
});
