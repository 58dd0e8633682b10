// cspell:ignore critcal instnace severty
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { fires, LABELS, passes, receiverBehaves, resolves, type Step } from './situation';

/** An everyday mistake, and the summary that names it. */
export interface Mistake {
  readonly what: string;
  /** The child routes of the root, whose receiver is `team`. The other receivers are `pager` and `nobody`. */
  readonly routes?: string;
  /** Further sections of the file. */
  readonly sections?: string;
  /** Labels of the alert in addition to `LABELS`. */
  readonly labels?: Readonly<Record<string, string>>;
  /** The expression of the alert's rule, as the evaluator reports it. By default, there is no evaluator. */
  readonly expression?: string;
  /** What happens after the alert has fired at noon and has been notified. */
  readonly steps?: readonly Step[];
  readonly summary: string;
}

export const configWith =
  ({ routes = '', sections = '' }: Pick<Mistake, 'routes' | 'sections'>) =>
  (url: string): string =>
    `
route: { receiver: team, group_by: [alertname], routes: [${routes}] }
receivers:
  - { name: nobody }
  - { name: team, webhook_configs: [{ url: "${url}" }] }
  - { name: pager, webhook_configs: [{ url: "${url}", send_resolved: false }] }
${sections}
`;

const HOUR_MS = 3_600_000;

/** Creates a silence from matchers such as `instance=~db.*`. It lasts for an hour. */
export const silences =
  (matchers: readonly string[], startsInMs = 0): Step =>
  ({ notifier }) => {
    const startMs = notifier.clock.nowMs() + startsInMs;
    return notifier.request('POST', '/api/v2/silences', {
      matchers: matchers.map((text) => {
        const [, name, op = '', value] = /^(\w+)(=~|!=|=)(.*)$/.exec(text) ?? [];
        return { name, value, isRegex: op === '=~', isEqual: op !== '!=' };
      }),
      startsAt: formatRfc3339Millis(startMs),
      endsAt: formatRfc3339Millis(startMs + HOUR_MS),
      createdBy: 'jane',
      comment: 'moving eu1',
    });
  };

const toPager = (matchers: string, more = ''): string => `{ receiver: pager, matchers: [${matchers}]${more} }`;
const inhibitRule = (source: string, target: string, equal: string): string =>
  `inhibit_rules: [{ source_matchers: [${source}], target_matchers: [${target}], equal: [${equal}] }]`;
const lunchFrom = (start: string, more = ''): string =>
  `time_intervals: [{ name: lunch, time_intervals: [{ times: [{ start_time: '${start}', end_time: '14:00' }]${more} }] }]`;

const CRITICAL = toPager('severity="critical"');
const HOST_DOWN = { alertname: 'HostDown', instance: 'db1' };
const FIRING = 'Firing since 12:00';
const SILENCE = 'the silence by jane ("moving eu1")';

