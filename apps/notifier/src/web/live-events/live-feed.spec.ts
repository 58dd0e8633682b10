import { HEALTHY_EVALUATOR_STATUS, type ScheduleGap } from '@tocsin/api/live-events';
import { nullLog } from '@tocsin/common/log/log';
import { AdjustableClock } from '@tocsin/common/testing/adjustable-clock';
import { FakeClock, settle } from '@tocsin/common/testing/fake-clock';
import type { Clock } from '@tocsin/common/time/clock';
import type { Labels } from '@tocsin/labels/label-set';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { GroupIndex, type GroupRef } from '../../dispatch/groups';
import type { GroupAcknowledgements } from '../../on-call/acknowledgements/acknowledgement';
import { CurrentAcknowledgements } from '../../on-call/acknowledgements/current-acknowledgements';
import { type AcknowledgementFields, anAcknowledgement } from '../../on-call/testing/an-acknowledgement';
import { buildRouteTree } from '../../routing/route';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import type { Suppression } from '../../suppression/suppression';
import type { Versioned } from '../../storage/shared-rows/row-store';
import type { StoredSilence } from '../../suppression/silences/silence';
import { aRoute } from '../../app/testing/a-config';
import { anAlert } from '../../app/testing/an-alert';
import { NO_SUPPRESSION } from '../../app/testing/no-suppression';
import { NO_LIVE_CHECKS } from './live-checks.service';
import { type LiveFailures, NO_FAILURES } from './live-failures.service';
import { LiveFeedService, MAX_CLIENTS } from './live-feed.service';
import type { LiveSource } from './live-snapshot';
import { EventClient } from './testing/event-client';

let clock: FakeClock;
let alerts: Map<string, StoredAlert>;
let silences: Map<string, StoredSilence>;
let acknowledgements: Map<string, Versioned<GroupAcknowledgements>>;
let groups: GroupIndex;
let suppression: Partial<Suppression>;
let failures: LiveFailures;
let redisUnavailableSinceMs: number | null;
let scheduleGaps: readonly ScheduleGap[];
let feed: LiveFeedService;

beforeEach(() => {
  clock = new FakeClock();
  alerts = new Map();
  silences = new Map();
  acknowledgements = new Map();
  groups = listGroupsForAlert('team');
  suppression = {};
  failures = NO_FAILURES;
  redisUnavailableSinceMs = null;
  scheduleGaps = [];
  feed = createFeed();
});
afterEach(() => feed.stop());

/** The groups of the current alerts. */
function listGroupsForAlert(receiver: string): GroupIndex {
  return new GroupIndex(buildRouteTree(aRoute({ receiver, groupBy: ['alertname'] })), alerts.values());
}

function createFeed(time: Clock = clock): LiveFeedService {
  const read = (nowMs: number): LiveSource => {
    const suppressionNow = { ...NO_SUPPRESSION, ...suppression };
    return {
      alerts,
      groups,
      escalationPolicies: new Map(),
      silences,
      suppression: suppressionNow,
      acknowledgements: new CurrentAcknowledgements({
        alerts,
        members: (id) => groups.members(id),
        acknowledgements,
        silences,
        prefix: 'ACK!',
        suppression: suppressionNow,
        nowMs,
      }),
      failures,
      checks: NO_LIVE_CHECKS,
      redisUnavailableSinceMs,
      scheduleGaps,
      evaluator: HEALTHY_EVALUATOR_STATUS,
    };
  };
  return new LiveFeedService({ read, follow: () => {}, refresh: async () => {} } as never, time, nullLog);
}

/** Receives an alert for the first time, or again. */
function receive(name: string, changes: Partial<StoredAlert> = {}): void {
  const before = alerts.get(name);
  const labels: Labels = before?.labels ?? { alertname: name };
  const alert: StoredAlert = {
    ...anAlert(name, {
      labels,
      annotations: before?.annotations ?? {},
      startsAtMs: before?.startsAtMs ?? clock.nowMs(),
      endsAtMs: clock.nowMs() + 300_000,
      updatedAtMs: clock.nowMs(),
      generatorURL: '',
      timeout: true,
    }),
    version: before?.version ?? 1,
    settledIn: [],
    ...changes,
  };
  alerts.set(name, alert);
  groups.apply([{ fingerprint: name, before: before ?? null, after: alert }]);
  feed.changed();
}

