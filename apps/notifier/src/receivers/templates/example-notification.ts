import { fingerprint } from '@tocsin/labels/fingerprint';
import type { Labels } from '@tocsin/labels/label-set';
import type { Notification } from '../../notifications/integration';
import {
  isNotifiedAsFiring,
  isNotifiedAsUnknown,
  type NotifiedAlert,
  type NotifyReason,
} from '../../notifications/notification-record';
import { commonPairs } from './notification-facts';

export interface ExampleAlert {
  readonly labels: Labels;
  readonly annotations: Labels;
  /** Null: depends on `endsAtMs`. */
  readonly status: 'firing' | 'resolved' | null;
  /** Epoch ms; null: now. */
  readonly startsAtMs: number | null;
  /** Epoch ms; null: none, or now for a resolved alert. */
  readonly endsAtMs: number | null;
  readonly generatorURL: string;
}

/** Alerts to try templates with. */
export interface ExampleGroup {
  readonly alerts: readonly ExampleAlert[];
  /** Null: the labels that all alerts share. */
  readonly groupLabels: Labels | null;
  /** Null: depends on the alerts. */
  readonly reason: NotifyReason | null;
}

export function exampleNotification(
  { alerts: examples, groupLabels, reason }: ExampleGroup,
  nowMs: number,
): Notification {
  const alerts = examples.map((alert) => frozen(alert, nowMs));
  const isResolved = !alerts.some(isNotifiedAsFiring);
  const end = alerts.some(isNotifiedAsUnknown) ? 'no data' : 'all alerts resolved';
  return {
    reason: reason ?? (isResolved ? end : 'first notification'),
    sequence: nowMs,
    groupKey: '{}:{}',
    groupLabels: groupLabels ?? commonPairs(alerts.map(({ labels }) => labels)),
    routeLabels: {},
    alerts,
    receiverData: {},
    previous: null,
  };
}

function frozen(alert: ExampleAlert, nowMs: number): NotifiedAlert {
  const { labels, annotations, generatorURL } = alert;
  const endMs = alert.endsAtMs ?? nowMs;
  const isResolved =
    alert.status === null ? alert.endsAtMs !== null && alert.endsAtMs <= nowMs : alert.status === 'resolved';
  return {
    fingerprint: fingerprint(labels),
    labels,
    annotations,
    startsAtMs: alert.startsAtMs ?? (isResolved ? Math.min(nowMs, endMs) : nowMs),
    endsAtMs: isResolved ? endMs : 0,
    startsAtOffsetMin: 0,
    endsAtOffsetMin: 0,
    generatorURL,
    version: 1,
  };
}
