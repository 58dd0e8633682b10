import { describe, expect, it } from 'vitest';
import { NO_FAULTS } from '../world';
import { type Behavior, HOUR_MS, MINUTE_MS, type Night, type NightEvent, type NightRoute } from './night';
import { playNight } from './play-night';
import { listBrokenPromises } from './promises';
import { clockTime } from './story';

/** By the minute of each step. The night begins at 21:00, `group_wait` is 30 seconds, and `group_interval` is one minute. */
type Steps = Readonly<Record<number, string>>;

const THREE_STEPS: Steps = { 0: 'alice', 10: 'bob', 20: 'carol' };

/** Returns what was delivered, such as `21:00 alice page: db1` or `21:06 alice update: db1 resolved`. */
async function play(steps: Steps, events: NightEvent[], others: Partial<Night> = {}): Promise<string[]> {
  const listed = Object.entries(steps).map(([after, names]) => {
    return { afterMs: Number(after) * MINUTE_MS, names: names.split(' ') };
  });
  const played = await playNight({
    seed: 1,
    endMs: 45 * MINUTE_MS,
    groupIntervalMs: MINUTE_MS,
    faults: NO_FAULTS,
    contacts: ['alice/ntfy/0', 'bob/ntfy/0', 'carol/ntfy/0'],
    schedules: {},
    policies: [{ steps: listed, repeat: 0 }],
    events,
    ...others,
  });
  expect(listBrokenPromises(played)).toEqual([]);
  const delivered = played.sent.filter(({ was }) => was === 'works');
  const lines = delivered.map(({ atMs, person, isPage, reason, firing, resolved, over }) => {
    const ended = resolved.map((alert) => `${alert} ${over.includes(alert) ? 'resolved' : 'no data'}`);
    const kind = isPage ? 'page' : reason === 'acknowledged' ? 'acknowledged' : 'update';
    return `${clockTime(atMs).slice(0, 5)} ${person} ${kind}: ${[...firing, ...ended].join(', ')}`;
  });
  // Notifiers that are cut off from Redis each send their own.
  return [...new Set(lines)].sort();
}

async function listPages(...night: Parameters<typeof play>): Promise<string[]> {
  return (await play(...night)).filter((line) => line.includes(' page: ')).map((line) => line.replace(' page', ''));
}

const at = (minute: number) => ({ atMs: minute * MINUTE_MS });
const fires = (minute: number, alert = 'db1'): NightEvent => ({ ...at(minute), kind: 'fires', alert });
const resolves = (minute: number, alert = 'db1'): NightEvent => ({ ...at(minute), kind: 'resolves', alert });
const isCutOff = (minute: number): NightEvent => ({ ...at(minute), kind: 'resolves', alert: 'db1', isCutOff: true });
const edit = (minute: number, route: NightRoute): NightEvent => ({ ...at(minute), kind: 'edit', route });
const contactIs = (contact: string, is: Behavior): NightEvent => ({ atMs: 0, kind: 'contact', contact, is });

/** Without `alerts`, the request names none. */
function acknowledges(minute: number, alerts: string[] = [], minutes?: number): NightEvent {
  const forMs = minutes === undefined ? null : minutes * MINUTE_MS;
  return { ...at(minute), kind: 'acknowledges', alerts, forMs, isUnnamed: alerts.length === 0 };
}

describe('rule 1: an open alert starts the steps', () => {
  it('pages the people of each step at its time', async () => {
    const pages = ['21:00 alice: db1', '21:10 bob: db1', '21:20 carol: db1'];
    expect(await listPages(THREE_STEPS, [fires(0)])).toEqual(pages);
  });

  it('is not delayed when an edited route merges its group with a later one', async () => {
    const events = [edit(0, 'another group_by'), fires(1), fires(6, 'db2'), edit(8, 'original')];
    expect(await listPages({ 10: 'bob' }, events)).toEqual(['21:11 bob: db1, db2']);
  });

  it('continues for an alert that someone has heard of only in an update when its group is merged', async () => {
    const breaks: NightEvent = { ...contactIs('alice/ntfy/0', 'refuses'), ...at(4) };
    // Both groups page Bob. When db2 fires again, its steps start over, and he gets an update while Alice is tried.
    const apart = [edit(0, 'another group_by'), fires(0.1), fires(0.5, 'db2'), breaks, resolves(5, 'db2')];
    const pages = await listPages({ 0: 'alice', 2: 'bob' }, [...apart, fires(8, 'db2'), edit(8.9, 'original')]);
    expect(pages.filter((line) => line > '21:08')).toEqual(['21:09 bob: db1, db2']);
  });

  it('waits for a first step that is not immediate', async () => {
    expect(await listPages({ 10: 'bob' }, [fires(0)])).toEqual(['21:10 bob: db1']);
  });
});

