import { UTC } from '@tocsin/go/time/zone';
import { describe, expect, it } from 'vitest';
import { amendRecord } from '../../dispatch/flush-steps/flush';
import { FlushedGroup, toTimeMs } from '../../dispatch/flush-steps/testing/flushed-group';
import { DEFAULT_LIMITS } from '../../receivers/delivery';
import { NO_RECORD } from '../../storage/notifications/notification-record';

const EARLY = { isEarly: true };
const PEOPLE = { 'alice/ntfy': {}, 'bob/ntfy': {}, 'carol/ntfy': {}, 'dave/ntfy': {} };
const STEPS = { 0: 'alice', 10: 'bob', 20: 'carol', 30: 'dave' };

type Contacts = ConstructorParameters<typeof FlushedGroup>[0];

/** Returns a group that has paged Alice for the alerts `a` and `b` at minute 0. */
function aPagedGroup(contacts: Contacts = {}, ntfy: 'works' | 'hangs' | 'rejects' = 'works'): FlushedGroup {
  const group = new FlushedGroup({ ...PEOPLE, ...contacts }, STEPS);
  group.setContact('alice/ntfy', ntfy).fire('a', 'b').flush();
  return group;
}
const onlyPages = (lines: string[]): string[] => lines.filter((line) => line.includes(' page: '));

describe('a person who was paged', () => {
  it('is paged for a new alert at the next regular flush', () => {
    const group = aPagedGroup();
    expect(group.at(1).fire('c').flush(EARLY)).toEqual([]);
    expect(group.nextMinute).toBe(10);
    expect(group.at(2).flush()).toEqual(['alice/ntfy page: c, a, b']);
    expect(group.at(10).flush(EARLY)).toEqual(['bob/ntfy page: a, b, c']);
  });

  it("is paged for a new alert that the group's receiver is notified of, too", () => {
    const group = aPagedGroup({ 'team/slack': {} }).at(1).fire('c');
    expect(onlyPages(group.flush())).toEqual(['alice/ntfy page: c, a, b']);
  });

  it('is paged when an alert returns whose end only one contact method has reported', () => {
    const group = aPagedGroup({ 'alice/ntfy': { sendResolved: false }, 'alice/slack': {} });
    group.at(1).resolve('a').flush();
    expect(group.at(2).fire('a').flush()).toContain('alice/slack page: a, b');
  });

  it('is paged for a new alert by email if they have no other contact method', () => {
    const group = new FlushedGroup({ 'alice/email': {} }, STEPS);
    group.fire('a').flush();
    expect(group.at(2).fire('b').flush()).toEqual(['alice/email page: b, a']);
  });

  it('is paged when an alert returns while "all alerts resolved" is being sent', () => {
    const group = aPagedGroup();
    group.at(1).setContact('alice/ntfy', 'hangs').resolve('a').resolve('b').flush();
    expect(group.at(2).setContact('alice/ntfy', 'works').fire('a', 'b').flush()).toEqual(['alice/ntfy page: a, b']);
  });

  it('is paged for an alert from an update even if the older alerts have resolved', () => {
    const group = aPagedGroup();
    for (const minute of [10, 20]) group.at(minute).flush();
    group.at(22).setContact('alice/ntfy', 'rejects').resolve('a').resolve('b').fire('c').flush();
    expect(group.at(22.1).flush(EARLY)).toEqual(['bob/ntfy page: c']);
  });

  it('is paged when an alert returns that resolved during a silence', () => {
    const group = aPagedGroup();
    group.at(1).silenceOnly('a').resolve('a').flush();
    expect(group.at(2).silenceOnly().fire('a').flush()).toEqual(['alice/ntfy page: a, b']);
  });

  it.each(['hangs', 'rejects'] as const)(
    'is paged when an alert returns whose update may have arrived (%s)',
    (behavior) => {
      const group = aPagedGroup();
      group.at(1).setContact('alice/ntfy', behavior).resolve('a').flush();
      expect(group.at(2).setContact('alice/ntfy', 'works').fire('a').flush()).toEqual(['alice/ntfy page: a, b']);
    },
  );

  it.each([false, true])('is paged when one acknowledgement times out (no updates: %s)', (ignoresAcknowledgements) => {
    const group = aPagedGroup({ 'alice/ntfy': { ignoresAcknowledgements } });
    group
      .at(1)
      .acknowledge('a', { untilMs: toTimeMs(5) })
      .flush();
    expect(group.nextMinute).toBe(5);
    expect(group.at(5).flush(EARLY)).toEqual(['alice/ntfy page: a, b']);
    expect(group.at(6).flush()).toEqual([]);
  });

  it("isn't told that all alerts have resolved while one fires that was acknowledged before its page", () => {
    const group = aPagedGroup().at(1).resolve('a').resolve('b').fire('c').acknowledge('c');
    expect(group.flush()).toEqual(['alice/ntfy new alerts added: a resolved, b resolved, c']);
  });

  it('is paged for an alert whose silence has outlasted the other alerts', () => {
    const group = aPagedGroup();
    group.at(1).silenceOnly('a').resolve('b').flush();
    expect(group.at(2).silenceOnly().flush()).toEqual(['alice/ntfy page: a']);
  });

  it('is paged for an alert from an update once the people of the other steps are unreachable', () => {
    const group = aPagedGroup();
    group.at(10).flush();
    group.at(20).flush();
    group.setContact('alice/ntfy', 'rejects');
    expect(group.at(22).fire('c').flush()).toEqual(['bob/ntfy new alerts added: c, a, b', 'carol/ntfy page: c, a, b']);
    expect(group.at(22.1).flush(EARLY)).toEqual(['bob/ntfy page: a, b, c']);
  });

  it('is paged when an alert returns whose end an early flush has reported to someone else', () => {
    const group = aPagedGroup();
    group.at(10).flush();
    expect(group.at(12).resolve('a').reassign('b', 'bob').flush(EARLY)).toEqual(['bob/ntfy page: b, a resolved']);
    expect(group.at(14).fire('a').flush()).toEqual(['alice/ntfy page: a, b', 'bob/ntfy page: a, b']);
  });
});

