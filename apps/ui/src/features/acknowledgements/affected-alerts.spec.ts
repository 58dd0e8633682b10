import type { Labels } from '@tocsin/api/labels';
import type { Alert, Group } from '@tocsin/api/live-events';
import { describe, expect, it } from 'vitest';
import { describeGroups } from './acknowledgements';

const alert = (labels: Labels, ...groups: string[]): Alert => ({
  fingerprint: JSON.stringify(labels),
  labels,
  annotations: {},
  startsAt: 0,
  groups,
});
const groups = new Map<string, Group>([
  ['disks', { id: 'disks', route: 'r', receiver: 'team', labels: { alertname: 'DiskFull', cluster: 'eu1' } }],
  ['archive', { id: 'archive', route: 'r', receiver: 'archive', labels: { cluster: 'eu1' } }],
  ['all', { id: 'all', route: 'r', receiver: 'team', labels: {} }],
]);
const alerts = [
  alert({ alertname: 'DiskFull', cluster: 'eu1', node: '1' }, 'disks', 'archive'),
  alert({ alertname: 'DiskFull', cluster: 'eu1', node: '2' }, 'disks', 'archive'),
  alert({ alertname: 'HighLoad', cluster: 'eu1', node: '1' }, 'archive', 'all'),
  alert({ alertname: 'Watchdog' }, 'all'),
];

describe('describeGroups', () => {
  it.each([
    [['disks'], 'DiskFull cluster="eu1"'],
    [['disks', 'archive'], 'cluster="eu1"'],
    [['all'], ''],
    [['gone'], ''],
  ])('groups %s: %s', (ids, name) => {
    expect(describeGroups(ids, { alerts, groups })).toBe(name);
  });
});