/** The alert is `DiskFull{instance="db1"}`. */
export const MISTAKES: readonly Mistake[] = [
  {
    what: "A label's case differs from a route's",
    routes: CRITICAL,
    labels: { severity: 'Critical' },
    summary: `${FIRING}, but not routed to pager: that route needs severity="critical", and the alert has severity="Critical" (the case differs).`,
  },
  {
    what: "A label's name has a typo",
    routes: CRITICAL,
    labels: { severty: 'critical' },
    summary: `${FIRING}, but not routed to pager: that route needs severity="critical", and the alert has severty="critical" (the label name differs).`,
  },
  {
    what: "A route's pattern matches only a part of the value",
    routes: toPager('instance=~"db"'),
    summary: `${FIRING}, but not routed to pager: that route needs instance=~"db", and the alert has instance="db1" (a pattern must match the whole value).`,
  },
  {
    what: 'The alert has another word for an urgent severity',
    routes: CRITICAL,
    labels: { severity: 'page' },
    summary: `${FIRING}, but routed only to team: the alert has severity="page" (routes need severity="critical").`,
  },
  {
    what: 'A rule in Prometheus aggregates away a label that routes ask for',
    routes: toPager('team="db"'),
    expression: 'min by (instance) (disk_free) < 0.1',
    summary: `${FIRING}, but routed only to team: the alert has no label team (routes need team="db"); min by (instance) in the alert's rule drops any team label.`,
  },
  {
    what: "A target's label has replaced the metric's",
    routes: toPager('namespace="shop"'),
    labels: { namespace: 'monitoring', exported_namespace: 'shop' },
    summary: `${FIRING}, but not routed to pager: that route needs namespace="shop", and scraping renamed the metric's label namespace to exported_namespace, because the job lacks honor_labels: true.`,
  },
  {
    what: 'A comparison has `bool`',
    expression: 'disk_free < bool 0.1',
    summary: `${FIRING}, but its rule fires even if the comparison is false, because "< bool" returns 0 instead of dropping the series.`,
  },
  {
    what: 'An earlier route lacks `continue`',
    routes: `{ receiver: team, matchers: [team="db"] }, ${CRITICAL}`,
    labels: { severity: 'critical', team: 'db' },
    summary: `${FIRING}, but not routed to pager: the earlier route to team matches {team="db"} and lacks continue: true.`,
  },
  {
    what: 'A route is indented too far',
    routes: `{ matchers: [team="web"], routes: [${toPager('team="db"')}] }`,
    labels: { team: 'db' },
    summary: `${FIRING}, but not routed to pager: the route {team="db"} is nested in the route {team="web"}, which doesn't match.`,
  },
  {
    what: '`continue` is expected to lead to the default receiver',
    routes: toPager('', ', continue: true'),
    summary: `${FIRING}, but not routed to team: continue: true on the route to pager leads only to later routes, not back to the parent.`,
  },
  {
    what: 'Two routes lead to the same receiver',
    routes: `${toPager('instance="db1"', ', continue: true')}, ${toPager('')}`,
    summary: `${FIRING}, but routed to pager more than once: 2 routes to that receiver match because of continue: true.`,
  },
  {
    what: 'A route fails to exclude the alert',
    routes: toPager('env!="dev"'),
    labels: { env: 'development' },
    summary: `${FIRING}, but routed to pager, because env!="dev" doesn't exclude env="development" (one is an abbreviation of the other).`,
  },
  {
    what: "The route's receiver has no integrations",
    routes: '{ receiver: nobody }',
    summary: `${FIRING}, but routed to nobody, which has no integrations.`,
  },
  {
    what: '`group_by` has a typo',
    routes: '{ group_by: [instnace] }',
    summary: `${FIRING}, but not grouped by instance: group_by names instnace, which the alert lacks.`,
  },
  {
    what: '`group_wait` is in minutes instead of seconds',
    routes: '{ group_wait: 30m }',
    summary: `${FIRING}, but not notified until 12:30 (group_wait 30m).`,
  },
  {
    what: 'A time interval has no time zone',
    routes: '{ active_time_intervals: [office] }',
    sections:
      "time_intervals: [{ name: office, time_intervals: [{ times: [{ start_time: '13:00', end_time: '18:00' }] }] }]",
    summary: `${FIRING}, but muted for team outside the time interval office (times in UTC).`,
  },
  {
    what: 'A time interval without a time zone fails to mute',
    routes: '{ mute_time_intervals: [lunch] }',
    sections: lunchFrom('13:00'),
    summary: `${FIRING}, but not muted for team at this time: the time interval lunch has no location, so its times are in UTC.`,
  },
  {
    what: 'A time interval is on the parent route',
    routes: `{ mute_time_intervals: [lunch], routes: [${toPager('')}] }`,
    sections: lunchFrom('11:00'),
    summary: `${FIRING}, but not muted for pager: the time interval lunch is on a parent route, and child routes don't inherit it.`,
  },
  {
    what: 'The receiver rejects notifications',
    routes: '{ group_wait: 90s }',
    steps: [receiverBehaves({ kind: 'status', status: 404 }), passes('1m')],
    summary: `${FIRING}, but not delivered to team by webhook: unexpected status code 404.`,
  },
  {
    what: 'The receiver has `send_resolved: false`',
    routes: toPager(''),
    steps: [resolves],
    summary:
      "Resolved at 12:01 (its sender resolved it), but pager by webhook wasn't notified, because it has send_resolved: false.",
  },
  {
    what: 'A silence lacks the port',
    labels: { instance: 'db1:9100' },
    steps: [silences(['instance=db1'])],
    summary: `${FIRING}, but not silenced: ${SILENCE} needs instance="db1", and the alert has instance="db1:9100" (the port differs).`,
  },
  {
    what: 'A silence uses `=` with a pattern',
    steps: [silences(['instance=db.*'])],
    summary: `${FIRING}, but not silenced: ${SILENCE} needs instance="db.*", and the alert has instance="db1" (a pattern needs =~, because = compares the exact text).`,
  },
  {
    what: 'A silence lists two hosts as two matchers',
    steps: [silences(['instance=db1', 'instance=db2'])],
    summary: `${FIRING}, but not silenced: ${SILENCE} needs instance="db2", and the alert has instance="db1" (all matchers must match, so list the values in one pattern with =~).`,
  },
  {
    what: 'A silence names a pod that was replaced',
    labels: { pod: 'db-7f3a' },
    steps: [silences(['alertname=DiskFull', 'instance=db1', 'pod=db-52c9'])],
    summary: `${FIRING}, but not silenced: ${SILENCE} needs pod="db-52c9", and the alert has pod="db-7f3a".`,
  },
  {
    what: 'A silence starts later, as after a mix-up of time zones',
    steps: [silences(['instance=db1'], HOUR_MS)],
    summary: `${FIRING}, but not silenced yet: ${SILENCE} doesn't start until 13:01.`,
  },
  {
    what: 'A silence has expired',
    steps: [silences(['instance=db1']), passes('61m')],
    summary: `${FIRING}, but no longer silenced: ${SILENCE} expired at 13:01.`,
  },
  {
    what: 'A silence also matches alerts that lack a label',
    steps: [silences(['alertname=DiskFull', 'env!=prod'])],
    summary: `${FIRING}, but silenced by jane, because the alert has no label env, which satisfies env!="prod".`,
  },
  {
    what: "Both alerts lack an inhibition rule's `equal` label",
    sections: inhibitRule('alertname="HostDown"', 'alertname="DiskFull"', 'cluster'),
    steps: [fires({ ...HOST_DOWN, instance: 'db2' })],
    summary: `${FIRING}, but inhibited by HostDown: both alerts lack the label cluster, which counts as equal in rule #1.`,
  },
  {
    what: 'An inhibition rule has no `equal`',
    sections: inhibitRule('alertname="HostDown"', 'alertname="DiskFull"', ''),
    steps: [fires({ ...HOST_DOWN, instance: 'db2' })],
    summary: `${FIRING}, but inhibited by HostDown with instance="db2": rule #1 has no equal labels to limit it.`,
  },
  {
    what: "An inhibition rule's `equal` label differs in its port",
    sections: inhibitRule('alertname="HostDown"', 'alertname="DiskFull"', 'instance'),
    steps: [fires({ ...HOST_DOWN, instance: 'db1:9100' })],
    summary: `${FIRING}, but not inhibited by HostDown: rule #1 needs an equal instance, and that alert has "db1:9100", but this one "db1".`,
  },
  {
    what: 'The inhibiting alert lacks the `equal` label',
    sections: inhibitRule('alertname="HostDown"', 'alertname="DiskFull"', 'instance'),
    steps: [fires({ alertname: 'HostDown' })],
    summary: `${FIRING}, but not inhibited by HostDown: rule #1 needs an equal instance, and that alert has no such label, but this one "db1".`,
  },
  {
    what: "An inhibition rule's source has a typo",
    sections: inhibitRule('severity="critcal"', 'alertname="DiskFull"', 'instance'),
    steps: [fires({ ...HOST_DOWN, severity: 'critical' })],
    summary: `${FIRING}, but not inhibited by HostDown: rule #1 needs severity="critcal", and that alert has severity="critical" (one of them may have a typo).`,
  },
];

