import { labelHash } from '@tocsin/labels/label-hash';
import { describe, expect, it } from 'vitest';
import type { ExpandedNotification } from '../../storage/notifications/alert-references';
import { aNotifiedAlert } from '../../receivers/integration.contract';
import {
  NO_RECORD,
  type NotificationRecord,
  type NotifiedAlert,
  type PendingContent,
  type PendingKind,
} from '../../storage/notifications/notification-record';
import {
  applyDelivery,
  applyFailover,
  applyFailure,
  findAlertsLeavingGroup,
  decideDeliveryStep,
  setFailover,
} from './record-transitions';

const NOW = 500_000;
const notifiedAlert = (fingerprint: string, endsAtMs = 0): NotifiedAlert =>
  aNotifiedAlert({ fingerprint, labels: {}, annotations: {}, startsAtMs: 1, endsAtMs, generatorURL: '', version: 5 });
const pendingOf = (sequence: number, ...alerts: NotifiedAlert[]): ExpandedNotification => ({
  sequence,
  reason: 'first notification',
  kind: 'alerts',
  decidedAtMs: NOW - 10,
  deadlineMs: NOW + 10_000,
  attempts: 0,
  lastError: null,
  alerts,
  group: {
    receiver: 'r',
    groupKey: 'k',
    groupLabels: {},
    routeLabels: {},
    repeatIntervalMs: 1_000_000,
    partition: 'l',
    revision: 1,
  },
});
const recordWith = (
  pending: ExpandedNotification,
  lastNotified: NotificationRecord['lastNotified'] = null,
): NotificationRecord<NotifiedAlert> => ({
  ...NO_RECORD,
  sequence: pending.sequence,
  pending,
  lastNotified,
});
const to = (sendResolved: boolean) => ({ kind: 'webhook', sendResolved });
const failure = { kind: 'retryable', reason: 'serverError', message: 'unexpected status code 503' } as const;

