import type { Alert } from '@tocsin/api/live-events';
import { describe, expect, it } from 'vitest';
import { countNewActiveAlerts, commonLabels, rankByUrgency } from './alert-properties';

const alert = (fingerprint: string, more: Partial<Alert> = {}): Alert => ({
  fingerprint,
  labels: {},
  annotations: {},
  startsAt: 0,
  groups: [],
  ...more,
});
const snapshot = (...alerts: Alert[]) => ({
  alerts,
  alertById: new Map(alerts.map((one) => [one.fingerprint, one])),
  groups: new Map(),
});

describe('countNewActiveAlerts', () => {
  it('counts alerts that began, even if as many have resolved', () => {
    expect(countNewActiveAlerts(snapshot(alert('a'), alert('b')), snapshot(alert('c'), alert('d')))).toBe(2);
  });

  it('counts alerts whose silence has ended, but not those that are silenced', () => {
    const silenced = { silencedBy: ['s'] };
    expect(countNewActiveAlerts(snapshot(alert('a', silenced)), snapshot(alert('a'), alert('b', silenced)))).toBe(1);
  });
});

describe('commonLabels', () => {
  it('are those that all have with the same value, and none of a single set', () => {
    expect(
      commonLabels([
        { job: 'x', a: '1', b: '1' },
        { job: 'x', a: '2' },
      ]),
    ).toEqual({ job: 'x' });
    expect([commonLabels([{ job: 'x' }]), commonLabels([])]).toEqual([{}, {}]);
  });
});

describe('rankByUrgency', () => {
  it('orders severities, and nothing else', () => {
    const sorted = (name: string) =>
      ['info', 'none', 'page', 'warning'].sort((a, b) => rankByUrgency(name, a) - rankByUrgency(name, b));
    expect(sorted('severity')).toEqual(['page', 'warning', 'info', 'none']);
    expect(sorted('team')).toEqual(['info', 'none', 'page', 'warning']);
  });
});
