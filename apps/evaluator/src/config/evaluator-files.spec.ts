import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { machineClock } from '@tocsin/common/time/clock';
import { createAlertmanagerConfig } from '@tocsin/prometheus-config/discovery/discovered-endpoints';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type FileOptions, loadEvaluatorFiles } from './evaluator-files.loader';

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'source-'));
});

afterEach(() => rm(folder, { recursive: true }));

async function write(name: string, text: string): Promise<string> {
  const file = join(folder, name);
  await writeFile(file, text);
  return file;
}

function load(options: Partial<FileOptions>) {
  return loadEvaluatorFiles({
    configFile: null,
    ruleFiles: [],
    ruleTemplates: [],
    addsGroupLabel: false,
    alertmanagers: [],
    http: { userAgent: 'Tocsin/0', clock: machineClock, environment: {} },
    ruleLanguage: 'promql',
    ...options,
  });
}

const flagged = createAlertmanagerConfig('http://flag');

describe('loadEvaluatorFiles', () => {
  it('works without a configuration file', async () => {
    const rules = await write('a.yml', 'groups: [{name: g, rules: [{alert: A, expr: up}]}]');
    const loaded = await load({ ruleFiles: [rules], alertmanagers: [flagged] });
    expect(loaded).toMatchObject({
      ok: true,
      files: { config: { alertmanagers: [flagged] }, groups: [{ name: 'g', intervalMs: 60_000 }] },
    });
  });

  it("prefers a group's own offset to that of the flag, and the flag to the configuration", async () => {
    const groups = '[{name: a}, {name: b, evaluation_delay: 2m}, {name: c, evaluation_delay: 2m, query_offset: 0s}]';
    const ruleFiles = [await write('a.yml', `groups: ${groups}`)];
    const configFile = await write('tocsin.yml', 'global: {rule_query_offset: 5s}');
    expect(await load({ configFile, ruleFiles, queryOffsetMs: 60_000 })).toMatchObject({
      files: { groups: [{ queryOffsetMs: 60_000 }, { queryOffsetMs: 120_000 }, { queryOffsetMs: 0 }], warnings: [] },
    });
  });

  it('adds rule files and Alertmanagers of flags to those of the configuration', async () => {
    await write('a.yml', 'groups: [{name: a}]');
    const rules = await write('b.rules', 'groups: [{name: b}, {name: c, query_offset: 0s}]');
    const configFile = await write(
      'tocsin.yml',
      `global: {evaluation_interval: 15s, rule_query_offset: 5s}
rule_files: ['a*.yml']
alerting: {alertmanagers: [{timeout: 1s, static_configs: [{targets: [file]}]}]}`,
    );
    const loaded = await load({ configFile, ruleFiles: [rules], alertmanagers: [flagged] });
    expect(loaded).toMatchObject({
      ok: true,
      files: {
        config: { alertmanagers: [{ timeoutMs: 1_000 }, flagged] },
        groups: [
          { name: 'a', intervalMs: 15_000, queryOffsetMs: 5_000 },
          { name: 'b', intervalMs: 15_000, queryOffsetMs: 5_000 },
          { name: 'c', intervalMs: 15_000, queryOffsetMs: 0 },
        ],
      },
    });
  });

  it('names the flag for other expression languages', async () => {
    const rules = await write('a.yml', 'groups: [{name: g, rules: [{alert: A, expr: "lag(up[1h]) > 1"}]}]');
    const [loaded, left] = [
      await load({ ruleFiles: [rules] }),
      await load({ ruleFiles: [rules], ruleLanguage: 'any' }),
    ];
    expect(loaded).toMatchObject({
      errors: [expect.stringContaining('unknown function'), expect.stringContaining('set --rule.language=any')],
    });
    expect(left.ok).toBe(true);
  });

  it('reports errors of configuration and rules together', async () => {
    const rules = await write('b.rules', 'groups: [{name: ""}]');
    const configFile = await write('tocsin.yml', 'globl: {}');
    expect(await load({ configFile, ruleFiles: [rules] })).toEqual({
      ok: false,
      errors: [
        `${configFile}:1:1: unknown field "globl", did you mean "global"?`,
        `${rules}: 1:10: Groupname must not be empty`,
      ],
    });
  });

  it('reports missing templates', async () => {
    expect(await load({ ruleTemplates: [join(folder, 'none.tpl')] })).toEqual({
      ok: false,
      errors: [`${join(folder, 'none.tpl')}: no such templates`],
    });
  });

  it('adds the label alertgroup if configured, unless a rule has it', async () => {
    const rules = `groups: [{name: g, rules: [{alert: A, expr: up}, {alert: B, expr: up, labels: {alertgroup: own}}, {record: r, expr: up}]}]`;
    const ruleFiles = [await write('a.yml', rules)];
    const labels = async (addsGroupLabel: boolean) => {
      const loaded = await load({ ruleFiles, addsGroupLabel });
      return loaded.ok && loaded.files.groups[0]?.rules.map(({ labels }) => labels['alertgroup']);
    };
    expect(await labels(true)).toEqual(['g', 'own', undefined]);
    expect(await labels(false)).toEqual([undefined, 'own', undefined]);
  });
});
