import type { Alert, Group } from '@tocsin/api/live-events';
import { describe, expect, it } from 'vitest';
import type { Grouping } from './alerts-view';
import { type Expansion, groupIntoSections, listRows, sortAlerts, withNewSections, withToggled } from './sections';

const byNotification: Grouping = { kind: 'notification group' };
const groups = new Map<string, Group>([
  ['1', { id: '1', route: 'r', receiver: 'ops', labels: { alertname: 'a' } }],
  ['2', { id: '2', route: 'r', receiver: 'pager', labels: { alertname: 'a' } }],
  ['3', { id: '3', route: 'r', receiver: 'ops', labels: { alertname: 'b' } }],
]);
const alert = (
  name: string,
  severity: string,
  startsAt: number,
  groupIds: string[],
  changes: Partial<Alert> = {},
): Alert => ({
  fingerprint: `${name}${startsAt}`,
  labels: { alertname: name, severity },
  annotations: {},
  startsAt,
  groups: groupIds,
  ...changes,
});
const alerts = [
  alert('a', 'warning', 1, ['1', '2']),
  alert('a', 'critical', 2, ['1', '2'], { silencedBy: ['s'] }),
  alert('b', 'critical', 3, ['3']),
  alert('a', 'warning', 4, ['1', '2']),
];

describe('groupIntoSections', () => {
  const summary = (sorting: 'urgent' | 'newest' | 'name') =>
    groupIntoSections(alerts, groups, byNotification, sorting).map((section) => [
      section.labels['alertname'],
      section.groups,
      sortAlerts(section, sorting).map(({ startsAt }) => startsAt),
      section.inactive.size,
    ]);

  it('merges groups with the same labels, and sorts by severity with suppressed alerts last', () => {
    expect(summary('urgent')).toEqual([
      ['b', ['3'], [3], 0],
      ['a', ['1', '2'], [4, 1, 2], 1],
    ]);
    expect(summary('newest').map(([name]) => name)).toEqual(['a', 'b']);
  });

  it.each<[string, Partial<Alert>, string]>([
    ['puts an alert first whose escalation has run out', {}, 'a'],
    ['does not if it is silenced', { silencedBy: ['s'] }, 'b'],
    ['does not if it is acknowledged', { acknowledgements: { 1: { by: 'bob', at: 1, note: '' } } }, 'b'],
  ])('%s', (_, changes, first) => {
    const exhausted = new Map(groups).set('1', { ...groups.get('1')!, nextPageAt: 9 });
    const list = [alert('a', 'info', 1, ['1'], changes), alert('b', 'critical', 2, ['3'])];
    expect(groupIntoSections(list, exhausted, byNotification, 'urgent')[0]?.labels['alertname']).toBe(first);
  });

  it('has the newest problem first within a severity, whatever joins it later, and the Watchdog last', () => {
    const list = [
      alert('Watchdog', 'none', 9, []),
      alert('a', 'info', 1, []),
      alert('b', 'info', 2, []),
      alert('a', 'info', 3, []),
    ];
    const sections = groupIntoSections(list, groups, { kind: 'labels', names: ['alertname'] }, 'urgent');
    expect(sections.map(({ labels }) => labels['alertname'])).toEqual(['b', 'a', 'Watchdog']);
  });

  it('merges groups with the same alerts, muted only if all of them are', () => {
    const groupsWith = (mutedBy: Pick<Group, 'mutedBy'>) =>
      new Map<string, Group>([
        ['1', { id: '1', route: 'r', receiver: 'ops', labels: { alertname: 'a' }, mutedBy: ['nights'] }],
        ['2', { id: '2', route: 'r', receiver: 'pager', labels: { alertname: 'a', severity: 'warning' }, ...mutedBy }],
      ]);
    const same = [alert('a', 'warning', 1, ['1', '2']), alert('a', 'warning', 2, ['1', '2'])];
    const mutes = (known: ReadonlyMap<string, Group>, list: readonly Alert[]) =>
      groupIntoSections(list, known, byNotification, 'name').map((section) => [section.groups, section.inactivity]);
    expect(mutes(groupsWith({}), same)).toEqual([[['1', '2'], null]]);
    expect(mutes(groupsWith({ mutedBy: ['weekends'] }), same)).toEqual([[['1', '2'], 'muted']]);
    expect(mutes(groupsWith({}), [...same, alert('a', 'info', 3, ['1'])])).toHaveLength(2);
  });

  it('counts no alert of a muted group, unless another group notifies of it', () => {
    const muted = new Map(groups).set('3', {
      id: '3',
      route: 'r',
      receiver: 'ops',
      labels: { alertname: 'b' },
      mutedBy: ['nights'],
    });
    const found = (list: readonly Alert[]) =>
      groupIntoSections(list, muted, { kind: 'none' }, 'name').map((section) => [
        section.class,
        [...section.inactive.values()],
      ]);
    expect(found([alert('b', 'critical', 3, ['3'])])).toEqual([['suppressed', ['muted']]]);
    expect(found([alert('b', 'critical', 3, ['2', '3'])])).toEqual([['critical', []]]);
  });

  describe('with acknowledged alerts', () => {
    const acknowledgements = { 1: { by: 'bob', at: 5 }, 2: { by: 'jane', at: 7 } };
    const taken = alert('a', 'critical', 1, ['1', '2'], { acknowledgements });
    const sectionsOf = (...list: Alert[]) => groupIntoSections(list, groups, byNotification, 'urgent');

    it('puts them below active ones, and above suppressed ones', () => {
      const silenced = alert('b', 'critical', 2, ['3'], { silencedBy: ['s'] });
      const active = { ...alert('c', 'info', 3, ['3']), labels: { alertname: 'c' } };
      const sections = groupIntoSections(
        [silenced, taken, active],
        groups,
        { kind: 'labels', names: ['alertname'] },
        'urgent',
      );
      expect(sections.map((section) => section.class)).toEqual(['warning', 'acknowledged', 'suppressed']);
    });

    it('knows who has them, unless an alert fired later', () => {
      expect(sectionsOf(taken)).toMatchObject([{ groups: ['1', '2'], inactivity: { by: 'jane' } }]);
      const later = alert('a', 'warning', 8, ['1', '2']);
      expect(sectionsOf(taken, later)).toMatchObject([{ class: 'warning', inactivity: null }]);
    });
  });

  it('counts an alert as acknowledged only in the groups where it is', () => {
    const known = new Map<string, Group>([
      ['1', { id: '1', route: 'r', receiver: 'ops', labels: { alertname: 'a' } }],
      ['2', { id: '2', route: 'r', receiver: 'pager', labels: { severity: 'critical' } }],
    ]);
    const acknowledgements = { 1: { by: 'bob', at: 5 } };
    const partly = alert('a', 'critical', 1, ['1', '2'], { acknowledgements });
    const others = [alert('a', 'critical', 2, ['1'], { acknowledgements }), alert('a', 'critical', 3, ['2'])];
    const classes = (grouping: Grouping) =>
      groupIntoSections([partly, ...others], known, grouping, 'name').map((section) => [
        section.groups,
        section.inactive.size,
        section.alerts.length - section.inactive.size,
      ]);
    expect(classes(byNotification)).toEqual([
      [['2'], 0, 2],
      [['1'], 2, 0],
    ]);
    expect(classes({ kind: 'none' })).toEqual([[[], 1, 2]]);
  });

  it('sorts numbers in labels as numbers', () => {
    const nodes = ['10', '9', '1'].map((node) => ({
      ...alert('a', 'info', 1, ['1']),
      labels: { alertname: 'a', node },
    }));
    const byNode = groupIntoSections(nodes, groups, { kind: 'labels', names: ['node'] }, 'urgent');
    expect(byNode.map(({ labels }) => labels['node'])).toEqual(['1', '9', '10']);
    const [section] = groupIntoSections(nodes, groups, { kind: 'none' }, 'name');
    // All of them started at the same time.
    for (const sorting of ['name', 'urgent', 'newest', 'oldest'] as const) {
      expect(sortAlerts(section!, sorting).map(({ labels }) => labels['node'])).toEqual(['1', '9', '10']);
    }
  });

  it('groups by labels, also alerts without them', () => {
    const sections = groupIntoSections(alerts, groups, { kind: 'labels', names: ['severity', 'team'] }, 'name');
    expect(sections.map(({ labels, alerts: members }) => [labels, members.length])).toEqual([
      [{ severity: 'critical', team: '' }, 2],
      [{ severity: 'warning', team: '' }, 2],
    ]);
  });
});

