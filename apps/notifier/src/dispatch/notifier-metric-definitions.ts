import { BUILD_INFO_LABELS } from '@tocsin/common/metrics/build-info';
import { counter, gauge, histogram } from '@tocsin/common/metrics/metric-definition';

/**
 * The notifier's metrics. Those named `alertmanager_*` have Alertmanager's names, types, and labels. The help texts are
 * repeated in `docs/reference/metrics.md`.
 */
export const notifierMetrics = {
  alerts: gauge('alertmanager_alerts', 'Firing alerts by state.', ['state', 'group_key']),
  received: counter(
    'alertmanager_alerts_received_total',
    "Alerts received. Version is v2 for the API and queue for Tocsin's evaluators.",
    ['status', 'version'],
  ),
  invalid: counter('alertmanager_alerts_invalid_total', 'Invalid alerts received.', ['version']),
  perAlertLimit: gauge(
    'alertmanager_alerts_per_alert_limit',
    'Maximum number of alerts with the same alertname; 0 if unlimited.',
  ),
  limited: counter('alertmanager_alerts_limited_total', 'Alerts dropped because of --alerts.per-alertname-limit.', [
    'alertname',
  ]),
  rejections: counter(
    'tocsin_alert_rejections_total',
    'Times that alerts were rejected. The code label is the HTTP status, or none if the sender got no error.',
    ['code'],
  ),
  memoryBudget: gauge('tocsin_alert_memory_budget_bytes', 'Memory that alerts and groups may use.'),
  memoryUsed: gauge('tocsin_alert_memory_used_bytes', 'Estimated memory that alerts and groups use.'),
  flooding: gauge(
    'tocsin_alert_flood',
    '1 for each alert name or receiver that has exceeded its share of the memory budget in the last five minutes.',
    ['alertname', 'receiver'],
  ),
  ended: counter(
    'tocsin_alerts_ended_on_arrival_total',
    'New alerts that arrived with an end time in the past, and so caused no notification.',
  ),
  groups: gauge('alertmanager_dispatcher_aggregation_groups', 'Groups with alerts.'),
  notifications: counter('alertmanager_notifications_total', 'Notifications that became due.', [
    'integration',
    'receiver_name',
  ]),
  notificationsFailed: counter(
    'alertmanager_notifications_failed_total',
    'Notifications that failed permanently, by the reason of the last failure.',
    ['integration', 'receiver_name', 'reason'],
  ),
  requests: counter('alertmanager_notification_requests_total', 'Attempts to send a notification.', [
    'integration',
    'receiver_name',
  ]),
  requestsFailed: counter(
    'alertmanager_notification_requests_failed_total',
    'Failed attempts to send a notification.',
    ['integration', 'receiver_name'],
  ),
  latency: histogram(
    'alertmanager_notification_latency_seconds',
    'Duration of an attempt to send a notification.',
    [1, 5, 10, 15, 20],
    ['integration', 'receiver_name'],
  ),
  suppressed: counter(
    'alertmanager_notifications_suppressed_total',
    'Suppressed alerts, counted at each flush of their group.',
    ['reason'],
  ),
  configHash: gauge('alertmanager_config_hash', 'Hash of the running configuration.'),
  reloadOk: gauge(
    'alertmanager_config_last_reload_successful',
    'Whether the last reload of the configuration succeeded.',
  ),
  reloadedAt: gauge('alertmanager_config_last_reload_success_timestamp_seconds', 'Time of the last successful reload.'),
  ignoredSettings: gauge(
    'tocsin_config_ignored_settings',
    'Settings in the on-call or extensions file that are ignored because they do not match alertmanager.yml.',
  ),
  receivers: gauge('alertmanager_receivers', 'Receivers used by routes.'),
  integrations: gauge('alertmanager_integrations', 'Integrations of the receivers that routes use.'),
  inhibitionRules: gauge('alertmanager_inhibition_rules', 'Inhibition rules.'),
  clusterEnabled: gauge('alertmanager_cluster_enabled', 'Whether notifiers share their state in Redis.'),
  clusterMembers: gauge('alertmanager_cluster_members', 'Running notifiers, including this one.'),
  peerInfo: gauge('alertmanager_cluster_peer_info', 'Always 1, for this notifier.', ['peer']),
  aliveMessages: counter('alertmanager_cluster_alive_messages_total', 'Always 0, because there is no gossip.', [
    'peer',
  ]),
  peerPosition: gauge(
    'alertmanager_peer_position',
    'Position of this notifier among the running ones, by name. It has no effect.',
  ),
  configDivergent: gauge(
    'tocsin_cluster_config_divergent_instances',
    'Running notifiers whose configuration differs from the one on this notifier.',
  ),
  buildInfo: gauge(
    'alertmanager_build_info',
    "Always 1. The version is that of the compatible Alertmanager, followed by Tocsin's.",
    BUILD_INFO_LABELS,
  ),
  flushLateness: histogram(
    'tocsin_flush_lateness_seconds',
    'Delay between the time when an alert group was due and the time when the notifier processed it.',
    [0.01, 0.05, 0.1, 0.25, 0.5, 1, 2, 5, 10, 30],
  ),
  queueDepth: gauge(
    'tocsin_due_queue_depth',
    'Alert groups or deliveries that are scheduled or in progress, by queue.',
    ['queue'],
  ),
  failedPermanently: counter('tocsin_failed_notifications_total', 'Notifications that failed permanently.', [
    'integration',
  ]),
  inFlight: gauge('tocsin_deliveries_in_flight', 'Attempts to send a notification that are in progress.', [
    'integration',
  ]),
  retries: counter('tocsin_delivery_retries_total', 'Failed attempts that are retried.', ['integration']),
  unrecorded: counter(
    'tocsin_notifications_unrecorded_total',
    'Notifications whose delivery could not be saved immediately. They may be sent again.',
    ['integration'],
  ),
  rateLimited: counter(
    'tocsin_delivery_rate_limited_total',
    'Times that an integration had to wait for its own rate limit or for that of the receiving service.',
    ['integration'],
  ),
  unavailable: gauge(
    'tocsin_integrations_unavailable',
    'Integrations whose last ten attempts on this notifier failed.',
    ['integration'],
  ),
  rejectedRecipients: counter(
    'tocsin_email_recipients_rejected_total',
    'Recipients that did not get an email that the mail server accepted for others.',
  ),
  fallbackMessages: counter(
    'tocsin_fallback_messages_total',
    'Fallback messages sent because a template failed or its result was rejected.',
    ['integration'],
  ),
  failedStored: gauge('tocsin_failed_notifications', 'Failed notifications that can be retried or dismissed.'),
  unfinishedRetries: counter(
    'tocsin_poison_members_total',
    'Attempts to process an alert group or delivery that repeatedly failed to finish. Retries happen once a minute.',
    ['queue'],
  ),
  dueTimesCorrected: counter(
    'tocsin_due_times_corrected_total',
    'Timers of alert groups and deliveries that were corrected after the clock was set back.',
    ['queue'],
  ),
  clockSkew: gauge('tocsin_clock_skew_seconds', 'How far the local clock is ahead of the clock of the Redis server.'),
  replicaPosition: gauge(
    'tocsin_replica_position',
    'Sequence number of the last change to alerts, silences, or acknowledgements that this notifier has applied.',
  ),
  timelineEvents: counter('tocsin_timeline_events_total', 'Events recorded in the timeline.'),
  timelineDropped: counter(
    'tocsin_timeline_dropped_total',
    'Timeline events that were dropped because storage was unavailable for too long.',
  ),
  historyBytes: gauge('tocsin_history_size_bytes', 'Size of the compressed part of the timeline or the audit log.', [
    'log',
  ]),
  historyCapacity: gauge(
    'tocsin_history_capacity_seconds',
    'How much history fits at its average rate so far, up to its retention.',
    ['log'],
  ),
} as const;
