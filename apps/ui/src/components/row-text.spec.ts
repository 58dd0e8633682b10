import type { Alert } from '@tocsin/api/live-events';
import type { Labels } from '@tocsin/labels/label-set';
import { describe, expect, it } from 'vitest';
import { breakName, type RowText, RowTexts, omitGroupText, withName } from './row-text';

const alertsOf = (all: readonly Labels[]): Alert[] =>
  all.map(({ summary, ...labels }, at) => ({
    fingerprint: String(at),
    labels: { alertname: 'A', cluster: 'eu1', ...labels },
    annotations: summary === undefined ? {} : { summary },
    startsAt: 0,
    groups: [],
  }));
const line = ({ name, places, affected, summary }: RowText): string =>
  [[name, ...places].join(' · '), affected.join(' · '), summary].filter(Boolean).join(' | ');
const OTHER = { alertname: 'Other' };
const STATE = { job: 'kube-state-metrics', instance: '10.0.0.1:8080', namespace: 'web', severity: 'warning' };

describe('the row of an alert', () => {
  it.each<[string, Labels[], string]>([
    [
      'has the pod, not the exporter',
      [{ ...STATE, pod: 'api-0', uid: '1', summary: 'Down.' }],
      'A · web | api-0 | Down.',
    ],
    [
      'has the node, not the pod and namespace of its exporter',
      [{ ...STATE, pod: 'kps-kube-state-metrics-x2x7q', node: 'n7', env: 'staging' }],
      'A · staging · n7',
    ],
    [
      'has the job if only a namespace is named',
      [{ namespace: 'web', job: 'api', instance: '10.0.0.2:80' }],
      'A · web | api',
    ],
    ['has the instance if nothing else names it', [{ instance: 'db1', job: 'node', team: 'db' }], 'A · db1'],
    [
      'has the container that tells two alerts apart',
      [
        { ...STATE, pod: 'a', container: 'x' },
        { ...STATE, pod: 'a', container: 'y' },
      ],
      'A · web | a · container x',
    ],
    [
      'has the severity that tells two alerts apart',
      [
        { node: 'n', severity: 'info' },
        { node: 'n', severity: 'page' },
      ],
      'A · n | severity info',
    ],
    ['has the cluster if there are several', [{ namespace: 'web' }, { cluster: 'us1' }], 'A · eu1 · web'],
    [
      'has the disk of a node, not the pod of its exporter',
      [
        {
          job: 'node-exporter',
          namespace: 'monitoring',
          pod: 'node-exporter-x7k2p',
          instance: 'n7',
          device: 'sdb',
          mountpoint: '/var',
          summary: 'Full.',
        },
      ],
      'A · n7 | /var | Full.',
    ],
    ['has the job that the rule has aggregated by', [{ job: 'api', namespace: 'web' }], 'A · web | api'],
    [
      'has further labels instead of a summary',
      [{ queue: 'orders', vhost: 'shop', long: '1h' }],
      'A | queue orders | vhost shop',
    ],
    [
      'begins with the label that differs most',
      ['1', '2', '3'].map((shard) => ({ a: 'x', shard })),
      'A | shard 1 · a x',
    ],
  ])('%s', (_, labels, expected) => {
    const alerts = alertsOf([...labels, OTHER]);
    expect(line(new RowTexts(alerts).describeAlert(alerts[0]!))).toBe(expected);
  });

  it('leaves out what all alerts share, but has everything if it is the only one', () => {
    const alerts = alertsOf([
      { ...STATE, pod: 'a' },
      { ...STATE, pod: 'b' },
    ]);
    expect(Object.keys(new RowTexts(alerts).shared).slice(0, 2)).toEqual(['cluster', 'namespace']);
    expect(line(new RowTexts(alerts).describeAlert(alerts[0]!))).toBe('A | a');
    expect(line(new RowTexts([alerts[0]!]).describeAlert(alerts[0]!))).toBe('A · eu1 · web | a');
  });
});

describe('the row of a group', () => {
  /** The header and the first row below it. */
  function rowsOf(labels: Labels[], groupBy: string): string[] {
    const alerts = alertsOf(labels);
    const texts = new RowTexts([...alerts, ...alertsOf([OTHER])]);
    const section = { alerts, labels: { [groupBy]: alerts[0]!.labels[groupBy]! } };
    const isCritical = ({ labels }: Alert): boolean => labels['severity'] === 'critical';
    const group = texts.describeGroup(section, isCritical);
    return [group, omitGroupText(texts.describeAlert(alerts[0]!, section.labels), group)].map(line);
  }

  it('joins the pods of a workload, and its alerts have their full names', () => {
    const pods = [
      'web-api-7c9d8f6b4-m4k2x',
      'web-api-7c9d8f6b4-8rj4w',
      'db-0',
      'db-1',
      'db-2',
      'log-x7k2p',
      'a-postgres-agent',
    ];
    expect(
      rowsOf(
        pods.map((pod) => ({ ...STATE, pod, summary: 'Down.' })),
        'alertname',
      ),
    ).toEqual(['A · web | db (3), web-api (2) and 2 more | Down.', 'web-api-7c9d8f6b4-m4k2x']);
  });

  it('names alerts without alertname by their labels', () => {
    const alerts = [{ labels: { host: 'a' } }, { labels: { foo: 'bar' } }];
    const texts = new RowTexts(alerts);
    expect(alerts.map((alert) => line(withName(texts.describeAlert(alert))))).toEqual(['a', 'foo bar']);
    expect(texts.describeGroup({ alerts, labels: {} }).affected).toEqual(['a and 1 more']);
  });

  it('counts the alerts that are not listed', () => {
    const alerts = alertsOf(['a', 'b', 'c'].map((pod) => ({ ...STATE, pod })));
    expect(new RowTexts(alerts).describeGroup({ alerts, labels: {}, total: 90 }).affected).toEqual([
      'a, b and 88 more',
    ]);
  });

  it('leaves the summaries to its alerts if they differ', () => {
    const labels = ['db1', 'db2'].map((instance) => ({ instance, summary: `${instance} is down.` }));
    expect(rowsOf(labels, 'alertname')).toEqual(['A | db1, db2 | db1 is down.', 'db1 | db1 is down.']);
  });

  it('of different alerts names the most urgent one first', () => {
    const labels = [
      { ...STATE, pod: 'a' },
      { ...STATE, pod: 'b' },
      { ...STATE, alertname: 'B', severity: 'critical' },
    ];
    expect(rowsOf(labels, 'namespace')).toEqual([' · web | B, A (2)', 'A | a']);
  });
});

describe('breakName', () => {
  it.each([
    ['DiskFull', ['DiskFull', '']],
    ['KubePodCrashLooping', ['KubePodCrash', 'Looping']],
    ['disk_will_fill_soon', ['disk_will_', 'fill_soon']],
    ['x'.repeat(15), ['x'.repeat(13), 'xx']],
  ])('%s', (name, parts) => {
    expect(breakName(name, (text) => text.length <= 13)).toEqual(parts);
  });
});