describe('listRows', () => {
  const sections = groupIntoSections(alerts, groups, byNotification, 'urgent');
  const first = withNewSections({ filter: '', isExpanded: new Map() }, 'all', sections);
  const kinds = (toggled: readonly string[]) =>
    listRows(sections, 'urgent', toggled.reduce(withToggled, first)).map((row) => (row.alert ? 'alert' : 'header'));

  it('adds a header to sections with several alerts', () => {
    expect(kinds([])).toEqual(['alert', 'header', 'alert', 'alert', 'alert']);
  });

  it('leaves out the alerts of collapsed sections', () => {
    expect(kinds([sections[1]!.key])).toEqual(['alert', 'header']);
  });
});

describe('withNewSections', () => {
  const sectionsOf = (count: number) => {
    const many = Array.from({ length: count }, (_, at) => alert('a', 'critical', at, ['1']));
    return groupIntoSections([...many, alert('b', 'critical', 0, ['3'])], groups, byNotification, 'urgent');
  };
  const stateOf = ({ isExpanded }: Expansion) => [...isExpanded.values()];

  it('keeps sections as they are when alerts begin or resolve', () => {
    const few = withNewSections({ filter: '', isExpanded: new Map() }, 'all', sectionsOf(8));
    expect(stateOf(few)).toEqual([true, true]);
    const closed = withToggled(few, sectionsOf(1)[0]!.key);
    expect(stateOf(withNewSections(closed, 'all', sectionsOf(9)))).toEqual([false, true]);
  });

  it('decides again for another filter', () => {
    const many = withNewSections({ filter: '', isExpanded: new Map() }, 'all', sectionsOf(9));
    expect(stateOf(many)).toEqual([false, false]);
    expect(stateOf(withNewSections(many, 'some', sectionsOf(2)))).toEqual([true, true]);
  });
});