describe('decideDeliveryStep', () => {
  it('sends all alerts, or only firing ones if `send_resolved` is false', () => {
    const record = recordWith(pendingOf(2, notifiedAlert('a'), notifiedAlert('b', 9)));
    expect(decideDeliveryStep(record, to(true), NOW)).toMatchObject({
      kind: 'send',
      alerts: [{ fingerprint: 'a' }, { fingerprint: 'b' }],
    });
    expect(decideDeliveryStep(record, to(false), NOW)).toMatchObject({ kind: 'send', alerts: [{ fingerprint: 'a' }] });
  });

  it('drops the notification if an older attempt has succeeded meanwhile', () => {
    const lastNotified = { sequence: 1, atMs: NOW, firing: ['a'], resolved: [] };
    expect(decideDeliveryStep(recordWith(pendingOf(2, notifiedAlert('a')), lastNotified), to(true), NOW)).toMatchObject(
      {
        kind: 'superseded',
        next: { pending: null, lastNotified },
      },
    );
  });

  it('sends an acknowledgement or a page, unless an older attempt has made it unnecessary', () => {
    const acknowledgement = { by: 'bob', atMs: NOW - 20, note: '', untilMs: null };
    const alert = notifiedAlert('a');
    const stepFor = (pending: Partial<PendingContent<NotifiedAlert>>, lastNotified: object) =>
      decideDeliveryStep(
        recordWith(
          { ...pendingOf(2, alert), ...pending },
          { sequence: 1, atMs: NOW - 100, firing: ['a'], resolved: [], ...lastNotified },
        ),
        to(true),
        NOW,
      ).kind;
    const unreported = {
      kind: 'acknowledgement',
      keepsConfiguredPriority: false,
      reason: 'acknowledged',
      acknowledgement,
      acknowledged: { a: NOW - 20 },
    } as const;
    expect(stepFor(unreported, {})).toBe('send');
    expect(stepFor(unreported, { acknowledged: { a: NOW - 30 } })).toBe('send');
    expect(stepFor(unreported, { acknowledged: { a: NOW - 20 } })).toBe('superseded');
    const page = {
      kind: 'page',
      keepsConfiguredPriority: false,
      reason: 'not acknowledged',
      pagedAtMs: NOW - 10,
    } as const;
    expect(stepFor(page, {})).toBe('send');
    expect(stepFor(page, { pagedAtMs: NOW - 10 })).toBe('superseded');
    const end = { reason: 'not acknowledged', acknowledged: { a: null } } as const;
    expect(stepFor(end, { atMs: NOW, acknowledged: { a: NOW - 20 } })).toBe('send');
    expect(stepFor(end, {})).toBe('superseded');
  });

  it('leaves out alerts that an older attempt has sent as resolved, with `on_muted: close`', () => {
    const lastNotified = { sequence: 1, atMs: NOW, firing: [], resolved: ['b'], open: [] };
    const sent = { ...pendingOf(2, notifiedAlert('a'), notifiedAlert('b', 9)), onMuted: 'close' as const };
    const step = decideDeliveryStep(recordWith(sent, lastNotified), to(true), NOW);
    expect(step).toMatchObject({ kind: 'send', pending: { alerts: sent.alerts } });
    expect(step.kind === 'send' && step.alerts.map(({ fingerprint }) => fingerprint)).toEqual(['a']);
  });

  it('records resolved alerts without sending them if `send_resolved` is false', () => {
    const lastNotified = { sequence: 1, atMs: NOW, firing: ['a'], resolved: [] };
    expect(
      decideDeliveryStep(recordWith(pendingOf(2, notifiedAlert('a', 9)), lastNotified), to(false), NOW),
    ).toMatchObject({
      kind: 'superseded',
      next: { pending: null, lastNotified: { sequence: 2, firing: [], resolved: ['a'] } },
    });
  });

  it('updates the reason after an older attempt has succeeded', () => {
    const lastNotified = { sequence: 1, atMs: NOW, firing: ['a'], resolved: [] };
    const step = decideDeliveryStep(
      recordWith(pendingOf(2, notifiedAlert('a'), notifiedAlert('b')), lastNotified),
      to(true),
      NOW,
    );
    expect(step).toMatchObject({ kind: 'send', pending: { reason: 'new alerts added' } });
  });

  it('fails the notification at its deadline', () => {
    const record = recordWith({ ...pendingOf(2, notifiedAlert('a')), attempts: 4, lastError: 'refused' });
    const step = decideDeliveryStep(record, to(true), NOW + 10_000);
    expect(step).toMatchObject({
      kind: 'expired',
      next: { pending: null, lastFailed: { sequence: 2, attempts: 4, error: 'refused' } },
    });
  });

  it.each<[string, Partial<PendingContent<NotifiedAlert>>, number, string]>([
    ['drops a notification that was interrupted, for the next flush', {}, NOW + 10_001, 'interrupted'],
    ['fails it if the notifier started before the deadline', {}, NOW + 10_000, 'expired'],
    ['fails it if an attempt had failed', { attempts: 1, lastError: 'refused' }, NOW + 10_001, 'expired'],
  ])('%s', (_, changes, startedAtMs, kind) => {
    const record = recordWith({ ...pendingOf(2, notifiedAlert('a')), ...changes });
    const step = decideDeliveryStep(record, to(true), NOW + 20_000, startedAtMs);
    expect(step).toMatchObject({ kind, next: { pending: null } });
    expect(step.kind !== 'nothing' && step.kind !== 'send' && step.next.lastFailed === null).toBe(
      kind === 'interrupted',
    );
  });

  it.each<[string, PendingKind<NotifiedAlert>, string]>([
    ['sends a page that waited for a limit', { kind: 'page', keepsConfiguredPriority: false, pagedAtMs: NOW }, 'send'],
    ['drops any other notification', { kind: 'alerts' }, 'interrupted'],
  ])('%s if the notifier started after its deadline', (_, changes, kind) => {
    const record = recordWith({ ...pendingOf(2, notifiedAlert('a')), ...changes });
    expect(decideDeliveryStep(record, to(true), NOW + 20_000, NOW + 10_001, Infinity)).toMatchObject({ kind });
  });

  it('sends it after the deadline if it has only waited for the rate limit, and then retries it as long as others', () => {
    const sent = pendingOf(2, notifiedAlert('a'));
    const step = (pending: ExpandedNotification, heldBackMs: number) =>
      decideDeliveryStep(recordWith(pending), to(true), NOW + 20_000, 0, heldBackMs);
    expect(step(sent, NOW)).toMatchObject({ kind: 'send', pending: { deadlineMs: NOW + 30_010 } });
    expect(step({ ...sent, attempts: 1 }, NOW)).toMatchObject({ kind: 'expired' });
    expect(step(sent, sent.decidedAtMs)).toMatchObject({ kind: 'expired' });
  });

  it('confirms that a notification was cancelled', () => {
    expect(decideDeliveryStep({ ...NO_RECORD, pending: null, isCancelled: true }, to(true), NOW)).toMatchObject({
      kind: 'cancelled',
      next: { isCancelled: false },
    });
    expect(decideDeliveryStep({ ...NO_RECORD, pending: null }, to(true), NOW)).toEqual({ kind: 'nothing' });
  });
});

