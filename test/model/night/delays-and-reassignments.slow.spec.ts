import { describe, expect, it } from 'vitest';
import { NO_FAULTS } from '../world';
import { type Behavior, MINUTE_MS, type Night, type NightEvent } from './night';
import { playNight } from './play-night';
import { listBrokenPromises } from './promises';
import { clockTime } from './story';

/** Plays a night on which `db1` fires at 21:00. Alice has ntfy, Telegram after a minute, and a phone after three. */
async function playChecked(steps: Record<number, string>, events: NightEvent[], others: Partial<Night> = {}) {
  const listed = Object.entries(steps).map(([after, name]) => ({ afterMs: Number(after) * MINUTE_MS, names: [name] }));
  const played = await playNight({
    seed: 1,
    endMs: 19 * MINUTE_MS,
    groupIntervalMs: MINUTE_MS,
    faults: NO_FAULTS,
    contacts: ['alice/ntfy/0', 'alice/telegram/0', 'alice/twilio/0', 'bob/ntfy/0', 'carol/ntfy/0'],
    delays: { 'alice/telegram/0': MINUTE_MS, 'alice/twilio/0': 3 * MINUTE_MS },
    schedules: {},
    policies: [{ steps: listed.sort((a, b) => a.afterMs - b.afterMs), repeat: 0 }],
    events: [fires(0, 'db1'), ...events],
    ...others,
  });
  expect(listBrokenPromises(played)).toEqual([]);
  return played;
}

/** Returns what was delivered in such a night, such as `21:03:30 alice twilio`. */
async function play(...night: Parameters<typeof playChecked>): Promise<string[]> {
  const { sent } = await playChecked(...night);
  const delivered = sent.filter(({ was }) => was === 'works');
  const lines = delivered.map(({ atMs, contact, isPage }) => {
    const time = clockTime(Math.round(atMs / 10_000) * 10_000);
    return `${time} ${contact.slice(0, -2).replace('/', ' ')}${isPage ? '' : ' update'}`;
  });
  return lines.sort();
}

const at = (minute: number) => ({ atMs: minute * MINUTE_MS });
const fires = (minute: number, alert: string): NightEvent => ({ ...at(minute), kind: 'fires', alert });
const behaves = (contact: string, is: Behavior): NightEvent => ({ ...at(0), kind: 'contact', contact, is });
const reassigns = (minute: number, to: string): NightEvent => ({ ...at(minute), kind: 'reassigns', to, alerts: [] });

function acknowledges(minute: number): NightEvent {
  return { ...at(minute), kind: 'acknowledges', alerts: ['db1'], forMs: null };
}