describe('an undelivered page', () => {
  it('goes to the next person after a minute', () => {
    const group = aPagedGroup({}, 'hangs');
    expect(group.nextMinute).toBe(1);
    expect(group.at(1).flush(EARLY)).toEqual(['bob/ntfy page: a, b']);
  });

  it('goes to the next person even if an email was accepted', () => {
    expect(aPagedGroup({ 'alice/email': {} }, 'rejects').at(0.1).flush(EARLY)).toEqual(['bob/ntfy page: a, b']);
  });

  it('goes to the next person even if the clock was set back after the notifier started', () => {
    expect(
      aPagedGroup({}, 'hangs')
        .at(1)
        .flush({ startedAtMs: toTimeMs(500) }),
    ).toEqual(['bob/ntfy page: a, b']);
  });

  it("waits for Tocsin's own limit, but not for a pause that the receiver has asked for", () => {
    const group = aPagedGroup({ 'alice/ntfy': { limits: { ...DEFAULT_LIMITS, maxInFlight: 1 } } }, 'hangs');
    expect(group.at(2).fire('c').flush()).toEqual([]);
    expect(group.at(3).flush({ isPausedByReceiver: () => true })).toEqual(['bob/ntfy page: a, b, c']);
  });

  it("goes to the group's receiver if no one else is left", () => {
    const group = new FlushedGroup({ 'team/slack': {}, 'alice/ntfy': {} }, { 0: 'alice' });
    group.setContact('alice/ntfy', 'rejects').fire('a').flush();
    expect(group.at(0.1).flush(EARLY)).toEqual(['team/slack page: a']);
  });

  it("doesn't count as delivered because of a page from before the clock was set back", () => {
    const group = aPagedGroup();
    group.at(-0.05).setContact('alice/ntfy', 'rejects').fire('c').flush();
    expect(group.at(-0.04).flush()).toEqual(['bob/ntfy page: a, b, c']);
  });

  it('is sent again if its notification was lost', () => {
    const group = aPagedGroup({}, 'hangs').losePending().setContact('alice/ntfy', 'works');
    expect(group.at(0.5).flush(EARLY)).toEqual(['alice/ntfy page: a, b']);
  });

  it("doesn't list an alert as resolved that has fired again", () => {
    const group = aPagedGroup();
    group.at(1).setContact('alice/ntfy', 'hangs').resolve('a').fire('c').flush();
    expect(group.at(1.5).setContact('alice/ntfy', 'works').fire('a').flush()).toEqual(['alice/ntfy page: c, a, b']);
  });

  it("is replaced by the person's next page", () => {
    const group = aPagedGroup({}, 'hangs');
    group.at(0.5).reassign('a', 'alice').flush();
    expect(group.records.get('alice/ntfy/0')?.pending).toMatchObject({ pagedAtMs: toTimeMs(0.5) });
  });

  it('includes an alert that has taken the place of another', () => {
    const group = aPagedGroup({}, 'hangs').setContact('alice/ntfy', 'works');
    expect(group.at(0.5).resolve('a').fire('c').flush()).toEqual(['alice/ntfy page: b, c']);
  });
});

