import type { FiringGroups } from '@tocsin/api/acknowledgements';
import type { NewOverride } from '@tocsin/api/overrides';
import { acknowledges } from './on-call';
import { fires, LABELS, passes, type Step } from './situation';

/** A situation of a team that pages through an on-call file, and the summary for `DiskFull`, which fires on a Monday. */
export interface OnCallMistake {
  readonly what: string;
  /** The root's receiver: `db` (the default), `chat`, or `vendor`, which is PagerDuty. */
  readonly receiver?: string;
  /** The child routes of the root. */
  readonly routes?: string;
  /** By default, Alice is always on call in the schedule `db`. */
  readonly schedules?: string;
  /** By default, the receiver `db` pages that schedule, and Carol after 10 minutes. */
  readonly policies?: string;
  /** The alert's further labels. By default, it is critical. */
  readonly labels?: Readonly<Record<string, string>>;
  /** What happens before the alert fires, from noon on. */
  readonly before?: readonly Step[];
  /** What happens after it fires. By default, a minute passes. */
  readonly after?: readonly Step[];
  readonly summary: string;
  /** One of the notes, with details that the summary leaves out. */
  readonly note?: string;
}

/** Has Bob put Dave on call. */
export const addsOverride =
  (times: Pick<NewOverride, 'from' | 'until'>): Step =>
  ({ notifier }) =>
    notifier.request('POST', '/api/tocsin/v1/overrides', { schedule: 'db', person: 'dave', by: 'bob', ...times });

const reassignsToDave: Step = async ({ notifier }) => {
  const { groups } = (await notifier.request('GET', '/api/tocsin/v1/groups')) as FiringGroups;
  await notifier.request('POST', `/api/tocsin/v1/groups/${groups[0]?.id}/reassignment`, { by: 'alice', to: 'dave' });
};

const schedule = (rotations: string, overrides = ''): string =>
  `db: { rotations: [${rotations}], overrides: [${overrides}] }`;
const policy = (steps: string): string => `db: { steps: [${steps}] }`;
const routeCritical = (receiver: string): string => `{ receiver: ${receiver}, matchers: [severity="critical"] }`;

const ALICE = '{ people: [alice] }';