describe('applyDelivery', () => {
  it('records which acknowledgements the receiver was told about, and keeps its list of firing alerts', () => {
    const acknowledged = { c: NOW - 30 };
    const lastNotified = { sequence: 1, atMs: 1, firing: ['a'], resolved: ['b'], open: ['a', 'c'], acknowledged };
    const unreported = { reason: 'acknowledged' as const, acknowledged: { a: NOW - 20 } };
    const pending = { ...pendingOf(2, notifiedAlert('a')), ...unreported };
    const notified = applyDelivery(recordWith(pending, lastNotified), pending, NOW).lastNotified;
    const known = { a: NOW - 20, c: NOW - 30 };
    expect(notified).toEqual({ ...lastNotified, sequence: 2, atMs: NOW, acknowledged: known });
    // A notification of the alerts says it for all of them.
    const later = { ...pendingOf(3, notifiedAlert('a'), notifiedAlert('d')), acknowledged: { a: null, d: NOW - 10 } };
    expect(applyDelivery(recordWith(later, notified), later, NOW).lastNotified?.acknowledged).toEqual({ d: NOW - 10 });
    const without = pendingOf(4, notifiedAlert('a'));
    expect(applyDelivery(recordWith(without, notified), without, NOW).lastNotified).not.toHaveProperty('acknowledged');
  });

  it('records the alerts and clears the pending notification', () => {
    const sent = pendingOf(2, notifiedAlert('a'), notifiedAlert('b', 9));
    const next = applyDelivery(recordWith(sent), sent, NOW);
    expect(next).toMatchObject({
      pending: null,
      lastNotified: { sequence: 2, atMs: NOW, firing: ['a'], resolved: ['b'] },
    });
  });

  it('keeps a newer pending notification', () => {
    const newer = pendingOf(3, notifiedAlert('a', 9));
    expect(applyDelivery(recordWith(newer), pendingOf(2, notifiedAlert('a')), NOW)).toMatchObject({
      pending: { sequence: 3 },
      lastNotified: { sequence: 2 },
    });
  });

  it('keeps alerts open that a notifier in outage mode sent as firing at the same time', () => {
    const lastNotified = { sequence: 2, atMs: NOW - 5, firing: ['a'], resolved: [] };
    const record = recordWith(pendingOf(3), lastNotified);
    const resolved = pendingOf(2, notifiedAlert('a', 9));
    expect(applyDelivery(record, resolved, NOW).lastNotified).not.toHaveProperty('open');
    expect(applyDelivery(record, resolved, NOW, {}, null).lastNotified).toMatchObject({ firing: [], open: ['a'] });
  });

  it('does not replace the last notification by an older one', () => {
    const lastNotified = { sequence: 3, atMs: NOW, firing: [], resolved: ['a'] };
    expect(
      applyDelivery({ ...NO_RECORD, lastNotified }, pendingOf(2, notifiedAlert('a')), NOW + 5).lastNotified,
    ).toMatchObject({ sequence: 3, firing: [], resolved: ['a'] });
  });
});