/** The notification of the only group fails. `notified`: fingerprints that another integration was notified of. */
function fail(...notified: string[]): void {
  const hasNotified = (name: string): boolean => notified.includes(name);
  const failed = { integrations: ['team/webhook/0'], retrying: [], isLasting: true, hasNotified };
  const groupIds = Array.from(groups.groups(), ({ id }) => id);
  failures = { count: 1, groupIds, groups: new Map(groupIds.map((id) => [id, failed])) };
}

/** The notification of the only group is retried. `isLasting`: for a while. */
function retry(isLasting: boolean): void {
  const retried = { integrations: [], retrying: ['team/webhook/0'], isLasting, hasNotified: () => false };
  failures = { ...NO_FAILURES, groups: new Map(Array.from(groups.groups(), ({ id }) => [id, retried])) };
}

/** Someone acknowledges the only group. */
function acknowledge(changes: Partial<AcknowledgementFields> = {}): void {
  for (const { id: groupId } of groups.groups()) {
    const row = anAcknowledgement({ groupId, atMs: 5, alerts: { a: clock.nowMs() }, ...changes });
    acknowledgements.set(groupId, { ...row, version: 1 });
  }
}

const openClient = (lastId: string | null = null, from = feed): Promise<EventClient> => EventClient.open(from, lastId);

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await settle();
}

const names = (data: Record<string, unknown> | undefined): unknown =>
  (data?.['alerts'] as { fingerprint: string }[] | undefined)?.map(({ fingerprint }) => fingerprint);

