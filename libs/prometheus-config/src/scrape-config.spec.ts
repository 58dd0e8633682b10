import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { decodeDocument } from '@tocsin/config/decode';
import { parseYaml } from '@tocsin/config/parse-yaml';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadPrometheusConfig } from './prometheus-config.loader';
import { prometheusConfig } from './prometheus-config.schema';
import type { ScrapeConfig } from './scrape-config';

function configsIn(text: string): readonly ScrapeConfig[] {
  const parsed = parseYaml(text);
  const decoded = parsed.ok ? decodeDocument(parsed.document, prometheusConfig({}, 'scrapes')) : parsed;
  if (!decoded.ok) throw new Error(decoded.findings.map(({ message }) => message).join('\n'));
  return decoded.value.scraping?.configs ?? [];
}

describe('scrape_configs', () => {
  it('have the defaults of Prometheus', () => {
    expect(configsIn('scrape_configs: [{job_name: a}]')).toMatchObject([
      {
        ...{ jobName: 'a', intervalMs: 60_000, timeoutMs: 10_000, metricsPath: '/metrics', scheme: 'http', params: {} },
        ...{ honorLabels: false, honorTimestamps: true, trackTimestampsStaleness: false, enableCompression: true },
        protocols: ['OpenMetricsText1.0.0', 'OpenMetricsText0.0.1', 'PrometheusText1.0.0', 'PrometheusText0.0.4'],
        ...{ fallbackProtocol: null, nameMode: 'utf8', escaping: 'allow-utf-8', extraMetrics: false },
        ...{ bodySizeLimit: 0, sampleLimit: 0, targetLimit: 0, labelLimit: 0, keepDroppedTargets: 0 },
        ...{ labelNameLengthLimit: 0, labelValueLengthLimit: 0 },
        http: { followRedirects: true },
      },
    ]);
  });

  it('inherit from global, and override it', () => {
    const [inherits, overrides] = configsIn(`
global: {scrape_interval: 30s, scrape_timeout: 20s, sample_limit: 7, body_size_limit: 2MB, extra_scrape_metrics: true}
scrape_configs:
- job_name: inherits
- {job_name: overrides, scrape_interval: 5s, sample_limit: 8, body_size_limit: 1.5KiB, extra_scrape_metrics: false}
`);
    expect(inherits).toMatchObject({
      ...{ intervalMs: 30_000, timeoutMs: 20_000, sampleLimit: 7, bodySizeLimit: 2_097_152, extraMetrics: true },
    });
    // The timeout is shortened to the interval.
    expect(overrides).toMatchObject({
      ...{ intervalMs: 5_000, timeoutMs: 5_000, sampleLimit: 8, bodySizeLimit: 1_536, extraMetrics: false },
    });
  });

  it.each([
    ['a limit', '{job_name: a, sample_limit: 1}', true],
    ['a password', '{job_name: a, basic_auth: {username: me, password: other}}', true],
    ['nothing', '{job_name: a, basic_auth: {username: me, password: secret}}', false],
  ])('have another revision after a change of %s', (_, entry, isOther) => {
    const before = '{job_name: a, basic_auth: {username: me, password: secret}}';
    const [first, second] = [before, entry].map((one) => configsIn(`scrape_configs: [${one}]`)[0]?.revision);
    expect(first !== second).toBe(isOther);
  });

  it('have another revision after a change of what they inherit', () => {
    const [first, second] = ['1m', '2m'].map((interval) => {
      return configsIn(`global: {scrape_interval: ${interval}}\nscrape_configs: [{job_name: a}]`)[0]?.revision;
    });
    expect(first).not.toBe(second);
  });
});

describe('scrape_config_files', () => {
  let directory: string;
  const write = (name: string, text: string): Promise<void> => writeFile(join(directory, name), text);
  const load = () => loadPrometheusConfig(join(directory, 'prometheus.yml'), {}, { scraping: 'scrapes' });

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'scrape-'));
    await mkdir(join(directory, 'jobs'));
    await write(
      'prometheus.yml',
      'global: {scrape_interval: 7s}\nscrape_config_files: [jobs/*.yml]\nscrape_configs: [{job_name: main}]',
    );
  });
  afterAll(() => rm(directory, { recursive: true }));

  it('add jobs, whose paths are relative to their own directory', async () => {
    await write('jobs/a.yml', 'scrape_configs: [{job_name: a, file_sd_configs: [{files: [targets.json]}]}]');
    const loaded = await load();
    if (!loaded.ok) throw new Error(loaded.errors.join());
    expect(loaded.config.scraping?.configs).toMatchObject([
      { jobName: 'main', intervalMs: 7_000 },
      { jobName: 'a', intervalMs: 7_000, discoveries: [{}, { files: [join(directory, 'jobs/targets.json')] }] },
    ]);
    expect(await loadPrometheusConfig(join(directory, 'prometheus.yml'), {})).toMatchObject({
      config: { scraping: null },
    });
  });

  it('report their errors with their names', async () => {
    await write('jobs/a.yml', 'scrape_configs: [{job_name: main}]');
    await write('jobs/b.yml', 'scrape_configs: [{job_name: ""}]');
    expect(await load()).toEqual({
      ok: false,
      errors: [
        `${directory}/jobs/a.yml: found multiple scrape configs with job name "main", first found in ${directory}/prometheus.yml`,
        `${directory}/jobs/b.yml:1:18: job_name is empty`,
      ],
    });
  });
});
