import {
  arrivesEnded,
  fires,
  isSilenced,
  isSilencedUntilResolved,
  LABELS,
  passes,
  receiverBehaves,
  resolves,
  type Situation,
} from './situation';

const intervals = `
time_intervals:
  - name: lunch
    time_intervals: [{ times: [{ start_time: "12:00", end_time: "15:00" }], location: Europe/Berlin }]
  - name: office-hours
    time_intervals: [{ weekdays: ["tuesday:friday"], times: [{ start_time: "09:00", end_time: "17:00" }] }]
`;

const inhibition = `
inhibit_rules:
  - { name: host-down, source_matchers: [alertname="HostDown"], target_matchers: [alertname=~"Disk.*"], equal: [instance] }
`;

/** Every reason for which the notifier does or does not notify. The alert \`DiskFull\` fires at 12:00. */
export const NOTIFICATIONS: readonly Situation[] = [
  {
    what: 'A new group is in its `group_wait`',
    steps: [fires(), passes('21s')],
    state: 'scheduled',
    answer: 'Will be notified at 12:00:30, in 9s (group_wait 30s).',
  },
  {
    what: 'A new group has a `group_wait` longer than its `group_interval`',
    config: { route: 'group_wait: 30m, group_interval: 30s' },
    steps: [fires(), passes('81s')],
    state: 'scheduled',
    answer: 'Will be notified at 12:30, in 28m39s (group_wait 30m).',
  },
  {
    what: 'The receiver accepted the notification',
    steps: [fires(), passes('1m')],
    state: 'notified',
    answer: 'Notified at 12:00:30. Nothing has changed; next repeat at 16:05:30 (repeat_interval 4h).',
  },
  {
    what: 'Another alert joined the group after the notification',
    steps: [fires(), passes('1m'), fires({ alertname: 'DiskSlow' })],
    state: 'notified',
    answer: 'Notified at 12:00:30. Next notification at 12:05:30, in 4m30s (group_interval 5m): new alerts added.',
  },
  {
    what: 'The alert joined a group that had already sent a notification',
    steps: [fires({ alertname: 'DiskSlow' }), passes('1m'), fires()],
    state: 'scheduled',
    answer: 'Will be notified at 12:05:30, in 4m30s (group_interval 5m).',
  },
  {
    what: 'A silence matches the alert',
    steps: [isSilenced(), fires(), passes('1m')],
    state: 'suppressed',
    answer: 'Not notified: silenced until 14:00 (1h59m) by jane: "moving eu1".',
  },
  {
    what: 'Someone silenced the alert after its notification',
    steps: [fires(), passes('1m'), isSilenced()],
    state: 'suppressed',
    answer: 'Notified at 12:00:30, but not again: silenced until 14:01 (2h) by jane: "moving eu1".',
  },
  {
    what: 'The alert was silenced after its notification, and its group has sent another one since',
    steps: [fires(), passes('1m'), isSilenced(), fires({ alertname: 'DiskSlow' }), passes('5m')],
    state: 'suppressed',
    answer: 'Notified before 12:05:30, but not again: silenced until 14:01 (1h55m) by jane: "moving eu1".',
  },
  {
    what: 'Someone silenced the alert until it resolves',
    steps: [fires(), isSilencedUntilResolved, passes('1m')],
    state: 'suppressed',
    answer: 'Not notified: silenced until it resolves, 2026-01-12 12:00 at the latest, by jane: "moving eu1".',
  },
  {
    what: 'The alert is inhibited by another alert',
    config: { sections: inhibition },
    steps: [fires({ alertname: 'HostDown', instance: 'db1' }), fires(), passes('1m')],
    state: 'suppressed',
    answer: 'Not notified: inhibited while HostDown fires (rule host-down, same instance="db1").',
  },
  {
    what: 'The alert is inhibited by another alert of the same name',
    config: { sections: inhibition.replace('HostDown', 'DiskFull", severity="critical') },
    steps: [fires({ ...LABELS, severity: 'critical' }), fires(), passes('1m')],
    state: 'suppressed',
    answer:
      'Not notified: inhibited while DiskFull with severity="critical" fires (rule host-down, same instance="db1").',
  },
  {
    what: 'A time interval mutes its route',
    config: { route: 'routes: [{ receiver: team, mute_time_intervals: [lunch] }]', sections: intervals },
    steps: [fires(), passes('1m')],
    state: 'suppressed',
    answer: 'Not notified: muted by time interval lunch until 14:00 UTC (15:00 in Europe/Berlin, 1h59m).',
  },
  {
    what: 'The alert fires outside the `active_time_intervals` of its route',
    config: { route: 'routes: [{ receiver: team, active_time_intervals: [office-hours] }]', sections: intervals },
    steps: [fires(), passes('1m')],
    state: 'suppressed',
    answer: 'Not notified: muted outside of active time interval office-hours until 2026-01-06 09:00 UTC (20h59m).',
  },
  {
    what: 'The alert is silenced, so `on_muted: close` sent it as resolved',
    config: { route: 'on_muted: close' },
    steps: [fires(), passes('1m'), isSilenced(), passes('5m')],
    state: 'suppressed',
    answer:
      'Resolved notification sent at 12:05:30 although it fires (on_muted: close): silenced until 14:01 (1h55m) by jane: "moving eu1".',
  },
  {
    what: 'The message template failed',
    config: { webhook: `payload: { text: '{{ index .Alerts 7 }}' }` },
    steps: [fires(), passes('1m')],
    state: 'notified',
    answer:
      'Notified at 12:00:30, but only with a fallback message. Nothing has changed; next repeat at 16:05:30 (repeat_interval 4h).<br>`template: :1:3: executing "" at <index .Alerts 7>: error calling index: index out of range: 7`',
  },
  {
    what: 'The alert got an "Until resolved" silence before any notification, and then resolved',
    steps: [fires(), isSilencedUntilResolved, passes('2m'), resolves, passes('5s')],
    state: 'suppressed',
    answer: 'Not notified: it resolved at 12:02 while it was silenced by jane: moving eu1.',
  },
  {
    what: 'The receiver returns errors',
    steps: [receiverBehaves({ kind: 'status', status: 500, retryAfter: 40 }), fires(), passes('90s')],
    state: 'failing',
    answer: 'Not delivered: 2 attempts failed. Next attempt at 12:01:50.<br>`unexpected status code 500`',
  },
  {
    what: 'Every attempt failed until the time for retries ran out',
    config: { webhook: 'delivery: { retry_for: 10s }' },
    steps: [receiverBehaves({ kind: 'status', status: 500, retryAfter: 8 }), fires(), passes('1m')],
    state: 'failing',
    answer:
      'Not delivered: failed at 12:00:46 after 2 attempts. Next notification at 12:05:30 (group_interval 5m).<br>`unexpected status code 500`',
  },
  {
    what: 'The receiver has been failing for several notifications',
    config: { route: 'group_interval: 1m', webhook: 'delivery: { retry_for: 10s }' },
    steps: [receiverBehaves({ kind: 'status', status: 500, retryAfter: 8 }), fires(), passes('4m')],
    state: 'failing',
    answer:
      'Not delivered: failed at 12:03:46 after 2 attempts. 3 earlier notifications failed since 12:00:46. Next notification at 12:04:30 (group_interval 1m).<br>`unexpected status code 500`',
  },
  {
    what: 'The receiver keeps failing, and there is no time for a retry before the next notification',
    config: { route: 'group_interval: 1m' },
    steps: [receiverBehaves({ kind: 'status', status: 500, retryAfter: 40 }), fires(), passes('4m')],
    state: 'failing',
    answer:
      'Not delivered: 1 attempt failed. 3 earlier notifications failed since 12:01:30. Next notification at 12:04:30 (group_interval 1m).<br>`unexpected status code 500`',
  },
  {
    what: 'The alert resolved before the receiver accepted a notification',
    config: { webhook: 'delivery: { retry_for: 10s }' },
    steps: [
      receiverBehaves({ kind: 'status', status: 500, retryAfter: 8 }),
      fires(),
      passes('1m'),
      resolves,
      passes('5m'),
    ],
    state: 'failing',
    answer:
      'Not notified: the first notification failed at 12:00:46 after 2 attempts, then the alert resolved.<br>`unexpected status code 500`',
  },
  {
    what: 'The alert resolved while its first notification is being retried',
    steps: [
      receiverBehaves({ kind: 'status', status: 500, retryAfter: 40 }),
      fires(),
      passes('1m'),
      resolves,
      passes('30s'),
    ],
    state: 'failing',
    answer: 'Not delivered: 2 attempts failed. Next attempt at 12:01:50.<br>`unexpected status code 500`',
  },
  {
    what: 'The receiver rejected the notification',
    steps: [receiverBehaves({ kind: 'status', status: 404 }), fires(), passes('1m')],
    state: 'failing',
    answer:
      'Not delivered: failed at 12:00:30 after 1 attempt. Next notification at 12:05:30 (group_interval 5m).<br>`unexpected status code 404`',
  },
  {
    what: 'The receiver accepted the first notification, but not the next one',
    steps: [
      fires(),
      passes('1m'),
      receiverBehaves({ kind: 'status', status: 404 }),
      fires({ alertname: 'DiskSlow' }),
      passes('5m'),
    ],
    state: 'failing',
    answer:
      'Notified at 12:00:30, but the next notification is not delivered: failed at 12:05:30 after 1 attempt. Next notification at 12:10:30 (group_interval 5m).<br>`unexpected status code 404`',
  },
  {
    what: 'The receiver set a `Retry-After` that ends after the time for retries runs out',
    config: { route: 'group_by: [alertname]', webhook: 'delivery: { retry_for: 10s }' },
    steps: [
      receiverBehaves({ kind: 'status', status: 503, retryAfter: 120 }),
      fires({ alertname: 'DiskSlow' }),
      passes('5s'),
      fires(),
      passes('3m'),
    ],
    state: 'failing',
    answer:
      'Not delivered: failed at 12:02:30 before an attempt could finish. Next notification at 12:05:35 (group_interval 5m).<br>`no attempt succeeded before the deadline`',
  },
  {
    what: 'The receiver is rate limiting with status 429',
    steps: [receiverBehaves({ kind: 'status', status: 429, retryAfter: 60 }), fires(), passes('35s')],
    state: 'scheduled',
    answer: 'Not delivered: the receiver is rate limiting. Next attempt at 12:01:30.<br>`unexpected status code 429`',
  },
  {
    what: 'The integration has reached its `rate_limit`',
    config: { route: 'group_by: [alertname]', webhook: 'delivery: { rate_limit: { per_second: 0.01, burst: 1 } }' },
    steps: [fires({ alertname: 'DiskSlow' }), passes('5s'), fires(), passes('35s')],
    state: 'scheduled',
    answer:
      'Not delivered: the rate limit of this integration is reached (rate_limit: 0.01 per second). Next attempt at 12:02:10.',
  },
  {
    what: 'The alert resolved, and the receiver was notified',
    steps: [fires(), passes('1m'), resolves, passes('5m')],
    state: 'notified',
    answer: 'Resolved notification sent at 12:05:30.',
  },
  {
    what: 'The alert resolved a moment ago',
    steps: [fires(), passes('1m'), resolves],
    state: 'scheduled',
    answer: 'Resolved notification will be sent at 12:05:30, in 4m30s (group_interval 5m).',
  },
  {
    what: 'The alert resolved a moment ago, and its route has `resolved_wait`',
    config: { route: 'resolved_wait: 1m' },
    steps: [fires(), passes('1m'), resolves],
    state: 'scheduled',
    answer: 'Resolved notification will be sent at 12:02, in 1m (resolved_wait 1m).',
  },
  {
    what: 'The integration has `send_resolved: false`',
    config: { webhook: 'send_resolved: false' },
    steps: [fires(), passes('1m'), resolves, passes('5m')],
    state: 'not sent',
    answer: 'Notified at 12:00:30, but not that it resolved at 12:01 (send_resolved: false).',
  },
  {
    what: 'The integration has `send_resolved: false`, and the group has sent another notification since',
    config: { webhook: 'send_resolved: false' },
    steps: [fires(), passes('1m'), resolves, fires({ alertname: 'DiskSlow' }), passes('5m')],
    state: 'not sent',
    answer: 'Notified before 12:05:30, but not that it resolved at 12:01 (send_resolved: false).',
  },
  {
    what: 'The alert resolved while it was silenced',
    steps: [fires(), passes('1m'), isSilenced(), resolves, passes('5m')],
    state: 'suppressed',
    answer: 'Notified, but not that it resolved at 12:01: silenced until 14:01 (1h55m) by jane: "moving eu1".',
  },
  {
    what: 'After its notification, the alert got an "Until resolved" silence, and then resolved',
    config: { route: 'resolved_wait: 0s' },
    steps: [fires(), passes('1m'), isSilencedUntilResolved, passes('1m'), resolves, passes('5s')],
    state: 'notified',
    answer: 'Resolved notification sent at 12:02.',
  },
  {
    what: 'The alert resolved before its first notification',
    steps: [fires(), passes('10s'), resolves, passes('1m')],
    state: 'not sent',
    answer: 'Not notified: it resolved at 12:00:10, before a notification was due (group_wait 30s).',
  },
  {
    what: 'The alert resolved while it was silenced, before any notification',
    steps: [isSilenced(), fires(), passes('20m'), resolves, passes('11m')],
    state: 'suppressed',
    answer: 'Not notified: it resolved at 12:20 while it was silenced by jane: moving eu1.',
  },
  {
    what: 'The alert resolved while it was silenced, and the silence has expired',
    steps: [isSilenced(1_800_000), fires(), passes('20m'), resolves, passes('11m')],
    state: 'suppressed',
    answer: 'Not notified: it resolved at 12:20 while it was silenced by jane: moving eu1.',
  },
  {
    what: 'The alert had already ended when it arrived',
    steps: [arrivesEnded, passes('1m')],
    state: 'not sent',
    answer:
      'Not notified: it had already ended when it arrived at 12:00; if it still fires, the clock of its sender is slow.',
  },
  {
    what: 'The alert resolved, and its group has sent another notification since',
    steps: [fires(), passes('1m'), resolves, passes('5m'), fires({ alertname: 'DiskSlow' }), passes('10m')],
    state: 'notified',
    answer: 'Last notified at 12:05:30.',
  },
  {
    what: 'The alert was cut off by `max_alerts`',
    config: { webhook: 'max_alerts: 1' },
    steps: [fires({ alertname: 'CpuHigh', instance: 'db0' }), fires(), passes('1m')],
    state: 'not sent',
    answer: 'Not sent: the notification at 12:00:30 lists only 1 of 2 alerts (max_alerts: 1).',
  },
  {
    what: 'The receiver has no integrations',
    config: { route: 'routes: [{ receiver: nobody }]' },
    steps: [fires(), passes('1m')],
    state: 'not sent',
    answer: 'Not sent: the receiver nobody has no integrations.',
  },
  {
    what: 'The route is inactive now, and you ask about a later time (`--at`) at which it is active',
    config: { route: 'routes: [{ receiver: team, active_time_intervals: [office-hours] }]', sections: intervals },
    steps: [fires(), passes('1m')],
    at: '2026-01-06T10:00:00Z',
    state: 'scheduled',
    answer: 'If it still fires then, a notification will be sent at 09:00.',
  },
  {
    what: 'You ask about a later time (`--at`) at which it is silenced',
    steps: [isSilenced(), fires(), passes('1m')],
    at: '2026-01-05T13:00:00Z',
    state: 'suppressed',
    answer: 'If it still fires then, no notification will be sent: silenced until 14:00 (1h) by jane: "moving eu1".',
  },
  {
    what: 'The alert is not firing',
    steps: [],
    state: 'not firing',
    answer: 'If it fired now, a notification would be sent at 12:00:30 (group_wait 30s).',
  },
  {
    what: 'The alert is not firing, and would be silenced',
    steps: [isSilenced()],
    state: 'not firing',
    answer: 'If it fired now, no notification would be sent: silenced until 14:00 (2h) by jane: "moving eu1".',
  },
];
