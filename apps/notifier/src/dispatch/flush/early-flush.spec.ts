import { describe, expect, it } from 'vitest';
import { anIntegration, aRoute } from '../../app/testing/a-config';
import { anAlert } from '../../app/testing/an-alert';
import { NO_SUPPRESSION } from '../../app/testing/no-suppression';
import { buildRouteTree } from '../../routing/route';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import { NO_RECORD, type NotificationRecord } from '../../storage/notifications/notification-record';
import type { SuppressedBy, Suppression } from '../../suppression/suppression';
import { toEarlyFlushEntry, readFlushId } from '../groups';
import { type DueEarlyFlush, decideEarlyFlushStep, planEarlyFlushes } from './early-flush';

const MINUTE = 60_000;
const NOW = 1_000 * MINUTE;
const HOUR_LATER = NOW + 60 * MINUTE;

const stored = (fingerprint: string, endsAtMs = Infinity): StoredAlert => ({
  ...anAlert(fingerprint, {
    labels: { alertname: fingerprint },
    annotations: {},
    startsAtMs: 0,
    endsAtMs,
    updatedAtMs: 0,
  }),
  version: 1,
  settledIn: [],
});
const silence = (id: string): SuppressedBy => ({ kind: 'silence', ids: [id] });
const inhibition: SuppressedBy = { kind: 'inhibition', fingerprint: 's', rule: 0, ruleName: '#1' };
const routeWith = (resolvedWaitMs: number | null) => buildRouteTree(aRoute({ resolvedWaitMs })).root;

describe('planEarlyFlushes', () => {
  const plan = (members: StoredAlert[], suppressed: [string, SuppressedBy, number][], wait: number | null = null) => {
    const ends = new Map(suppressed.map(([, by, endMs]) => [by, endMs]));
    const context = { members, nowMs: NOW, suppressed: new Map(suppressed.map(([name, by]) => [name, by])) };
    const endMs = (by: SuppressedBy) => ends.get(by) ?? Infinity;
    return planEarlyFlushes({ id: 'g', route: routeWith(wait) }, context, { endMs }, HOUR_LATER).map(
      ({ reasonAtMs, dueMs }) => [(reasonAtMs - NOW) / MINUTE, (dueMs - NOW) / MINUTE],
    );
  };

  it.each<[string, number[][], ReturnType<typeof plan>]>([
    ['nothing for a group without suppressed alerts', [], plan([stored('a')], [])],
    [
      'two minutes after the first end',
      [[5, 7]],
      plan(
        [stored('a'), stored('b')],
        [
          ['a', silence('1'), NOW + 9 * MINUTE],
          ['b', silence('2'), NOW + 5 * MINUTE],
        ],
      ),
    ],
    ['two minutes after an inhibition', [[5, 7]], plan([stored('a')], [['a', inhibition, NOW + 5 * MINUTE]])],
    [
      'nothing for a suppressed alert that has resolved',
      [],
      plan([stored('a', NOW)], [['a', silence('1'), NOW + MINUTE]]),
    ],
    [
      'nothing if the regular flush is near',
      [],
      plan([stored('a')], [['a', silence('1'), HOUR_LATER - 2 * MINUTE - 9_000]]),
    ],
    [
      'the end of the last alert, with `resolved_wait`',
      [[7, 9]],
      plan([stored('a', NOW + 3 * MINUTE), stored('b', NOW + 7 * MINUTE)], [], 2 * MINUTE),
    ],
  ])('plans %s', (_, expected, planned) => expect(planned).toEqual(expected));
});

describe('decideEarlyFlushStep', () => {
  const reasonAtMs = NOW - 10;
  const silencing = (...names: string[]): Suppression => ({
    ...NO_SUPPRESSION,
    silencedBy: ({ fingerprint }) => (names.includes(fingerprint) ? ['1'] : []),
  });
  const listNotifiedAlerts = (sequence: number, ...firing: string[]): NotificationRecord => ({
    ...NO_RECORD,
    sequence,
    lastNotified: { sequence, atMs: sequence, firing, resolved: [] },
  });
  const step = (more: Partial<DueEarlyFlush>, record?: NotificationRecord) =>
    decideEarlyFlushStep({
      route: routeWith(null),
      nowMs: NOW,
      reasonAtMs,
      regularMs: HOUR_LATER,
      members: [stored('a')],
      suppressed: new Map(),
      before: silencing('a'),
      integrations: [{ ...anIntegration({ key: 'i' }), onMuted: 'ignore', isOwn: true }],
      records: new Map(record ? [['i', record]] : []),
      isOnCallDue: false,
      ...more,
    });

  it.each<[string, ReturnType<typeof step>, ReturnType<typeof step>]>([
    ['flushes if a receiver does not know an alert', step({}), { kind: 'flush' }],
    [
      'does nothing if the alert is still suppressed',
      step({ suppressed: new Map([['a', silence('2')]]) }),
      { kind: 'wait', nextMs: null },
    ],
    [
      'does nothing if the alert was not suppressed before',
      step({ before: silencing('b') }),
      { kind: 'wait', nextMs: null },
    ],
    ['does nothing if the alert has resolved', step({ members: [stored('a', NOW)] }), { kind: 'wait', nextMs: null }],
    [
      'does nothing if the receiver knows the alert',
      step({}, listNotifiedAlerts(reasonAtMs - 1, 'a')),
      { kind: 'wait', nextMs: null },
    ],
    [
      'does nothing if a flush has notified since',
      step({}, listNotifiedAlerts(reasonAtMs, 'b')),
      { kind: 'wait', nextMs: null },
    ],
    ['waits for a regular flush that is near', step({ regularMs: NOW + 5_000 }), { kind: 'wait', nextMs: NOW + 5_001 }],
    [
      'notifies people on call on time, even if the regular flush is near',
      step({ members: [stored('b')], regularMs: NOW + 5, isOnCallDue: true }),
      { kind: 'flush on call' },
    ],
    [
      'lets the regular flush end a group that has been quiet for `resolved_wait`',
      step({ route: routeWith(MINUTE), members: [stored('a', NOW - MINUTE)] }),
      { kind: 'flush regularly' },
    ],
    [
      'does not do so for an alert that has fired again meanwhile',
      step({ route: routeWith(MINUTE), members: [stored('a', NOW - MINUTE + 1)] }),
      { kind: 'wait', nextMs: null },
    ],
  ])('%s', (_, result, expected) => expect(result).toEqual(expected));
});

describe('readFlushId', () => {
  it('reads the ids of early and regular flushes', () => {
    const { id } = toEarlyFlushEntry('p', { groupId: 'abc', reasonAtMs: 5, dueMs: 7 });
    expect(readFlushId(id)).toEqual({ kind: 'early', groupId: 'abc', reasonAtMs: 5 });
    expect(readFlushId('abc')).toEqual({ kind: 'regular', groupId: 'abc' });
  });
});
