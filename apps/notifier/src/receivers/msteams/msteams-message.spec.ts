import { encodeJson } from '@tocsin/go/encoding/json';
import { describe, expect, it } from 'vitest';
import { aNotifiedAlert } from '../../notifications/integration.contract';
import { fakeTemplates } from '../templates/testing/fake-templates';
import { configOf, rendered } from '../testing/built-integration';
import { msteamsMessage } from './msteams-message';

const entry = { webhook_url: 'http://teams.test/' };

function jsonOf(own: object, ...rest: [alerts?: object, templates?: Parameters<typeof rendered>[2]]): string {
  const config = configOf('msteams', { ...entry, ...own });
  return encodeJson(rendered((rendering) => msteamsMessage(config, rendering), ...rest));
}

describe('msteamsMessage', () => {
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
