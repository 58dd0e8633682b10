import { parseMatchers } from '@tocsin/labels/matchers/parse-matchers';
import { describe, expect, it } from 'vitest';
import { buildRouteTree, groupId } from '../../routing/route';
import { aRoute } from '../../app/testing/a-config';
import { planRecords } from './plan-import';
import type { SavedNotification } from './snapshot';

const nowMs = Date.UTC(2026, 0, 1);
const parsed = parseMatchers('severity="critical"', 'utf8');
const child = aRoute({ matchers: parsed.ok ? parsed.matchers : [], receiver: 'pager', groupBy: ['job'] });
const tree = buildRouteTree(aRoute({ children: [child, child] }));

const saved: SavedNotification = {
  groupKey: '{}:{}',
  receiver: 'default',
  integration: 'default/webhook/0',
  atMs: nowMs - 1_000,
  firing: ['0000000000000001'],
  resolved: ['0000000000000002'],
  receiverData: {},
  expiresAtMs: nowMs + 5_000,
};

describe('planRecords', () => {
  it('converts a notification into a record, with the label hashes of Alertmanager', () => {
    const { groups, expired, unmapped } = planRecords([saved], tree, () => true, nowMs);
    const record = {
      revision: 0,
      sequence: nowMs,
      lastNotified: {
        sequence: nowMs,
        atMs: nowMs - 1_000,
        firing: ['0000000000000001'],
        resolved: ['0000000000000002'],
        hashing: 'xxhash',
        awaited: ['0000000000000001'],
      },
      pending: null,
      isCancelled: false,
      lastFailed: null,
    };
    expect(groups).toEqual([
      {
        groupId: groupId(tree.root, {}),
        changes: [{ integration: 'default/webhook/0', expectedRevision: 0, record }],
        expiresAtMs: nowMs + 5_000,
      },
    ]);
    expect([expired, unmapped]).toEqual([0, []]);
  });

  it('keeps the receiver data of the integration', () => {
    const [group] = planRecords([{ ...saved, receiverData: { threadTs: '1' } }], tree, () => true, nowMs).groups;
    expect(group?.changes[0]?.record.lastNotified).toMatchObject({ receiverData: { threadTs: '1' } });
  });

  it('combines the records of a group, for each route with the same key, and uses their latest expiry', () => {
    const entry = { ...saved, groupKey: '{}/{severity="critical"}:{job="a"}', receiver: 'pager' };
    const { groups } = planRecords(
      [
        { ...entry, integration: 'pager/webhook/0' },
        { ...entry, integration: 'pager/webhook/1', expiresAtMs: nowMs + 9_000 },
      ],
      tree,
      () => true,
      nowMs,
    );
    expect(groups.map(({ groupId: id }) => id)).toEqual(
      tree.root.children.map((route) => groupId(route, { job: 'a' })),
    );
    for (const { changes, expiresAtMs } of groups) {
      expect(changes.map(({ integration }) => integration)).toEqual(['pager/webhook/0', 'pager/webhook/1']);
      expect(expiresAtMs).toBe(nowMs + 9_000);
    }
  });

  it('lists notifications without a matching group or integration, and counts expired ones', () => {
    const unknownGroup = { ...saved, groupKey: '{}/{severity="low"}:{}' };
    const unknownIntegration = { ...saved, integration: 'default/slack/0' };
    const expired = { ...saved, expiresAtMs: nowMs };
    const plan = planRecords(
      [unknownGroup, unknownIntegration, expired],
      tree,
      (key) => key === 'default/webhook/0',
      nowMs,
    );
    expect(plan).toEqual({
      groups: [],
      expired: 1,
      unmapped: [
        { groupKey: '{}/{severity="low"}:{}', integration: 'default/webhook/0' },
        { groupKey: '{}:{}', integration: 'default/slack/0' },
      ],
    });
  });
});
