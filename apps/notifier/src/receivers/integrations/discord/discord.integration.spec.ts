import { describe, expect, it } from 'vitest';
import { aNotifiedAlert, httpIntegrationContract } from '../../integration.contract';
import { fakeTemplates } from '../../templates/testing/fake-templates';
import { builtIntegration, configOf, rendered } from '../../testing/built-integration';
import { buildDiscordMessage } from './discord.integration';

httpIntegrationContract({
  kind: 'discord',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'discord',
      {
        webhook_url: `${address}/${secret}`,
        message: broken ? '{{ broken }}' : '{{ huge }}',
        http_config: { authorization: { credentials: secret } },
      },
      { templates },
    ),
  success: (_, response) => response.writeHead(204).end(),
  retried: [429, 500, 503],
  rejected: [400, 401, 404],
  readsRetryAfter: true,
});

const entry = { webhook_url: 'http://discord.test/' };
const renderMessageText = (
  own: object,
  ...rest: [alerts?: object, templates?: Parameters<typeof rendered>[2]]
): object =>
  rendered((rendering) => buildDiscordMessage(configOf('discord', { ...entry, ...own }), rendering), ...rest);

describe('buildDiscordMessage', () => {
  it.each([
    ['x'.repeat(100), `${'x'.repeat(79)}…`],
    ['My Discord bot', undefined],
  ])('has for the name %s the name %s', (username, expected) => {
    expect(renderMessageText({ username })).toMatchObject({ username: expected });
  });

  it('is red for firing alerts', () => {
    expect(renderMessageText({})).toEqual({
      content: '',
      embeds: [{ title: 'discord.default.title', description: 'discord.default.message', color: 10038562 }],
    });
  });

  it('is green for resolved alerts, with all settings', () => {
    const own = { content: 'c', title: 't', message: 'm', username: 'u', avatar_url: 'http://a.test/x.png' };
    expect(renderMessageText(own, { alerts: [aNotifiedAlert({ endsAtMs: 1 })] })).toEqual({
      content: 'c',
      embeds: [{ title: 't', description: 'm', color: 3066993 }],
      username: 'u',
      avatar_url: 'http://a.test/x.png',
    });
  });

  it('truncates texts to the limits of Discord', () => {
    const own = { content: '{{ huge }}', title: '{{ huge }}', message: '{{ huge }}' };
    const huge = '😀'.repeat(5_000);
    expect(renderMessageText(own, {}, fakeTemplates({ huge }))).toEqual({
      content: `${'😀'.repeat(1_999)}…`,
      embeds: [{ title: `${'😀'.repeat(255)}…`, description: `${'😀'.repeat(4_095)}…`, color: 10038562 }],
    });
  });
});
