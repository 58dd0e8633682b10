import { describe, expect, it } from 'vitest';
import type { EvaluatedRule } from '../../evaluator-api/rule-lookup';
import type { AlertView } from '../../storage/alerts/alert-store';
import { lookUpAlert } from './look-up-alert';

describe('lookUpAlert', () => {
  it("finds an alert by its name that fires at the evaluator, but hasn't arrived", () => {
    const labels = { alertname: 'DiskFull', instance: 'db1' };
    const rule = { labels: {}, alerts: [{ labels, state: 'firing' }] } as unknown as EvaluatedRule;
    const rules = { kind: 'rules', rules: [rule], others: [] } as const;
    const known = { alerts: new Map() as unknown as AlertView, rules, nowMs: 0 };
    expect(lookUpAlert({ alertname: 'DiskFull' }, known, false).labels).toEqual(labels);
  });
});