describe('a phone with `after: 3m`', () => {
  const phone = { 'alice/phone': { takesOnlyPages: true, afterMs: 180_000 } } as const;

  it('rings once after its delay', () => {
    const group = aPagedGroup(phone);
    expect(group.at(1).flush()).toEqual([]);
    expect(group.nextMinute).toBe(3);
    expect(group.at(3).flush(EARLY)).toEqual(['alice/phone page: a, b']);
    expect(group.at(4).flush()).toEqual([]);
  });

  it.each([
    ['rejects', 0.1],
    ['hangs', 0.5],
  ] as const)('rings early if the other contact method %s', (behavior, minute) => {
    expect(aPagedGroup(phone, behavior).at(minute).flush(EARLY)).toEqual(['alice/phone page: a, b']);
  });

  it("rings immediately if the person's only other contact method is email", () => {
    const group = new FlushedGroup({ 'alice/email': {}, 'bob/ntfy': {}, ...phone }, STEPS);
    expect(group.fire('a').flush()).toContain('alice/phone page: a');
  });

  it('rings for the next step if its call has failed just before', () => {
    const group = new FlushedGroup({ ...PEOPLE, ...phone }, { 0: 'alice', 3.5: 'alice' });
    group.setContact('alice/phone', 'rejects').fire('a').flush();
    group.at(3).flush();
    expect(group.at(3.2).setContact('alice/phone', 'works').flush()).toEqual([]);
    expect(group.at(3.5).flush()).toContain('alice/phone page: a');
  });

  it('rings although a call failed before the clock was set back', () => {
    const group = aPagedGroup(phone);
    group.at(3).setContact('alice/phone', 'rejects').flush();
    group.at(-60).setContact('alice/phone', 'works').flush();
    expect(group.at(-57).flush()).toContain('alice/phone page: a, b');
  });

  it("doesn't let an early call count for a step that follows its delay", () => {
    const group = new FlushedGroup({ ...PEOPLE, ...phone }, { 0: 'alice', 3.5: 'alice' });
    group.setContact('alice/ntfy', 'rejects').fire('a').flush();
    group.at(0.1).flush();
    expect(group.at(3.5).flush()).toEqual(['alice/phone page: a']);
  });

  it('rings although its person has had only an update about a later alert', () => {
    const group = new FlushedGroup({ ...PEOPLE, ...phone }, { 0: 'bob', 1: 'alice', 2: 'carol', 30: 'dave' }).fire('a');
    for (const minute of [0, 1, 2]) group.at(minute).flush();
    group.at(3).fire('b').flush();
    expect(group.at(4).flush()).toEqual(['alice/phone page: a, b']);
  });

  it("rings for an alert from its page after an update has announced the end of that alert's silence", () => {
    const group = new FlushedGroup({ ...PEOPLE, ...phone }, { 0: 'bob', 1: 'alice', 2: 'carol', 30: 'dave' }).fire(
      'a',
      'b',
    );
    for (const minute of [0, 1, 2]) group.at(minute).flush();
    group.at(2.5).silenceOnly('a').resolve('b').flush();
    group.at(3).silenceOnly().flush();
    expect(group.at(4).flush()).toEqual(['alice/phone page: a']);
  });

  it('waits during a silence, and rings afterward', () => {
    const group = aPagedGroup(phone);
    expect(group.at(3).silenceOnly('a', 'b').flush()).toEqual([]);
    expect(group.at(4).silenceOnly().flush()).toEqual(['alice/phone page: a, b']);
  });

  describe("whose person's shift ends during the delay", () => {
    const overrides = [
      { person: 'alice', startMs: toTimeMs(0), endMs: toTimeMs(2) },
      { person: 'bob', startMs: toTimeMs(2), endMs: toTimeMs(60) },
    ];
    const schedule = { name: 'primary', zone: UTC, rotations: [], overrides };

    it.each([
      ['rings if another step that has run names them', 0.5, false, true],
      ['rings if the alert was reassigned to them', 10, true, true],
      ["doesn't ring if only a later step names them", 10, false, false],
    ])('%s', (_, stepMinute, isReassigned, shouldRing) => {
      const group = new FlushedGroup({ ...PEOPLE, ...phone }, { 0: schedule, [stepMinute]: 'alice', 30: 'dave' }).fire(
        'a',
      );
      if (isReassigned) group.reassign('a', 'alice');
      for (const minute of [0, 0.5, 2]) group.at(minute).flush();
      expect(group.at(3).flush()).toEqual(shouldRing ? ['alice/phone page: a'] : []);
    });
  });

  it("replaces a call that is still waiting with the next step's", () => {
    const group = new FlushedGroup({ ...PEOPLE, ...phone }, { 0: 'alice', 5: 'alice' })
      .setContact('alice/phone', 'hangs')
      .fire('a');
    for (const minute of [0, 3, 5]) group.at(minute).flush();
    expect(group.records.get('alice/phone/0')?.pending).toMatchObject({ pagedAtMs: toTimeMs(5) });
  });

  it('counts its delay from the first page', () => {
    const group = aPagedGroup(phone);
    group.at(1).fire('c').flush();
    group.at(2).fire('d').flush();
    expect(group.at(3).flush(EARLY)).toEqual(['alice/phone page: a, b, c, d']);
  });

  it('keeps a call that is waiting to be placed', () => {
    const group = aPagedGroup(phone);
    group.at(3).setContact('alice/phone', 'hangs').flush();
    expect(group.at(4).setContact('alice/phone', 'works').flush()).toEqual(['alice/phone page: a, b']);
  });

  it.each(['works', 'hangs', 'rejects'] as const)('rings for a new alert just after a call (%s)', (behavior) => {
    const group = aPagedGroup(phone);
    group.at(3).setContact('alice/phone', behavior).flush();
    const sent = group.at(3.5).setContact('alice/phone', 'works').fire('c').flush();
    expect(sent).toContainEqual(expect.stringMatching(/^alice\/phone page: .*c/));
  });

  it('rings for an acknowledgement that times out just after a call', () => {
    const group = aPagedGroup(phone);
    group
      .at(3)
      .acknowledge('a', { untilMs: toTimeMs(3.5) })
      .flush();
    expect(group.at(3.5).flush()).toContain('alice/phone page: a, b');
  });

  it.each([
    ['lets a call count for a step that follows within a minute', 3.5, ['alice/ntfy page: a']],
    ['rings again for a later step', 4, ['alice/ntfy page: a', 'alice/phone page: a']],
  ])('%s', (_, minute, expected) => {
    const group = new FlushedGroup({ ...PEOPLE, ...phone }, { 0: 'alice', [minute]: 'alice' });
    group.fire('a').flush();
    group.at(3).flush();
    expect(group.at(minute).flush()).toEqual(expected);
  });

  it('rings after the clock was set back, although it has delivered a page with a later time', () => {
    const group = new FlushedGroup({ ...PEOPLE, ...phone }, STEPS);
    group.at(2).fire('a').flush();
    group.at(5).flush();
    expect(group.at(0).flush()).toEqual(['alice/ntfy page: a']);
    expect(group.at(3).flush()).toContain('alice/phone page: a');
  });
});

