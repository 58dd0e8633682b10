import type { Alert, Group } from '@tocsin/api/live-events';
import type { Route } from '@tocsin/api/routes';
import { describe, expect, it } from 'vitest';
import { createAlertFilter, createEqualityTerm } from '../filter/term';
import { countByRoute, listRouteSettings } from './routing';

const root: Route = {
  id: 'a',
  receiver: 'ops',
  matchers: [],
  continue: false,
  groupBy: ['alertname', 'cluster'],
  groupWait: '30s',
  groupInterval: '5m',
  repeatInterval: '4h',
  muteTimeIntervals: [],
  activeTimeIntervals: [],
  isMutedByTime: false,
  groups: 0,
  alerts: 0,
  routes: [],
};

describe('listRouteSettings', () => {
  it('returns all settings of the root', () => {
    expect(listRouteSettings(root, null)).toEqual([
      'group_by: alertname, cluster',
      'group_wait 30s',
      'group_interval 5m',
      'repeat_interval 4h',
    ]);
  });

  it.each([
    ['nothing', {}, []],
    ['group_by all labels', { groupBy: ['...'] }, ["group_by: ['...']"]],
    ['group_by no labels', { groupBy: [] }, ['group_by: []']],
    ['repeat_interval', { repeatInterval: '1h' }, ['repeat_interval 1h']],
    ['time intervals', { muteTimeIntervals: ['a', 'b'], activeTimeIntervals: ['c'] }, ['muted: a, b', 'active: c']],
    ['continue', { continue: true }, ['continue']],
  ])('returns what a child route changes: %s', (_, changes, settings) => {
    expect(listRouteSettings({ ...root, ...changes }, root)).toEqual(settings);
  });
});

const groups = new Map<string, Group>(
  [
    ['disks', 'default'],
    ['load', 'default'],
    ['pages', 'critical'],
  ].map(([id = '', route = '']) => [id, { id, route, receiver: 'team', labels: {} }]),
);
const alerts = [['disks'], ['disks', 'pages'], ['load'], ['gone']].map((ids, at): Alert => ({
  fingerprint: String(at),
  labels: {},
  annotations: {},
  startsAt: 0,
  groups: ids,
}));

describe('countByRoute', () => {
  it('counts the alerts that the filter by route finds, not all of its receiver', () => {
    const counts = countByRoute({ alerts, groups });
    expect([...counts]).toEqual([
      ['default', 3],
      ['critical', 1],
    ]);
    for (const [route, count] of counts) {
      expect(alerts.filter(createAlertFilter([createEqualityTerm('@route', route)], groups, 0))).toHaveLength(count);
    }
  });
});
