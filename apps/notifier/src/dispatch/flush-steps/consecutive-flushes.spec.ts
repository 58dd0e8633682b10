import { NO_DATA } from '@tocsin/labels/alert';
import { labelHash } from '@tocsin/labels/label-hash';
import { describe, expect, it } from 'vitest';
import { anAlert, aStoredAlert } from '../../app/testing/an-alert';
import type { Route } from '../../routing/route';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import { LOST_RECORD, NO_RECORD } from '../../storage/notifications/notification-record';
import { amendRecord, buildNotifiedAlert } from './flush';
import { applyImportHold, getNextHoldCheckMs } from './hold-after-import';
import { isResolvedOnlyInBackup } from './restored-state';
import { FlushedGroup, toTimeMs } from './testing/flushed-group';

const EARLY = { isEarly: true };
const SLACK = { 'team/slack': {} };
const SLACK_KEY = 'team/slack/0';

/** Returns a group that has notified of the alerts `a` and `b` at minute 0. */
function aNotifiedGroup(...settings: ConstructorParameters<typeof FlushedGroup>): FlushedGroup {
  const group = new FlushedGroup(...settings);
  group.fire('a', 'b').flush();
  return group;
}

describe("the group's own receiver", () => {
  it('gets a repeat as long as any alert is still being sent', () => {
    const group = aNotifiedGroup(SLACK);
    const stillSending = (name: string) => ({
      getReportedEndMs: ({ fingerprint, endsAtMs }: StoredAlert) => (fingerprint === name ? endsAtMs : 0),
    });
    expect(group.at(61).flush()).toEqual(['team/slack repeat interval elapsed: a, b']);
    expect(group.at(122).flush(stillSending('b'))).toEqual(['team/slack repeat interval elapsed: a, b']);
    expect(group.at(183).flush(stillSending('neither'))).toEqual([]);
  });

  it('is told that an alert is new even if a repeat is due at the same time', () => {
    expect(aNotifiedGroup(SLACK).at(61).fire('c').flush()).toEqual(['team/slack new alerts added: a, b, c']);
  });

  it("doesn't lose an undelivered notification to an early flush", () => {
    const group = new FlushedGroup(SLACK);
    group.setContact('team/slack', 'hangs').fire('a').flush();
    expect(group.at(1).setContact('team/slack', 'works').flush(EARLY)).toEqual(['team/slack first notification: a']);
  });

  it('is notified of a new alert while one alert resolves and another is silenced', () => {
    const group = aNotifiedGroup(SLACK).at(1).silenceOnly('a').resolve('b').fire('c');
    expect(group.flush()).toEqual(['team/slack new alerts added: b resolved, c']);
  });

  it('gets silenced alerts as resolved only through an integration with `on_muted: close`, and again afterward', () => {
    const group = aNotifiedGroup({ ...SLACK, 'team/pagerduty': { onMuted: 'close' } });
    expect(group.at(1).silenceOnly('a', 'b').flush()).toEqual([
      'team/pagerduty muted by silence s1: a resolved, b resolved',
    ]);
    expect(group.at(2).silenceOnly().flush()).toEqual(['team/pagerduty first notification: a, b']);
  });

  it('is notified of an alert whose silence has outlasted the other alerts, with `on_muted: close`', () => {
    const group = aNotifiedGroup({ 'team/slack': { onMuted: 'close' } });
    group.at(1).resolve('a').resolve('b').fire('c').silenceOnly('c').flush();
    expect(group.at(2).silenceOnly().flush()).toEqual(['team/slack first notification: c']);
  });

  it('keeps a silenced alert open through later notifications, with `on_muted: close`', () => {
    const group = aNotifiedGroup({ 'team/slack': { onMuted: 'close' } });
    group.at(1).silenceOnly('a').fire('c').flush();
    expect(group.at(2).resolve('a').flush()).toEqual(['team/slack some alerts resolved: a resolved, b, c']);
  });

  it('keeps its resolved alerts in the group while a canceled notification may still arrive', () => {
    const group = aNotifiedGroup({ 'team/slack': { sendResolved: false } });
    group.at(1).setContact('team/slack', 'hangs').fire('c').flush();
    group.at(2).resolve('a').resolve('b').resolve('c').flush();
    expect(group.createContext().members).toHaveLength(3);
  });

  it("isn't tried from a broken notifier again just because a flush has replaced the notification", () => {
    const group = new FlushedGroup(SLACK);
    group.setContact('team/slack', 'hangs').fire('a').flush();
    const record = group.records.get(SLACK_KEY)!;
    const failover = {
      failures: [{ notifier: 'broken', kind: 'retryable', reason: 'serverError' }],
      timeouts: 2,
    } as const;
    group.records.set(SLACK_KEY, { ...record, pending: { ...record.pending!, failover } });
    group.at(1).fire('b').flush();
    expect(group.records.get(SLACK_KEY)).toMatchObject({ pending: { failover }, lastFailed: null });
  });

  it('is notified of a resolved alert after its record was lost', () => {
    const group = aNotifiedGroup(SLACK);
    group.records.set(SLACK_KEY, LOST_RECORD);
    expect(group.at(1).resolve('a').resolve('b').flush()).toEqual([
      'team/slack all alerts resolved: a resolved, b resolved',
    ]);
  });
});

