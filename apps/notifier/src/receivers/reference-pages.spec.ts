import { runToCompletion } from '@tocsin/common/time/slices';
import { describe, expect, it } from 'vitest';
import { checkConfig } from '../config/check-config';
import { kindPages, overviewPage } from './testing/reference-pages';

const pages = [{ kind: 'all kinds', ...overviewPage }, ...kindPages];

describe.each(pages)('the page about receivers of $kind', ({ file, text, rows }) => {
  it('has exactly the settings of the decoder, with their types and defaults', async () => {
    await expect(text).toMatchFileSnapshot(file);
  });

  it('says what each setting means', () => {
    expect(rows.filter(({ meaning }) => !meaning.endsWith('.')).map(({ path }) => path)).toEqual([]);
  });

  it('has examples without errors and warnings', () => {
    const examples = Array.from(text.matchAll(/^```yaml\n([^`]*)```/gm), ([, example = '']) => example);
    expect(examples).not.toEqual([]);
    for (const example of examples) {
      const route = /^route:/m.test(example) ? '' : 'route: { receiver: team }\n';
      const receivers = /^receivers:/m.test(example)
        ? ''
        : 'receivers: [{ name: team, webhook_configs: [{ url: "https://example.com" }] }]\n';
      const checked = runToCompletion(checkConfig(route + receivers + example, 'fallback'));
      expect(checked.ok ? checked.lint : checked.findings, example).toEqual([]);
    }
  });
});

describe('docs/reference/receivers/common.md', () => {
  it.each(kindPages)('links to the page of $kind, which has an example of it', ({ kind, text }) => {
    expect(overviewPage.text).toContain(`(${kind}.md) | \`${kind}_configs\``);
    expect(text).toContain(`    ${kind}_configs:\n`);
  });
});