describe('a delayed contact method', () => {
  const steps = { 0: 'alice', 30: 'bob' };
  const first = ['21:00:30 alice ntfy', '21:01:30 alice telegram'];

  it('counts from the first page, and then gets every page', async () => {
    expect(await play(steps, [fires(2, 'db2'), fires(6, 'db3')])).toEqual([
      ...first,
      ...['21:02:30 alice ntfy', '21:02:30 alice telegram', '21:03:30 alice twilio'],
      ...['21:06:30 alice ntfy', '21:06:30 alice telegram', '21:06:30 alice twilio'],
    ]);
  });

  it('is not used again for a page that follows within a minute', async () => {
    const lines = await play({ 0: 'alice', 3.5: 'alice' }, []);
    expect(lines.filter((line) => line.endsWith('twilio'))).toEqual(['21:03:30 alice twilio']);
  });

  it('is used again within that minute if the alerts are reassigned to its person', async () => {
    const lines = await play(steps, [reassigns(3.75, 'alice')]);
    expect(lines.filter((line) => line.endsWith('twilio'))).toEqual(['21:03:30 alice twilio', '21:05:30 alice twilio']);
  });

  describe('that is the only one that works', () => {
    const contacts = ['alice/ntfy/0', 'alice/twilio/0', 'bob/ntfy/0'];
    const others = { contacts, delays: { 'alice/twilio/0': MINUTE_MS }, groupIntervalMs: 5 * MINUTE_MS };

    it('keeps the next person asleep if a new page finds an older call waiting', async () => {
      const repeated = { 0: 'alice', 2: 'alice', 3: 'alice', 4: 'alice', 30: 'bob' };
      const lines = await play(repeated, [behaves('alice/ntfy/0', 'refuses')], others);
      expect(lines).toEqual(['21:01:00 alice twilio', '21:03:00 alice twilio', '21:05:00 alice twilio']);
    });

    it('keeps the next person asleep if all notifiers are down when it is due', async () => {
      const downtime: NightEvent = { ...at(0.75), kind: 'downtime', forMs: 2 * MINUTE_MS };
      const lines = await play(steps, [behaves('alice/ntfy/0', 'refuses'), downtime], others);
      expect(lines).toEqual([expect.stringMatching(/^21:02:.. alice twilio$/)]);
    });
  });

  it.each<[string, NightEvent, string[]]>([
    ['acknowledged', acknowledges(2), ['21:02:00 alice ntfy update', '21:02:00 alice telegram update']],
    [
      'resolved',
      { ...at(2), kind: 'resolves', alert: 'db1' },
      ['21:02:30 alice ntfy update', '21:02:30 alice telegram update'],
    ],
    ['silenced', { ...at(2), kind: 'silence', alert: 'db1', forMs: 60 * MINUTE_MS }, []],
  ])('is not used once the alert is %s, and gets updates only after a page', async (_, event, updates) => {
    expect(await play(steps, [event])).toEqual([...first, ...updates]);
  });

  it.each([{}, { 30: 'alice' }])('is not used after the end of the shift, with the later steps %j', async (later) => {
    const shifts = [
      { person: 'alice', fromMs: 0, toMs: 2 * MINUTE_MS },
      { person: 'bob', fromMs: 2 * MINUTE_MS, toMs: 60 * MINUTE_MS },
    ];
    expect(await play({ 0: 'primary', ...later }, [], { schedules: { primary: shifts } })).toEqual([
      ...first,
      '21:02:00 bob ntfy',
    ]);
  });

  it.each<[Behavior, Behavior, string[]]>([
    ['rejects', 'works', ['21:00:30 alice telegram', '21:03:30 alice twilio']],
    ['rejects', 'rejects', ['21:00:30 alice twilio']],
    ['hangs', 'works', ['21:01:00 alice telegram', '21:01:00 alice twilio']],
  ])('is used early if ntfy %s and Telegram %s, and the next person sleeps', async (ntfy, telegram, expected) => {
    expect(await play(steps, [behaves('alice/ntfy/0', ntfy), behaves('alice/telegram/0', telegram)])).toEqual(expected);
  });

  it('is not used again for an old page in a group that a route edit has split off', async () => {
    const events: NightEvent[] = [
      fires(7, 'db2'),
      { ...at(8), kind: 'resolves', alert: 'db2' },
      { ...at(10), kind: 'edit', route: 'another group_by' },
      fires(12, 'db2'),
    ];
    const lines = await play({ 0: 'carol', 0.1: 'alice', 5: 'bob', 30: 'carol' }, events);
    expect(lines).toContainEqual(expect.stringMatching(/^21:12:.. bob ntfy$/));
    expect(lines.filter((line) => line.endsWith('twilio'))).toEqual(['21:03:40 alice twilio']);
  });

  it('gets a page on time, even if it got the one before half a minute late', async () => {
    const lines = await play({ 0: 'alice', 1: 'alice', 30: 'bob' }, [behaves('alice/ntfy/0', 'refuses')]);
    expect(lines.filter((line) => line.endsWith('telegram'))).toEqual([
      '21:01:00 alice telegram',
      '21:01:30 alice telegram',
    ]);
  });

  it('is used for a new page, even if it delivered the last one while the clock was ahead', async () => {
    const ahead: NightEvent = { ...at(0), kind: 'jump', byMs: 6 * MINUTE_MS, forMs: 4 * MINUTE_MS };
    const lines = await play({ 0: 'alice' }, [ahead]);
    expect(lines.filter((line) => line.endsWith('twilio'))).toEqual(['21:03:00 alice twilio', '21:07:00 alice twilio']);
  });

  it('is told that a resolved alert is back, once it has got a page', async () => {
    const events: NightEvent[] = [{ ...at(5), kind: 'resolves', alert: 'db1' }, fires(7, 'db1')];
    const { sent } = await playChecked({ 0: 'carol', 0.1: 'alice', 4: 'bob', 30: 'carol' }, events);
    expect(sent.findLast(({ contact }) => contact === 'alice/telegram/0')).toMatchObject({
      firing: ['db1'],
      isPage: false,
    });
    expect(sent.filter(({ contact }) => contact === 'alice/twilio/0')).toHaveLength(1);
  });

  it('is not used for a later alert that has paged only the next person', async () => {
    const events: NightEvent[] = [{ ...at(2), kind: 'resolves', alert: 'db1' }, fires(5, 'db2')];
    const lines = await play({ 0: 'carol', 0.1: 'alice', 1: 'bob', 30: 'carol' }, events);
    expect(lines).toContain('21:05:30 bob ntfy');
    expect(lines.filter((line) => line.endsWith('twilio'))).toEqual([]);
  });

  it.each<[string, NightEvent]>([
    ['the updates about it fail', { ...behaves('alice/ntfy/0', 'rejects'), ...at(1) }],
    ['the first alert is silenced for a while', { ...at(2), kind: 'silence', alert: 'db1', forMs: MINUTE_MS }],
  ])('is still used for the first alert if a later one pages the next person, and %s', async (_, event) => {
    const contacts = ['alice/ntfy/0', 'alice/twilio/0', 'bob/ntfy/0', 'carol/ntfy/0'];
    const delays = { 'alice/twilio/0': 5 * MINUTE_MS };
    const lines = await play({ 0: 'carol', 0.1: 'alice', 1: 'bob', 30: 'carol' }, [event, fires(2, 'db2')], {
      contacts,
      delays,
    });
    expect(lines.filter((line) => line.endsWith('twilio'))).toEqual(['21:05:40 alice twilio']);
  });

  it('is used immediately if only email comes before it', async () => {
    const contacts = ['alice/email/0', 'alice/twilio/0'];
    const delays = { 'alice/twilio/0': 3 * MINUTE_MS };
    expect(await play(steps, [], { contacts, delays })).toEqual(['21:00:30 alice email', '21:00:30 alice twilio']);
  });
});