describe('the failed notification in a record', () => {
  const failedOf = (sequence: number): NotificationRecord['lastFailed'] => ({
    sequence,
    reason: 'first notification',
    atMs: NOW - 5,
    attempts: 3,
    error: 'refused',
    receiver: 'r',
    groupKey: 'k',
    groupLabels: {},
  });

  it('is removed after the next delivery', () => {
    const sent = pendingOf(2, notifiedAlert('a'));
    expect(applyDelivery({ ...recordWith(sent), lastFailed: failedOf(1) }, sent, NOW).lastFailed).toBeNull();
  });

  it('has the previous error if there was no attempt', () => {
    const record = { ...recordWith(pendingOf(2, notifiedAlert('a'))), lastFailed: failedOf(1) };
    expect(decideDeliveryStep(record, to(true), NOW + 10_000)).toMatchObject({
      kind: 'expired',
      next: { lastFailed: { sequence: 2, attempts: 0, error: 'refused' } },
    });
  });

  it('stays after the delivery of an older notification', () => {
    const record = { ...NO_RECORD, sequence: 3, lastFailed: failedOf(3) };
    expect(applyDelivery(record, pendingOf(2, notifiedAlert('a')), NOW).lastFailed).toEqual(failedOf(3));
  });

  it('stays if resolved alerts are recorded without sending them', () => {
    const lastNotified = { sequence: 1, atMs: NOW, firing: ['a'], resolved: [] };
    const record = { ...recordWith(pendingOf(2, notifiedAlert('a', 9)), lastNotified), lastFailed: failedOf(1) };
    expect(decideDeliveryStep(record, to(false), NOW)).toMatchObject({
      kind: 'superseded',
      next: { lastFailed: failedOf(1) },
    });
  });
});

describe('applyFailure', () => {
  it('does not count an attempt that a stop of the notifier interrupted', () => {
    const sent = pendingOf(2, notifiedAlert('a'));
    const aborted = { kind: 'retryable', reason: 'contextCanceled', message: 'aborted' } as const;
    const { next, retryAtMs } = applyFailure(recordWith(sent), sent, aborted, NOW, 0.5);
    expect(next.pending).toEqual(sent);
    expect(retryAtMs).toBe(NOW + 500);
  });

  it('keeps the pending notification, and retries after a back-off', () => {
    const sent = pendingOf(2, notifiedAlert('a'));
    const { next, retryAtMs } = applyFailure(recordWith(sent), sent, failure, NOW, 0.5);
    expect(next.pending).toMatchObject({ attempts: 1, lastError: 'unexpected status code 503' });
    expect(retryAtMs).toBe(NOW + 500);
  });

  it('waits as long as the receiver requests, but not beyond the deadline', () => {
    const sent = pendingOf(2, notifiedAlert('a'));
    const retryAtMs = (retryAfterMs: number) =>
      applyFailure(recordWith(sent), sent, { ...failure, retryAfterMs }, NOW, 0.5).retryAtMs;
    expect(retryAtMs(3_000)).toBe(NOW + 3_000);
    expect(retryAtMs(60_000)).toBe(NOW + 10_000);
  });

  it('does not count it as failed if the receiver asks to wait, nor the time of the wait', () => {
    const sent = pendingOf(2, notifiedAlert('a'));
    const wait = { kind: 'retryable', reason: 'rateLimited', message: 'slower', retryAfterMs: 60_000 } as const;
    const { next, retryAtMs } = applyFailure(recordWith(sent), sent, wait, NOW, 0.5);
    expect(next.pending).toMatchObject({ attempts: 0, waits: 1, lastError: 'slower', deadlineMs: NOW + 70_000 });
    expect(retryAtMs).toBe(NOW + 60_000);
  });

  it('counts it as failed if the receiver asks to wait for longer than five minutes', () => {
    const sent = pendingOf(2, notifiedAlert('a'));
    const wait = { kind: 'retryable', reason: 'rateLimited', message: 'no quota', retryAfterMs: 300_001 } as const;
    const { next, retryAtMs } = applyFailure(recordWith(sent), sent, wait, NOW, 0.5);
    expect(next.pending).toMatchObject({ attempts: 1, lastError: 'no quota', deadlineMs: NOW + 10_000 });
    expect(retryAtMs).toBe(NOW + 10_000);
  });

  it('fails a rejected notification without retry', () => {
    const sent = pendingOf(2, notifiedAlert('a'));
    const outcome = { kind: 'rejected', reason: 'clientError', message: 'unexpected status code 400' } as const;
    const { next, retryAtMs } = applyFailure(recordWith(sent), sent, outcome, NOW, 0);
    expect(next).toMatchObject({
      pending: null,
      lastNotified: null,
      lastFailed: { attempts: 1, error: 'unexpected status code 400' },
    });
    expect(retryAtMs).toBeNull();
  });

  it('ignores a notification that was replaced meanwhile', () => {
    const record = recordWith(pendingOf(3, notifiedAlert('a')));
    expect(applyFailure(record, pendingOf(2, notifiedAlert('a')), failure, NOW, 0).next).toBe(record);
  });
});

