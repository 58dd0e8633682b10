import { fingerprint } from '@tocsin/labels/fingerprint';
import type { Labels } from '@tocsin/labels/label-set';
import { createMatcher, type Matcher } from '@tocsin/labels/matchers/matcher';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { aRoute } from '../app/testing/a-config';
import { aStoredAlert } from '../app/testing/an-alert';
import { buildRouteTree, type RouteSpec } from '../routing/route';
import type { AlertView, StoredAlert } from '../storage/alerts/alert-store';
import { compareFlushOrder } from './flush-order';
import { GroupIndex, listGroupMembers } from './groups';

const tree = buildRouteTree(
  route({ groupBy: ['alertname', 'job'] }, [
    route({ matchers: [equals('severity', 'page')], groupBy: ['alertname'], continue: true }),
    route({ matchers: [equals('each', 'yes')], groupBy: 'all' }),
    route({ matchers: [equals('one', 'yes')], groupBy: [] }),
  ]),
);

describe('GroupIndex', () => {
  it('puts an alert into a group of each matching route, in the order of routes', () => {
    const index = new GroupIndex(tree);
    const labels = { alertname: 'A', severity: 'page', each: 'yes' };
    expect(index.listGroupsForAlert(aStoredAlert(labels)).map(({ key }) => key)).toEqual([
      '{}/{severity="page"}:{alertname="A"}',
      '{}/{each="yes"}:{alertname="A", each="yes", severity="page"}',
    ]);
  });

  it('keeps the order of members until one is added', () => {
    const [a, b, c] = ['a', 'b', 'c'].map((x) => aStoredAlert({ one: 'yes', x }));
    const index = new GroupIndex(tree, [b!, a!]);
    const id = index.listGroupsForAlert(a!)[0]!.id;
    expect(index.isInOrder(id)).toBe(false);
    index.keepOrder(id, [a!, b!]);
    expect([index.isInOrder(id), ...index.members(id)]).toEqual([true, a!.fingerprint, b!.fingerprint]);
    index.apply([{ fingerprint: b!.fingerprint, before: b!, after: { ...b!, version: 2 } }]);
    expect(index.isInOrder(id)).toBe(true);
    index.apply([{ fingerprint: c!.fingerprint, before: null, after: c! }]);
    expect(index.isInOrder(id)).toBe(false);
    index.keepOrder(id, [b!, a!]);
    expect(index.isInOrder(id)).toBe(false);
  });

  it.each([
    ['leaves out missing labels', { job: 'x' }, { job: 'x' }],
    ['keeps empty labels', { alertname: '', job: 'x' }, { alertname: '', job: 'x' }],
    ['makes one group for `[]`', { one: 'yes', alertname: 'A' }, {}],
    ['uses all labels for `...`', { each: 'yes', b: '1' }, { each: 'yes', b: '1' }],
  ])('groups by the labels of `group_by`: %s', (_, labels, expected) => {
    const groups = new GroupIndex(tree).listGroupsForAlert(aStoredAlert(labels));
    expect(groups.map((group) => group.labels)).toEqual([expected]);
  });

  it('distinguishes groups with similar label values', () => {
    const index = new GroupIndex(tree);
    const ids = [
      { alertname: 'A', job: 'B' },
      { alertname: 'A,1:B' },
      { alertname: 'A,', job: '1:B' },
      { job: 'A' },
      { alertname: 'A' },
    ].map((labels) => index.listGroupsForAlert(aStoredAlert(labels))[0]?.id);
    expect(new Set(ids).size).toBe(5);
  });

  it('has a group while it has members', () => {
    const index = new GroupIndex(tree);
    const alert = aStoredAlert({ alertname: 'A' });
    const [group] = index.listGroupsForAlert(alert);
    expect(index.group(group!.id)).toBeUndefined();

    index.apply([{ fingerprint: alert.fingerprint, before: null, after: alert }]);
    expect(index.group(group!.id)?.key).toBe(group!.key);
    expect([...index.members(group!.id)]).toEqual([alert.fingerprint]);

    const settled = { ...alert, settledIn: [group!.id] };
    index.apply([{ fingerprint: alert.fingerprint, before: alert, after: settled }]);
    expect(index.group(group!.id)).toBeUndefined();
    expect([...index.groups()]).toEqual([]);

    index.apply([{ fingerprint: alert.fingerprint, before: settled, after: { ...alert, version: 2 } }]);
    expect(index.group(group!.id)?.key).toBe(group!.key);

    index.apply([{ fingerprint: alert.fingerprint, before: alert, after: null }]);
    expect(index.group(group!.id)).toBeUndefined();
    expect(index.members(group!.id).size).toBe(0);
  });

  it('settles an alert in one group and keeps it in the others', () => {
    const alert = aStoredAlert({ alertname: 'A', severity: 'page', each: 'yes' });
    const index = new GroupIndex(tree, [alert]);
    const [first, second] = index.listGroupsForAlert(alert);
    index.apply([{ fingerprint: alert.fingerprint, before: alert, after: { ...alert, settledIn: [first!.id] } }]);
    expect([...index.groups()]).toEqual([second]);
    expect(index.isMember(alert.fingerprint)).toBe(true);
    const done = { ...alert, settledIn: [first!.id, second!.id] };
    index.apply([{ fingerprint: alert.fingerprint, before: alert, after: done }]);
    expect(index.isMember(alert.fingerprint)).toBe(false);
  });

  it('returns the same object for all alerts of a group', () => {
    const first = aStoredAlert({ alertname: 'A', x: '1' });
    const index = new GroupIndex(tree, [first]);
    const [a] = index.listGroupsForAlert(first);
    const [b] = index.listGroupsForAlert(aStoredAlert({ alertname: 'A', x: '2' }));
    expect(a).toBe(b);
  });

  it('has the same groups after random changes as a new index', () => {
    fc.assert(
      fc.property(fc.array(steps, { maxLength: 60 }), (changes) => {
        const alertStore = new Map<string, StoredAlert>();
        const index = new GroupIndex(tree);
        for (const { labels, change, settled } of changes) {
          const id = fingerprint(labels);
          const before = alertStore.get(id) ?? null;
          const groups = index.listGroupsForAlert(aStoredAlert(labels));
          const settledIn = groups.filter((_, at) => settled[at]).map((group) => group.id);
          const after = change === 'forget' ? null : { ...aStoredAlert(labels), settledIn };
          if (after === null) alertStore.delete(id);
          else alertStore.set(id, after);
          const applied = { fingerprint: id, before, after };
          index.apply(change === 'repeat' ? [applied, applied] : [applied]);
          for (const group of groups) {
            const sorted = [...index.members(group.id)]
              .map((member) => alertStore.get(member)!)
              .sort(compareFlushOrder);
            expect(listGroupMembers(index, view(alertStore), group.id)).toEqual(sorted);
          }
        }
        expect(contents(index)).toEqual(contents(new GroupIndex(tree, alertStore.values())));
        expect(index.usage.totalBytes).toBe(new GroupIndex(tree, alertStore.values()).usage.totalBytes);
      }),
      { verbose: 1 },
    );
  });

  it('frees the memory of deleted alerts and groups', () => {
    const index = new GroupIndex(tree);
    for (let at = 0; at < 1_000; at++) {
      const alert = aStoredAlert({ alertname: `A${at}` });
      index.apply([{ fingerprint: alert.fingerprint, before: null, after: alert }]);
      index.apply([{ fingerprint: alert.fingerprint, before: alert, after: null }]);
      index.listGroupsForAlert(alert);
    }
    expect([index.usage.totalBytes, index.usage.bytesByName.size, index.usage.receiverCountsByName.size]).toEqual([
      0, 0, 0,
    ]);
    const sizes = Object.values(index as unknown as Record<string, unknown>).flatMap((value) =>
      value instanceof Map ? [value.size] : [],
    );
    expect(sizes).toEqual(sizes.map(() => 0));
    expect(sizes.length).toBeGreaterThan(0);
  });
});

const steps = fc.record({
  labels: fc
    .record(
      {
        alertname: fc.constantFrom('A', 'B'),
        job: fc.constantFrom('x', 'y', ''),
        severity: fc.constantFrom('page', 'info'),
        each: fc.constant('yes'),
        one: fc.constant('yes'),
      },
      { requiredKeys: [] },
    )
    .map((labels) => ({ ...labels }) as Labels),
  change: fc.constantFrom('store', 'store', 'repeat', 'forget'),
  settled: fc.tuple(fc.boolean(), fc.boolean()),
});

function contents(index: GroupIndex): unknown {
  return [...index.groups()].map(({ id, key }) => [id, key, [...index.members(id)].sort()]).sort();
}

function view(alertStore: ReadonlyMap<string, StoredAlert>): AlertView {
  return { get: (id) => alertStore.get(id), values: () => alertStore.values(), size: alertStore.size };
}

function equals(name: string, value: string): Matcher {
  const created = createMatcher(name, '=', value);
  if (!created.ok) throw new Error(created.error);
  return created.matcher;
}

function route(options: Partial<RouteSpec>, children: RouteSpec[] = []): RouteSpec {
  return aRoute({ ...options, children });
}
