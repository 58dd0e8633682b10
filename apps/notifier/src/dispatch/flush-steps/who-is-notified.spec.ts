import { describe, expect, it } from 'vitest';
import { anAlert } from '../../app/testing/an-alert';
import { OnCallGroup } from '../../on-call/on-call-group';
import { buildPolicy } from '../../on-call/policies/escalation-policy';
import { anAcknowledgement } from '../../on-call/testing/an-acknowledgement';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import { DEFAULT_LIMITS } from '../../receivers/delivery';
import { mapAlertLists } from '../../storage/notifications/alert-references';
import type { Escalation } from '../../storage/notifications/escalation';
import {
  NO_RECORD,
  type NotificationRecord,
  type NotifiedGroup,
  listOpenFingerprints,
  type PendingNotification,
} from '../../storage/notifications/notification-record';
import type { SuppressedBy } from '../../suppression/suppression';
import { applyDelivery, findAlertsLeavingGroup } from '../delivery/record-transitions';
import { type FlushContext, type FlushedIntegration, buildNotifiedAlert } from './flush';
import { decideFlush, type FlushDecision } from './who-is-notified';

const NOW = 1_000_000;

/** Returns the first changed record after its pending notification has been delivered. */
function deliver({ changes: [change], alertsByIntegration }: FlushDecision): NotificationRecord {
  if (!change?.record.pending) throw new Error('expected a pending notification');
  const alerts = alertsByIntegration.get(change.integration) ?? [];
  const pending = mapAlertLists(change.record.pending, () => alerts);
  return applyDelivery(change.record, pending, NOW);
}
const ONCE = { repeat: 0, repeatAfterMs: null };
const group: NotifiedGroup = {
  receiver: 'team',
  groupKey: '{}:{}',
  groupLabels: {},
  routeLabels: {},
  repeatIntervalMs: 3_600_000,
  partition: 'partition',
  revision: 7,
};

function stored(fingerprint: string, endsAtMs = NOW + 60_000): StoredAlert {
  return {
    ...anAlert(fingerprint, {
      labels: { alertname: fingerprint },
      annotations: {},
      startsAtMs: 0,
      endsAtMs,
      updatedAtMs: 0,
    }),
    version: 3,
    settledIn: [],
  };
}
const resolved = (fingerprint: string) => stored(fingerprint, NOW);

function decide(members: StoredAlert[], record: NotificationRecord | null, more: Partial<FlushContext> = {}) {
  return decideFlush({
    unconfirmed: [],
    nowMs: NOW,
    startedAtMs: 0,
    members,
    suppressed: new Map(),
    isAcknowledgement: () => false,
    describe: () => ({ kind: 'silenced', by: 'jane', comment: '', untilMs: null }),
    onCall: new OnCallGroup(),
    integrations: [integration()],
    records: new Map(record ? [['team/webhook/0', record]] : []),
    group,
    groupIntervalMs: 300_000,
    getReportedEndMs: ({ endsAtMs }) => endsAtMs,
    heldBackUntilMs: () => -Infinity,
    isEarly: false,
    escalation: null,
    escalationRecord: null,
    ...more,
  });
}
const integration = (overrides: Partial<FlushedIntegration> = {}): FlushedIntegration => ({
  key: 'team/webhook/0',
  kind: 'webhook',
  receiver: 'team',
  sendResolved: true,
  onMuted: 'ignore',
  limits: DEFAULT_LIMITS,
  isOwn: true,
  ...overrides,
});
const listNotifiedAlerts = (...firing: string[]): NotificationRecord => ({
  ...NO_RECORD,
  revision: 4,
  sequence: 50,
  lastNotified: { sequence: 50, atMs: NOW - 1_000, firing, resolved: [] },
});
const pendingWith = (attempts: number): PendingNotification => ({
  sequence: 51,
  reason: 'first notification',
  kind: 'alerts',
  decidedAtMs: 0,
  deadlineMs: NOW + 1,
  attempts,
  lastError: attempts > 0 ? 'refused' : null,
  alerts: [],
  group,
});