describe('a notifier that takes over a notification', () => {
  const sent = pendingOf(2, notifiedAlert('a'));

  it.each([
    [2, 'rejected'],
    [3, 'retryable'],
  ])('sees a rejection of notification 2 in notification %i as %s', (sequence, kind) => {
    const failover = {
      failures: [{ notifier: 'broken', kind: 'rejected', reason: 'clientError' }],
      timeouts: 0,
    } as const;
    expect(setFailover(recordWith(pendingOf(sequence)), sent, failover).pending).toMatchObject({
      sequence,
      failover: { failures: [{ kind }] },
    });
    expect(setFailover(NO_RECORD, sent, failover)).toBe(NO_RECORD);
  });

  it('gets a minute, even if the deadline is near', () => {
    const { next } = applyFailover(recordWith(sent), sent, failure, NOW, NOW + 300_000);
    expect(next.pending).toMatchObject({ attempts: 0, deadlineMs: NOW + 60_000 });
  });

  it.each([
    ['sends it after the deadline in the first round', 0, 'send'],
    ['lets it expire in a later round', 1, 'expired'],
  ])('%s', (_, attempts, kind) => {
    const failover = { failures: [{ ...failure, notifier: 'broken' }], timeouts: 0 };
    expect(decideDeliveryStep(recordWith({ ...sent, attempts, failover }), to(true), NOW + 20_000).kind).toBe(kind);
  });
});

describe('findAlertsLeavingGroup', () => {
  it('returns the resolved alerts, and whether the group has no others', () => {
    expect(findAlertsLeavingGroup(pendingOf(1, notifiedAlert('a', 9)))).toMatchObject({
      alerts: [{ fingerprint: 'a', version: 5 }],
      isGroupEmpty: true,
    });
    expect(findAlertsLeavingGroup(pendingOf(1, notifiedAlert('a', 9), notifiedAlert('b')))).toMatchObject({
      alerts: [{ fingerprint: 'a' }],
      isGroupEmpty: false,
    });
  });

  it('leaves out alerts that are only sent as resolved, and includes suppressed resolved ones', () => {
    const suppressed = { ...notifiedAlert('a', 9), muted: true as const };
    expect(findAlertsLeavingGroup(pendingOf(2, suppressed))).toEqual({ alerts: [], isGroupEmpty: false });
    const withheld = { firing: false, ended: [{ fingerprint: 'n', version: 1, endsAtMs: 9 }] };
    expect(findAlertsLeavingGroup({ ...pendingOf(2, notifiedAlert('b', 9)), withheld })).toMatchObject({
      alerts: [{ fingerprint: 'b' }, { fingerprint: 'n' }],
      isGroupEmpty: true,
    });
    expect(
      findAlertsLeavingGroup({ ...pendingOf(2, notifiedAlert('b', 9)), withheld: { ...withheld, firing: true } }),
    ).toMatchObject({
      isGroupEmpty: false,
    });
  });
});

