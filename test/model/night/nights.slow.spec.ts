import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { NO_FAULTS } from '../world';
import { type Behavior, HOUR_MS, MINUTE_MS, type Night, type NightEvent, ROUTES } from './night';
import { playNight } from './play-night';
import { checkNight, createNight } from './random-nights';
import { clockTime } from './story';

/** A night on which `db1` fires at 21:00, with these steps by minute. Each person has `ntfy`. */
function nightOf(steps: Record<number, string>, others: Partial<Night> = {}): Night {
  const contacts = ['alice/ntfy/0', 'bob/ntfy/0', 'carol/ntfy/0'];
  const listed = Object.entries(steps).map(([after, names]) => {
    return { afterMs: Number(after) * MINUTE_MS, names: names.split(' ') };
  });
  const night = { seed: 1, endMs: HOUR_MS, groupIntervalMs: 5 * MINUTE_MS, faults: NO_FAULTS, contacts, schedules: {} };
  return { ...night, policies: [{ steps: listed, repeat: 0 }], events: [FIRES], ...others };
}

const FIRES: NightEvent = { atMs: 0, kind: 'fires', alert: 'db1' };

const contactIs = (contact: string, is: Behavior): NightEvent => ({ atMs: 0, kind: 'contact', contact, is });

/** Returns who is paged in which minute, and how their contact methods respond. */
async function listPages(night: Night): Promise<string[]> {
  const { sent } = await playNight(night);
  const pages = sent.filter(({ isPage }) => isPage);
  return [...new Set(pages.map(({ atMs, person, was }) => `${clockTime(atMs).slice(0, 5)} ${person} ${was}`))];
}