describe('decideFlush', () => {
  it('keeps a resolved alert in its group during an early flush, so that the next regular flush notifies of it', () => {
    const members = [stored('a'), resolved('b')];
    const record = listNotifiedAlerts('a', 'b');
    expect(decide(members, record, { isEarly: true })).toMatchObject({ deliveries: [], settled: [] });
    expect(decide(members, record).verdicts).toEqual(['some alerts resolved']);
  });

  it('says that an acknowledgement has ended also to a receiver that may be getting its notification at this moment', () => {
    const onCall = new OnCallGroup(null, anAcknowledgement({ atMs: NOW - 20, untilMs: NOW - 10 }));
    const record = listNotifiedAlerts('a');
    expect(decide([stored('a')], record, { onCall }).verdicts).toEqual(['none']);
    const pending = { ...pendingWith(0), reason: 'acknowledged' as const, acknowledged: { a: NOW - 20 } };
    const decision = decide([stored('a')], { ...record, pending }, { onCall });
    expect(decision).toMatchObject({ verdicts: ['not acknowledged'] });
  });

  it("drops an alert that has left the group from a person's record, with a time that replaces older copies", () => {
    const alice = integration({ key: 'alice/webhook/0', receiver: 'alice', isOwn: false });
    const before = listNotifiedAlerts('a', 'b');
    const { changes } = decide([stored('a')], null, { integrations: [alice], records: new Map([[alice.key, before]]) });
    const after = changes[0]?.record.lastNotified;
    expect(after).toMatchObject({ firing: ['a'], open: ['a', 'b'] });
    expect(after?.atMs).toBeGreaterThan(before.lastNotified!.atMs);
  });

  it('lets whichever delivery finishes last remove a resolved group, even one to a person', () => {
    const alice = integration({ key: 'alice/webhook/0', receiver: 'alice', isOwn: false });
    const { changes } = decide([resolved('a'), resolved('b')], null, {
      integrations: [integration(), alice],
      records: new Map([
        ['team/webhook/0', listNotifiedAlerts('a', 'b')],
        [alice.key, listNotifiedAlerts('a')],
      ]),
      onCall: new OnCallGroup(
        buildPolicy([{ afterMs: 0, people: ['alice'], receivers: [], schedules: [] }], ONCE, null),
      ),
    });
    const leaving = changes.map(({ record: { pending } }) => pending && findAlertsLeavingGroup(pending));
    const all = { alerts: [{ fingerprint: 'a' }, { fingerprint: 'b' }], isGroupEmpty: true };
    expect(leaving).toMatchObject([all, all]);
  });

  it('creates a pending notification with all alerts of the group', () => {
    const decision = decide([stored('a'), resolved('b')], null);
    expect(decision.verdicts).toEqual(['first notification']);
    const [change] = decision.changes;
    expect(change?.record).toMatchObject({ sequence: NOW, lastNotified: null, isCancelled: false });
    expect(change?.record.pending).toMatchObject({
      sequence: NOW,
      kind: 'alerts',
      decidedAtMs: NOW,
      deadlineMs: NOW + 300_000,
      attempts: 0,
    });
    expect(change?.record.pending?.alerts.map(({ fingerprint, endsAtMs }) => [fingerprint, endsAtMs])).toEqual([
      ['a', 0],
      ['b', NOW],
    ]);
    expect(decision.deliveries).toEqual(['team/webhook/0']);
  });

  it('follows the sequence number of a notifier whose clock was ahead in outage mode', () => {
    const lastNotified = { sequence: NOW + 86_400_000, atMs: NOW - 1_000, firing: ['a'], resolved: [] };
    const decision = decide([resolved('a')], { ...listNotifiedAlerts('a'), lastNotified });
    expect(decision.changes[0]?.record.pending?.sequence).toBe(NOW + 86_400_001);
  });

  it('gives a delivery at least ten seconds, even if the group interval is shorter', () => {
    const decision = decide([stored('a')], null, { groupIntervalMs: 1_000 });
    expect(decision.changes[0]?.record.pending?.deadlineMs).toBe(NOW + 10_000);
  });

  it('keeps a resolved alert in the group until the resolved notification is delivered', () => {
    const decision = decide([resolved('a')], listNotifiedAlerts('a'));
    expect(decision.verdicts).toEqual(['all alerts resolved']);
    expect(decision.settled).toEqual([]);
    expect(decision.isEmpty).toBe(false);
  });

  it('settles a resolved alert without notification if it was never notified as firing', () => {
    const decision = decide([resolved('a')], null);
    expect(decision).toMatchObject({ verdicts: ['none'], deliveries: [], isEmpty: true });
    expect(decision.settled.map((alert) => alert.fingerprint)).toEqual(['a']);
  });

  it('settles a resolved alert, and keeps a group with firing alerts', () => {
    const decision = decide([stored('a'), resolved('b')], {
      ...listNotifiedAlerts('a'),
      lastNotified: { sequence: 50, atMs: NOW - 1, firing: ['a'], resolved: ['b'] },
    });
    expect(decision.verdicts).toEqual(['none']);
    expect(decision.settled.map((alert) => alert.fingerprint)).toEqual(['b']);
    expect(decision.isEmpty).toBe(false);
  });

  it('records resolved alerts without delivery if `send_resolved` is false', () => {
    const decision = decide([resolved('a')], listNotifiedAlerts('a'), {
      integrations: [integration({ sendResolved: false })],
    });
    expect(decision.verdicts).toEqual(['all alerts resolved']);
    expect(decision.changes[0]?.record).toMatchObject({
      pending: null,
      lastNotified: { sequence: NOW, firing: [], resolved: ['a'] },
    });
    expect(decision.deliveries).toEqual([]);
    expect(decision.settled).toHaveLength(1);
  });

  it('cancels an unnecessary notification, and settles no alert until its delivery has ended', () => {
    const record: NotificationRecord = { ...NO_RECORD, revision: 2, sequence: 51, pending: pendingWith(0) };
    const first = decide([resolved('a')], record);
    expect(first.verdicts).toEqual(['none']);
    expect(first.changes[0]).toMatchObject({
      expectedRevision: 2,
      record: { pending: null, isCancelled: true, lastFailed: null },
    });
    expect(first.deliveries).toEqual(['team/webhook/0']);
    expect(first.settled).toEqual([]);

    const second = decide([resolved('a')], { ...record, pending: null, isCancelled: true });
    expect(second.changes).toMatchObject([{ record: { isCancelled: true } }]);
    expect(second.settled).toEqual([]);
    const third = decide([resolved('a')], { ...record, pending: null, isCancelled: false });
    expect(third.isEmpty).toBe(true);
  });

  it('replaces a pending notification, which counts as failed if an attempt has failed', () => {
    const decision = decide([stored('a')], { ...NO_RECORD, revision: 9, sequence: 51, pending: pendingWith(3) });
    expect(decision.changes[0]?.record).toMatchObject({
      sequence: NOW,
      pending: { sequence: NOW, attempts: 0 },
      lastFailed: { sequence: 51, attempts: 3, error: 'refused', atMs: NOW },
    });
  });

  it('decides for each integration separately', () => {
    const decision = decide([stored('a')], listNotifiedAlerts('a'), {
      integrations: [integration(), integration({ key: 'team/webhook/1' })],
    });
    expect(decision.verdicts).toEqual(['none', 'first notification']);
    expect(decision.deliveries).toEqual(['team/webhook/1']);
  });

  it('settles resolved alerts immediately if the receiver has no integrations', () => {
    const decision = decide([resolved('a')], null, { integrations: [] });
    expect(decision.isEmpty).toBe(true);
  });
});

