import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { encodeJson } from '@tocsin/go/encoding/json';
import type { PeerHandler } from '@tocsin/http/testing/http-peer';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import { aNotification, httpIntegrationContract } from '../../integration.contract';
import { fakeTemplates } from '../../templates/testing/fake-templates';
import { builtIntegration, configOf, rendered } from '../../testing/built-integration';
import { buildRocketchatMessage } from './rocketchat.integration';

const responds =
  (body: string): PeerHandler =>
  (_, response) =>
    response.end(body);

httpIntegrationContract({
  kind: 'rocketchat',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'rocketchat',
      {
        api_url: address,
        token: secret,
        token_id: `id-${secret}`,
        title: '{{ huge }}',
        text: broken ? '{{ broken }}' : '{{ huge }}',
      },
      { templates },
    ),
  success: responds('{"success":true}'),
  retried: [500, 503],
  rejected: [400, 401, 404, 429],
  refusals: [
    ['JSON with success false', responds('{"success":false,"error":"[invalid-channel]"}'), 'rejected'],
    ['JSON with only an error', responds('{"error":"no such room"}'), 'rejected'],
  ],
});

describe('sending to rocketchat', () => {
  const peer = peerForTests(responds('{"success":true}'));
  const { signal } = new AbortController();

  it.each(['', '/', '/chat', '/chat/'])('calls the API at %j with token and token ID from files', async (path) => {
    const [token_file, token_id_file] = [join(testDirectory(), 'token'), join(testDirectory(), 'id')];
    writeFileSync(token_file, 'tok\n');
    writeFileSync(token_id_file, 'me\n');
    const integration = builtIntegration('rocketchat', { api_url: peer.origin() + path, token_file, token_id_file });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    expect(peer.only).toMatchObject({
      method: 'POST',
      target: `${path.replace(/\/$/, '')}/api/v1/chat.postMessage`,
      headers: { 'x-auth-token': 'tok', 'x-user-id': 'me' },
    });
  });

  it.each(['{}', '<html>Log in</html>', ''])('sends the message again after the response %j', async (body) => {
    peer.answer = responds(body);
    const integration = builtIntegration('rocketchat', { api_url: peer.origin(), token: 't', token_id: 'i' });
    expect(await integration.notify(aNotification(), signal)).toMatchObject({ kind: 'retryable' });
  });

  it('accepts a successful response that is longer than the limit', async () => {
    peer.answer = responds(`{"message":"${'x'.repeat(1_100_000)}","success":true}`);
    const integration = builtIntegration('rocketchat', { api_url: peer.origin(), token: 't', token_id: 'i' });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
  });

  it('reports errors with the channel', async () => {
    peer.answer = responds('{"success":false,"error":"[invalid-channel]"}');
    const entry = { api_url: peer.origin(), token: 't', token_id: 'i', channel: '#ops' };
    const integration = builtIntegration('rocketchat', entry);
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'rejected',
      reason: 'clientError',
      message: 'channel "#ops": error response from Rocketchat: [invalid-channel]',
    });
  });
});

const entry = { token: 't', token_id: 'i' };
const color = '{{ if eq .Status "firing" }}red{{ else }}green{{ end }}';

function jsonOf(own: object, templates?: Parameters<typeof rendered>[2]): string {
  const config = configOf('rocketchat', { ...entry, ...own });
  return encodeJson(rendered((rendering) => buildRocketchatMessage(config, rendering), {}, templates));
}

describe('buildRocketchatMessage', () => {
  it('has one attachment', () => {
    expect(configOf('rocketchat', entry).color).toBe(color);
    expect(jsonOf({ color: 'red', channel: '#ops' })).toBe(
      '{"channel":"#ops","emoji":"rocketchat.default.emoji","avatar":"rocketchat.default.iconurl","attachments":[' +
        '{"title":"rocketchat.default.title","title_link":"rocketchat.default.titlelink",' +
        '"text":"rocketchat.default.text","color":"red"}]}\n',
    );
  });

  it('contains all settings', () => {
    const own = {
      ...{ channel: '', color: '', title: '', title_link: '', text: '', emoji: '', icon_url: '' },
      image_url: 'http://i.test/',
      thumb_url: 'http://t.test/',
      short_fields: true,
      fields: [
        { title: 'a', value: 'b' },
        { title: 'c', value: '', short: false },
      ],
      actions: [{ type: 'link', text: 'x', url: 'http://u.test/', imageurl: 'i', iswebview: true, msg: 'm' }, {}],
    };
    expect(jsonOf(own)).toBe(
      '{"attachments":[{"image_url":"http://i.test/","thumb_url":"http://t.test/",' +
        '"fields":[{"short":true,"title":"a","value":"b"},{"short":false,"title":"c"}],' +
        '"actions":[{"type":"button","text":"x","url":"http://u.test/","is_webview":false,"msg":"m",' +
        '"msg_in_chat_window":false},{"type":"button","is_webview":false,"msg_in_chat_window":false}]}]}\n',
    );
  });

  it('has message_text above the attachment, for push notifications', () => {
    const { text } = JSON.parse(jsonOf({ message_text: '{{ short }}' }, fakeTemplates({ short: 'Disk full' })));
    expect(text).toBe('Disk full');
    expect(JSON.parse(jsonOf({ message_text: '{{ broken }}' })).text).toBe('[FIRING:1] DiskFull');
  });

  it('truncates the title to the limit of Rocket.Chat', () => {
    const { attachments } = JSON.parse(jsonOf({ title: '{{ huge }}' }, fakeTemplates({ huge: '😀'.repeat(5_000) })));
    expect(attachments[0].title).toBe(`${'😀'.repeat(1_023)}…`);
  });

  it('is a fallback message without fields and buttons if a template fails', () => {
    const own = { color: '{{ broken }}', fields: [{ title: 'a', value: 'b' }], actions: [{ text: 'x' }] };
    expect(JSON.parse(jsonOf(own)).attachments).toEqual([
      {
        title: '[FIRING:1] DiskFull',
        title_link: 'rocketchat.default.titlelink',
        text: expect.stringContaining('firing {alertname="DiskFull"'),
      },
    ]);
  });

  it('fails if the template of the channel fails', () => {
    expect(() => jsonOf({ channel: '{{ broken }}' })).toThrow('failed to template channel');
  });
});
