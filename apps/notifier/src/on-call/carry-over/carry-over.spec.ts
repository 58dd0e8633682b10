import { describe, expect, it, vi } from 'vitest';
import { anIntegration } from '../../app/testing/a-config';
import type { GroupRef } from '../../dispatch/groups';
import { IntegrationRegistry } from '../../receivers/configured.integration';
import type { Page } from '../../storage/notifications/escalation';
import {
  ESCALATION,
  type GroupRecords,
  NO_RECORD,
  type NotificationRecord,
} from '../../storage/notifications/notification-record';
import { carryOverRecords } from './carry-over';

const alice = anIntegration({ receiver: 'alice' });
const registry = new IntegrationRegistry([alice]);

/** Returns the records of a group that has delivered `page` to Alice, who knows of the alerts in `firing`. */
function pagedGroup(firing: readonly string[], page: Page): GroupRecords {
  const { atMs } = page;
  const escalation = { startMs: atMs, step: { afterMs: 0, atMs }, pages: { alice: page } };
  return new Map<string, NotificationRecord>([
    [ESCALATION, { ...NO_RECORD, escalation }],
    [alice.key, { ...NO_RECORD, lastNotified: { sequence: atMs, atMs, pagedAtMs: atMs, firing, resolved: [] } }],
  ]);
}

/** Moves these alerts of each source into one new group, and returns its records. */
function move(...sources: [GroupRecords, string[]][]): GroupRecords {
  const target = { id: 'new', route: { receiver: 'db' } } as GroupRef;
  const alertsBySource = new Map(sources.map(([, alerts], index) => [`old${index}`, new Set(alerts)]));
  const recordsByGroup = new Map(sources.map(([records], index) => [`old${index}`, records]));
  const changes = carryOverRecords({ target, isNewGroup: true, alertsBySource }, recordsByGroup, registry, 9_000);
  return new Map(changes.map(({ integration, record }) => [integration, record]));
}

describe('carryOverRecords', () => {
  it('remembers an alert that caused only an update, even if no flush has seen the latest page arrive', () => {
    const updated = pagedGroup(['a', 'b'], { atMs: 1_000, outcome: { kind: 'accepted' }, unpaged: ['b'] });
    const justPaged = pagedGroup(['c'], { atMs: 2_000, outcome: null });
    const moved = move([updated, ['a', 'b']], [justPaged, ['c']]);
    expect(moved.get(ESCALATION)?.escalation?.pages['alice']?.unpaged).toEqual(['b']);
  });

  it.each<[string, object, string[]]>([
    ['an earlier notification has failed', { lastFailed: { sequence: 500 } }, ['a']],
    ['a later notification has failed', { lastFailed: { sequence: 2_000 } }, []],
    ['a firing notification is pending', { pending: { sequence: 2_000, alerts: [{ endsAtMs: 0 }] } }, ['a']],
    ['a resolved notification is pending', { pending: { sequence: 2_000, alerts: [{ endsAtMs: 1_500 }] } }, []],
  ])('lists as firing only what a person certainly knows if %s', (_, changes, firing) => {
    const records = new Map(pagedGroup(['a'], { atMs: 1_000, outcome: { kind: 'accepted' } }));
    records.set(alice.key, { ...records.get(alice.key)!, ...changes });
    expect(move([records, ['a']]).get(alice.key)?.lastNotified).toMatchObject({ firing, open: ['a'] });
  });

  it("reads a group's alerts only once when it is split into many groups", () => {
    const fingerprints = Array.from({ length: 100 }, (_, index) => `alert${index}`);
    const get = vi.fn(Reflect.get);
    const records = pagedGroup(new Proxy<string[]>(fingerprints, { get }), { atMs: 1_000, outcome: null });
    for (const fingerprint of fingerprints) move([records, [fingerprint]]);
    expect(get.mock.calls.filter(([, key]) => key === '0')).toHaveLength(1);
  });
});