describe('decideFlush, while a page is being sent', () => {
  const key = 'alice/ntfy/0';
  const pagedAtMs = NOW - 10_000;
  const escalation: Escalation = {
    startMs: pagedAtMs,
    step: { afterMs: 0, atMs: pagedAtMs },
    pages: { alice: { atMs: pagedAtMs, outcome: null } },
  };
  const policy = buildPolicy([{ afterMs: 0, people: ['alice'], receivers: [], schedules: [] }], ONCE, null);
  const page: PendingNotification = {
    ...pendingWith(0),
    alerts: [buildNotifiedAlert(stored('a'), NOW)],
    kind: 'page',
    keepsConfiguredPriority: false,
    pagedAtMs,
  };
  const decideFor = (...members: StoredAlert[]) =>
    decide(members, null, {
      onCall: new OnCallGroup(policy),
      escalation,
      integrations: [integration({ key, receiver: 'alice', isOwn: false })],
      records: new Map([[key, { ...NO_RECORD, revision: 3, sequence: 51, pending: page }]]),
    }).changes.find((change) => change.integration === key);

  it('leaves it alone', () => expect(decideFor(stored('a'))).toBeUndefined());

  it('replaces it only with a page, with the alerts that have joined', () => {
    const pending = decideFor(stored('a'), stored('b'))?.record.pending;
    expect(pending).toMatchObject({ kind: 'page', keepsConfiguredPriority: false, pagedAtMs });
    expect(pending?.alerts.map(({ fingerprint }) => fingerprint)).toEqual(['a', 'b']);
  });

  it('cancels it when the alert has resolved', () => {
    expect(decideFor(resolved('a'))?.record).toMatchObject({ pending: null, isCancelled: true });
  });
});

