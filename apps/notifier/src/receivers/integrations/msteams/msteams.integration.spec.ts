import { encodeJson } from '@tocsin/go/encoding/json';
import type { PeerHandler } from '@tocsin/http/testing/http-peer';
import { describe, expect, it } from 'vitest';
import { aNotifiedAlert, httpIntegrationContract } from '../../integration.contract';
import { fakeTemplates } from '../../templates/testing/fake-templates';
import { builtIntegration, configOf, rendered } from '../../testing/built-integration';
import { buildMsteamsMessage } from './msteams.integration';

const teamsError =
  (status: number): PeerHandler =>
  (_, response) =>
    response.end(`Webhook message delivery failed with error: Microsoft Teams endpoint returned HTTP error ${status}`);

httpIntegrationContract({
  kind: 'msteams',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'msteams',
      {
        webhook_url: `${address}/${secret}`,
        text: broken ? '{{ broken }}' : '{{ huge }}',
        http_config: { authorization: { credentials: secret } },
      },
      { templates },
    ),
  success: (_, response) => response.end('1'),
  retried: [500, 503],
  rejected: [400, 401, 404, 429],
  refusals: [
    ['too many requests', teamsError(429), 'retryable'],
    ['server error', teamsError(500), 'retryable'],
    ['too large', teamsError(413), 'rejected'],
  ],
  tooLarge: ([request]) =>
    request && Buffer.byteLength(request.body) > 28 * 1024 ? `${request.body.length}` : undefined,
});

const entry = { webhook_url: 'http://teams.test/' };

function jsonOf(own: object, ...rest: [alerts?: object, templates?: Parameters<typeof rendered>[2]]): string {
  const config = configOf('msteams', { ...entry, ...own });
  return encodeJson(rendered((rendering) => buildMsteamsMessage(config, rendering), ...rest));
}

describe('buildMsteamsMessage', () => {
  it('is red for firing alerts', () => {
    expect(jsonOf({})).toBe(
      '{"@context":"http://schema.org/extensions","type":"MessageCard","title":"msteams.default.title",' +
        '"summary":"msteams.default.summary","text":"msteams.default.text","themeColor":"8C1A1A"}\n',
    );
  });

  it('is green for resolved alerts', () => {
    const alerts = [aNotifiedAlert({ endsAtMs: 1 })];
    expect(jsonOf({ title: 't', summary: 's', text: 'x' }, { alerts })).toBe(
      '{"@context":"http://schema.org/extensions","type":"MessageCard","title":"t","summary":"s","text":"x",' +
        '"themeColor":"2DC72D"}\n',
    );
  });

  it('truncates the text to the limit of Teams', () => {
    const { text } = JSON.parse(jsonOf({ text: '{{ huge }}' }, {}, fakeTemplates({ huge: 'x'.repeat(30_000) })));
    expect(text).toBe(`${'x'.repeat(24 * 1024 - 3)}…`);
  });

  it('is a fallback message if a template fails', () => {
    expect(JSON.parse(jsonOf({ text: '{{ broken }}' }))).toMatchObject({
      title: '[FIRING:1] DiskFull',
      summary: '[FIRING:1] DiskFull',
      text: expect.stringContaining('firing {alertname="DiskFull"'),
    });
  });
});