describe('LiveFeedService', () => {
  it('sends everything, then the changes', async () => {
    receive('a');
    const client = await openClient();
    const [{ id, route }] = [...groups.groups()] as [GroupRef];
    const group = { id, route: route.id, receiver: 'team', labels: { alertname: 'a' } };
    const alert = { fingerprint: 'a', labels: { alertname: 'a' }, annotations: {}, startsAt: clock.nowMs() };
    expect(client.events()).toEqual([
      ['hello', { resumed: false, now: '2026-01-01T00:00:00.000Z', alerts: 1, groups: 1, silences: 0 }],
      [
        'changes',
        {
          alerts: [{ ...alert, groups: [group.id] }],
          groups: [group],
          failedNotifications: 0,
          redisUnavailableSince: null,
          warnings: [],
          scheduleGaps: [],
          evaluator: { jobsWithoutData: [] },
          problems: [],
          gone: { alerts: [], groups: [], silences: [] },
        },
      ],
      ['ready', {}],
    ]);
    receive('b');
    await clock.advance(300);
    expect(client.events().map(([name, data]) => [name, names(data)])).toEqual([
      ['changes', ['b']],
      ['ready', undefined],
    ]);
  });

  it('says that an alert fires since its arrival if its sender gave a start in the future', async () => {
    const arrivedMs = clock.nowMs();
    receive('a', { startsAtMs: arrivedMs + 3_600_000 });
    const client = await openClient();
    expect(client.changes()).toMatchObject([{ alerts: [{ startsAt: arrivedMs }] }]);
  });

  it.each<[string, () => void, unknown]>([
    [
      'when a silence starts',
      () => (suppression = { silencedBy: () => ['s'] }),
      { alerts: [expect.objectContaining({ silencedBy: ['s'] })] },
    ],
    [
      'when the alert times out',
      () => receive('a', { endsAtMs: clock.nowMs() - 1 }),
      { gone: { alerts: ['a'], groups: [], silences: [] } },
    ],
    [
      'when its annotations change',
      () => receive('a', { annotations: { value: '2' }, version: 2 }),
      { alerts: [expect.objectContaining({ annotations: { value: '2' } })] },
    ],
    [
      'when its notification fails',
      () => fail(),
      {
        failedNotifications: 1,
        groups: [expect.objectContaining({ failed: ['team/webhook/0'] })],
        alerts: [expect.objectContaining({ undelivered: true })],
      },
    ],
    [
      'when somebody acknowledges it',
      () => acknowledge({ note: 'looking' }),
      {
        alerts: [
          expect.objectContaining({
            acknowledgements: expect.toSatisfy(
              (found: object) => JSON.stringify(Object.values(found)) === '[{"by":"bob","at":5,"note":"looking"}]',
            ),
          }),
        ],
      },
    ],
  ])('sends changes %s', async (_, change, expected) => {
    receive('a');
    const client = await openClient();
    client.events();
    change();
    feed.changed();
    await clock.advance(300);
    expect(client.changes()).toEqual([expect.objectContaining(expected)]);
  });

  it('says since when Redis is unavailable, also to new clients, and when it is available again', async () => {
    const client = await openClient();
    client.events();
    redisUnavailableSinceMs = 5;
    await clock.advance(5_000);
    expect(client.changes()).toMatchObject([{ redisUnavailableSince: 5 }]);
    expect((await openClient()).changes()).toMatchObject([{ redisUnavailableSince: 5 }]);
    redisUnavailableSinceMs = null;
    await clock.advance(5_000);
    expect(client.changes()).toMatchObject([{ redisUnavailableSince: null }]);
  });

  it('sends warnings when they change', async () => {
    const client = await openClient();
    client.events();
    scheduleGaps = [{ schedule: 'db', until: null }];
    await clock.advance(5_000);
    expect(client.changes()).toMatchObject([{ scheduleGaps, warnings: ['No one is on call in schedule db.'] }]);
    scheduleGaps = [];
    await clock.advance(5_000);
    expect(client.changes()).toMatchObject([{ scheduleGaps, warnings: [] }]);
  });

  it('sends changes immediately after the clock was ahead', async () => {
    const wall = new AdjustableClock(clock, 86_400_000);
    feed = createFeed(wall);
    const client = await openClient();
    client.events();
    wall.setBy(-86_400_000);
    receive('a');
    await clock.advance(300);
    expect(client.changes()).toMatchObject([{ alerts: [{ fingerprint: 'a' }] }]);
  });

  it('does not mark an alert as undelivered if another integration was notified of it', async () => {
    receive('a');
    fail('a');
    expect((await openClient()).changes()).toEqual([
      expect.objectContaining({
        failedNotifications: 1,
        alerts: [expect.not.objectContaining({ undelivered: true })],
      }),
    ]);
  });

  it('no longer counts a failed notification when its alerts are over', async () => {
    receive('a');
    fail();
    const client = await openClient();
    expect(client.changes()).toMatchObject([{ failedNotifications: 1 }]);
    receive('a', { endsAtMs: clock.nowMs() - 1 });
    await clock.advance(5_000);
    expect(client.changes()).toMatchObject([{ failedNotifications: 0 }]);
  });

  it('marks a group after the first failed attempt, and its alerts as undelivered if that lasts', async () => {
    receive('a');
    const client = await openClient();
    client.events();
    retry(false);
    await clock.advance(5_000);
    const [marked] = client.changes();
    expect(marked).toMatchObject({ groups: [{ retrying: ['team/webhook/0'] }] });
    expect(marked).not.toHaveProperty('alerts');
    retry(true);
    await clock.advance(5_000);
    expect(client.changes()).toMatchObject([{ alerts: [{ undelivered: true }] }]);
  });

  it('sends nothing when an alert is received again unchanged', async () => {
    receive('a');
    const client = await openClient();
    client.events();
    await clock.advance(10_000);
    receive('a');
    await clock.advance(10_000);
    expect(client.events()).toEqual([]);
  });

  it('notices alerts that time out without an event', async () => {
    receive('a');
    const client = await openClient();
    client.events();
    await clock.advance(310_000);
    expect(client.changes()).toMatchObject([{ gone: { alerts: ['a'], groups: [], silences: [] } }]);
  });

  it('sends only missed changes after a reconnect, and everything if they are not known', async () => {
    receive('a');
    const client = await openClient();
    const { id } = client;
    client.close();
    receive('b');
    await clock.advance(6_000);
    expect((await openClient(id)).events().map(([name, data]) => [name, data['resumed'] ?? names(data)])).toEqual([
      ['hello', true],
      ['changes', ['b']],
      ['ready', undefined],
    ]);
    const other = createFeed();
    const [hello] = (await openClient(id, other)).events();
    expect(hello).toEqual(['hello', expect.objectContaining({ resumed: false, alerts: 2 })]);
    await other.stop();
    await clock.advance(200_000);
    const [late] = (await openClient(id)).events();
    expect(late?.[1]).toMatchObject({ resumed: true });
  });

  it('sends everything again if there was no client for several minutes', async () => {
    receive('a');
    const client = await openClient();
    const { id } = client;
    client.close();
    await clock.advance(200_000);
    const [hello] = (await openClient(id)).events();
    expect(hello).toEqual(['hello', expect.objectContaining({ resumed: false })]);
  });

  it('sends heartbeats, and ends all streams when it stops', async () => {
    const client = await openClient();
    await clock.advance(15_000);
    expect(client.text).toContain(': heartbeat\n\n');
    await feed.stop();
    await settle();
    expect(client.hasEnded).toBe(true);
    expect(await feed.open(null)).toBeNull();
  });

  it('sends nothing after a reload that leaves the groups as they are', async () => {
    receive('a');
    const client = await openClient();
    client.events();
    // A reload routes the alerts again, and a notifier that was without Redis reads them again.
    groups = listGroupsForAlert('team');
    receive('a', { annotations: {} });
    await clock.advance(10_000);
    expect(client.events()).toEqual([]);
    groups = listGroupsForAlert('other team');
    await clock.advance(10_000);
    expect(client.changes()).toMatchObject([{ groups: [{ receiver: 'other team' }] }]);
  });

  it('sends a change of all alerts in parts, once, however large it is', async () => {
    for (let count = 0; count < 40; count++) receive(`alert ${count}`, { annotations: { text: 'x'.repeat(2 ** 18) } });
    const client = await openClient();
    await until(() => client.isReady);
    client.events();
    suppression = { silencedBy: () => ['s'] };
    await clock.advance(5_000);
    await until(() => client.isReady);
    const changes = client.changes();
    expect(changes.flatMap((data) => names(data) ?? [])).toHaveLength(40);
    expect(changes.length).toBeGreaterThan(20);
    expect(client.hasEnded).toBe(false);
  });

  it('sends a slow client only the latest state of what has changed meanwhile', async () => {
    receive('a');
    receive('b');
    const stream = await feed.open(null);
    const texts = stream!.texts[Symbol.asyncIterator]();
    while (!(await texts.next()).value.includes('event: ready'));
    for (const value of ['1', '2', '3']) {
      receive('a', { annotations: { value }, version: Number(value) });
      await clock.advance(6_000);
    }
    receive('b', { endsAtMs: clock.nowMs() - 1 });
    await clock.advance(6_000);
    const { value } = (await texts.next()) as { value: string };
    expect(value.match(/"value":"."|"gone":{"groups":..,"alerts":.*?]|^event: .*$/gm)).toEqual([
      'event: changes',
      '"value":"3"',
      '"gone":{"groups":[],"alerts":["b"]',
      'event: ready',
    ]);
  });

  it('yields to other work while many clients connect', async () => {
    for (const name of 'abcdefgh') receive(name, { annotations: { text: name.repeat(300_000) } });
    let [inTurn, maxInTurn, isDone] = [0, 0, false];
    const count = (): void => {
      maxInTurn = Math.max(maxInTurn, inTurn);
      inTurn = 0;
      if (!isDone) setImmediate(count);
    };
    count();
    const clients = Array.from({ length: 10 }, async () => {
      for await (const text of (await feed.open(null))?.texts ?? []) {
        if (text.length > 300_000) inTurn++;
        if (text.includes('event: ready')) return;
      }
    });
    await Promise.all(clients);
    isDone = true;
    expect(Math.max(maxInTurn, inTurn)).toBeLessThanOrEqual(2);
  });

  it('limits the number of clients', async () => {
    for (let count = 0; count < MAX_CLIENTS; count++) expect(await feed.open(null)).not.toBeNull();
    expect(await feed.open(null)).toBeNull();
    // Clients without a login don't lock users out.
    for (let count = 0; count < MAX_CLIENTS; count++) expect(await feed.open(null, `user ${count}`)).not.toBeNull();
    expect(await feed.open(null, 'another user')).toBeNull();
  });
});
