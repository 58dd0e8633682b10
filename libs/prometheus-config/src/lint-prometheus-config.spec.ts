import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type ConfigUse, readPrometheusConfig } from './prometheus-config.loader';

const INVALID_TARGET = 'scrape_configs: [{ job_name: a, static_configs: [{ targets: ["%{HOST}:9100"] }] }]';

describe('the warning about a prometheus.yml', () => {
  it.each<[string, boolean, ConfigUse]>([
    ['rule_files: ["*.yaml"]', true, {}],
    ['rule_files: [rules.yml, "*.rules"]', false, {}],
    ['rule_files: [rules.yml, empty/*.yml]', false, {}],
    ['rule_files: [rules.yml, absent/*.yml]', false, {}],
    [INVALID_TARGET, true, { scraping: 'scrapes' }],
    [INVALID_TARGET, false, { scraping: 'does not scrape' }],
  ])('with %s means lost alerts: %s', async (text, isLossy, use) => {
    const directory = await mkdtemp(join(tmpdir(), 'lint-'));
    onTestFinished(() => rm(directory, { recursive: true }));
    await mkdir(join(directory, 'empty'));
    await writeFile(join(directory, 'rules.yml'), 'groups: [{ name: a }]');
    await writeFile(join(directory, 'alertmanager.yml'), 'route: {}');
    const loaded = await readPrometheusConfig(text, join(directory, 'prometheus.yml'), {}, use);
    expect(loaded.ok && loaded.config.warnings.map(({ losesAlerts = false }) => losesAlerts)).toEqual([isLossy]);
  });
});