describe('rule 2: the clock of the steps runs only while an alert is open', () => {
  const steps = { 0: 'alice', 10: 'bob' };

  it('pages the next step as much later as no alert was open', async () => {
    const pages = ['21:00 alice: db1', '21:12 alice: db2', '21:19 bob: db2'];
    expect(await listPages(steps, [fires(0), resolves(3), fires(12, 'db2')])).toEqual(pages);
  });

  it('ends the escalation after 15 minutes without one', async () => {
    const pages = ['21:00 alice: db1', '21:25 alice: db2', '21:35 bob: db2'];
    expect(await listPages(steps, [fires(0), resolves(8), fires(25, 'db2')])).toEqual(pages);
  });

  it('even if an acknowledged alert resolves during these minutes', async () => {
    const paused = [fires(0), acknowledges(1, ['db1']), fires(2, 'db2'), resolves(14, 'db2')];
    const pages = await listPages({ 0: 'alice', 10: 'bob', 60: 'carol' }, [...paused, resolves(26), fires(33, 'db3')]);
    expect(pages.slice(-2)).toEqual(['21:33 alice: db3', '21:43 bob: db3']);
  });

  it('ends the escalation when everything is acknowledged', async () => {
    const pages = ['21:00 alice: db1', '21:13 alice: db1', '21:23 bob: db1'];
    expect(await listPages(steps, [fires(0), acknowledges(8.1, ['db1'], 5)])).toEqual(pages);
  });
});