describe('an alert that times out with no data', () => {
  const noData = { annotations: { [NO_DATA]: 'target is down' } };

  it('keeps every later notification from saying that the group has resolved', () => {
    const group = aNotifiedGroup(SLACK);
    expect(group.at(1).resolve('a', noData).flush()).toEqual(['team/slack no data: a timed out, b']);
    group.at(2).fire('c').flush();
    expect(group.at(3).resolve('b').resolve('c').flush()).toEqual(['team/slack no data: b resolved, c resolved']);
    group.at(4).fire('d').flush();
    expect(group.at(5).resolve('d').flush()).toEqual(['team/slack all alerts resolved: d resolved']);
  });

  it.each<[string, Partial<StoredAlert>, string]>([
    ['its rule engine stopped sending it', { updatedAtMs: toTimeMs(0) }, 'no data: a timed out, b'],
    ['it reached `resolve_timeout`', { timeout: true }, 'no data: a timed out, b'],
    ['a script let it time out', { timeout: true, generatorURL: '' }, 'some alerts resolved: a resolved, b'],
    ['its sender resolved it', {}, 'some alerts resolved: a resolved, b'],
  ])('is told apart from a resolved one for a person if %s', (_, end, expected) => {
    const group = aNotifiedGroup({ ...SLACK, 'alice/ntfy': {} }, { 0: 'alice' });
    expect(group.at(1).resolve('a', end).flush()).toEqual([
      'team/slack some alerts resolved: a resolved, b',
      `alice/ntfy ${expected}`,
    ]);
  });
});

