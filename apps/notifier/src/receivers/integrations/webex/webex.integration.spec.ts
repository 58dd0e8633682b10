import { encodeJson } from '@tocsin/go/encoding/json';
import { describe, expect, it } from 'vitest';
import { httpIntegrationContract } from '../../integration.contract';
import { fakeTemplates } from '../../templates/testing/fake-templates';
import { builtIntegration, configOf, rendered } from '../../testing/built-integration';
import { buildWebexMessage } from './webex.integration';

httpIntegrationContract({
  kind: 'webex',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'webex',
      {
        api_url: `${address}/v1/messages`,
        room_id: 'r',
        message: broken ? '{{ broken }}' : '{{ huge }}',
        http_config: { authorization: { credentials: secret } },
      },
      { templates },
    ),
  success: (_, response) => response.end('{"id":"1"}'),
  retried: [429, 500, 503],
  rejected: [400, 401, 404],
  tooLarge: ([request]) =>
    request && Buffer.byteLength(JSON.parse(request.body).markdown) > 7439
      ? 'a message longer than 7439 bytes'
      : undefined,
});

const entry = { room_id: 'r', http_config: { authorization: { credentials: 't' } } };

function jsonOf(own: object, templates?: Parameters<typeof rendered>[2]): string {
  const config = configOf('webex', { ...entry, ...own });
  return encodeJson(rendered((rendering) => buildWebexMessage(config, rendering), {}, templates));
}

describe('buildWebexMessage', () => {
  it('contains message and room', () => {
    expect(jsonOf({})).toBe('{"markdown":"webex.default.message","roomId":"r"}\n');
    expect(jsonOf({ message: '<b>', room_id: '{{ room }}' }, fakeTemplates({ room: '' }))).toBe(
      '{"markdown":"\\u003cb\\u003e"}\n',
    );
  });

  it('truncates the message to the limit of Webex', () => {
    const { markdown } = JSON.parse(jsonOf({ message: '{{ huge }}' }, fakeTemplates({ huge: '😀'.repeat(5_000) })));
    expect(markdown).toBe(`${'😀'.repeat(1_859)}…`);
  });

  it('is a fallback message if the template fails', () => {
    expect(JSON.parse(jsonOf({ message: '{{ broken }}' }))).toEqual({
      markdown: expect.stringContaining('firing {alertname="DiskFull"'),
      roomId: 'r',
    });
  });

  it('fails if the template of the room fails', () => {
    expect(() => jsonOf({ room_id: '{{ broken }}' })).toThrow('failed to template room_id');
  });
});
