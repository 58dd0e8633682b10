// The endpoints below /api/tocsin/v1. docs/schemas/openapi.json and their table in docs/api.md are made from this list.
import type { Schema } from './api-types';

export interface Operation {
  /** Method and path, such as `GET /groups`. */
  readonly endpoint: string;
  readonly id: string;
  readonly summary: string;
  /** Made for the web page: it may change in any version. */
  readonly isInternal?: true;
  /** `evaluator`: only that has it. `forwarded`: the notifier asks its evaluator. Default: the notifier answers. */
  readonly server?: 'evaluator' | 'forwarded';
  /** Descriptions of the parameters of the query. */
  readonly query?: Readonly<Record<string, string>>;
  /** The name of a type in libs/api, or a schema. */
  readonly body?: string | Schema;
  readonly isBodyOptional?: true;
  /** The name of a type in libs/api, `Name[]`, or a schema. Answers of an evaluator have it in `data`. Absent: no body. */
  readonly answer?: string | Schema;
  readonly errors?: Readonly<Record<number, string>>;
}

const text = (description: string) => ({ type: 'string', description });
const flag = (description: string) => ({ type: 'boolean', description });
const choice = (description: string, ...values: string[]) => ({ ...text(description), enum: values });
const list = (items: Schema) => ({ type: 'array', items });
const object = (properties: Schema, ...required: string[]) => ({ type: 'object', properties, required });
const labels = { $ref: '#/components/schemas/Labels' };
const texts = list({ type: 'string' });

const limit = 'Number of items on a page, up to 1000. Default: 100.';
const period = { from: 'Start of the period, RFC 3339.', to: 'End of the period, RFC 3339.' };
const ofEvents = {
  fingerprint: 'Only about this alert.',
  filter: 'Only about alerts with these matchers, such as `{severity="critical"}`.',
  kind: 'Kinds of events, separated by commas: see `TimelineKind`.',
  ...period,
  limit,
};
const since = (byDefault: string) => text(`RFC 3339, or a duration since \`start\`. Default: ${byDefault}.`);
const series = { 'match[]': 'A series selector.', start: 'Start of the period.', end: 'End of the period.' };

/** Prometheus' API below /api/v1. */
function metrics(path: string, id: string, answer: string | Schema, query: Record<string, string>): Operation {
  const summary = `The evaluator's \`/api/v1/${path}\``;
  return { endpoint: `GET /metrics/${path}`, id, summary, isInternal: true, server: 'forwarded', query, answer };
}