describe('a night on call, with two notifiers', () => {
  it('pages the next person immediately if no one is on call in the first step', async () => {
    const night = nightOf({ 0: 'primary', 10: 'bob' }, { schedules: { primary: [] } });
    expect(await listPages(night)).toEqual(['21:00 bob works']);
  });

  it.each([
    ['are rejected', 'ntfy', '21:00:30'],
    ['are refused', 'ntfy', '21:00:30'],
    ['hang', 'ntfy', '21:00:45'],
    ['are rejected', 'twilio', '21:00:30'],
    // A call that hangs counts toward the phone's limit, so the other notifier repeats it two minutes later.
    ['hang', 'twilio', '21:02:30'],
  ] as const)(
    "pages only the first person if one notifier's requests %s, by %s at %s",
    async (requests, kind, time) => {
      const night = nightOf(
        { 0: 'alice', 10: 'bob' },
        { contacts: [`alice/${kind}/0`, 'bob/ntfy/0'], endMs: 9 * MINUTE_MS },
      );
      // Break the notifier that gets to the page first.
      const index = (await playNight(night)).sent[0]?.notifier.startsWith('n0') ? 0 : 1;
      const { sent } = await playNight({ ...night, brokenNotifier: { index, requests } });
      expect(sent.map(({ atMs, person }) => `${clockTime(atMs)} ${person}`)).toEqual([`${time} alice`]);
      expect(sent[0]?.notifier).toContain(`n${1 - index}.`);
    },
  );

  it.each([840_394, 840_398])(
    'sends the pages that a broken notifier failed in outage mode, in night %i',
    async (seed) => {
      expect(await checkNight(seed)).toBeNull();
    },
  );

  it('pages people on time if the receiver of the group is unreachable', async () => {
    const events = [contactIs('db/webhook/0', 'rejects'), FIRES];
    const night = nightOf({ 10: 'alice' }, { events, contacts: ['db/webhook/0', 'alice/ntfy/0'] });
    expect((await listPages(night)).filter((page) => !page.includes('db'))).toEqual(['21:10 alice works']);
  });

  it('pages only the first person when an acknowledgement times out', async () => {
    const acknowledged = {
      atMs: 12 * MINUTE_MS,
      kind: 'acknowledges',
      alerts: ['db1'],
      forMs: 30 * MINUTE_MS,
    } as const;
    const night = nightOf({ 0: 'alice', 10: 'bob carol' }, { events: [FIRES, acknowledged], endMs: 50 * MINUTE_MS });
    expect(await listPages(night)).toEqual([
      '21:00 alice works',
      '21:10 bob works',
      '21:10 carol works',
      '21:42 alice works',
    ]);
  });

  it('does not repeat a page whose alerts have resolved when a new alert waits for the regular flush', async () => {
    const events: NightEvent[] = [
      FIRES,
      { ...contactIs('alice/ntfy/0', 'silent'), atMs: 5 * MINUTE_MS },
      { atMs: 7 * MINUTE_MS, kind: 'fires', alert: 'db2' },
      { atMs: 7 * MINUTE_MS, kind: 'resolves', alert: 'db1' },
    ];
    const { sent } = await playNight(nightOf({ 0: 'alice', 6: 'alice', 8: 'bob' }, { events }));
    expect(sent.filter(({ isPage, firing }) => isPage && firing.length === 0)).toEqual([]);
  });

  it('comes to rest if a clock correction makes an early flush run before its time', async () => {
    // In this night, the correction races with the clock's return to the right time.
    expect(await checkNight(378_228_678, createNight(378_228_678))).toBeNull();
  });

  it.each([
    [671_000_078, 'a notifier starts without Redis, and so without silences'],
    [671_001_835, 'an acknowledged alert fires again right after a page'],
    [671_002_273, 'two calls in a row are for different parts of a split group'],
    [671_002_845, 'an alert resolves while a call waits, and the next step follows'],
    [671_003_695, 'a page is accepted after minutes, just before the steps start over'],
    [671_004_039, 'an acknowledgement lasts a millisecond'],
    [671_006_548, 'an update is rejected while the phone works'],
    [673_007_772, 'a waiting call is silenced during a Redis outage'],
    [771_006_839, 'a reassignment is repeated at a notifier that has missed an acknowledgement'],
    [771_007_631, 'only the second step hears of the end of an alert that returns'],
    [771_009_505, 'an acknowledgement ends the escalation only when Redis is back'],
    [772_001_613, 'a Redis outage lasts longer than planned'],
    [772_008_067, 'the steps start over while a delayed call is being placed'],
    [772_009_761, 'an acknowledgement from just before a Redis outage ends during it'],
    [773_000_789, 'the policy is removed in the same millisecond as alerts are reassigned'],
    [773_009_785, 'only the assignee hears of the end of an alert that returns'],
    [774_000_501, 'a restarted notifier flushes early while updates about a returned alert are unsent'],
    [774_001_141, 'an alert returns seconds after people were told that it has no data'],
    [774_001_628, 'one group is silenced in the same millisecond as another is acknowledged'],
    [774_003_332, 'a silenced alert is reassigned, and reassigned again after its page'],
    [774_005_764, 'a notifier crashes between counting a call and placing it'],
    [775_003_967, 'an earlier route returns, in which an alert had another assignee'],
    [776_001_641, 'only one notifier accepts a silence as a Redis outage begins'],
    [776_011_039, 'an alert returns after only one notifier has reported its end in outage mode'],
    [776_017_383, 'a route edit renews an undelivered page whose shift has just ended'],
    [779_002_207, 'someone acknowledges while a notifier is paused'],
    [780_007_342, 'one notifier restarts while the other one reloads, and they give a route different IDs'],
    [781_000_948, 'only a person whose shift has ended hears of the end of the last alert, which returns'],
    [782_006_235, 'two crashes in a row each use up the turn of a call'],
    [787_000_937, 'an acknowledged alert returns after a split, while the other part escalates'],
    [787_002_199, 'an alert outlives its sender during downtime, and the next one resumes its escalation'],
    [787_005_381, 'a key is pressed as its alert times out'],
    [787_006_482, 'groups are merged before a flush has seen that a page was delivered'],
    [783_007_197, 'groups are merged just after one of them has paged an assignee'],
    [789_005_453, 'a group that has just paged is merged with one whose steps have all run'],
  ])('keeps all promises in night %i, in which %s', async (seed) => {
    expect(await checkNight(seed, createNight(seed))).toBeNull();
  });

  it('wakes no one else if Redis goes away while a call waits for its limit', async () => {
    const events: NightEvent[] = [
      FIRES,
      { atMs: 5_000, kind: 'fires', alert: 'db2' },
      { atMs: 1.7 * MINUTE_MS, kind: 'outage', forMs: 3 * MINUTE_MS },
    ];
    const contacts = ['alice/twilio/0', 'bob/twilio/0'];
    const others = { events, contacts, route: 'another group_by', endMs: 9 * MINUTE_MS } as const;
    expect(await listPages(nightOf({ 0: 'alice', 10: 'bob' }, others))).toEqual([
      '21:00 alice works',
      '21:02 alice works',
    ]);
  });

  it.each<[string, number, NightEvent]>([
    ['groups merge before a flush has seen the push', 70_000, { atMs: 110_000, kind: 'edit', route: 'original' }],
    ['groups merge later', 5_000, { atMs: 140_000, kind: 'edit', route: 'original' }],
    ['Redis goes away', 5_000, { atMs: 40_000, kind: 'outage', forMs: 20 * MINUTE_MS }],
  ])('places a waiting call without repeating its push if %s', async (_, firesMs, event) => {
    const events: NightEvent[] = [FIRES, { atMs: firesMs, kind: 'fires', alert: 'db2' }, event];
    const contacts = ['alice/ntfy/0', 'alice/twilio/0'];
    const others = { events, contacts, route: 'another group_by', endMs: 9 * MINUTE_MS } as const;
    const { sent } = await playNight(nightOf({ 0: 'alice' }, others));
    const pages = sent.filter(({ isPage, firing }) => isPage && firing.includes('db2'));
    expect(pages.filter(({ contact }) => contact === 'alice/ntfy/0')).toHaveLength(1);
    expect(pages.find(({ contact }) => contact === 'alice/twilio/0')?.atMs).toBeLessThan(3 * MINUTE_MS);
  });

  it('places a call that waits for a slow rate limit when groups merge', async () => {
    const events: NightEvent[] = [
      FIRES,
      { atMs: 5_000, kind: 'fires', alert: 'db2' },
      { atMs: 8 * MINUTE_MS, kind: 'edit', route: 'original' },
    ];
    const phone = { contacts: ['alice/ntfy/0', 'alice/twilio/0'], callIntervalMs: 10 * MINUTE_MS };
    const others = { ...phone, events, route: 'another group_by', endMs: 12 * MINUTE_MS } as const;
    const { sent } = await playNight(nightOf({ 0: 'alice' }, others));
    const calls = sent.filter(({ contact }) => contact === 'alice/twilio/0');
    expect(calls.map(({ atMs }) => clockTime(atMs))).toEqual(['21:00:30', '21:10:30']);
  });

  it('pages after group_wait for the next alert of a resolved group whose receiver has no integrations', async () => {
    const events: NightEvent[] = [
      FIRES,
      { atMs: MINUTE_MS, kind: 'resolves', alert: 'db1' },
      { atMs: 6.5 * MINUTE_MS, kind: 'fires', alert: 'db2' },
    ];
    const others = { events, contacts: ['alice/ntfy/0'], groupIntervalMs: 5 * MINUTE_MS, endMs: 12 * MINUTE_MS };
    const { sent } = await playNight(nightOf({ 0: 'alice' }, others));
    expect(sent.filter(({ isPage }) => isPage).map(({ atMs }) => clockTime(atMs))).toEqual(['21:00:30', '21:07:00']);
  });

  describe('in which each alert has its own group until a route edit merges them', () => {
    const at = (minute: number) => ({ atMs: minute * MINUTE_MS });
    const fires = (minute: number, alert: string): NightEvent => ({ ...at(minute), kind: 'fires', alert });
    const merge = (minute: number): NightEvent => ({ ...at(minute), kind: 'edit', route: 'original' });
    const rejects = (contact: string, from: number, to: number): NightEvent[] => [
      { ...contactIs(contact, 'rejects'), ...at(from) },
      { ...contactIs(contact, 'works'), ...at(to) },
    ];
    /** Returns when `contact` delivered a page that lists `alert`. Bob's step runs after half an hour. */
    async function listTimes(contact: string, alert: string, later: NightEvent[], phoneDelayMs?: number) {
      const events = [FIRES, ...later].sort((a, b) => a.atMs - b.atMs);
      const contacts = [...new Set(['alice/ntfy/0', 'bob/ntfy/0', contact])];
      const delays = phoneDelayMs === undefined ? {} : { [contact]: phoneDelayMs };
      const others = { events, contacts, delays, route: 'another group_by', endMs: 25 * MINUTE_MS } as const;
      const { sent } = await playNight(nightOf({ 0: 'alice', 30: 'bob' }, { ...others, groupIntervalMs: MINUTE_MS }));
      const pages = sent.filter((one) => one.isPage && one.was === 'works' && one.contact === contact);
      return pages.filter(({ firing }) => firing.includes(alert)).map(({ atMs }) => clockTime(atMs));
    }

    it('places the delayed call of the younger group', async () => {
      expect(await listTimes('alice/twilio/0', 'db2', [fires(5, 'db2'), merge(7)], 2 * MINUTE_MS)).toEqual([
        '21:07:00',
      ]);
    });

    it('does not repeat a page that was delivered just before', async () => {
      expect(await listTimes('alice/ntfy/0', 'db2', [fires(5, 'db2'), merge(5.75)])).toEqual(['21:05:30']);
    });

    it('pages someone again whose page failed in only one of the groups', async () => {
      const events = [...rejects('alice/ntfy/0', 2, 4), fires(3, 'db2'), merge(6)];
      expect(await listTimes('alice/ntfy/0', 'db2', events)).toEqual(['21:06:00']);
    });

    it('places a delayed call although the phone has rung for a group that is acknowledged', async () => {
      const acknowledged: NightEvent = { ...at(4), kind: 'acknowledges', alerts: ['db2'], forMs: HOUR_MS };
      const events = [...rejects('alice/ntfy/0', 1, 3), fires(2, 'db2'), acknowledged, merge(6)];
      expect(await listTimes('alice/twilio/0', 'db1', events, 10 * MINUTE_MS)).toEqual(['21:10:30']);
    });

    it('places a call again that failed six minutes ago', async () => {
      const events = [...rejects('alice/twilio/0', 0, 5), merge(6.5)];
      expect(await listTimes('alice/twilio/0', 'db1', events)).toEqual(['21:06:30']);
    });

    it('does not place a call that failed long ago', async () => {
      expect(await listTimes('alice/twilio/0', 'db1', [...rejects('alice/twilio/0', 0, 5), merge(10)])).toEqual([]);
    });
  });

  it('depends only on its seed, however slow the machine is', async () => {
    // A reload that changes the routes regroups the alerts in slices of real time.
    const reloads = Array.from({ length: 8 }, (_, index): NightEvent => {
      return { atMs: (index + 1) * 5 * MINUTE_MS, kind: 'edit', route: ROUTES[index % ROUTES.length]! };
    });
    const storm = createNight(4);
    const night = { ...storm, events: [...storm.events, ...reloads] };
    const { sent } = await playNight(night);
    let nowMs = 0;
    const slow = vi.spyOn(Object.getPrototypeOf(performance) as typeof performance, 'now');
    onTestFinished(() => slow.mockRestore());
    slow.mockImplementation(() => (nowMs += 50));
    expect((await playNight(night)).sent).toEqual(sent);
    // The night reads the monotonic clock only to stop it.
    expect(slow).toHaveBeenCalledOnce();
  });
});
