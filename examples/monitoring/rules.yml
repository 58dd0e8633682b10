# Alerts about Tocsin itself, for Prometheus, vmalert or another Tocsin. See docs/monitoring.md.
# They expect the `job` label of Tocsin's targets to contain "tocsin".
groups:
  - name: tocsin
    rules:
      - alert: TocsinDown
        expr: up{job=~".*tocsin.*"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Tocsin on {{ $labels.instance }} is down
          description: It has not responded for two minutes. Check its log, and the log of systemd or Kubernetes.
          documentation: docs/running.md

      - alert: TocsinConfigurationInvalid
        expr: >-
          alertmanager_config_last_reload_successful{job=~".*tocsin.*"} == 0
          or prometheus_config_last_reload_successful{job=~".*tocsin.*"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The configuration files of {{ $labels.instance }} have errors
          description: It still uses the previous configuration. To see the errors, check the log or run "tocsin check config" and "tocsin check rules".
          documentation: docs/reference/failures.md

      - alert: TocsinStateUnavailable
        # Without Redis, TocsinInOutageMode fires.
        expr: tocsin_state_available{job=~".*tocsin.*"} == 0 unless tocsin_outage_mode == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The notifier {{ $labels.instance }} cannot store its state
          description: Its disk is full or read-only, or Redis is not ready. /-/ready names the reason.
          documentation: docs/reference/failures.md

      - alert: TocsinStateCorrupt
        expr: tocsin_state_unreadable_rows{job=~".*tocsin.*"} > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} rows of the state of {{ $labels.instance }} were unreadable'
          description: The log says what is missing. Check the disk, and check the silences in the web UI. The alert resolves at the next start.
          documentation: docs/backup.md#recover-from-corrupt-state

      - alert: TocsinClockSetBack
        expr: >-
          increase(tocsin_due_times_corrected_total{job=~".*tocsin.*"}[15m]) > 0
          or increase(tocsin_rule_group_times_corrected_total{job=~".*tocsin.*"}[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: The clock of {{ $labels.instance }} was ahead and has been set back
          description: Alerts may have resolved too early meanwhile. Check how the machine gets its time.
          documentation: docs/reference/failures.md

  - name: tocsin-notifier
    rules:
      - alert: TocsinNotificationsFailing
        expr: increase(alertmanager_notifications_failed_total{job=~".*tocsin.*"}[15m]) > 0
        labels: { severity: critical }
        annotations:
          summary: Notifications to {{ $labels.integration }} fail ({{ $labels.reason }})
          description: '"tocsin failed-notifications" lists them with their errors. Once the receiver works, "tocsin failed-notifications retry ID" retries them.'
          documentation: docs/receivers.md#handle-failed-notifications

      - alert: TocsinReceiverUnavailable
        expr: tocsin_integrations_unavailable{job=~".*tocsin.*"} > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} {{ $labels.integration }} receivers have been unavailable for ten minutes'
          description: Receivers in the web UI shows which ones, and the last error. "tocsin receivers test NAME" sends a test notification.
          documentation: docs/receivers.md#handle-failed-notifications

      - alert: TocsinTemplateFailing
        expr: increase(tocsin_fallback_messages_total{job=~".*tocsin.*"}[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: A template for {{ $labels.integration }} fails, and fallback messages are sent
          description: Receivers in the web UI shows the error. "tocsin template render" tries a template.
          documentation: docs/receivers.md#send-a-test-notification

      - alert: TocsinNotificationsLate
        expr: histogram_quantile(0.99, rate(tocsin_flush_lateness_seconds_bucket{job=~".*tocsin.*"}[5m])) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Notifications of {{ $labels.instance }} are {{ $value | humanizeDuration }} late
          description: The machine, its disk or Redis is too slow. Give it more CPU time, or split the alerts among installations.
          documentation: docs/sizing.md#groups

      - alert: TocsinWorkNeverCompletes
        expr: increase(tocsin_poison_members_total{job=~".*tocsin.*"}[15m]) > 0
        labels: { severity: critical }
        annotations:
          summary: A notification or a group on {{ $labels.instance }} crashes repeatedly
          description: The log and the timeline name it. It is retried once a minute. Please report the error.
          documentation: docs/receivers.md#handle-failed-notifications

      - alert: TocsinOnCallUnreachable
        expr: max by (job) (tocsin_oncall_unreachable{job=~".*tocsin.*"}) == 1
        labels: { severity: critical }
        annotations:
          summary: Everyone on call is unreachable for an alert
          description: The list of failed notifications names the group. "tocsin receivers test" shows which contact methods work.
          documentation: docs/reference/oncall-yml.md#escalation-details

      - alert: TocsinNoOneOnCall
        expr: max by (job, schedule) (tocsin_oncall_uncovered{job=~".*tocsin.*"}) == 1
        labels: { severity: warning }
        annotations:
          summary: No one is on call in schedule {{ $labels.schedule }}
          description: Add someone to its overrides or rotations, and reload. "tocsin oncall {{ $labels.schedule }}" lists the shifts.
          documentation: docs/reference/oncall-yml.md#schedules

      - alert: TocsinTimelineIncomplete
        expr: increase(tocsin_timeline_dropped_total{job=~".*tocsin.*"}[15m]) > 0
        labels: { severity: info }
        annotations:
          summary: The timeline of {{ $labels.instance }} is incomplete
          description: Events could not be written for too long. Notifications are not affected.
          documentation: docs/reference/explanations.md#the-timeline

  - name: tocsin-cluster
    rules:
      - alert: TocsinClusterIncomplete
        expr: >-
          alertmanager_cluster_members{job=~".*tocsin.*"}
          < on (job) group_left count by (job) (alertmanager_cluster_enabled{job=~".*tocsin.*"} == 1)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} knows only {{ $value }} of the notifiers'
          description: Notifications may be sent twice. All notifiers need the same REDIS_URL and --redis.prefix.
          documentation: docs/reference/redis.md#requirements

      - alert: TocsinInOutageMode
        expr: tocsin_outage_mode{job=~".*tocsin.*"} == 1 or tocsin_evaluator_outage_mode{job=~".*tocsin.*"} == 1
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} is in outage mode, because Redis is unavailable'
          description: Notifications are still sent, and may be repeated by other notifiers. Evaluators send alerts only to --notifier.url. Restore Redis.
          documentation: docs/high-availability.md#redis-outages

      - alert: TocsinAlertsQueueStuck
        expr: max by (job) (tocsin_alerts_queue_oldest_job_age_seconds{job=~".*tocsin.*"}) > 120
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Alerts have been waiting for a notifier for {{ $value | humanizeDuration }}
          description: No one is notified of these alerts yet. Check that a notifier is running and has the same REDIS_URL and --redis.prefix as the evaluators.
          documentation: docs/reference/failures.md#the-alerts-queue

      - alert: TocsinAlertsQueueFailing
        expr: max by (job) (tocsin_alerts_queue_failed_jobs{job=~".*tocsin.*"}) > 0
        labels: { severity: warning }
        annotations:
          summary: Notifiers failed to process {{ $value }} jobs with alerts in the past hour
          description: Evaluators send these alerts again, so notifications may have been late. Search the notifiers' logs for "Message failed permanently".
          documentation: docs/reference/failures.md#the-alerts-queue

      - alert: TocsinConfigurationsDiffer
        expr: tocsin_cluster_config_divergent_instances{job=~".*tocsin.*"} > 0
        for: 20m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} notifiers have a different configuration than {{ $labels.instance }}'
          description: Deploy the same alertmanager.yml to all notifiers.
          documentation: docs/reference/failures.md#configuration-in-a-cluster

      - alert: TocsinClockSkewed
        expr: abs(tocsin_clock_skew_seconds{job=~".*tocsin.*"}) > 5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The clocks of {{ $labels.instance }} and of its Redis differ by {{ $value | humanizeDuration }}
          description: Tocsin uses the time of Redis. Check how both machines get their time.
          documentation: docs/reference/redis.md#requirements

  # Failing rules have alerts of their own, which the evaluator sends without this file.
  - name: tocsin-evaluator
    rules:
      - alert: TocsinRulesNotEvaluated
        # In a cluster, only one evaluator evaluates each group. After a restart, the metric is missing until the first evaluation.
        expr: >-
          count by (job) (
            time() - max by (job, rule_group) (last_over_time(prometheus_rule_group_last_evaluation_timestamp_seconds{job=~".*tocsin.*"}[1d]))
            > 3 * clamp_min(max by (job, rule_group) (prometheus_rule_group_interval_seconds{job=~".*tocsin.*"}), 60)
          )
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} rule groups of {{ $labels.job }} are not evaluated'
          description: New problems are not noticed, and firing alerts time out. The log of the evaluators has the reason.
          documentation: docs/reference/failures.md

      - alert: TocsinAlertsNotSent
        expr: >-
          increase(prometheus_notifications_errors_total{job=~".*tocsin.*"}[5m]) > 0
          or increase(prometheus_notifications_dropped_total{job=~".*tocsin.*"}[5m]) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The evaluator {{ $labels.instance }} cannot send alerts to {{ $labels.alertmanager }}
          description: The log has the reason. Check that the notifier runs, and --notifier.url.
          documentation: docs/reference/cli.md#evaluator

      - alert: TocsinDiscoveryFailing
        expr: increase(prometheus_sd_refresh_failures_total{job=~".*tocsin.*"}[10m]) > 0
        for: 20m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot read the targets of {{ $labels.config }}'
          description: Known targets stay in use, but new ones are missing. The log has the reason. Check the file, URL or DNS name of the service discovery, and its password.
          documentation: docs/collecting-metrics.md#use-tls-service-discovery-or-relabeling

      - alert: TocsinSamplesNotForwarded
        expr: rate(prometheus_remote_storage_samples_retried_total{job=~".*tocsin.*"}[5m]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has not reached {{ $labels.url }} for 15 minutes'
          description: Samples wait for the remote write target. The log has the reason.
          documentation: docs/reference/prometheus-yml.md#remote_write

      - alert: TocsinSamplesLost
        expr: >-
          increase(prometheus_remote_storage_samples_failed_total{job=~".*tocsin.*"}[15m]) > 0
          or increase(prometheus_remote_storage_samples_dropped_total{job=~".*tocsin.*", reason!="dropped_series"}[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: Samples from {{ $labels.instance }} to {{ $labels.url }} were lost
          description: The target rejected them, or was unavailable for too long. The log has the reason.
          documentation: docs/reference/prometheus-yml.md#remote_write

      - alert: TocsinKubernetesUnavailable
        expr: tocsin_kubernetes_api_unavailable{job=~".*tocsin.*"} == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has not reached the Kubernetes API for 15 minutes'
          description: It still evaluates the last rules that it read. The log has the reason, such as missing access.
          documentation: docs/kubernetes.md#evaluate-prometheusrule-resources

      - alert: TocsinResourceInvalid
        expr: tocsin_kubernetes_rule_errors{job=~".*tocsin.*"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: PrometheusRule resources have {{ $value }} errors
          description: Their last valid rules stay in use, if there are any. The log of {{ $labels.instance }} has the errors.
          documentation: docs/kubernetes.md#evaluate-prometheusrule-resources

  - name: tocsin-metrics-source
    rules:
      - alert: TocsinMetricsStoreFull
        expr: >-
          increase(tocsin_scraped_series_dropped_total{job=~".*tocsin.*"}[15m]) > 0
          or increase(tocsin_remote_write_samples_rejected_total{job=~".*tocsin.*", reason="series_limit"}[15m]) > 0
          or increase(tocsin_pushes_total{job=~".*tocsin.*", result="series_limit"}[15m]) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} drops new series'
          description: Rules do not see them. Scrape less, or increase --metrics.max-series and --metrics.max-memory-bytes.
          documentation: docs/reference/metrics-store.md#storage-limits

      - alert: TocsinMetricsNotOnDisk
        expr: increase(tocsin_store_unwritten_samples_total{job=~".*tocsin.*"}[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot write metrics to its disk'
          description: They are lost with the next restart. Free at least 128 MiB below --storage.path.
          documentation: docs/reference/metrics-store.md#when-something-fails

      - alert: TocsinMetricsCorrupt
        expr: >-
          prometheus_tsdb_wal_corruptions_total{job=~".*tocsin.*"} > 0
          or tocsin_pushed_groups_unreadable{job=~".*tocsin.*"} > 0
        labels: { severity: warning }
        annotations:
          summary: Stored metrics of {{ $labels.instance }} were corrupt
          description: Samples or pushed groups are missing. The log names the files. Check the disk. The alert resolves at the next start.
          documentation: docs/reference/metrics-store.md#when-something-fails

      - alert: TocsinMetricsThreadCrashed
        expr: increase(tocsin_metrics_thread_crashes_total{job=~".*tocsin.*"}[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: The built-in metrics store of {{ $labels.instance }} crashed and was restarted
          description: A few seconds of scrapes and rule evaluations are missing. The log has the error. Please report it.
          documentation: docs/contributing/architecture.md