describe('a contact method with `after: 3m` that also gets updates', () => {
  const slack = { 'alice/slack': { afterMs: 180_000 } };
  const key = 'alice/slack/0';

  it('is used again within a minute if a failed update may have said that the alert has resolved', () => {
    const group = aPagedGroup(slack);
    group.at(3).flush();
    group.at(3.2).setContact('alice/slack', 'rejects').resolve('a').flush();
    expect(group.at(3.5).setContact('alice/slack', 'works').fire('a').flush()).toContain('alice/slack page: a, b');
  });

  it.each([
    ['an earlier escalation', -60, 3.5],
    ['an earlier step', 0, 2],
  ])("doesn't let a recent update count as a page if its last page was for %s", (_, pagedMinute, stepMinute) => {
    const group = new FlushedGroup({ ...PEOPLE, ...slack }, { 0: 'alice', [stepMinute]: 'alice' }).fire('a');
    for (const minute of [0, 2, 3]) group.at(minute).flush();
    // Turn the page of minute 3 into an update, which keeps the time of the page before it.
    group.records.set(key, amendRecord(group.records.get(key)!, { pagedAtMs: toTimeMs(pagedMinute) }));
    expect(group.at(3.5).flush()).toContain('alice/slack page: a');
  });

  it('is used although an update has failed whose sequence number is ahead, because the clock was set back', () => {
    const group = aPagedGroup(slack);
    const { lastFailed } = aPagedGroup({}, 'rejects').records.get('alice/ntfy/0')!;
    group.records.set(key, { ...NO_RECORD, lastFailed: { ...lastFailed!, sequence: toTimeMs(60) } });
    expect(group.at(3).flush()).toEqual(['alice/slack page: a, b']);
  });
});

