import { describe, expect, it } from 'vitest';
import { buildRulesPath, readResponseData } from './rule-lookup';

describe('readResponseData', () => {
  it.each([
    [200, '\n<!doctype html><title>Sign in</title>', /got HTML; .* login proxy/],
    [302, '', /got a redirect; .* login proxy/],
    [502, '<html>Bad gateway</html>', /^it responded with status 502$/],
  ])('explains status %d with the body %j', (status, body, reason) => {
    expect(readResponseData({ kind: 'response', status, body })).toHaveProperty(
      'reason',
      expect.stringMatching(reason),
    );
  });
});

describe('buildRulesPath', () => {
  it('asks only for alerts with the labels, without those that are too long for a request', () => {
    const labels = { alertname: 'DiskFull', text: '"'.repeat(1_000), instance: 'ä' };
    const { searchParams } = new URL(buildRulesPath('DiskFull', labels), 'http://evaluator');
    expect(searchParams.get('rule_name[]')).toBe('DiskFull');
    expect(JSON.parse(searchParams.get('alert_labels') ?? '')).toEqual({ alertname: 'DiskFull', instance: 'ä' });
  });
});
