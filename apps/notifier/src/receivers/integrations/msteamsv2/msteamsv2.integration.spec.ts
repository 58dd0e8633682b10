import { encodeJson } from '@tocsin/go/encoding/json';
import { describe, expect, it } from 'vitest';
import { aNotifiedAlert, httpIntegrationContract } from '../../integration.contract';
import { fakeTemplates } from '../../templates/testing/fake-templates';
import { builtIntegration, configOf, rendered } from '../../testing/built-integration';
import { buildMsteamsv2Message } from './msteamsv2.integration';

httpIntegrationContract({
  kind: 'msteamsv2',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'msteamsv2',
      {
        webhook_url: `${address}/${secret}?sig=${secret}`,
        text: broken ? '{{ broken }}' : '{{ huge }}',
        http_config: { authorization: { credentials: secret } },
      },
      { templates },
    ),
  success: (_, response) => response.writeHead(202).end(),
  retried: [500, 503],
  rejected: [400, 401, 404, 429],
  tooLarge: ([request]) =>
    request && Buffer.byteLength(request.body) > 28 * 1024 ? `${request.body.length}` : undefined,
});

const entry = { webhook_url: 'http://teams.test/' };

function jsonOf(own: object, ...rest: [alerts?: object, templates?: Parameters<typeof rendered>[2]]): string {
  const config = configOf('msteamsv2', { ...entry, ...own });
  return encodeJson(rendered((rendering) => buildMsteamsv2Message(config, rendering), ...rest));
}

describe('buildMsteamsv2Message', () => {
  it('is an adaptive card', () => {
    expect(jsonOf({})).toBe(
      '{"type":"message","attachments":[{"contentType":"application/vnd.microsoft.card.adaptive","contentUrl":null,' +
        '"content":{"$schema":"http://adaptivecards.io/schemas/adaptive-card.json","type":"AdaptiveCard","version":"1.2",' +
        '"body":[{"type":"TextBlock","text":"msteamsv2.default.title","weight":"Bolder","size":"Medium","wrap":true,' +
        '"style":"heading","color":"Attention"},{"type":"TextBlock","text":"msteamsv2.default.text","wrap":true}],' +
        '"msteams":{"width":"full"}}}]}\n',
    );
  });

  it('is green for resolved alerts', () => {
    expect(jsonOf({}, { alerts: [aNotifiedAlert({ endsAtMs: 1 })] })).toContain('"color":"Good"');
  });

  it('truncates the text to the limit of Teams', () => {
    const message = jsonOf({ text: '{{ huge }}' }, {}, fakeTemplates({ huge: 'x'.repeat(30_000) }));
    expect(message).toContain(`"${'x'.repeat(24 * 1024 - 3)}…"`);
  });

  it('is a fallback message if a template fails', () => {
    const message = jsonOf({ title: '{{ broken }}' });
    expect(message).toContain('"text":"[FIRING:1] DiskFull"');
    expect(message).toContain('"text":"firing {alertname=');
  });
});