describe('a phone without `after`', () => {
  it('rings if its call was lost during a long wait for its rate limit', () => {
    const limits = { ...DEFAULT_LIMITS, rate: { perSecond: 1 / 300, burst: 1 } };
    const group = new FlushedGroup({ ...PEOPLE, 'alice/phone': { takesOnlyPages: true, limits } }, STEPS);
    group.setContact('alice/phone', 'hangs').fire('a').flush();
    expect(group.at(8).losePending().setContact('alice/phone', 'works').flush()).toEqual(['alice/phone page: a']);
  });

  it("rings after a lost call if it belongs to the group's receiver, which no step names", () => {
    const group = new FlushedGroup(
      { 'team/slack': {}, 'team/phone': { takesOnlyPages: true }, ...PEOPLE },
      { 0: 'alice' },
    );
    group.setContact('alice/ntfy', 'rejects').fire('a').flush();
    group.at(0.1).setContact('team/phone', 'hangs').flush();
    expect(group.at(1).losePending().setContact('team/phone', 'works').flush()).toEqual(['team/phone page: a']);
  });

  it('rings if its call was lost after another contact method delivered the page', () => {
    const group = new FlushedGroup({ ...PEOPLE, 'alice/phone': { takesOnlyPages: true } }, STEPS);
    group.setContact('alice/phone', 'hangs').fire('a').flush();
    expect(group.at(4).losePending().setContact('alice/phone', 'works').flush()).toEqual(['alice/phone page: a']);
  });
});

