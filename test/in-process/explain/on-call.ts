import type { FiringGroups } from '@tocsin/api/acknowledgements';
import { fires, isSilenced, passes, resolves, type Step } from './situation';

/** A situation of two people on call, and the explanations for them. */
export interface OnCallSituation {
  readonly what: string;
  readonly steps: readonly Step[];
  readonly alice: string;
  readonly bob: string;
}

export const onCallConfig = (url: string): string => `
route: { receiver: db-oncall }
receivers:
  - { name: db-oncall }
  - { name: alice, webhook_configs: [{ url: "${url}", send_acknowledgements: true }] }
  - { name: bob, webhook_configs: [{ url: "${url}", send_acknowledgements: true }] }
escalation_policies:
  db-oncall:
    steps: [{ notify: [receiver: alice] }, { after: 10m, notify: [receiver: bob] }]
    repeat: 1
    repeat_after: 20m
`;

const changesAcknowledgement =
  (method: 'POST' | 'DELETE', body?: object): Step =>
  async ({ notifier }) => {
    const { groups } = (await notifier.request('GET', '/api/tocsin/v1/groups')) as FiringGroups;
    for (const { id } of groups) await notifier.request(method, `/api/tocsin/v1/groups/${id}/acknowledgement`, body);
  };

export const acknowledges = (until?: string): Step =>
  changesAcknowledgement('POST', { by: 'alice', note: 'looking at it', until });

const withdraws = changesAcknowledgement('DELETE');

export const ON_CALL: readonly OnCallSituation[] = [
  {
    what: 'A new group is in its `group_wait`',
    steps: [fires(), passes('10s')],
    alice: 'Will be notified at 12:00:30, in 20s (group_wait 30s).',
    bob: 'Will be notified at 12:10:30, in 10m20s, if no one acknowledges (after 10m).',
  },
  {
    what: 'Alice was paged',
    steps: [fires(), passes('1m')],
    alice: 'Notified at 12:00:30. alice was paged at 12:00:30. Next: bob at 12:10:30.',
    bob: 'Will be notified at 12:10:30, in 9m30s, if no one acknowledges (after 10m).',
  },
  {
    what: 'No one acknowledged',
    steps: [fires(), passes('11m')],
    alice: 'Notified at 12:00:30.',
    bob: 'Notified at 12:10:30. alice was paged at 12:00:30, bob at 12:10:30. Next: alice at 12:30:30.',
  },
  {
    what: 'Alice acknowledged',
    steps: [fires(), passes('2m'), acknowledges(), passes('20m')],
    alice: 'Notified. No repeats, because it was acknowledged by alice at 12:02: "looking at it".',
    bob: 'Not notified: acknowledged by alice at 12:02: "looking at it".',
  },
  {
    what: 'Alice acknowledged, and then another alert fired',
    steps: [fires(), passes('2m'), acknowledges(), passes('1m'), fires({ alertname: 'DiskSlow' })],
    alice: 'Notified at 12:02. Next notification at 12:05:30, in 2m30s (group_interval 5m): new alerts added.',
    bob: 'Will be notified at 12:15:30, in 12m30s, if no one acknowledges (after 10m).',
  },
  {
    what: 'Alice acknowledged, then unacknowledged at 12:13',
    steps: [fires(), passes('11m'), acknowledges(), passes('2m'), withdraws, passes('1m')],
    alice: 'Notified at 12:13. alice was paged at 12:13. Next: bob at 12:23.',
    bob: 'Notified at 12:13.',
  },
  {
    what: 'The alert resolved before the second step',
    steps: [fires(), passes('2m'), resolves, passes('20m')],
    alice: 'Resolved notification sent at 12:05:30.',
    bob: 'Not notified: it resolved at 12:02, before a notification was due (after 10m).',
  },
  {
    what: 'A silence matches the alert',
    steps: [isSilenced(), fires(), passes('1m')],
    alice: 'Not notified: silenced until 14:00 (1h59m) by jane: "moving eu1".',
    bob: 'Not notified: silenced until 14:00 (1h59m) by jane: "moving eu1".',
  },
  {
    what: 'The alert is not firing',
    steps: [],
    alice: 'If it fired now, a notification would be sent at 12:00:30 (group_wait 30s).',
    bob: 'If it fired now, a notification would be sent at 12:10:30 if no one acknowledges (after 10m).',
  },
];
