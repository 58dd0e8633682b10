import { describe, expect, it } from 'vitest';
import { buildRulesPath } from './rule-lookup';

describe('buildRulesPath', () => {
  it('asks only for alerts with the labels, without those that are too long for a request', () => {
    const labels = { alertname: 'DiskFull', text: '"'.repeat(1_000), instance: 'ä' };
    const { searchParams } = new URL(buildRulesPath('DiskFull', labels), 'http://evaluator');
    expect(searchParams.get('rule_name[]')).toBe('DiskFull');
    expect(JSON.parse(searchParams.get('alert_labels') ?? '')).toEqual({ alertname: 'DiskFull', instance: 'ä' });
  });
});