describe('acknowledged alerts that are reassigned', () => {
  function reassignAtMinute2(to: string, contacts: Contacts = {}): FlushedGroup {
    const group = aPagedGroup({ 'erin/ntfy': {}, ...contacts });
    group.at(1).acknowledge('a').acknowledge('b').flush();
    return group.at(2).reassign('a', to).reassign('b', to);
  }

  it('page the assignee, and start the steps five minutes later', () => {
    const group = reassignAtMinute2('erin');
    expect(onlyPages(group.flush(EARLY))).toEqual(['erin/ntfy page: a, b']);
    expect(group.at(3).flush()).toEqual([]);
    expect(group.nextMinute).toBe(7);
    expect(group.at(7).flush(EARLY)).toEqual(['alice/ntfy page: a, b']);
  });

  it.each([
    ['rejects', 2.1],
    ['hangs', 3],
  ] as const)("start the steps early if the assignee's contact method %s", (behavior, minute) => {
    const group = reassignAtMinute2('erin');
    group.setContact('erin/ntfy', behavior).flush();
    expect(group.at(minute).flush(EARLY)).toEqual(['alice/ntfy page: a, b']);
  });

  it('start the steps immediately if the assignee has no contact method', () => {
    expect(reassignAtMinute2('frank').flush(EARLY)).toEqual(['alice/ntfy page: a, b']);
  });

  it("don't hold back a new alert", () => {
    expect(reassignAtMinute2('erin').fire('c').flush()).toContain('alice/ntfy page: c, a, b');
  });

  it.each(['works', 'hangs'] as const)(
    "don't hold back one that a silence kept out of the assignee's page (%s)",
    (behavior) => {
      const group = reassignAtMinute2('erin');
      group.setContact('erin/ntfy', behavior).silenceOnly('b').flush();
      expect(group.at(2.5).silenceOnly().flush()).toContain('alice/ntfy page: b, a');
    },
  );

  it.each(['a', 'b'])('page the assignee again when %s is reassigned again', (name) => {
    const group = reassignAtMinute2('erin');
    group.flush();
    expect(group.at(4).reassign(name, 'erin').flush(EARLY)).toEqual(['erin/ntfy page: a, b']);
  });

  it('start the steps when the first of two assignees runs out of time', () => {
    const group = reassignAtMinute2('erin');
    group.flush();
    group.at(4).reassign('b', 'dave').flush();
    expect(group.at(7).flush(EARLY)).toEqual(['alice/ntfy page: a, b']);
  });

  it('page for the first step after five minutes, even while the steps run for other alerts', () => {
    const group = aPagedGroup({ 'erin/ntfy': {} });
    group.at(1).acknowledge('a').flush();
    expect(onlyPages(group.at(2).reassign('a', 'erin').flush())).toEqual(['erin/ntfy page: a, b']);
    expect(group.at(7).flush(EARLY)).toEqual(['alice/ntfy page: a, b']);
  });

  it("don't hold back a silenced one that the assignee knows only from before the reassignment", () => {
    const group = reassignAtMinute2('alice', { 'alice/slack': {} });
    group.setContact('alice/slack', 'rejects').silenceOnly('b').flush();
    group.at(4).silenceOnly().flush();
    expect(group.at(14).flush()).toContain('bob/ntfy page: a, b');
  });

  it("ring the assignee's delayed phone", () => {
    const group = reassignAtMinute2('erin', { 'erin/phone': { takesOnlyPages: true, afterMs: 180_000 } });
    group.flush();
    expect(group.at(5).flush(EARLY)).toEqual(['erin/phone page: a, b']);
  });

  it("ring the second assignee's delayed phone before any step has run", () => {
    const phone = { takesOnlyPages: true, afterMs: 180_000 } as const;
    const group = reassignAtMinute2('dave', { 'dave/phone': phone, 'erin/phone': phone });
    group.flush();
    group.at(3).reassign('a', 'erin').reassign('b', 'erin').flush();
    expect(group.at(6).flush(EARLY)).toContain('erin/phone page: a, b');
  });

  it('ask for a flush at the time of a reassignment by a notifier whose clock is ahead', () => {
    const group = reassignAtMinute2('erin');
    group.at(1.95).flush(EARLY);
    expect(group.nextMinute).toBe(2);
  });
});

describe('an escalation', () => {
  it('reaches the next step of an alert that also fired briefly between two flushes', () => {
    const group = aPagedGroup();
    group.at(9).resolve('a').resolve('b').flush();
    group.at(19).fire('a').at(20).resolve('a').flush();
    group.at(30).fire('a').flush();
    expect(group.at(31).flush()).toEqual(['bob/ntfy page: a']);
  });

  it("ends when a reload removes its policy, and the group's receiver is still notified", () => {
    const { onCall } = new FlushedGroup({}).createContext();
    const group = aPagedGroup({ 'team/slack': {} });
    expect(group.at(1).fire('c').flush({ onCall })).toEqual(['team/slack new alerts added: a, b, c']);
    expect(group.createContext().escalation).toBeNull();
  });

  it('starts as soon as the acknowledgement of an alert that no one was notified of times out', () => {
    const group = new FlushedGroup(PEOPLE, STEPS).fire('a').acknowledge('a', { untilMs: toTimeMs(5) });
    expect(group.at(5).flush(EARLY)).toEqual(['alice/ntfy page: a']);
  });

  it("leaves the group's receiver its notification of a new alert if no one is reachable", () => {
    const group = new FlushedGroup({ 'team/slack': {} }, STEPS);
    expect(group.fire('a').flush()).toEqual(['team/slack first notification: a']);
    expect(group.records.get('team/slack/0')?.lastNotified?.pagedAtMs).toBe(toTimeMs(0));
  });
});
