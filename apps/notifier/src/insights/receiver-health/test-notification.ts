import { quote } from '@tocsin/go/text/quote';
import { type Labels, formatLabelSet, createLabels, labelValue } from '@tocsin/labels/label-set';
import { opensIncidents } from '../../receivers/integration-kinds';
import { createSampleAlert, createSampleNotification } from '../../receivers/templates/examples';
import type { Notification } from '../../receivers/integration';
import type { ReceiverData } from '../../storage/notifications/notification-record';

/** What to send to test a receiver. */
export interface TestRequest {
  /** The test alert's labels. `alertname` defaults to `TocsinTest`. */
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly status: 'firing' | 'resolved';
  /** The only integration to test, such as `slack/0`, or null to test all of the receiver's. */
  readonly integration: string | null;
  /** Whether to send a resolved notification afterward. If null, only integrations that open incidents get one. */
  readonly resolve: boolean | null;
}

/** Label and annotation of test notifications. Receivers may depend on them: keep their names and values. */
const MARK = 'tocsin_test';
const MARK_VALUE = 'TEST';
const SUMMARY_PREFIX = '[TEST]';
const EXPLANATION = 'This is a test notification. No action is needed.';

/** How long the alert of a resolved test notification was firing, ms. */
const FIRING_TIME_MS = 60_000;

/**
 * Builds a test notification. Its group key depends only on the receiver and the labels, so a later test with the same
 * labels updates or resolves the incident that this test opens. The key never matches a real group's.
 */
export function buildTestNotification(request: TestRequest, receiver: string, nowMs: number): Notification {
  const alertname = labelValue(request.labels, 'alertname') ?? 'TocsinTest';
  const labels = createLabels([['alertname', alertname], ...Object.entries(request.labels), [MARK, MARK_VALUE]]);
  const isResolved = request.status === 'resolved';
  const alert = createSampleAlert({
    labels,
    annotations: withMark(request.annotations, receiver),
    startsAtMs: isResolved ? nowMs - FIRING_TIME_MS : nowMs,
    endsAtMs: isResolved ? nowMs : 0,
  });
  return createSampleNotification({
    sequence: nowMs,
    groupKey: `{}:${formatLabelSet({ [MARK]: `${receiver}/${alert.fingerprint}` })}`,
    groupLabels: { alertname, [MARK]: MARK_VALUE },
    alerts: [alert],
  });
}

function withMark(annotations: Labels, receiver: string): Labels {
  const summary = labelValue(annotations, 'summary') ?? `Test of receiver ${receiver}`;
  const marked = summary.startsWith(SUMMARY_PREFIX) ? summary : `${SUMMARY_PREFIX} ${summary}`;
  return createLabels([...Object.entries(annotations), ['summary', marked], [MARK, EXPLANATION]]);
}

/** Returns whether a resolved notification follows the test. `kind` is the integration's, such as `slack`. */
export function isResolvedAfterwards({ status, resolve }: TestRequest, kind: string): boolean {
  // An incident stays open until it gets a resolved notification.
  return status === 'firing' && (resolve ?? opensIncidents(kind));
}

/** Builds the resolved notification that follows `sent`. `receiverData` is what the integration returned for `sent`. */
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

/** Returns the error for a test that matches none of a receiver's integrations, which are listed in `known`. */
export function describeUnknownIntegration(
  receiver: string,
  integration: string | null,
  known: readonly string[],
): string {
  if (known.length === 0) return `receiver ${quote(receiver)} has no integrations`;
  return `receiver ${quote(receiver)} has no integration ${quote(integration ?? '')}; available: ${known.join(', ')}`;
}