describe('rule 9: anyone to whom alerts are reassigned is paged immediately', () => {
  const listPages = async (...night: Parameters<typeof play>): Promise<string[]> =>
    (await play(...night)).filter((line) => !line.endsWith('update'));

  it('uses their delayed contact methods, even if they are in no step', async () => {
    expect(await listPages({ 0: 'bob' }, [reassigns(2, 'alice')])).toEqual([
      '21:00:30 bob ntfy',
      '21:02:00 alice ntfy',
      '21:03:00 alice telegram',
      '21:05:00 alice twilio',
    ]);
  });

  it('does not delay a first step that is still to come', async () => {
    expect(await listPages({ 3: 'bob' }, [reassigns(2, 'carol')])).toEqual([
      '21:02:00 carol ntfy',
      '21:03:30 bob ntfy',
    ]);
  });

  it.each<[Behavior, string]>([
    ['works', '21:08:00'],
    ['rejects', '21:03:00'],
    ['hangs', '21:04:00'],
  ])('starts the steps again after an acknowledgement if their contact method %s', async (is, time) => {
    const pages = await listPages({ 0: 'bob' }, [behaves('carol/ntfy/0', is), acknowledges(2), reassigns(3, 'carol')]);
    expect(pages.filter((line) => line.includes('bob'))).toEqual(['21:00:30 bob ntfy', `${time} bob ntfy`]);
  });

  it('starts the steps again if an alert returns, and is acknowledged and reassigned within `group_wait`', async () => {
    const returns: NightEvent[] = [{ ...at(2), kind: 'resolves', alert: 'db1' }, fires(5, 'db1')];
    const events = [...returns, acknowledges(5.1), reassigns(5.2, 'carol')];
    expect(await listPages({ 0: 'bob', 1: 'carol', 30: 'alice' }, events)).toEqual([
      ...['21:00:30 bob ntfy', '21:01:30 carol ntfy'],
      ...['21:05:30 carol ntfy', '21:10:10 bob ntfy', '21:11:10 carol ntfy'],
    ]);
  });

  it('pages them for an alert that fired later, once they come on call', async () => {
    const schedules = { primary: [{ person: 'bob', fromMs: 10 * MINUTE_MS, toMs: 60 * MINUTE_MS }] };
    expect(await listPages({ 0: 'primary' }, [reassigns(2, 'bob'), fires(4, 'db2')], { schedules })).toEqual([
      '21:02:00 bob ntfy',
      expect.stringMatching(/^21:10:.. bob/),
    ]);
  });

  it('pages them for such an alert even if they are also in a later step', async () => {
    const primary = [
      { person: 'carol', fromMs: 0, toMs: 10 * MINUTE_MS },
      { person: 'bob', fromMs: 10 * MINUTE_MS, toMs: 60 * MINUTE_MS },
    ];
    const events = [reassigns(2, 'bob'), fires(4, 'db2')];
    const pages = await listPages({ 0: 'primary', 30: 'bob' }, events, { schedules: { primary } });
    expect(pages.filter((line) => line.includes('bob'))).toEqual(['21:02:00 bob ntfy', '21:10:00 bob ntfy']);
  });

  it('pages them at their step for an alert that fired since their page, less than a minute before', async () => {
    expect(await listPages({ 3.25: 'bob' }, [reassigns(3, 'bob'), fires(3.2, 'db2')])).toEqual([
      '21:03:00 bob ntfy',
      expect.stringMatching(/^21:03:.. bob/),
    ]);
  });

  it('does not tell them that all has resolved while a newer alert fires', async () => {
    const events: NightEvent[] = [reassigns(2, 'bob'), fires(4, 'db2'), { ...at(6), kind: 'resolves', alert: 'db1' }];
    const { sent } = await playChecked({ 0: 'carol' }, events);
    expect(sent.findLast(({ person }) => person === 'bob')).toMatchObject({ firing: ['db2'], resolved: ['db1'] });
  });

  it('does not hold back a new alert', async () => {
    const pages = await listPages({ 0: 'bob' }, [acknowledges(2), reassigns(3, 'carol'), fires(4, 'db2')]);
    expect(pages).toEqual(['21:00:30 bob ntfy', '21:03:00 carol ntfy', expect.stringMatching(/^21:04:.. bob/)]);
  });

  it('does not wait for them with an alert that was silenced, and so was not in their page', async () => {
    const silence: NightEvent = { ...at(2.5), kind: 'silence', alert: 'db2', forMs: 1.5 * MINUTE_MS };
    const both: NightEvent = { ...at(2), kind: 'acknowledges', alerts: ['db1', 'db2'], forMs: null };
    const pages = await listPages({ 0: 'bob' }, [fires(0, 'db2'), both, silence, reassigns(3, 'carol')]);
    expect(pages.slice(0, 3)).toEqual(['21:00:30 bob ntfy', '21:03:00 carol ntfy', '21:04:30 bob ntfy']);
  });

  it('does not wait for them with such an alert after its group was merged with theirs', async () => {
    const events: NightEvent[] = [
      fires(0, 'db2'),
      { ...at(2), kind: 'acknowledges', alerts: ['db1', 'db2'], forMs: null },
      { ...at(2.5), kind: 'silence', alert: 'db2', forMs: 2.5 * MINUTE_MS },
      reassigns(3, 'carol'),
      { ...at(4), kind: 'edit', route: 'original' },
    ];
    const pages = await listPages({ 0: 'bob', 1: 'carol' }, events, { route: 'another group_by' });
    expect(pages.slice(4, 6)).toEqual(['21:03:00 carol ntfy', expect.stringMatching(/^21:05:.. bob/)]);
  });

  it('gives them five minutes while the steps run for another alert', async () => {
    const events = [fires(0, 'db2'), acknowledges(2), reassigns(3, 'carol')];
    expect(await listPages({ 0: 'bob', 30: 'alice' }, events)).toEqual([
      '21:00:30 bob ntfy',
      '21:03:00 carol ntfy',
      '21:08:00 bob ntfy',
    ]);
  });
});

