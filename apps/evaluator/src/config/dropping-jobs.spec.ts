import { compileRelabelRegex } from '@tocsin/labels/relabel/relabel-regex';
import type { RelabelConfig } from '@tocsin/labels/relabel/relabel';
import { describe, expect, it } from 'vitest';
import { listJobsDroppingMetric } from './dropping-jobs';

function aJob(jobName: string, action: RelabelConfig['action'], pattern: string, label = '__name__') {
  const compiled = compileRelabelRegex(pattern);
  if (!compiled.ok) throw new Error(compiled.error);
  const rule: Partial<RelabelConfig> = { action, sourceLabels: [label], separator: ';', regex: compiled.regex };
  return { jobName, metricRelabelConfigs: [rule as RelabelConfig] };
}

describe('listJobsDroppingMetric', () => {
  const plain = { jobName: 'plain', metricRelabelConfigs: [] };

  it.each([
    ['a drop rule', [aJob('app', 'drop', 'go_.*'), plain], ['app']],
    ['a drop rule for other metrics', [aJob('app', 'drop', 'node_.*')], []],
    ['a keep rule in the only job', [aJob('app', 'keep', 'node_.*')], ['app']],
    ['a keep rule beside a job that keeps everything', [aJob('app', 'keep', 'node_.*'), plain], []],
    ['a rule for another label', [aJob('app', 'keep', 'eth0', 'device')], []],
  ])('judges %s', (_, jobs, names) => {
    expect(listJobsDroppingMetric('go_goroutines', jobs)).toEqual(names);
  });
});