describe('an acknowledgement', () => {
  const untilMs = toTimeMs(5);

  it('reaches PagerDuty only once it covers all alerts, and is taken back when it times out', () => {
    const group = aNotifiedGroup({ ...SLACK, 'team/pagerduty': {} });
    expect(group.at(1).acknowledge('a', { untilMs }).flush()).toEqual(['team/slack acknowledged: a']);
    expect(group.at(2).acknowledge('b').flush()).toEqual([
      'team/slack acknowledged: b',
      'team/pagerduty acknowledged: a, b',
    ]);
    expect(group.nextMinute).toBe(5);
    expect(group.at(5).flush(EARLY)).toEqual([
      'team/slack not acknowledged: a, b',
      'team/pagerduty not acknowledged: a, b',
    ]);
    expect(group.at(6).flush()).toEqual([]);
  });

  it('is taken back in PagerDuty even if another alert has resolved in between', () => {
    const group = aNotifiedGroup({ 'team/pagerduty': {} });
    group.at(1).acknowledge('a', { untilMs }).acknowledge('b').flush();
    group.at(2).resolve('b').flush();
    expect(group.at(5).flush()).toEqual(['team/pagerduty not acknowledged: a']);
  });

  it('is remembered for PagerDuty while a new alert waits for its step, so that its page reopens the incident', () => {
    const group = new FlushedGroup({ 'carol/pagerduty': {} }, { 10: 'carol' });
    const readAcknowledged = () => group.records.get('carol/pagerduty/0')?.lastNotified?.acknowledged;
    group.fire('a', 'b').flush();
    group.at(10).flush();
    group.at(11).acknowledge('a').acknowledge('b').flush();
    group.at(20).fire('c').flush();
    expect(group.at(25).resolve('a').flush()).toEqual(['carol/pagerduty some alerts resolved: a resolved, b']);
    expect(readAcknowledged()).toEqual({ b: toTimeMs(11) });
    expect(group.at(30).flush()).toEqual(['carol/pagerduty page: c, b']);
    expect(readAcknowledged()).toBeUndefined();
  });

  it('is taken back in PagerDuty even if a repeat is due at the same time', () => {
    const group = aNotifiedGroup({ 'team/pagerduty': {} });
    group
      .at(1)
      .acknowledge('a', { untilMs: toTimeMs(70) })
      .acknowledge('b')
      .flush();
    expect(group.at(70).flush()).toEqual(['team/pagerduty not acknowledged: a, b']);
  });

  it('is taken back even if it is no longer stored', () => {
    const group = aNotifiedGroup(SLACK);
    const { onCall } = group.createContext();
    group.at(1).acknowledge('a').flush();
    expect(group.at(2).flush({ onCall })).toEqual(['team/slack not acknowledged: a, b']);
  });

  it.each([
    ['with `send_resolved: false`', false, {}],
    ['after a timeout with no data', true, { annotations: { [NO_DATA]: 'target is down' } }],
  ])('is remembered while the incident stays open %s, so that the next alert can end it', (_, sendResolved, end) => {
    const group = aNotifiedGroup({ 'team/pagerduty': { sendResolved } });
    group.at(1).acknowledge('a').acknowledge('b').flush();
    group.at(2).resolve('a', end).resolve('b', end).flush();
    expect(group.records.get('team/pagerduty/0')?.lastNotified).toMatchObject({
      firing: [],
      acknowledged: { a: toTimeMs(1) },
    });
  });

  it("doesn't hold back a first notification that is still being sent", () => {
    const group = new FlushedGroup(SLACK);
    group.setContact('team/slack', 'hangs').fire('a', 'b').acknowledge('a').flush();
    expect(group.at(1).setContact('team/slack', 'works').flush()).toEqual(['team/slack first notification: a, b']);
  });

  it('holds back neither a new alert nor its repeats', () => {
    const group = aNotifiedGroup(SLACK);
    expect(group.at(1).acknowledge('a').fire('c').flush()).toEqual(['team/slack new alerts added: a, b, c']);
    expect(group.at(62).flush()).toEqual(['team/slack repeat interval elapsed: a, b, c']);
  });

  it("doesn't stop the repeats of an integration that ignores acknowledgements", () => {
    const group = aNotifiedGroup({ ...SLACK, 'team/webhook': { ignoresAcknowledgements: true } });
    expect(group.at(1).acknowledge('a').acknowledge('b').flush()).toEqual(['team/slack acknowledged: a, b']);
    expect(group.at(62).flush()).toEqual(['team/webhook repeat interval elapsed: a, b']);
  });
});

describe("a phone in the group's own receiver", () => {
  const phone = { 'team/phone': { takesOnlyPages: true } } as const;

  it('gets no update when an alert resolves, and rings when that alert returns', () => {
    const group = aNotifiedGroup({ ...SLACK, ...phone });
    expect(group.at(1).resolve('a').flush()).toEqual(['team/slack some alerts resolved: a resolved, b']);
    expect(group.at(2).flush()).toEqual([]);
    expect(group.at(3).fire('a').flush()).toContain('team/phone new alerts added: b, a');
  });

  it('rings when all alerts have resolved and one returns', () => {
    const group = aNotifiedGroup(phone);
    group.at(1).resolve('a').resolve('b').flush();
    expect(group.at(2).fire('a').flush()).toEqual(['team/phone first notification: a']);
  });

  it('rings again after `repeat_interval`', () => {
    expect(aNotifiedGroup(phone).at(61).flush()).toEqual(['team/phone repeat interval elapsed: a, b']);
  });
});