describe('afterDelivery with `on_muted: close`', () => {
  const lastNotified = { sequence: 1, atMs: NOW, firing: ['a'], resolved: [], open: ['a', 'z'] };

  it('keeps the alerts that earlier notifications have opened', () => {
    const sent = { ...pendingOf(2, notifiedAlert('b'), notifiedAlert('z', 9)), onMuted: 'close' as const };
    expect(applyDelivery({ ...NO_RECORD, lastNotified }, sent, NOW).lastNotified).toMatchObject({
      firing: ['b'],
      open: ['a', 'b'],
    });
  });

  // The late notification was decided 10 ms before the receiver accepted it.
  it.each<[string, number, string[], string[]]>([
    ['counts alerts as open if a later notification may have overtaken theirs', 3, ['b'], ['b']],
    ['counts alerts as open if a later notification was decided without knowing of them', 12, ['a'], ['b']],
    ['does not count alerts as open that a later notification has resolved', 12, ['b'], []],
  ])('%s', (_, sequence, resolved, open) => {
    const later = { ...lastNotified, sequence, firing: [], resolved, open: [] };
    const late = { ...pendingOf(2, notifiedAlert('b')), onMuted: 'close' as const };
    expect(applyDelivery({ ...NO_RECORD, lastNotified: later }, late, NOW).lastNotified).toMatchObject({
      sequence,
      open,
    });
  });

  it('changes nothing if the notification is recorded already', () => {
    const sent = { ...pendingOf(2, notifiedAlert('b'), notifiedAlert('a', 9)), onMuted: 'close' as const };
    const recorded = applyDelivery({ ...NO_RECORD, lastNotified }, sent, NOW);
    expect(applyDelivery(recorded, sent, NOW)).toEqual(recorded);
  });

  it('replaces another notification with the same number, which was sent before by a notifier in outage mode', () => {
    const sent = { ...pendingOf(1, notifiedAlert('b'), notifiedAlert('a', 9)), onMuted: 'close' as const };
    expect(applyDelivery({ ...NO_RECORD, lastNotified }, sent, NOW + 1).lastNotified).toMatchObject({
      firing: ['b'],
      resolved: ['a'],
      open: ['z', 'b'],
    });
  });

  it('removes resolved alerts from an imported record by their label hash', () => {
    const named = (name: string, endsAtMs = 0) => ({ ...notifiedAlert(name, endsAtMs), labels: { alertname: name } });
    const hashes = ['a', 'z'].map((name) => labelHash(named(name).labels));
    const imported = { ...lastNotified, firing: hashes, open: hashes, hashing: 'xxhash' as const };
    const sent = { ...pendingOf(2, named('b'), named('z', 9)), onMuted: 'close' as const };
    expect(applyDelivery({ ...NO_RECORD, lastNotified: imported }, sent, NOW).lastNotified).toMatchObject({
      open: [hashes[0], 'b'],
      hashing: 'xxhash',
    });
  });
});