export const ON_CALL_MISTAKES: readonly OnCallMistake[] = [
  {
    what: 'a child route for critical alerts loses the policy',
    routes: routeCritical('chat'),
    summary: 'Firing since 12:00, but no one is paged, because the receiver chat has no escalation policy, unlike db.',
  },
  {
    what: 'a forgotten override',
    before: [addsOverride({ until: '30d' })],
    summary: 'Firing since 12:00, and dave was paged instead of alice, because of an override that bob made.',
    note: 'dave is on call in schedule db instead of alice until 2026-02-04 12:00, because of an override that bob made.',
  },
  {
    what: 'a forgotten override in the file',
    schedules: schedule(ALICE, '{ person: dave, start: 2026-01-01, end: 2027-01-01 }'),
    summary: 'Firing since 12:00, and dave was paged instead of alice, because of an override in the on-call file.',
  },
  {
    what: 'the rotation starts next year',
    schedules: schedule('{ people: [alice, bob], start: 2027-01-04 09:00 }'),
    summary:
      'Firing since 12:00, but no one is on call in schedule db, because its first shift starts at 2027-01-04 09:00.',
  },
  {
    what: 'the schedule has no location, so its handoff is in UTC',
    schedules: schedule('{ people: [alice, bob], start: 2025-12-29 12:30 }'),
    summary: 'Firing since 12:00, and alice was paged at 12:00:30.',
    note: 'alice is on call in schedule db until 12:30, with handoffs in UTC.',
  },
  {
    what: '"after" is mistaken for the wait that follows a step',
    policies: policy('{ after: 10m, notify: [schedule: db] }, { after: 20m, notify: [person: carol] }'),
    summary: 'Firing since 12:00, and alice will be paged at 12:10:30, because the first step waits (after 10m).',
  },
  {
    what: 'an acknowledgement without a timeout is forgotten',
    after: [passes('2m'), acknowledges(), passes('3h')],
    summary:
      'Firing since 12:00, and alice acknowledged it at 12:02, so no one is paged until it resolves (the acknowledgement has no timeout).',
  },
  {
    what: 'the same person is on call in the primary and the secondary schedule',
    schedules: `${schedule('{ people: [alice, bob], start: 2026-01-01 }')}, backup: { rotations: [{ people: [bob, alice], start: 2025-12-25 }] }`,
    policies: policy('{ notify: [schedule: db] }, { after: 10m, notify: [schedule: backup] }'),
    summary: 'Firing since 12:00, but alice is their own backup, in steps 1 and 2 of the escalation policy db.',
  },
  {
    what: 'a policy without "repeat" is expected to keep paging',
    policies: policy('{ notify: [schedule: db] }'),
    after: [passes('30m')],
    summary:
      'Firing since 12:00, and alice was paged; with no more steps, the next page is at 16:00:30 (repeat_interval 4h).',
  },
  {
    what: 'a route names a person instead of the receiver with the policy',
    routes: routeCritical('bob'),
    summary: 'Firing since 12:00, but it goes directly to the person bob, so no schedule or escalation policy applies.',
  },
  {
    what: "the policy is on a receiver that the routes don't use",
    receiver: 'chat',
    summary:
      'Firing since 12:00, but no one is paged, because the receiver chat has no escalation policy, and no route leads to db, which has one.',
  },
  {
    what: 'the rotations leave a gap',
    schedules: schedule('{ people: [alice], active_time_intervals: [weekend] }'),
    summary:
      'Firing since 12:00, but no one is on call in schedule db, because this time is outside the active_time_intervals of its rotations.',
  },
  {
    what: 'the rotation for all hours comes before the one for workdays',
    schedules: schedule(`${ALICE}, { people: [bob], active_time_intervals: [workdays] }`),
    summary:
      'Firing since 12:00, but bob is not on call in schedule db, because the first rotation that applies wins, and an earlier one has no active_time_intervals.',
  },
  {
    what: "an override's last day is expected to be included",
    schedules: schedule(ALICE, '{ person: dave, start: 2026-01-02, end: 2026-01-05 }'),
    summary: 'Firing since 12:00, and alice was paged, because the override for dave ended at 00:00.',
  },
  {
    what: 'an earlier route to a chat lacks continue',
    receiver: 'chat',
    routes: `{ receiver: chat, matchers: [team="db"] }, ${routeCritical('db')}`,
    labels: { severity: 'critical', team: 'db' },
    summary:
      'Firing since 12:00, but not routed to db: the earlier route to chat matches {team="db"} and lacks continue: true. No one is paged, because the receiver chat has no escalation policy, unlike db.',
  },
  {
    what: 'a new rule lacks the label that the paging route needs',
    receiver: 'chat',
    routes: routeCritical('db'),
    labels: {},
    summary:
      'Firing since 12:00, but routed only to chat: the alert has no label severity (routes need severity="critical").',
  },
  {
    what: 'the on-call file has no escalation policy',
    policies: '',
    summary: 'Firing since 12:00, but no one is paged, because the on-call file has no escalation_policies.',
  },
  {
    what: 'an override starts later than intended',
    before: [addsOverride({ from: '2026-01-05T21:00:00Z', until: '8h' })],
    summary: 'Firing since 12:00, and alice was paged, because the override for dave starts at 21:00.',
  },
  {
    what: "a person's contact method is wrong",
    schedules: schedule('{ people: [erin] }'),
    after: [passes('2m')],
    summary: 'Firing since 12:00, but not delivered to erin by webhook: connection refused.',
  },
  {
    what: 'a new rotation is added below the old one',
    schedules: schedule(`${ALICE}, { people: [bob], start: 2026-01-01 }`),
    summary:
      'Firing since 12:00, but bob is not on call in schedule db, because the first rotation that applies wins, and an older one is listed first.',
  },
  {
    what: 'the step still names a person after a schedule was added',
    policies: policy('{ notify: [person: bob] }'),
    summary: 'Firing since 12:00, but no step of the escalation policy db uses the schedule db.',
  },
  {
    what: 'the second step has hours instead of minutes',
    policies: policy('{ notify: [schedule: db] }, { after: 10h, notify: [person: carol] }'),
    summary: 'Firing since 12:00, and alice was paged; the next step is carol at 22:00:30.',
  },
  {
    what: 'the first step has only a chat',
    policies: policy('{ notify: [receiver: chat] }, { after: 15m, notify: [schedule: db] }'),
    summary: 'Firing since 12:00, and chat was notified; the next step is alice at 12:15:30.',
  },
  {
    what: 'the only person is unreachable',
    schedules: schedule('{ people: [erin] }'),
    policies: policy('{ notify: [schedule: db] }'),
    after: [passes('3m')],
    summary:
      'Firing since 12:00, but not delivered to erin by webhook: connection refused. No one in the escalation policy is reachable.',
  },
];