describe('rule 3: a change pages the first reachable step and the current step', () => {
  it('so the primary is paged for a new alert after the second step has run', async () => {
    const pages = await listPages(THREE_STEPS, [fires(0), fires(12, 'db2')]);
    expect(pages.filter((line) => line.startsWith('21:12'))).toEqual(['21:12 alice: db1, db2', '21:12 bob: db1, db2']);
  });

  it('and the second step takes the place of a first one that is unreachable', async () => {
    const steps = { 0: 'nobody', 1: 'alice', 5: 'bob', 40: 'carol' };
    const pages = await listPages(steps, [fires(0), fires(12, 'db2')], { schedules: { nobody: [] } });
    expect(pages.filter((line) => line.startsWith('21:12'))).toEqual(['21:12 alice: db1, db2', '21:12 bob: db1, db2']);
  });

  it('for each new alert, after group_interval and nothing else', async () => {
    expect(await listPages({ 0: 'alice', 40: 'bob' }, [fires(0), fires(2, 'db2'), fires(4, 'db3')])).toEqual([
      '21:00 alice: db1',
      '21:02 alice: db1, db2',
      '21:04 alice: db1, db2, db3',
      '21:40 bob: db1, db2, db3',
    ]);
  });

  it('for an alert that is back after "resolved" was sent, beside an acknowledged one', async () => {
    const events = [fires(0), fires(0, 'db2'), resolves(2, 'db2'), acknowledges(4, ['db1']), fires(6, 'db2')];
    expect(await listPages({ 0: 'alice' }, events)).toEqual(['21:00 alice: db1, db2', '21:06 alice: db1, db2']);
  });

  it('for an alert that has resolved and fired again under a silence, when the silence ends', async () => {
    const silence: NightEvent = { ...at(2), kind: 'silence', alert: 'db1', forMs: 10 * MINUTE_MS };
    const events = [fires(0), fires(0, 'db2'), silence, resolves(4), fires(8)];
    expect(await listPages({ 0: 'alice' }, events)).toEqual(['21:00 alice: db1, db2', '21:12 alice: db1, db2']);
  });

  it.each(['ntfy', 'pagerduty'])('for an alert whose acknowledgement has ended, by %s', async (kind) => {
    const events = [fires(0), fires(0, 'db2'), acknowledges(2.1, ['db1'], 3)];
    const contacts = [`alice/${kind}/0`, 'bob/ntfy/0'];
    expect(await listPages({ 0: 'alice', 50: 'bob' }, events, { contacts })).toEqual([
      '21:00 alice: db1, db2',
      '21:05 alice: db1, db2',
    ]);
  });

  it('and whoever comes on call for a step that has run', async () => {
    const shifts = [
      { person: 'alice', fromMs: 0, toMs: 5 * MINUTE_MS },
      { person: 'carol', fromMs: 5 * MINUTE_MS, toMs: HOUR_MS },
    ];
    const pages = ['21:00 alice: db1', '21:05 carol: db1', '21:10 bob: db1'];
    expect(await listPages({ 0: 'primary', 10: 'bob' }, [fires(0)], { schedules: { primary: shifts } })).toEqual(pages);
  });

  it('even if a silence ends at the very time of the handoff', async () => {
    const primary = [
      { person: 'alice', fromMs: 0, toMs: 6 * MINUTE_MS },
      { person: 'carol', fromMs: 6 * MINUTE_MS, toMs: HOUR_MS },
    ];
    const silence: NightEvent = { ...at(0), kind: 'silence', alert: 'db2', forMs: 6 * MINUTE_MS };
    const night = { schedules: { primary }, groupIntervalMs: 5 * MINUTE_MS };
    const pages = await listPages({ 0: 'primary' }, [silence, fires(0), fires(0, 'db2')], night);
    expect(pages.slice(0, 2)).toEqual(['21:00 alice: db1', expect.stringMatching(/^21:06 carol/)]);
  });

  it('or starts the steps again if all have run', async () => {
    expect(await listPages({ 0: 'alice', 10: 'bob' }, [fires(0), fires(15, 'db2')])).toEqual([
      '21:00 alice: db1',
      '21:10 bob: db1',
      '21:15 alice: db1, db2',
      '21:25 bob: db1, db2',
    ]);
  });
});

describe('rule 4: if a step reaches no one within a minute, the next one runs immediately', () => {
  const steps = { 0: 'alice', 10: 'bob' };

  it.each<[Behavior, string]>([
    ['rejects', '21:00'],
    ['hangs', '21:01'],
  ])('if the contact method %s', async (is, time) => {
    expect(await listPages(steps, [contactIs('alice/ntfy/0', is), fires(0)])).toEqual([`${time} bob: db1`]);
  });

  it('even if its person was just paged, and has got only an update about a newer alert', async () => {
    const breaks: NightEvent = { ...contactIs('alice/ntfy/0', 'rejects'), ...at(1) };
    expect(await listPages({ 0: 'alice', 4.5: 'bob' }, [fires(0), breaks, fires(5.2, 'db2')])).toEqual([
      '21:00 alice: db1',
      '21:05 bob: db1',
      '21:05 bob: db1, db2',
    ]);
  });

  it('even if a mail server accepts the page of someone whose phone has failed', async () => {
    const contacts = ['alice/ntfy/0', 'alice/email/0', 'bob/ntfy/0'];
    const events = [contactIs('alice/ntfy/0', 'rejects'), fires(0)];
    expect(await listPages(steps, events, { contacts })).toEqual(['21:00 alice: db1', '21:00 bob: db1']);
  });

  it('but email reaches someone who has no other contact method', async () => {
    const contacts = ['alice/email/0', 'bob/ntfy/0'];
    expect(await listPages(steps, [fires(0)], { contacts })).toEqual(['21:00 alice: db1', '21:10 bob: db1']);
  });

  it('and the steps start again ten minutes after a last step that reaches no one', async () => {
    const pages = ['21:00 alice: db1', '21:20 alice: db1', '21:40 alice: db1'];
    expect(await listPages(steps, [contactIs('bob/ntfy/0', 'rejects'), fires(0)])).toEqual(pages);
  });

  it("and the group's receiver is paged if no step reaches anyone", async () => {
    const contacts = ['alice/ntfy/0', 'db/webhook/0'];
    const events = [contactIs('alice/ntfy/0', 'rejects'), fires(0)];
    expect(await listPages({ 5: 'alice' }, events, { contacts })).toEqual(['21:05 db: db1']);
  });
});