export const OPERATIONS: readonly Operation[] = [
  {
    endpoint: 'GET /groups',
    id: 'listGroups',
    summary: 'Groups with firing alerts, and who has acknowledged them',
    query: {
      filter: 'A matcher such as `alertname="DiskFull"`. It can be repeated: all must match.',
      receiver: 'A regular expression for the name of the receiver.',
      silenced: '`false` leaves out silenced alerts.',
      inhibited: '`false` leaves out inhibited alerts.',
      muted: '`false` leaves out groups that a time interval mutes.',
    },
    answer: 'FiringGroups',
  },
  {
    endpoint: 'POST /groups/{id}/acknowledgement',
    id: 'acknowledge',
    summary: 'Acknowledges the alerts of a group',
    body: 'NewAcknowledgement',
    answer: 'AcknowledgedGroup',
    errors: {
      404: 'There is no such group, none of these alerts is firing, or `alerts` is absent and the firing alerts are newer than the last notifications.',
    },
  },
  {
    endpoint: 'DELETE /groups/{id}/acknowledgement',
    id: 'withdrawAcknowledgement',
    summary: 'Withdraws acknowledgements',
    query: { by: 'Who withdraws them.', of: 'Only what this person has acknowledged.' },
    body: 'WithdrawnAcknowledgement',
    isBodyOptional: true,
    errors: { 404: 'There is no such acknowledgement.' },
  },
  {
    endpoint: 'GET /schedules',
    id: 'listSchedules',
    summary: 'Who is on call, now and in the next weeks',
    query: { weeks: 'From 1 to 9. Default: 4.' },
    answer: 'Schedules',
  },
  {
    endpoint: 'GET /incidents',
    id: 'listIncidents',
    summary: 'Who was called for each group with an escalation policy, and who is next',
    isInternal: true,
    answer: 'Incidents',
  },
  {
    endpoint: 'POST /explain',
    id: 'explain',
    summary: 'Why an alert is or is not notified',
    body: object(
      {
        labels,
        at: text('The time for which to answer, RFC 3339. Default: now.'),
        exact: flag('The alert has no further labels. Default: false.'),
      },
      'labels',
    ),
    answer: 'Explanation',
  },
  {
    endpoint: 'GET /timeline',
    id: 'listEvents',
    summary: 'What happened, newest first',
    query: {
      ...ofEvents,
      group: 'Only about the group with this ID.',
      receiver: 'Only about this receiver.',
      integration: 'Only about this integration: `receiver/kind/index`.',
      before: '`next` of the previous page.',
      after: '`latest` of an earlier answer.',
    },
    answer: 'TimelinePage',
  },
  {
    endpoint: 'GET /timeline/history',
    id: 'getHistory',
    summary: 'What became of the alerts of a period',
    isInternal: true,
    query: {
      ...ofEvents,
      text: 'In a label, an annotation, or the name of somebody who was notified or has acknowledged.',
      people: '`true`: only alerts for which somebody was called, or that somebody acknowledged.',
    },
    answer: 'History',
  },
  {
    endpoint: 'GET /timeline/notifications',
    id: 'countNotifications',
    summary: 'Numbers of notifications in the last 24 hours',
    answer: 'NotificationHistory',
  },
  {
    endpoint: 'GET /silence-matches',
    id: 'listSilenceMatches',
    summary: 'When each silence last matched an alert',
    answer: 'SilenceMatches',
  },
  { endpoint: 'GET /receivers', id: 'listReceivers', summary: 'Receivers, and whether they work', answer: 'Receivers' },
  {
    endpoint: 'POST /receivers/{name}/test',
    id: 'testReceiver',
    summary: 'Sends a test notification',
    body: object({
      labels,
      annotations: labels,
      status: choice('Default: firing.', 'firing', 'resolved'),
      integration: text('Such as `slack/0`. Default: all of the receiver.'),
      resolve: flag('Send a resolved notification afterwards. By default, the kind of receiver decides.'),
    }),
    isBodyOptional: true,
    answer: 'ReceiverTest',
    errors: { 404: 'There is no such receiver.', 429: 'Too many tests: see the header `Retry-After`.' },
  },
  {
    endpoint: 'GET /dead-letters',
    id: 'listFailedNotifications',
    summary: 'Failed notifications',
    query: { limit, cursor: '`next` of the previous page.' },
    answer: 'FailedNotifications',
  },
  {
    endpoint: 'POST /dead-letters/{id}/replay',
    id: 'retryNotification',
    summary: 'Retries a failed notification',
    answer: 'RetryResult',
    errors: { 400: 'All alerts of its group have resolved.', 404: 'There is no such notification.' },
  },
  {
    endpoint: 'POST /dead-letters/replay',
    id: 'retryReceiver',
    summary: 'Retries all failed notifications of a receiver',
    query: { receiver: 'Required. The name of the receiver.' },
    answer: 'RetryResult',
  },
  {
    endpoint: 'DELETE /dead-letters/{id}',
    id: 'dismissNotification',
    summary: 'Dismisses a failed notification',
    answer: 'DismissResult',
    errors: { 404: 'There is no such notification.' },
  },
  {
    endpoint: 'GET /config',
    id: 'getConfig',
    summary: 'The running configuration, without secrets',
    answer: 'RunningConfig',
  },
  { endpoint: 'GET /config/lint', id: 'lintConfig', summary: 'Warnings about the configuration', answer: 'ConfigLint' },
  { endpoint: 'GET /routes', id: 'getRoutes', summary: 'The routing tree and the time intervals', answer: 'Routes' },
  {
    endpoint: 'GET /cluster',
    id: 'getCluster',
    summary: 'The notifiers, and whether they reach Redis',
    answer: 'Cluster',
  },
  {
    endpoint: 'POST /simulate',
    id: 'simulate',
    summary: 'Which notifications given alerts would cause',
    body: object({
      config: text('The text of an alertmanager.yml. Default: the running configuration.'),
      start: text('RFC 3339. Default: now.'),
      duration: text('Default: 1h.'),
      alerts: list(
        object(
          { labels, annotations: labels, at: since('`start`'), startsAt: since('`at`'), endsAt: since('never') },
          'labels',
        ),
      ),
      silences: list(
        object(
          {
            id: text('A name for it in the answer.'),
            matchers: list(text('Such as `severity="critical"`.')),
            startsAt: since('`start`'),
            endsAt: since('the end of the simulation'),
            createdBy: text('Who creates it.'),
            comment: text('Why.'),
          },
          'matchers',
        ),
      ),
      acknowledgements: list(
        object(
          {
            by: text('Who acknowledges.'),
            at: since('`start`'),
            until: since('`acknowledge_timeout`'),
            note: text('What they say.'),
          },
          'by',
        ),
      ),
    }),
    answer: 'Simulation',
  },
  {
    endpoint: 'POST /templates/render',
    id: 'renderTemplate',
    summary: 'Renders a template, with those of the running configuration',
    body: object(
      {
        template: text('The text of the template.'),
        language: choice('Default: that of the receiver, or of `global`.', 'go', 'handlebars'),
        type: choice('Default: text.', 'text', 'html'),
        receiver: text('The receiver whose name and language are used.'),
        alerts: {
          description: 'At most 500. Default: an example.',
          ...list(
            object(
              {
                labels,
                annotations: labels,
                status: choice('Default: by `endsAt`.', 'firing', 'resolved'),
                startsAt: text('RFC 3339.'),
                endsAt: text('RFC 3339.'),
                generatorURL: text('Link to its source.'),
              },
              'labels',
            ),
          ),
        },
        groupLabels: labels,
        reason: text('Why the notification is sent, such as `first notification`. Needs `alerts`.'),
      },
      'template',
    ),
    answer: 'RenderedTemplate',
    errors: { 400: 'The request is invalid, or the template fails: then the JSON field `error` names the place.' },
  },
  {
    endpoint: 'GET /rules/{group}/{rule}/evaluations',
    id: 'listEvaluations',
    summary: 'The last evaluations of a rule, by the IDs in `/api/v1/rules`. The evaluator has it, too',
    server: 'forwarded',
    answer: 'RuleEvaluations',
  },
  {
    endpoint: 'POST /rules/evaluate',
    id: 'evaluateRule',
    summary: 'Evaluates a rule once, without effect',
    server: 'evaluator',
    body: object(
      {
        alert: text('Name of an alerting rule.'),
        record: text('Name of a recording rule.'),
        expr: text('PromQL.'),
        for: text('Such as `5m`.'),
        labels,
        annotations: labels,
        time: text('RFC 3339. Default: now.'),
      },
      'expr',
    ),
    answer: 'TriedRule',
  },
  {
    endpoint: 'GET /rules/status',
    id: 'getEvaluationStatus',
    summary: 'Jobs without data, and whether the evaluator works without Redis',
    server: 'evaluator',
    answer: 'EvaluationStatus',
  },
  {
    endpoint: 'GET /events',
    id: 'streamEvents',
    summary: 'Alerts, groups and silences as server-sent events',
    isInternal: true,
    query: { after: 'ID of the last event `ready`: only later changes follow.' },
  },
  {
    endpoint: 'GET /pushes',
    id: 'listLatePushes',
    summary: 'Jobs that push late',
    isInternal: true,
    answer: 'LastPush[]',
  },
  {
    endpoint: 'GET /rules',
    id: 'listRules',
    summary: "The evaluator's `/api/v1/rules`",
    isInternal: true,
    server: 'forwarded',
    query: { type: '`alert` or `record`.', exclude_alerts: '`true` leaves out the alerts.' },
    answer: 'Rules',
  },
  metrics('query', 'query', 'InstantQueryData', { query: 'Required. PromQL.', time: 'Default: now.' }),
  metrics('query_range', 'queryRange', 'RangeQueryData', {
    query: 'Required. PromQL.',
    start: 'Required. Start of the period.',
    end: 'Required. End of the period.',
    step: 'Required. Such as `15s`.',
  }),
  metrics('series', 'listSeries', 'Labels[]', series),
  metrics('labels', 'listLabelNames', texts, series),
  metrics('label/{name}/values', 'listLabelValues', texts, series),
  metrics('metadata', 'listMetadata', { type: 'object' }, { metric: 'Only of this metric.' }),
  metrics('targets', 'listTargets', 'Targets', { state: '`active`, `dropped` or `any`.' }),
  metrics('format_query', 'formatQuery', { type: 'string' }, { query: 'Required. PromQL.' }),
];