/** Configurations that do what their authors want, although something is similar. */
export const INTENDED: readonly Omit<Mistake, 'summary'>[] = [
  { what: 'a warning that is left to the default receiver', routes: CRITICAL, labels: { severity: 'warning' } },
  { what: 'an alert without a severity that is left to the default receiver', routes: CRITICAL },
  { what: 'a team without a route of its own', routes: toPager('team="db"'), labels: { team: 'web' } },
  {
    what: 'a default receiver for critical alerts',
    routes: toPager('severity="warning"'),
    labels: { severity: 'critical' },
  },
  { what: 'a discarded heartbeat', routes: '{ receiver: nobody }', labels: { severity: 'none' } },
  { what: 'a fallback route', routes: `${CRITICAL}, { receiver: team }`, labels: { severity: 'critical' } },
  {
    what: "another team's route for critical alerts",
    routes: `{ matchers: [team="web", env="prod"], routes: [${CRITICAL}] }`,
    labels: { severity: 'critical' },
  },
  {
    what: 'a warning whose team has a route for critical alerts only',
    routes: `{ matchers: [severity="critical"], routes: [${toPager('team="db"')}] }`,
    labels: { severity: 'warning', team: 'db' },
  },
  {
    what: 'a route that continues for the sake of a later one',
    routes: `${toPager('instance="db1"', ', continue: true')}, { receiver: nobody, matchers: [team="web"] }`,
  },
  {
    what: 'a time interval with a time zone',
    routes: '{ mute_time_intervals: [lunch] }',
    sections: lunchFrom('13:00', ', location: UTC'),
  },
  { what: 'an aggregation that drops no label that matters', expression: 'min by (instance) (disk_free) < 1' },
  { what: 'a route for a heartbeat', routes: toPager('alertname="Watchdog"') },
  {
    what: 'routes for teams with similar names',
    routes: `${toPager('team="test"')}, { receiver: team, matchers: [team="rest"] }`,
    labels: { team: 'rest' },
  },
  { what: 'a silence for another host', steps: [silences(['alertname=DiskFull', 'instance=db2'])] },
  {
    what: 'an inhibiting alert on another host',
    sections: inhibitRule('alertname="HostDown"', 'alertname="DiskFull"', 'instance'),
    steps: [fires({ ...LABELS, ...HOST_DOWN, instance: 'db2' })],
  },
];
