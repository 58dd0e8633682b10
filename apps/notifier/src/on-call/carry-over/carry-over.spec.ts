import { describe, expect, it, vi } from 'vitest';
import { anIntegration } from '../../app/testing/a-config';
import type { GroupRef } from '../../dispatch/groups';
import { IntegrationRegistry } from '../../receivers/configured.integration';
import type { Page } from '../../storage/notifications/escalation';
import { type GroupRecords, NO_ESCALATION } from '../../storage/notifications/group-records';
import { NO_RECORD } from '../../storage/notifications/notification-record';
import { carryOverRecords } from './carry-over';

const alice = anIntegration({ receiver: 'alice' });
const registry = new IntegrationRegistry([alice]);

/** Returns the records of a group that has delivered `page` to Alice, who knows of the alerts in `firing`. */
function pagedGroup(firing: readonly string[], page: Page): GroupRecords {
  const { atMs } = page;
  const escalation = { startMs: atMs, step: { afterMs: 0, atMs }, pages: { alice: page } };
  const lastNotified = { sequence: atMs, atMs, pagedAtMs: atMs, firing, resolved: [] };
  return {
    byIntegration: new Map([[alice.key, { ...NO_RECORD, lastNotified }]]),
    escalation: { ...NO_ESCALATION, current: escalation },
  };
}

/** Moves these alerts of each source into one new group, and returns its records. */
function move(...sources: [GroupRecords, string[]][]): GroupRecords {
  const target = { id: 'new', route: { receiver: 'db' } } as GroupRef;
  const alertsBySource = new Map(sources.map(([, alerts], index) => [`old${index}`, new Set(alerts)]));
  const recordsByGroup = new Map(sources.map(([records], index) => [`old${index}`, records]));
  const { changes, changedEscalation = null } = carryOverRecords(
    { target, isNewGroup: true, alertsBySource },
    recordsByGroup,
    registry,
    9_000,
  );
  return {
    byIntegration: new Map(changes.map(({ integration, record }) => [integration, record])),
    escalation: changedEscalation,
  };
}

describe('carryOverRecords', () => {
  it('remembers an alert that caused only an update, even if no flush has seen the latest page arrive', () => {
    const updated = pagedGroup(['a', 'b'], { atMs: 1_000, outcome: { kind: 'accepted' }, unpaged: ['b'] });
    const justPaged = pagedGroup(['c'], { atMs: 2_000, outcome: null });
    const moved = move([updated, ['a', 'b']], [justPaged, ['c']]);
    expect(moved.escalation?.current?.pages['alice']?.unpaged).toEqual(['b']);
  });

  it.each<[string, object, string[]]>([
    ['an earlier notification has failed', { lastFailed: { sequence: 500 } }, ['a']],
    ['a later notification has failed', { lastFailed: { sequence: 2_000 } }, []],
    ['a firing notification is pending', { pending: { sequence: 2_000, alerts: [{ endsAtMs: 0 }] } }, ['a']],
    ['a resolved notification is pending', { pending: { sequence: 2_000, alerts: [{ endsAtMs: 1_500 }] } }, []],
  ])('lists as firing only what a person certainly knows if %s', (_, changes, firing) => {
    const group = pagedGroup(['a'], { atMs: 1_000, outcome: { kind: 'accepted' } });
    const byIntegration = new Map([[alice.key, { ...group.byIntegration.get(alice.key)!, ...changes }]]);
    const moved = move([{ ...group, byIntegration }, ['a']]);
    expect(moved.byIntegration.get(alice.key)?.lastNotified).toMatchObject({ firing, open: ['a'] });
  });

  it("reads a group's alerts only once when it is split into many groups", () => {
    const fingerprints = Array.from({ length: 100 }, (_, index) => `alert${index}`);
    const get = vi.fn(Reflect.get);
    const records = pagedGroup(new Proxy<string[]>(fingerprints, { get }), { atMs: 1_000, outcome: null });
    for (const fingerprint of fingerprints) move([records, [fingerprint]]);
    expect(get.mock.calls.filter(([, key]) => key === '0')).toHaveLength(1);
  });
});