describe('afterFailure without response', () => {
  const unconfirmed = {
    kind: 'retryable',
    reason: 'contextDeadlineExceeded',
    message: 'timed out',
    mayBeDelivered: true,
  } as const;
  const refused = { kind: 'retryable', reason: 'serverError', message: 'unexpected status code 503' } as const;
  const closing = (...alerts: NotifiedAlert[]) => ({ ...pendingOf(2, ...alerts), onMuted: 'close' as const });
  const listNotifiedAlerts = (...firing: string[]) => ({ sequence: 1, atMs: 1, firing, resolved: [], open: firing });
  const after = (
    sent: ExpandedNotification,
    outcome: typeof unconfirmed | typeof refused,
    lastNotified: NotificationRecord['lastNotified'],
  ) => applyFailure({ ...recordWith(sent, lastNotified) }, sent, outcome, NOW, 0.5).next.lastNotified;

  it('counts alerts that may have been sent as firing as open', () => {
    // Earlier than every known notification, so that other notifiers do not take it for the latest one.
    expect(after(closing(notifiedAlert('a')), unconfirmed, null)).toMatchObject({
      atMs: 2,
      sentAtMs: NOW,
      firing: [],
      open: ['a'],
    });
    // Later than before, so that other notifiers adopt it.
    expect(after(closing(notifiedAlert('b')), unconfirmed, listNotifiedAlerts('a'))).toMatchObject({
      atMs: 2,
      firing: ['a'],
      open: ['a', 'b'],
    });
  });

  it('sends alerts that may have been sent as resolved again if they are firing', () => {
    expect(after(closing(notifiedAlert('a', 9)), unconfirmed, listNotifiedAlerts('a'))).toMatchObject({
      firing: [],
      open: ['a'],
    });
  });

  it('does not count them as open if the receiver has been notified of their end since', () => {
    const sent = closing(notifiedAlert('a'));
    const { decidedAtMs, sequence } = sent;
    const resolvedAt = (atMs: number) => {
      return { sequence: sequence + atMs - decidedAtMs, atMs, firing: [], resolved: ['a'], open: [] };
    };
    expect(after(sent, unconfirmed, resolvedAt(NOW - 1))).toMatchObject({ open: ['a'] });
    expect(after(sent, unconfirmed, resolvedAt(NOW))).toEqual(resolvedAt(NOW));
  });

  it('counts them as open even if the notification was replaced', () => {
    const sent = closing(notifiedAlert('a'));
    const { next } = applyFailure({ ...NO_RECORD, isCancelled: true }, sent, unconfirmed, NOW, 0.5);
    expect(next).toMatchObject({ isCancelled: true, lastNotified: { open: ['a'] } });
  });

  it('counts them as open also with `on_muted: ignore`, so that their end is notified', () => {
    const sent = pendingOf(2, notifiedAlert('a'), notifiedAlert('b'));
    expect(after(sent, unconfirmed, { sequence: 1, atMs: 1, firing: ['a'], resolved: [] })).toMatchObject({
      firing: ['a'],
      open: ['a', 'b'],
    });
  });

  it.each([
    ['the response was an error', closing(notifiedAlert('a')), refused],
    ['it is the first one, with `on_muted: ignore`', pendingOf(2, notifiedAlert('a')), unconfirmed],
  ] as const)('does not change the last notification if %s', (_, sent, outcome) => {
    expect(after(sent, outcome, null)).toBeNull();
  });
});

describe('applyDelivery, after the last notification was lost', () => {
  it.each(['new alerts added', 'acknowledged'] as const)('stores a complete record for "%s"', (reason) => {
    const delivered = { ...pendingOf(2, notifiedAlert('a')), reason };
    expect(applyDelivery(NO_RECORD, delivered, NOW).lastNotified).toMatchObject({ firing: ['a'], resolved: [] });
  });
});

describe('applyDelivery, if another notifier has used the same sequence number', () => {
  it("doesn't replace its later resolved notification, so that the alert is sent again", () => {
    const delivered = pendingOf(2, notifiedAlert('a'));
    const later = { sequence: 2, atMs: NOW + 1, firing: [], resolved: ['a'] };
    expect(applyDelivery(recordWith(delivered, later), delivered, NOW).lastNotified?.firing).toEqual([]);
  });
});
