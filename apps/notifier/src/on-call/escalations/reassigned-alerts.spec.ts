import { describe, expect, it } from 'vitest';
import { FlushedGroup, toTimeMs } from '../../dispatch/flush-steps/testing/flushed-group';
import type { Escalation } from '../../storage/notifications/escalation';
import { NO_RECORD, type NotificationRecord } from '../../storage/notifications/notification-record';
import { findReassignedAlerts } from './reassigned-alerts';

const REASSIGNED_MS = toTimeMs(2);

/** Returns the record of a contact method that was paged for these alerts at `minute`. */
function aRecord(minute: number, behavior: 'works' | 'hangs', ...alerts: string[]): NotificationRecord {
  const group = new FlushedGroup({ 'erin/ntfy': {} }, { 0: 'erin' }).at(minute).setContact('erin/ntfy', behavior);
  group.fire(...alerts).flush();
  return group.records.get('erin/ntfy/0')!;
}

/** Returns which of `a` and `b` the steps wait for, after both were acknowledged and then reassigned to Erin. */
function listHeld(records: Record<string, NotificationRecord>, escalation: Escalation | null = null): string[] {
  const group = new FlushedGroup({ 'erin/ntfy': {}, 'erin/slack': {}, 'bob/ntfy': {} });
  const context = group.fire('a', 'b').at(3).createContext();
  const alerts = { a: toTimeMs(0), b: toTimeMs(0) };
  const entry = {
    by: 'bob',
    to: 'erin',
    atMs: REASSIGNED_MS,
    untilMs: REASSIGNED_MS,
    note: '',
    wasAcknowledged: true,
    alerts,
  };
  const acknowledgements = { groupId: 'g', changedAtMs: REASSIGNED_MS, acknowledgements: [entry] };
  const { heldUntilMs } = findReassignedAlerts(
    { ...context, policy: null, acknowledgements, escalation, records: new Map(Object.entries(records)) },
    context.members,
  );
  return Array.from(heldUntilMs.keys(), ({ fingerprint }) => fingerprint);
}

describe('findReassignedAlerts', () => {
  const anEscalation = (pages: Escalation['pages']): Escalation => ({ startMs: REASSIGNED_MS, step: null, pages });
  const update = { sequence: REASSIGNED_MS, atMs: REASSIGNED_MS, firing: ['b'], resolved: [] };

  it.each(['works', 'hangs'] as const)("holds only the alerts in the assignee's page (%s)", (behavior) => {
    expect(listHeld({ 'erin/ntfy/0': aRecord(2, behavior, 'a') }, anEscalation({}))).toEqual(['a']);
  });

  it.each([
    ["someone else's page", 'bob/ntfy/0', () => aRecord(2, 'works', 'b')],
    ['a pending page from before the reassignment', 'erin/slack/0', () => aRecord(1, 'hangs', 'b')],
    ['an update', 'erin/slack/0', () => ({ ...NO_RECORD, lastNotified: update })],
  ])("doesn't hold an alert that is only in %s", (_, key, createRecord) => {
    expect(listHeld({ 'erin/ntfy/0': aRecord(2, 'works', 'a'), [key]: createRecord() })).toEqual(['a']);
  });

  it("doesn't hold an alert that a route edit has merged into the assignee's record", () => {
    const escalation = anEscalation({ erin: { atMs: REASSIGNED_MS, outcome: { kind: 'accepted' }, unpaged: ['b'] } });
    expect(listHeld({ 'erin/ntfy/0': aRecord(2, 'works', 'a', 'b') }, escalation)).toEqual(['a']);
  });
});