describe('rule 5: a page is owed until a contact method has accepted it or all have failed', () => {
  it.each([
    ['a Redis outage', 'outage', '21:01'],
    ['a crash of all notifiers', 'blackout', '21:04'],
  ] as const)('through %s between its decision and its delivery', async (_, what, time) => {
    const trap: NightEvent = { atMs: 0, kind: 'trap', what, forMs: 3 * MINUTE_MS };
    // The delay is not Alice's, so the next step doesn't run early.
    expect(await listPages({ 0: 'alice', 50: 'bob' }, [trap, fires(1)])).toEqual([`${time} alice: db1`]);
  });

  it.each<[string, NightEvent]>([
    ['acknowledged', acknowledges(2, ['db2'])],
    ['silenced', { ...at(2), kind: 'silence', alert: 'db2', forMs: HOUR_MS }],
  ])('but a waiting call is dropped if a route edit moves its alert, which is then %s', async (_, closes) => {
    const others = { route: 'another group_by', contacts: ['alice/twilio/0'], endMs: 5 * MINUTE_MS } as const;
    const pages = await listPages({ 0: 'alice' }, [fires(0), fires(0.5, 'db2'), edit(1.5, 'original'), closes], others);
    expect(pages.filter((page) => page.includes('db2'))).toEqual([]);
  });
});

describe('rule 6: everything else is an update, and is not held back', () => {
  it('each end of a flapping alert', async () => {
    const events = [fires(0), resolves(2), fires(4), resolves(6), fires(8), resolves(10)];
    expect((await play({ 0: 'alice' }, events)).filter((line) => line.includes('update'))).toEqual([
      '21:02 alice update: db1 resolved',
      '21:06 alice update: db1 resolved',
      '21:10 alice update: db1 resolved',
    ]);
  });

  it('a new alert, for the people between the first step and the current one', async () => {
    const lines = await play({ 0: 'carol', 5: 'alice', 10: 'bob', 20: 'carol' }, [fires(0), fires(12, 'db2')]);
    expect(lines.filter((line) => line.startsWith('21:12'))).toEqual([
      '21:12 alice update: db1, db2',
      '21:12 bob page: db1, db2',
      '21:12 carol page: db1, db2',
    ]);
  });

  it("an alert whose rule engine has gone silent ends with no data for people, and resolves for the group's receiver", async () => {
    const lines = await play({ 0: 'alice' }, [fires(0), isCutOff(3)], { contacts: ['alice/ntfy/0', 'db/webhook/0'] });
    expect(lines.slice(2)).toEqual(['21:03 alice update: db1 no data', '21:03 db update: db1 resolved']);
  });
});