describe('a delivered page is not sent again', () => {
  const jumps = (minute: number, byMs: number): NightEvent => ({
    ...at(minute),
    kind: 'jump',
    byMs,
    forMs: 3 * MINUTE_MS,
  });
  const rejects = (minute: number, contact: string): NightEvent => ({ ...behaves(contact, 'rejects'), ...at(minute) });
  const DAY_MS = 24 * 60 * MINUTE_MS;

  it('after the clock was set back to before a reassignment', async () => {
    const events = [acknowledges(2), reassigns(3, 'bob'), jumps(12, -DAY_MS)];
    const lines = await play({ 0: 'bob', 30: 'carol' }, events, { groupIntervalMs: 30_000 });
    expect(lines.filter((line) => line.endsWith('bob ntfy')).length).toBeLessThanOrEqual(5);
  });

  it('if a contact method that fails was last used while the clock was ahead', async () => {
    const contacts = ['alice/ntfy/0', 'alice/telegram/0', 'bob/ntfy/0'];
    const delays = { 'alice/telegram/0': 2 * DAY_MS };
    const events = [jumps(2, DAY_MS), rejects(7, 'alice/ntfy/0'), fires(8, 'db2')];
    const lines = await play({ 0: 'alice' }, events, { contacts, delays });
    expect(lines.filter((line) => line.endsWith('telegram'))).toHaveLength(1);
  });

  it('if a phone call counts for it, and the other contact methods fail after an update', async () => {
    const events = [fires(0, 'db2'), acknowledges(3.6), rejects(3.7, 'alice/ntfy/0'), rejects(3.7, 'alice/telegram/0')];
    const lines = await play({ 0: 'alice', 3.5: 'alice' }, events);
    expect(lines.filter((line) => line.endsWith('twilio'))).toEqual(['21:03:30 alice twilio']);
  });
});
