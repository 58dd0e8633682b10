import { describe, expect, it } from 'vitest';
import { anIntegration, aRoute } from '../../app/testing/a-config';
import { aStoredAlert } from '../../app/testing/an-alert';
import { FlushedGroup, toTimeMs } from '../../dispatch/flush-steps/testing/flushed-group';
import { GroupIndex, type GroupRef } from '../../dispatch/groups';
import { IntegrationRegistry } from '../../receivers/configured.integration';
import { buildRouteTree, type RouteSpec } from '../../routing/route';
import { NO_ESCALATION } from '../../storage/notifications/group-records';
import { carryOverRecords, findMoves } from './carry-over';

const PEOPLE = { 'alice/ntfy': {}, 'bob/ntfy': {} };
const PHONE = { 'alice/phone': { takesOnlyPages: true, afterMs: 180_000 } } as const;
const registry = new IntegrationRegistry(['alice', 'bob'].map((receiver) => anIntegration({ receiver, kind: 'ntfy' })));

const aGroup = (contacts = {}) => new FlushedGroup({ ...PEOPLE, ...contacts }, { 0: 'alice', 10: 'bob', 20: 'alice' });

function flushed(group: FlushedGroup): FlushedGroup {
  group.flush();
  return group;
}

describe.each(['in order', 'in reverse order'])('a group that a route edit has merged from others %s', (order) => {
  /** Moves all alerts of `sources` into `target`, and returns it. */
  function merge(target: FlushedGroup, ...sources: FlushedGroup[]): FlushedGroup {
    const alertsBySource = new Map<string, Set<string>>();
    const recordsByGroup = new Map([['new', target.load()]]);
    for (const [index, source] of (order === 'in order' ? sources : sources.toReversed()).entries()) {
      alertsBySource.set(`old${index}`, new Set(source.createContext().members.map(({ fingerprint }) => fingerprint)));
      recordsByGroup.set(`old${index}`, source.load());
    }
    const move = { target: { id: 'new', route: { receiver: 'team' } } as GroupRef, isNewGroup: true, alertsBySource };
    const { changes, changedEscalation } = carryOverRecords(
      move,
      recordsByGroup,
      registry,
      target.createContext().nowMs,
    );
    target.write(changes, changedEscalation);
    return target;
  }

  it('continues the escalation that started first, and notifies its own receiver again', () => {
    const slack = { 'team/slack': {} };
    const group = merge(
      aGroup(slack).fire('a', 'b').at(6),
      flushed(aGroup(slack).fire('a')),
      flushed(aGroup(slack).at(5).fire('b')),
    );
    expect(group.flush()).toEqual(['team/slack first notification: a, b']);
    expect(group.at(10).flush()).toEqual(['bob/ntfy page: a, b']);
  });

  it('continues a running escalation rather than an older one that is paused', () => {
    const paused = flushed(flushed(aGroup().fire('a')).at(1).silenceOnly('a'));
    const group = merge(aGroup().fire('b').at(12), paused, flushed(aGroup().at(2).fire('b')));
    expect(group.flush()).toEqual(['bob/ntfy page: b']);
  });

  it('remembers an acknowledgement from a group other than the one that notified last', () => {
    const acknowledged = flushed(flushed(aGroup().fire('a', 'b')).at(1).acknowledge('a'));
    const group = merge(aGroup().fire('a', 'b', 'c').at(4), acknowledged, flushed(aGroup().at(2).fire('c')));
    expect(group.flush()).toEqual(['alice/ntfy page: a, b, c']);
  });

  it("replaces its own outdated record with one whose time wins in other notifiers' copies", () => {
    const outdated = flushed(
      flushed(aGroup().setContact('alice/ntfy', 'hangs').fire('a')).at(0.5).setContact('alice/ntfy', 'works'),
    );
    const before = outdated.records.get('alice/ntfy/0')!;
    const after = merge(outdated, flushed(aGroup().at(0.2).fire('b'))).records.get('alice/ntfy/0')!;
    expect(after.lastNotified?.firing).toEqual(['b']);
    expect(after.lastNotified?.atMs).toBeGreaterThan(before.lastNotified!.atMs);
    expect(after.sequence).toBeGreaterThan(before.sequence);
  });

  it('takes over the highest sequence numbers, so that older copies of its records lose', () => {
    const group = merge(aGroup().at(6), flushed(aGroup().fire('a')), flushed(aGroup().at(5).fire('b')));
    expect(group.load().escalation?.sequence).toBe(toTimeMs(5));
    expect(group.records.get('alice/ntfy/0')?.lastNotified?.sequence).toBe(toTimeMs(5));
  });

  it('gives the escalation a higher sequence number than its own that has ended', () => {
    const ended = aGroup().at(6);
    ended.write([], { ...NO_ESCALATION, sequence: toTimeMs(5) });
    expect(merge(ended, flushed(aGroup().fire('a'))).load().escalation?.sequence).toBeGreaterThan(toTimeMs(5));
  });

  it('pages for an alert whose end was reported after its own outdated page', () => {
    const source = flushed(flushed(aGroup().fire('a', 'b')).at(0.5));
    source.at(2).resolve('a').flush();
    const outdated = flushed(aGroup().at(1).fire('a', 'b'));
    expect(merge(outdated.at(3), source).flush()).toEqual(['alice/ntfy page: a, b']);
  });

  it('continues an escalation that has changed since its own outdated one, without a notification', () => {
    const source = flushed(flushed(aGroup().fire('a')).at(6));
    const outdated = flushed(aGroup().at(5).fire('a'));
    expect(merge(outdated.at(10), source).flush()).toEqual(['bob/ntfy page: a']);
  });

  it('places the call that only the earlier escalation still owes', () => {
    const owing = flushed(flushed(aGroup(PHONE).fire('a')).at(3));
    owing.at(5).setContact('alice/phone', 'hangs').fire('c').flush();
    const called = flushed(flushed(aGroup(PHONE).at(1).fire('b')).at(4));
    expect(merge(aGroup(PHONE).fire('a', 'b', 'c').at(6), owing, called).flush()).toEqual([
      'alice/phone page: c, a, b',
    ]);
  });

  it('pages for alerts that had no escalation yet', () => {
    const ended = flushed(flushed(aGroup().fire('a')).at(1).acknowledge('a'));
    expect(merge(aGroup().fire('b').at(2), ended, aGroup().fire('b')).flush()).toEqual(['alice/ntfy page: b']);
  });

  it('keeps the progress of a paused escalation', () => {
    const paused = flushed(flushed(aGroup().fire('a')).at(9).silenceOnly('a'));
    const group = flushed(merge(aGroup().fire('a').at(12), paused));
    expect(group.at(13).flush()).toEqual(['bob/ntfy page: a']);
  });

  it('pages someone whose only notification was still pending', () => {
    const source = flushed(aGroup().setContact('alice/ntfy', 'hangs').fire('a'));
    expect(merge(aGroup().fire('a').at(0.5), source).flush()).toEqual(['alice/ntfy page: a']);
  });

  it('pages for an alert whose group was never flushed', () => {
    const group = merge(aGroup().fire('a', 'b').at(2), flushed(aGroup().fire('a')), aGroup().fire('b'));
    expect(group.flush()).toEqual(['alice/ntfy page: b, a']);
  });

  it.each(['hangs', 'rejects'] as const)('pages for an alert whose page was not delivered (%s)', (behavior) => {
    const undelivered = flushed(flushed(aGroup().setContact('alice/ntfy', behavior).at(2).fire('b')).at(2.1));
    const group = merge(aGroup().fire('a', 'b').at(2.5), flushed(aGroup().fire('a')), undelivered);
    expect(group.flush()).toContain('alice/ntfy page: b, a');
  });

  it('pages for an alert whose end may have been reported beside a firing alert', () => {
    const source = flushed(flushed(aGroup().fire('a', 'b')).at(1).setContact('alice/ntfy', 'hangs').resolve('a'));
    expect(merge(aGroup().fire('a', 'b').at(2), source).flush()).toEqual(['alice/ntfy page: a, b']);
  });

  it('pages for an alert that the person was last told is acknowledged', () => {
    const source = flushed(flushed(aGroup().fire('a', 'b')).at(1).acknowledge('a'));
    expect(merge(aGroup().fire('a', 'b').at(2), source).flush()).toEqual(['alice/ntfy page: a, b']);
  });

  it('pages for an alert whose escalation had ended', () => {
    const quiet = { 'alice/ntfy': { ignoresAcknowledgements: true } };
    const ended = flushed(flushed(aGroup(quiet).fire('b')).at(1).acknowledge('b'));
    expect(merge(aGroup().fire('b').at(2), ended).flush()).toEqual(['alice/ntfy page: b']);
    expect(merge(aGroup().fire('a', 'b').at(2), flushed(aGroup().fire('a')), ended).flush()).toEqual([
      'alice/ntfy page: a, b',
    ]);
  });

  it("places the call that only the later escalation still owes, counting from the person's first page", () => {
    const called = flushed(flushed(aGroup(PHONE).fire('a')).at(3));
    const group = merge(aGroup(PHONE).fire('a', 'b').at(6), called, flushed(aGroup(PHONE).at(5).fire('b')));
    expect(group.flush()).toEqual(['alice/phone page: b, a']);
  });

  it("isn't set back when another notifier carries over the same groups", () => {
    const source = flushed(aGroup().fire('a'));
    const group = flushed(merge(aGroup().fire('a').at(10), source));
    expect(merge(group.at(20), source).flush()).toEqual(['alice/ntfy page: a']);
  });
});

describe('findMoves', () => {
  const alert = aStoredAlert({ alertname: 'a' });
  const anIndex = (route: Partial<RouteSpec>) => new GroupIndex(buildRouteTree(aRoute(route)), [alert]);

  it('skips an alert that is no longer stored', () => {
    expect(findMoves(anIndex({}), anIndex({ groupBy: 'all' }), { get: () => undefined }, () => true)).toEqual([]);
  });

  it.each<[string, Partial<RouteSpec>, object[]]>([
    ['finds an alert whose `group_by` has changed', { groupBy: 'all' }, [[true, new Set([alert.fingerprint])]]],
    ['leaves out an alert that stays in its group', {}, []],
    ['leaves out an alert with a new receiver, whose people must be paged', { groupBy: 'all', receiver: 'db' }, []],
  ])('%s', (_, edit, expected) => {
    const moves = findMoves(anIndex({}), anIndex(edit), { get: () => alert }, () => true);
    expect(moves.map(({ isNewGroup, alertsBySource }) => [isNewGroup, ...alertsBySource.values()])).toEqual(expected);
  });
});