describe('rule 7: an acknowledgement covers the alerts that the person could have seen, and ends with them', () => {
  it('so it does not cover an alert that still waits for group_interval', async () => {
    const events = [fires(0), fires(2, 'db2'), acknowledges(3)];
    expect(await play({ 0: 'alice' }, events, { groupIntervalMs: 5 * MINUTE_MS })).toEqual([
      '21:00 alice page: db1',
      '21:03 alice acknowledged: db1',
      '21:05 alice page: db1, db2',
    ]);
  });

  it('nor one whose page has not been delivered', async () => {
    const events = [contactIs('bob/ntfy/0', 'refuses'), fires(0), fires(1, 'db2'), acknowledges(1.8)];
    const alicePhoneFails: NightEvent = { ...at(1), kind: 'contact', contact: 'alice/ntfy/0', is: 'refuses' };
    const night = [...events, alicePhoneFails].sort((a, b) => a.atMs - b.atMs);
    expect((await listPages({ 0: 'alice bob', 10: 'carol' }, night)).at(-1)).toMatch(/carol: db1, db2$/);
  });

  it('nor one that has resolved and fired again under a silence', async () => {
    const silence: NightEvent = { ...at(1), kind: 'silence', alert: 'db2', forMs: 20 * MINUTE_MS };
    const changes = [fires(2, 'db3'), resolves(3, 'db2'), fires(6, 'db2'), acknowledges(8)];
    const pages = await listPages({ 0: 'alice' }, [fires(0), fires(0, 'db2'), silence, ...changes]);
    expect(pages.at(-1)).toBe('21:21 alice: db1, db2, db3');
  });

  it('and stays as it was last changed when edited routes split and merge its group', async () => {
    const split = [fires(0), fires(0, 'db2'), acknowledges(2, ['db1', 'db2'], 10), edit(4, 'another group_by')];
    const events = [...split, acknowledges(6, ['db1', 'db2']), edit(8, 'original')];
    expect(await listPages({ 0: 'alice' }, events)).toEqual(['21:00 alice: db1, db2']);
  });

  it.each<[string, NightEvent]>([
    ['removed', { ...at(6), kind: 'unacknowledges' }],
    ['shortened', acknowledges(5, ['db1'], 1)],
  ])('and does not come back with an earlier route after it was %s', async (_, ends) => {
    const before = [fires(0), acknowledges(2, ['db1']), edit(4, 'another matcher'), ends, isCutOff(12)];
    const pages = await listPages({ 0: 'alice' }, [...before, edit(120, 'original'), fires(121)], {
      endMs: 3 * HOUR_MS,
    });
    expect(pages).toEqual(['21:00 alice: db1', '21:06 alice: db1', '23:01 alice: db1']);
  });

  it.each([
    ['Redis is down, and returns before the next flush', { kind: 'outage', forMs: 2 * MINUTE_MS }],
    ['Redis is down, and returns after the next flush', { kind: 'outage', forMs: 9 * MINUTE_MS }],
    ['all notifiers are down', { kind: 'downtime', forMs: 2 * MINUTE_MS }],
  ] as const)('so it does not cover a firing that begins while %s', async (_, gap) => {
    const events = [fires(0), acknowledges(2, ['db1']), { ...at(7.5), ...gap }, resolves(8), fires(9)];
    const pages = await listPages({ 0: 'alice', 10: 'bob' }, events, { groupIntervalMs: 5 * MINUTE_MS });
    expect(pages.map((line) => line.slice(6))).toEqual(['alice: db1', 'alice: db1', 'bob: db1']);
  });

  it('so a phone rings for an alert that fires again between two flushes, while another one escalates', async () => {
    const changes = [acknowledges(6, ['db1']), resolves(7), fires(8), acknowledges(9, ['db2'])];
    const events = [fires(0), fires(0, 'db2'), fires(0, 'db3'), ...changes];
    const others = { groupIntervalMs: 5 * MINUTE_MS, contacts: ['alice/twilio/0', 'bob/ntfy/0'] };
    const pages = await listPages({ 0: 'alice', 50: 'bob' }, events, others);
    expect(pages.map((line) => line.slice(6))).toEqual(['alice: db1, db2, db3', 'alice: db1, db3']);
  });

  it('and is kept if each notifier gets one during a Redis outage', async () => {
    const outage: NightEvent = { ...at(2), kind: 'outage', forMs: 3 * MINUTE_MS };
    const requests = ['db1', 'db2'].map((alert, via) => ({ ...acknowledges(3 + via, [alert]), via }));
    const events = [fires(0), fires(0, 'db2'), outage, ...requests];
    expect(await listPages(THREE_STEPS, events)).toEqual(['21:00 alice: db1, db2']);
  });

  it('and does not come back with an alert that returns with its old start', async () => {
    const events = [fires(0), acknowledges(2, ['db1']), isCutOff(3), fires(12)];
    expect(await listPages({ 0: 'alice' }, events)).toEqual(['21:00 alice: db1', '21:12 alice: db1']);
  });
});

describe('rule 8: after the last step, repeat_interval pages the first step that was reached', () => {
  it('four hours after the last page', async () => {
    const events = [contactIs('alice/ntfy/0', 'rejects'), fires(0)];
    const pages = ['21:00 bob: db1', '21:10 carol: db1', '01:10 bob: db1'];
    expect(await listPages(THREE_STEPS, events, { endMs: 5 * HOUR_MS })).toEqual(pages.sort());
  });
});
