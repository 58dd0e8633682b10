import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { isRecord } from '@tocsin/common/json';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { aNotification, aNotifiedAlert } from '../../integration.contract';
import { GoTemplates } from '../../templates/go-templates';
import { HbsTemplates } from '../../templates/handlebars/hbs-templates';
import { builtIntegration } from '../../testing/built-integration';

const ROOT = fileURLToPath(new URL('../../../../../../', import.meta.url));
const TEMPLATES = { go: new GoTemplates(() => 0), handlebars: new HbsTemplates([], () => 0) };

/** Returns the values of all keys named `payload`, at any depth. */
function findPayloads(value: unknown): unknown[] {
  if (isRecord(value) && 'payload' in value) return [value['payload']];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(findPayloads) : [];
}

/** Every `payload` in a YAML block or in inline code. Those that call a partial are Handlebars. */
const examples = globSync(['README.md', 'docs/*.md', 'docs/reference/**/*.md', 'examples/**/*.md'], { cwd: ROOT })
  .sort()
  .flatMap((page) => {
    const snippets = readFileSync(ROOT + page, 'utf8').matchAll(/^ *```ya?ml\n(.*?)^ *```|`(payload: [^`]+)`/gms);
    const texts = Array.from(snippets, ([, block, inline]) => block ?? inline ?? '');
    const payloads = texts.filter((text) => text.includes('payload:')).flatMap((text) => findPayloads(parse(text)));
    return payloads.map(
      (payload) =>
        ({ page, payload, language: JSON.stringify(payload).includes('{{>') ? 'handlebars' : 'go' }) as const,
    );
  });

describe('the payloads in the documentation', () => {
  const peer = peerForTests();

  async function send(
    { payload, language }: (typeof examples)[number],
    summary: string,
    endsAtMs = 0,
  ): Promise<unknown> {
    const context = { templates: TEMPLATES[language], global: { template_language: language } };
    const integration = builtIntegration('webhook', { url: peer.origin(), payload }, context);
    const alerts = [aNotifiedAlert({ annotations: { summary }, endsAtMs })];
    const outcome = await integration.notify(aNotification({ alerts }), new AbortController().signal);
    // The outcome would have a `fallbackReason` if a template had failed.
    expect(outcome).toEqual({ kind: 'delivered' });
    return JSON.parse(peer.requests.at(-1)!.body);
  }

  it('are those for Matrix, Gotify, and Handlebars, and send what these services expect', async () => {
    const bodies = [];
    for (const example of examples) bodies.push(await send(example, 'db1: disk full'));
    expect(bodies).toEqual([
      { msgtype: 'm.text', body: '[FIRING] DiskFull\nfiring: db1: disk full' },
      { title: 'page: DiskFull', message: 'db1: disk full ', priority: 8 },
      expect.objectContaining({ status: 'firing' }),
    ]);
  });

  it.each(examples)('keep every summary a string: $page, $language', async (example) => {
    for (const summary of ['db1: disk full', '- "full" # 磁盘\n{a: [1]}', '0123']) {
      for (const endsAtMs of [0, 1]) {
        expect(JSON.stringify(await send(example, summary, endsAtMs))).toContain(JSON.stringify(summary).slice(1, -1));
      }
    }
  });
});