describe('after a restore', () => {
  it('an alert that has fired again since the backup is sent as new', () => {
    const group = aNotifiedGroup(SLACK);
    group.records.set(SLACK_KEY, amendRecord(group.records.get(SLACK_KEY)!, { snapshotAtMs: toTimeMs(1) }));
    expect(group.at(2).flush()).toEqual([]);
    expect(group.at(3).fire('a').flush()).toEqual(['team/slack new alerts added: a, b']);
  });

  // The alert resolved at minute 0, and the notifier started at minute 10.
  it.each<[string, Partial<StoredAlert>, number, boolean]>([
    ['waits as long as a new firing could be pending', {}, 21.9, true],
    ['waits no longer than that', {}, 22, false],
    ['waits two minutes if its sender has resolved it again', { updatedAtMs: toTimeMs(10) }, 11.9, true],
    ['waits no longer than those', { updatedAtMs: toTimeMs(10) }, 12, false],
    ["doesn't wait if it is firing", { endsAtMs: toTimeMs(20) }, 11, false],
  ])('an alert from the backup %s', (_, changes, minute, expected) => {
    const alert = aStoredAlert({}, { endsAtMs: toTimeMs(0), snapshotAtMs: toTimeMs(1), ...changes });
    expect(isResolvedOnlyInBackup(alert, toTimeMs(10), toTimeMs(minute))).toBe(expected);
  });

  it("a resolved alert that isn't from the backup doesn't wait", () => {
    expect(isResolvedOnlyInBackup(aStoredAlert({}, { endsAtMs: toTimeMs(0) }), toTimeMs(0), toTimeMs(1))).toBe(false);
  });
});

describe('during the hold after an import', () => {
  const hold = { importedAtMs: toTimeMs(1), sinceMs: toTimeMs(1) };

  /** Returns a group for which Alertmanager had notified of the alert `old`. */
  function anImportedGroup(): FlushedGroup {
    const group = new FlushedGroup({ ...SLACK, 'team/email': {} }).setContact('team/email', 'rejects');
    const firing = [labelHash(anAlert('old').labels)];
    const lastNotified = {
      sequence: 1,
      atMs: toTimeMs(0),
      firing,
      resolved: [],
      awaited: firing,
      hashing: 'xxhash' as const,
    };
    group.records.set(SLACK_KEY, { ...NO_RECORD, lastNotified }).set('team/email/0', NO_RECORD);
    return group;
  }

  it.each<[string, (group: FlushedGroup) => FlushedGroup, string[] | undefined]>([
    [
      'lists a new alert with those that were notified',
      (group) => group.fire('old', 'other').at(2).fire('new'),
      ['old', 'new'],
    ],
    [
      'leaves out an older alert that has resolved',
      (group) => group.fire('old').at(2).resolve('old').fire('new'),
      ['new'],
    ],
    ['runs if any new alert is firing', (group) => group.at(2).fire('new', 'short').resolve('short'), ['new', 'short']],
    ['waits without a new alert', (group) => group.fire('old').at(2), undefined],
    ['waits if it would resolve the group', (group) => group.at(2).fire('new').resolve('new'), undefined],
    ['waits if the only firing alert is silenced', (group) => group.at(2).fire('new').silenceOnly('new'), undefined],
  ])('a flush %s', (_, arrange, expected) => {
    const context = applyImportHold(arrange(anImportedGroup()).createContext(), hold);
    expect(context?.members.map(({ fingerprint }) => fingerprint)).toEqual(expected);
  });

  it("the end of a new alert doesn't resolve a group whose older alert hasn't arrived", () => {
    const group = anImportedGroup().at(2).fire('new');
    expect(group.flush(applyImportHold(group.createContext(), hold)!)).toEqual(['team/slack new alerts added: new']);
    expect(applyImportHold(group.at(3).resolve('new').createContext(), hold)).toBeNull();
  });

  it.each([
    [30_000, 30_000],
    [0, 1_000],
    [200_000, 150_000],
  ])('a group with a `group_wait` of %i ms is checked again after %i ms', (groupWaitMs, expectedMs) => {
    const route = { groupWaitMs, groupIntervalMs: 300_000 } as Route;
    expect(getNextHoldCheckMs(hold, route, hold.sinceMs)).toBe(hold.sinceMs + expectedMs);
  });
});

describe('buildNotifiedAlert', () => {
  it('converts a firing alert without on-call state, as route labels need', () => {
    expect(buildNotifiedAlert(aStoredAlert({}, { endsAtMs: toTimeMs(5) }), toTimeMs(0)).endsAtMs).toBe(0);
  });

  it('marks an end by `resolve_timeout` as inferred', () => {
    const alert = aStoredAlert({}, { endsAtMs: toTimeMs(5), timeout: true });
    expect(buildNotifiedAlert(alert, toTimeMs(6)).resolution?.isInferred).toBe(true);
  });
});