/** Situations in which on-call works as intended. */
export const ORDINARY: readonly OnCallMistake[] = [
  {
    what: 'during group_wait',
    after: [passes('10s')],
    summary: 'Firing since 12:00, and alice will be paged at 12:00:30.',
  },
  {
    what: 'after the second step',
    after: [passes('11m')],
    summary: 'Firing since 12:00, and alice and carol were paged.',
  },
  {
    what: 'just after a handoff',
    schedules: 'db: { location: Europe/Berlin, rotations: [{ people: [alice, bob], start: 2025-12-29 09:00 }] }',
    summary: 'Firing since 12:00, and bob was paged at 12:00:30.',
    note: 'bob is on call in schedule db since 08:00, with handoffs in Europe/Berlin.',
  },
  {
    what: 'an alert that joined the group after the page',
    before: [fires({ ...LABELS, instance: 'db2' }), passes('5m')],
    after: [passes('10s')],
    summary: 'Firing since 12:05, and alice will be paged next.',
  },
  {
    what: 'an acknowledgement with a timeout',
    after: [passes('2m'), acknowledges('1h')],
    summary: 'Firing since 12:00, and alice acknowledged it at 12:02, so no one is paged until 13:02.',
  },
  {
    what: 'a reassignment',
    after: [passes('2m'), reassignsToDave, passes('1m')],
    summary: 'Firing since 12:00, and alice and dave were paged.',
    note: 'alice reassigned it to dave.',
  },
  {
    what: 'a warning that goes to a chat',
    receiver: 'chat',
    routes: routeCritical('db'),
    labels: { severity: 'warning' },
    summary: 'Firing since 12:00, and it goes to chat, where no one is paged.',
  },
  {
    what: 'a warning that goes to a person',
    routes: '{ receiver: bob, matchers: [severity="warning"] }',
    labels: { severity: 'warning' },
    summary: 'Firing since 12:00, and it goes directly to the person bob, so no schedule or escalation policy applies.',
  },
  {
    what: 'a new rotation above the old one',
    schedules: schedule(`{ people: [bob], start: 2026-01-01 }, ${ALICE}`),
    summary: 'Firing since 12:00, and bob was paged at 12:00:30.',
  },
  {
    what: 'two schedules of one step that take turns',
    schedules: `${schedule('{ people: [alice], active_time_intervals: [workdays] }')}, off: { rotations: [{ people: [bob], active_time_intervals: [weekend] }] }`,
    policies: policy('{ notify: [schedule: db, schedule: off] }'),
    summary: 'Firing since 12:00, and alice was paged at 12:00:30.',
    note: 'alice is on call in schedule db since 00:00, with handoffs in UTC.',
  },
  {
    what: 'a step with more people than the sentence names',
    policies: policy('{ notify: [person: bob, person: carol, person: dave, schedule: db] }'),
    after: [passes('10s')],
    summary: 'Firing since 12:00, and bob, carol, dave, and 1 more will be paged at 12:00:30.',
  },
  {
    what: 'a critical alert that goes to PagerDuty',
    routes: routeCritical('vendor'),
    after: [],
    summary: 'Firing since 12:00.',
  },
];