describe('decideFlush, suppressed alerts', () => {
  const silenced: SuppressedBy = { kind: 'silence', ids: ['s1'] };
  const silencing = (...fingerprints: string[]) => new Map(fingerprints.map((fingerprint) => [fingerprint, silenced]));
  const pendingOf = (decision: ReturnType<typeof decide>) => decision.changes[0]?.record.pending;
  const sentAlerts = (decision: ReturnType<typeof decide>) =>
    pendingOf(decision)?.alerts.map(
      ({ fingerprint, endsAtMs }) => `${fingerprint} ${endsAtMs === 0 ? 'firing' : 'resolved'}`,
    );

  it('cancels the pending notification if all alerts are suppressed, then settles resolved ones', () => {
    const record: NotificationRecord = { ...NO_RECORD, revision: 2, sequence: 51, pending: pendingWith(0) };
    const decision = decide([stored('a'), resolved('b')], record, { suppressed: silencing('a', 'b') });
    expect(decision.verdicts).toEqual(['muted']);
    expect(decision.changes[0]?.record).toMatchObject({ pending: null, isCancelled: true });
    const later = decide([stored('a'), resolved('b')], null, { suppressed: silencing('a', 'b') });
    expect(later.deliveries).toEqual([]);
    expect(later.settled.map(({ fingerprint }) => fingerprint)).toEqual(['b']);
  });

  it('schedules a canceled notification again, because Redis may have rejected that part of the last write', () => {
    const decision = decide([resolved('a')], { ...NO_RECORD, revision: 2, isCancelled: true });
    expect(decision).toMatchObject({ deliveries: [integration().key], settled: [] });
    expect(decision.changes).toMatchObject([{ expectedRevision: 2, record: { isCancelled: true, pending: null } }]);
  });

  it('writes unchanged records if it settles alerts, so that a concurrent flush of another notifier fails', () => {
    const known = { ...listNotifiedAlerts('a'), revision: 7 };
    expect(decide([stored('a')], known, { suppressed: silencing('a') }).changes).toEqual([]);
    const { changes, deliveries } = decide([resolved('a')], known, { suppressed: silencing('a') });
    // The time of this flush: with a slower clock, the alert would still fire for the other notifier.
    const sequence = NOW;
    expect(changes).toEqual([{ integration: integration().key, expectedRevision: 7, record: { ...known, sequence } }]);
    expect(deliveries).toEqual([]);
    expect(decide([resolved('a')], null).changes).toMatchObject([
      { expectedRevision: 0, record: { ...NO_RECORD, sequence } },
    ]);
  });

  it('notifies only of the other alerts, and settles suppressed resolved ones after the delivery', () => {
    const decision = decide([stored('a'), stored('m'), resolved('n')], null, { suppressed: silencing('m', 'n') });
    expect(sentAlerts(decision)).toEqual(['a firing']);
    expect(pendingOf(decision)?.withheld).toMatchObject({ firing: true, ended: [{ fingerprint: 'n', version: 3 }] });
    expect(decision.settled).toEqual([]);
  });

  it('remembers suppressed alerts that the receiver was notified of', () => {
    const decision = decide([stored('a'), stored('m')], listNotifiedAlerts('m'), { suppressed: silencing('m') });
    const record = deliver(decision);
    expect(listOpenFingerprints(record.lastNotified)).toEqual(['a', 'm']);
    expect(decide([stored('a'), resolved('m')], record).verdicts).toEqual(['some alerts resolved']);
  });

  it('sends nothing more once a notification has said that the group resolved, as Alertmanager', () => {
    const decision = decide([resolved('a'), stored('m')], listNotifiedAlerts('a', 'm'), { suppressed: silencing('m') });
    expect(decide([resolved('m')], deliver(decision)).verdicts).toEqual(['none']);
  });

  it('does not count a notification as failed that has waited for the rate limit', () => {
    const waiting = { ...NO_RECORD, pending: { ...pendingWith(0), deadlineMs: NOW } };
    const lastFailed = (heldBackMs: number) =>
      decide([stored('a')], waiting, { heldBackUntilMs: () => heldBackMs }).changes[0]?.record.lastFailed;
    expect(lastFailed(waiting.pending.decidedAtMs + 1)).toBeNull();
    expect(lastFailed(waiting.pending.decidedAtMs)).toMatchObject({ attempts: 0 });
  });

  it('sends no resolved notification if the alert resolves while it is suppressed, as Alertmanager', () => {
    const decision = decide([resolved('a')], listNotifiedAlerts('a'), { suppressed: silencing('a') });
    expect(decision).toMatchObject({ verdicts: ['muted'], deliveries: [], isEmpty: true });
  });

  describe('with `on_muted: close`', () => {
    const closing = { integrations: [integration({ onMuted: 'close' })] };
    const opened = (...open: string[]): NotificationRecord => ({
      ...listNotifiedAlerts(...open),
      lastNotified: { sequence: 50, atMs: NOW - 1_000, firing: open, resolved: [], open },
    });

    it('sends open alerts as resolved if all firing alerts are suppressed, with the reason', () => {
      const decision = decide([stored('a')], opened('a'), { ...closing, suppressed: silencing('a') });
      expect(decision.verdicts).toEqual(['muted by silence s1']);
      expect(sentAlerts(decision)).toEqual(['a resolved']);
      expect(pendingOf(decision)?.alerts[0]).toMatchObject({ endsAtMs: NOW, muted: true });
      expect(decision.settled).toEqual([]);
    });

    it('adds by whom they are suppressed, for the text of the notification', () => {
      const decision = decide([stored('a')], opened('a'), { ...closing, suppressed: silencing('a') });
      expect(pendingOf(decision)?.suppression).toMatchObject({ kind: 'silenced', by: 'jane' });
    });

    it('keeps the incident open while an alert is acknowledged, and then reports all that resolved', () => {
      const isAcknowledgement = () => true;
      const members = [stored('a'), resolved('b')];
      const during = decide(members, opened('a', 'b'), { ...closing, suppressed: silencing('a'), isAcknowledgement });
      expect(during).toMatchObject({ verdicts: ['muted'], changes: [], settled: [] });
      expect(sentAlerts(decide([resolved('a'), resolved('b')], opened('a', 'b'), closing))).toEqual([
        'a resolved',
        'b resolved',
      ]);
    });

    it('keeps suppressed alerts open while another alert is firing', () => {
      const decision = decide([stored('a'), stored('b')], opened('a', 'b'), { ...closing, suppressed: silencing('a') });
      expect(decision.verdicts).toEqual(['none']);
    });

    it('sends a first notification when the alerts are no longer suppressed', () => {
      const record = {
        ...opened(),
        lastNotified: { sequence: 51, atMs: NOW - 1, firing: [], resolved: ['a'], open: [] },
      };
      expect(decide([stored('a')], record, closing).verdicts).toEqual(['first notification']);
    });

    it('notifies if an open alert resolves while it is suppressed', () => {
      const decision = decide([stored('b'), resolved('a')], opened('a', 'b'), {
        ...closing,
        suppressed: silencing('a'),
      });
      expect(decision.verdicts).toEqual(['some alerts resolved']);
      expect(sentAlerts(decision)).toEqual(['b firing', 'a resolved']);
    });

    it('includes alerts that were opened by an earlier notification', () => {
      const record = { ...opened(), lastNotified: { ...opened('b').lastNotified!, open: ['a', 'b'] } };
      const decision = decide([resolved('a'), resolved('b')], record, { ...closing, suppressed: silencing('a') });
      expect(sentAlerts(decision)).toEqual(['a resolved', 'b resolved']);
    });

    it('does not send an alert as resolved that was not sent as firing', () => {
      const decision = decide([stored('a'), resolved('b')], null, closing);
      expect(sentAlerts(decision)).toEqual(['a firing']);
      expect(decide([resolved('b')], opened(), closing)).toMatchObject({ verdicts: ['none'], isEmpty: true });
    });

    it('does not notify of alerts that were suppressed from the start', () => {
      expect(decide([stored('a')], null, { ...closing, suppressed: silencing('a') })).toMatchObject({
        verdicts: ['muted'],
        changes: [],
      });
    });

    it('does not collect open alerts if `send_resolved` is false', () => {
      const integrations = [integration({ onMuted: 'close', sendResolved: false })];
      let record = listNotifiedAlerts('stays', 'pod0');
      for (let round = 1; round < 20; round++) {
        const members = [stored('stays'), resolved(`pod${round - 1}`), stored(`pod${round}`)];
        record = deliver(decide(members, record, { integrations }));
      }
      expect(listOpenFingerprints(record.lastNotified)).toEqual(['stays', 'pod19']);
    });

    it('records suppressed alerts as resolved without delivery if `send_resolved` is false', () => {
      const decision = decide([stored('a')], opened('a'), {
        integrations: [integration({ onMuted: 'close', sendResolved: false })],
        suppressed: silencing('a'),
      });
      expect(decision.changes[0]?.record).toMatchObject({
        pending: null,
        lastNotified: { firing: [], resolved: ['a'] },
      });
      expect(decision.deliveries).toEqual([]);
    });
  });
});
