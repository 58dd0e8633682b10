import { globSync, readFileSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { NotifierRun } from '../support/notifier-run';
import { explain, passes } from './situation';

const started = new Started();
afterEach(() => started.stopAll());

interface RuleFile {
  readonly groups: readonly { rules: readonly { alert?: string; labels?: Record<string, string> }[] }[];
}

/** The labels of one alert for each rule of the examples. `demo.spec.ts` checks the alerts of the demo. */
const RULE_ALERTS = globSync('examples/**/rules.yml')
  .flatMap((file) => (parse(readFileSync(file, 'utf8')) as RuleFile).groups.flatMap(({ rules }) => rules))
  .flatMap(({ alert, labels }) => (alert === undefined ? [] : { alertname: alert, instance: 'db1', ...labels }));

/** The alerts that the quick start sends by hand. */
const MANUAL_ALERTS = [
  { alertname: 'BackupFailed', instance: 'db1' },
  { alertname: 'HelloTocsin', id: '1' },
];

describe('a healthy alert of the examples', () => {
  it.each([
    ['quickstart', null],
    ['quickstart', 'oncall/oncall.yml'],
    ['quickstart', 'oncall/schedule.yml'],
    ['cluster', null],
    ['testing', null],
  ])('gets a first sentence that suggests no fault (%s, on-call file: %s)', async (example, onCallFile) => {
    const directory = await started.add(new TempDirectory());
    const readFiles = (url: string): string => {
      const read = (file: string) => readFileSync(`examples/${file}`, 'utf8').replaceAll(/http:\/\/[\w.:/]+/g, url);
      if (onCallFile !== null) directory.write('oncall.yml', read(onCallFile));
      // The mail server of the cluster exists only in Compose, and the sink reads only the default payload.
      return read(`${example}/alertmanager.yml`)
        .replace(/^ {4}email_configs:\n(?: {6}.*\n)+/m, '')
        .replace(/^ {8}payload:.*\n(?: {10}.*\n)*/gm, '');
    };
    const run = await NotifierRun.start(started, readFiles, { onCallFile: onCallFile && directory.file('oncall.yml') });
    // With an on-call file, an alert without a severity misses a page, which is worth saying.
    const alerts =
      onCallFile === null ? [...RULE_ALERTS, ...MANUAL_ALERTS] : RULE_ALERTS.filter((one) => 'severity' in one);
    await run.notifier.request(
      'POST',
      '/api/v2/alerts',
      alerts.map((labels) => ({ labels })),
    );
    await passes('40s')(run);
    const summaries = [];
    for (const labels of alerts)
      summaries.push(`${labels.alertname}: ${(await explain(run, labels)).summary.sentence}`);
    expect(summaries.length).toBeGreaterThan(30);
    expect(summaries.filter((summary) => !/^\w+: Firing since 12:00(\.$|, and )/.test(summary))).toEqual([]);
  });
});
