import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { loadPrometheusConfig } from '@tocsin/prometheus-config/prometheus-config.loader';
import { describe, expect, it } from 'vitest';
import { classifyMistake } from '../../support/classify-mistake';

/** Compares how Tocsin and Debian's promtool 2.42 check the sections of `prometheus.yml` for scraping. */

const testdata = fileURLToPath(new URL('../../../libs/prometheus-config/src/testdata', import.meta.url));

/** Marks files that promtool 2.42 reads differently, with the reason. */
const DIFFERS = '# promtool 2.42 differs';

function files(kind: 'good' | 'bad', differs: boolean): string[] {
  return readdirSync(`${testdata}/${kind}`).filter(
    (name) => readFileSync(`${testdata}/${kind}/${name}`, 'utf8').includes(DIFFERS) === differs,
  );
}

function promtool(kind: 'good' | 'bad', name: string): { status: number | null; text: string } {
  const { status, stdout, stderr } = spawnSync('promtool', ['check', 'config', `${testdata}/${kind}/${name}`], {
    encoding: 'utf8',
  });
  return { status, text: stdout + stderr };
}

/** Whether promtool reports one of Tocsin's errors. It stops at the first. */
async function hasSameError(name: string): Promise<boolean> {
  const loaded = await loadPrometheusConfig(`${testdata}/bad/${name}`, {}, { scraping: 'scrapes' });
  const theirs = classifyMistake(promtool('bad', name).text);
  const ours = loaded.ok ? [] : loaded.errors.map((error) => classifyMistake(error.replace(/^\S+:\d+:\d+: /, '')));
  return ours.some((error) => theirs.includes(error));
}

describe('scrape_configs', () => {
  it.each(files('good', false))('are valid in promtool, too: %s', async (name) => {
    expect((await loadPrometheusConfig(`${testdata}/good/${name}`, {}, { scraping: 'scrapes' })).ok).toBe(true);
    expect(promtool('good', name)).toMatchObject({ status: 0, text: expect.stringContaining('SUCCESS') });
  });

  it.each(files('bad', false))('have the same error in promtool: %s', async (name) => {
    expect(await hasSameError(name), promtool('bad', name).text).toBe(true);
  });

  it.each(files('good', true))('may contain settings that promtool 2.42 does not know: %s', async (name) => {
    expect((await loadPrometheusConfig(`${testdata}/good/${name}`, {}, { scraping: 'scrapes' })).ok).toBe(true);
    expect(promtool('good', name).status).toBe(1);
  });

  it.each(files('bad', true))('contain the reason if promtool 2.42 reports another error: %s', async (name) => {
    expect(readFileSync(`${testdata}/bad/${name}`, 'utf8')).toMatch(new RegExp(`${DIFFERS}: \\w`));
    expect(await hasSameError(name)).toBe(false);
  });
});
