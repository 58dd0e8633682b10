import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeJson } from '@tocsin/go/encoding/json';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { describe, expect, it } from 'vitest';
import { aNotification, httpIntegrationContract } from '../../integration.contract';
import { fakeTemplates } from '../../templates/testing/fake-templates';
import { builtIntegration, configOf, rendered } from '../../testing/built-integration';
import { buildMattermostMessage } from './mattermost.integration';

httpIntegrationContract({
  kind: 'mattermost',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'mattermost',
      {
        webhook_url: `${address}/hooks/${secret}`,
        text: broken ? '{{ broken }}' : '{{ huge }}',
        attachments: [{ title: 'a' }],
        http_config: { authorization: { credentials: secret } },
      },
      { templates },
    ),
  success: (_, response) => response.end('ok'),
  retried: [500, 503],
  rejected: [400, 401, 404, 429],
});

describe('sending to mattermost', () => {
  it('reads the URL file for each notification, and reports errors with the channel', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'tocsin-mattermost-'));
    const peer = await HttpPeer.start((_, response) => response.writeHead(404).end('no such channel'));
    const webhook_url_file = join(folder, 'url');
    const integration = builtIntegration('mattermost', { webhook_url_file, channel: 'ops' });
    const { signal } = new AbortController();
    writeFileSync(webhook_url_file, '\n');
    expect(await integration.notify(aNotification(), signal)).toMatchObject({
      kind: 'retryable',
      message: `read webhook_url_file ${webhook_url_file}: it is empty`,
    });
    writeFileSync(webhook_url_file, `${peer.origin()}/x\n`);
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'rejected',
      reason: 'clientError',
      message: 'channel "ops": unexpected status code 404: no such channel',
    });
    expect(peer.only.target).toBe('/x');
    await integration.close();
    await peer.stop();
    rmSync(folder, { recursive: true });
  });
});

const entry = { webhook_url: 'http://mattermost.test/' };
const bare = { username: '', text: '', fallback: '', color: '', title: '', title_link: '' };

function jsonOf(own: object, templates?: Parameters<typeof rendered>[2]): string {
  const config = configOf('mattermost', { ...entry, ...own });
  return encodeJson(rendered((rendering) => buildMattermostMessage(config, rendering), {}, templates));
}

describe('buildMattermostMessage', () => {
  it('has one attachment by default', () => {
    expect(jsonOf({})).toBe(
      '{"username":"mattermost.default.username","attachments":[{"fallback":"mattermost.default.fallback",' +
        '"color":"mattermost.default.color","text":"mattermost.default.text","title":"mattermost.default.title",' +
        '"title_link":"mattermost.default.titlelink"}]}\n',
    );
  });

  it('contains all settings', () => {
    const parts = {
      ...{ fallback: 'a', color: 'b', pretext: 'c', text: 'd', author_name: 'e', author_link: 'f', author_icon: 'g' },
      ...{ title: 'h', title_link: 'i', thumb_url: 'k', footer: 'l', footer_icon: 'm', image_url: 'n' },
      fields: [
        { title: 'x', value: 'y' },
        { title: 'x', value: 'z', short: false },
      ],
    };
    const attachment =
      '{"fallback":"a","color":"b","pretext":"c","text":"d","author_name":"e","author_link":"f","author_icon":"g",' +
      '"title":"h","title_link":"i","fields":[{"title":"x","value":"y"},{"title":"x","value":"z","short":false}],' +
      '"thumb_url":"k","footer":"l","footer_icon":"m","image_url":"n"}';
    const own = {
      ...{ channel: 'o', username: 'p', icon_url: 'q', icon_emoji: 'r', type: 's', props: { card: 't' } },
      priority: { priority: 'Urgent', requested_ack: true, persistent_notifications: true },
    };
    const rest =
      '"type":"s","props":{"card":"t"},' +
      '"priority":{"priority":"urgent","requested_ack":true,"persistent_notifications":true}}\n';
    expect(jsonOf({ ...own, ...parts })).toBe(
      `{"channel":"o","username":"p","icon_url":"q","icon_emoji":"r","attachments":[${attachment}],${rest}`,
    );
    expect(jsonOf({ ...own, ...bare, username: 'p', text: 'top', attachments: [parts, {}] })).toBe(
      `{"text":"top","channel":"o","username":"p","icon_url":"q","icon_emoji":"r","attachments":[${attachment},{}],${rest}`,
    );
  });

  it.each([
    [
      { priority: 'urgent', requested_ack: true },
      { priority: 'urgent', requested_ack: true },
    ],
    [
      { priority: 'IMPORTANT', requested_ack: true, persistent_notifications: true },
      { priority: 'important', requested_ack: true },
    ],
    [{ priority: 'standard', requested_ack: true, persistent_notifications: true }, { priority: 'standard' }],
    [{ priority: 'high', requested_ack: true }, { priority: 'standard' }],
    [{ requested_ack: true }, undefined],
  ])('omits priority settings that Mattermost rejects: %j', (priority, expected) => {
    expect(JSON.parse(jsonOf({ ...bare, priority })).priority).toEqual(expected);
  });

  it('truncates the text to the limit of Mattermost', () => {
    const own = { text: '{{ huge }}', attachments: [{}] };
    expect(JSON.parse(jsonOf(own, fakeTemplates({ huge: '😀'.repeat(17_000) }))).text).toBe(`${'😀'.repeat(16_382)}…`);
  });

  it('fails instead of posting to the default channel if the template of the channel fails', () => {
    expect(() => jsonOf({ channel: '{{ broken }}' })).toThrow('failed to template channel');
  });

  it('has one attachment with a fallback message if a template fails', () => {
    const own = {
      channel: 'o',
      color: '',
      attachments: [{ text: '{{ broken }}' }],
      fields: [{ title: 'x', value: 'y' }],
    };
    expect(JSON.parse(jsonOf(own))).toEqual({
      channel: 'o',
      username: 'mattermost.default.username',
      attachments: [
        {
          fallback: '[FIRING:1] DiskFull',
          text: expect.stringContaining('firing {alertname="DiskFull"'),
          title: '[FIRING:1] DiskFull',
          title_link: 'mattermost.default.titlelink',
        },
      ],
    });
  });
});
