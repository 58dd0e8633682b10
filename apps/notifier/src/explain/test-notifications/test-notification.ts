import { fingerprint } from '@tocsin/labels/fingerprint';
import { type Labels, labelSetText, labelsOf, labelValue } from '@tocsin/labels/label-set';
import type { Notification } from '../../notifications/integration';
import type { ReceiverData } from '../../notifications/notification-record';

/** What to send to test a receiver. */
export interface TestRequest {
  /** Default `alertname`: `TocsinTest`. */
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly status: 'firing' | 'resolved';
  /** The only integration to test, such as `slack/0`; null: all of the receiver. */
  readonly integration: string | null;
  /** Whether a resolved notification follows a firing one; null: only for receivers that open incidents. */
  readonly resolve: boolean | null;
}

/** Label and annotation of test notifications. Receivers may depend on them: keep their names and values. */
const MARK = 'tocsin_drill';
const MARK_VALUE = 'DRILL';
const SUMMARY_PREFIX = '[DRILL]';
const EXPLANATION = 'This is a test notification. No action is needed.';

/** How long the alert of a resolved test notification was firing, ms. */
const FIRING_TIME_MS = 60_000;

/** Integrations that open incidents, which stay open until they get a resolved notification. */
const OPENS_INCIDENTS: ReadonlySet<string> = new Set(['pagerduty', 'opsgenie', 'victorops', 'jira', 'incidentio']);

/** Builds a test notification. Its group key depends only on receiver and labels, and no real group has it: a later test
 *  with the same labels updates or resolves the incident that this one opens. */
export function buildTestNotification(request: TestRequest, receiver: string, nowMs: number): Notification {
  const alertname = labelValue(request.labels, 'alertname') ?? 'TocsinTest';
  const labels = labelsOf([['alertname', alertname], ...Object.entries(request.labels), [MARK, MARK_VALUE]]);
  const id = fingerprint(labels);
  const isResolved = request.status === 'resolved';
  return {
    reason: isResolved ? 'all alerts resolved' : 'first notification',
    sequence: nowMs,
    groupKey: `{}:${labelSetText({ [MARK]: `${receiver}/${id}` })}`,
    groupLabels: { alertname, [MARK]: MARK_VALUE },
    routeLabels: {},
    alerts: [
      {
        fingerprint: id,
        labels,
        annotations: withMark(request.annotations, receiver),
        startsAtMs: isResolved ? nowMs - FIRING_TIME_MS : nowMs,
        endsAtMs: isResolved ? nowMs : 0,
        startsAtOffsetMin: 0,
        endsAtOffsetMin: 0,
        generatorURL: '',
        version: 1,
      },
    ],
    receiverData: {},
    previous: null,
  };
}

function withMark(annotations: Labels, receiver: string): Labels {
  const summary = labelValue(annotations, 'summary') ?? `Test of receiver ${receiver}`;
  const marked = summary.startsWith(SUMMARY_PREFIX) ? summary : `${SUMMARY_PREFIX} ${summary}`;
  return labelsOf([...Object.entries(annotations), ['summary', marked], [MARK, EXPLANATION]]);
}

/** Whether a resolved notification follows the test notification. `kind`: of the integration, such as `slack`. */
export function isResolvedAfterwards({ status, resolve }: TestRequest, kind: string): boolean {
  return status === 'firing' && (resolve ?? OPENS_INCIDENTS.has(kind));
}

/** Builds the resolved notification that follows `sent`. `receiverData`: what the integration returned for `sent`. */
export function buildResolvedNotification(sent: Notification, receiverData: ReceiverData, nowMs: number): Notification {
  const sequence = Math.max(sent.sequence + 1, nowMs);
  const firing = sent.alerts.map(({ fingerprint: id }) => id);
  return {
    ...sent,
    reason: 'all alerts resolved',
    sequence,
    alerts: sent.alerts.map((alert) => ({ ...alert, endsAtMs: Math.max(alert.startsAtMs + 1, nowMs) })),
    receiverData,
    previous: { sequence: sent.sequence, atMs: sent.sequence, firing, resolved: [], receiverData },
  };
}
