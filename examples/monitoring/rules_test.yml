# Run with: tocsin test rules examples/monitoring/rules_test.yml
rule_files: [rules.yml]

tests:
  - name: nothing fires while all is well
    interval: 1m
    input_series:
      - { series: 'up{job="tocsin", instance="a"}', values: 1x30 }
      - { series: 'alertmanager_config_last_reload_successful{job="tocsin", instance="a"}', values: 1x30 }
      - { series: 'prometheus_config_last_reload_successful{job="tocsin", instance="a"}', values: 1x30 }
      - { series: 'tocsin_state_available{job="tocsin", instance="a"}', values: 1x30 }
      - { series: 'tocsin_outage_mode{job="tocsin", instance="a"}', values: 0x30 }
      - { series: 'tocsin_integrations_unavailable{job="tocsin", instance="a", integration="slack"}', values: 0x30 }
      - { series: 'tocsin_flush_lateness_seconds_bucket{job="tocsin", instance="a", le="1"}', values: 0+10x30 }
      - { series: 'tocsin_flush_lateness_seconds_bucket{job="tocsin", instance="a", le="+Inf"}', values: 0+10x30 }
      - {
          series: 'prometheus_rule_group_interval_seconds{job="tocsin", instance="a", rule_group="r.yml;g"}',
          values: 15x30,
        }
      - {
          series: 'prometheus_rule_group_interval_seconds{job="tocsin", instance="b", rule_group="r.yml;g"}',
          values: 15x30,
        }
      # The group has moved to another evaluator.
      - series: 'prometheus_rule_group_last_evaluation_timestamp_seconds{job="tocsin", instance="a", rule_group="r.yml;g"}'
        values: 0x30
      - series: 'prometheus_rule_group_last_evaluation_timestamp_seconds{job="tocsin", instance="b", rule_group="r.yml;g"}'
        values: 0+60x30
      - { series: 'tocsin_oncall_uncovered{job="tocsin", instance="a", schedule="db"}', values: 0x30 }
      - { series: 'tocsin_oncall_unreachable{job="tocsin", instance="a"}', values: 0x30 }
      # These failures happened before the test began.
      - series: 'alertmanager_notifications_failed_total{job="tocsin", instance="a", integration="slack", reason="other"}'
        values: 7x30
      # Relabeling drops these on purpose.
      - series: 'prometheus_remote_storage_samples_dropped_total{job="tocsin", instance="a", reason="dropped_series"}'
        values: 0+10x30
      # Two notifiers that share their state, and two that do not.
      - { series: 'alertmanager_cluster_members{job="tocsin", instance="a"}', values: 2x30 }
      - { series: 'alertmanager_cluster_members{job="tocsin", instance="b"}', values: 2x30 }
      - { series: 'alertmanager_cluster_enabled{job="tocsin", instance="a"}', values: 1x30 }
      - { series: 'alertmanager_cluster_enabled{job="tocsin", instance="b"}', values: 1x30 }
      - { series: 'alertmanager_cluster_members{job="tocsin-test", instance="c"}', values: 1x30 }
      - { series: 'alertmanager_cluster_members{job="tocsin-test", instance="d"}', values: 1x30 }
      - { series: 'alertmanager_cluster_enabled{job="tocsin-test", instance="c"}', values: 0x30 }
      - { series: 'alertmanager_cluster_enabled{job="tocsin-test", instance="d"}', values: 0x30 }
      # Other software.
      - { series: 'up{job="node", instance="db1"}', values: 0x30 }
      - { series: 'alertmanager_config_last_reload_successful{job="alertmanager", instance="e"}', values: 0x30 }
    promql_expr_test:
      - { eval_time: 30m, expr: ALERTS, exp_samples: [] }

  - name: a restart is no alert, a longer absence is
    interval: 1m
    input_series:
      # A job as the Helm chart names it.
      - { series: 'up{job="prod-tocsin-notifier", instance="a"}', values: 1x5 0 1x5 0x9 }
    promql_expr_test:
      - { eval_time: 14m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
    alert_rule_test:
      - eval_time: 15m
        alertname: TocsinDown
        exp_alerts:
          - exp_labels: { job: prod-tocsin-notifier, instance: a, severity: critical }
            exp_annotations:
              summary: Tocsin on a is down
              description: It has not responded for two minutes. Check its log, and the log of systemd or Kubernetes.
              documentation: docs/running.md

  - name: notifications that fail
    interval: 1m
    input_series:
      - series: 'alertmanager_notifications_failed_total{job="tocsin", instance="a", integration="slack", reason="clientError"}'
        values: 0x9 1x30
      - { series: 'tocsin_integrations_unavailable{job="tocsin", instance="a", integration="slack"}', values: 0x9 2x30 }
      - series: 'tocsin_fallback_messages_total{job="tocsin", instance="a", integration="slack"}'
        values: 0x9 1x30
      - { series: 'tocsin_poison_members_total{job="tocsin", instance="a", queue="deliveries"}', values: 0x9 1x30 }
      - { series: 'tocsin_timeline_dropped_total{job="tocsin", instance="a"}', values: 0x9 1x30 }
      - { series: 'tocsin_oncall_unreachable{job="tocsin", instance="a"}', values: 1x30 }
      # Two notifiers with the same configuration.
      - { series: 'tocsin_oncall_uncovered{job="tocsin", instance="a", schedule="db"}', values: 1x30 }
      - { series: 'tocsin_oncall_uncovered{job="tocsin", instance="b", schedule="db"}', values: 1x30 }
      - { series: 'tocsin_flush_lateness_seconds_bucket{job="tocsin", instance="a", le="1"}', values: 0+1x30 }
      - { series: 'tocsin_flush_lateness_seconds_bucket{job="tocsin", instance="a", le="10"}', values: 0+10x30 }
      - { series: 'tocsin_flush_lateness_seconds_bucket{job="tocsin", instance="a", le="+Inf"}', values: 0+10x30 }
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="TocsinNotificationsFailing"}', value: 1 }
          - { labels: '{alertname="TocsinReceiverUnavailable"}', value: 1 }
          - { labels: '{alertname="TocsinTemplateFailing"}', value: 1 }
          - { labels: '{alertname="TocsinNotificationsLate"}', value: 1 }
          - { labels: '{alertname="TocsinWorkNeverCompletes"}', value: 1 }
          - { labels: '{alertname="TocsinOnCallUnreachable"}', value: 1 }
          - { labels: '{alertname="TocsinNoOneOnCall"}', value: 1 }
          - { labels: '{alertname="TocsinTimelineIncomplete"}', value: 1 }
    alert_rule_test:
      # More than a quarter of an hour after the last failure.
      - { eval_time: 26m, alertname: TocsinNotificationsFailing, exp_alerts: [] }

  - name: files, state and clock
    interval: 1m
    input_series:
      - { series: 'alertmanager_config_last_reload_successful{job="tocsin", instance="a"}', values: 0x30 }
      - { series: 'prometheus_config_last_reload_successful{job="tocsin", instance="b"}', values: 0x30 }
      - { series: 'tocsin_state_available{job="tocsin", instance="a"}', values: 0x30 }
      - { series: 'tocsin_outage_mode{job="tocsin", instance="a"}', values: 0x30 }
      - { series: 'tocsin_config_ignored_settings{job="alertmanager-main", instance="a"}', values: 2x30 }
      - { series: 'tocsin_state_unreadable_rows{job="tocsin", instance="a"}', values: 3x30 }
      - { series: 'tocsin_due_times_corrected_total{job="tocsin", instance="a", queue="groups"}', values: 0x9 1x30 }
      - series: 'tocsin_rule_group_times_corrected_total{job="tocsin", instance="b", rule_group="rules.yml;disks"}'
        values: 0x9 1x30
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="TocsinConfigurationInvalid"}', value: 2 }
          - { labels: '{alertname="TocsinStateUnavailable"}', value: 1 }
          - { labels: '{alertname="TocsinStateCorrupt"}', value: 1 }
          - { labels: '{alertname="TocsinClockSetBack"}', value: 2 }

  - name: notifiers without Redis, and with different ones
    interval: 1m
    input_series:
      - { series: 'tocsin_state_available{job="tocsin", instance="a"}', values: 0x30 }
      - { series: 'tocsin_outage_mode{job="tocsin", instance="a"}', values: 1x30 }
      - { series: 'tocsin_clock_skew_seconds{job="tocsin", instance="a"}', values: -90x30 }
      - { series: 'tocsin_cluster_config_divergent_instances{job="tocsin", instance="a"}', values: 1x30 }
      - { series: 'alertmanager_cluster_members{job="tocsin", instance="a"}', values: 1x30 }
      - { series: 'alertmanager_cluster_members{job="tocsin", instance="b"}', values: 1x30 }
      - { series: 'alertmanager_cluster_enabled{job="tocsin", instance="a"}', values: 1x30 }
      - { series: 'alertmanager_cluster_enabled{job="tocsin", instance="b"}', values: 1x30 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="TocsinInOutageMode"}', value: 1 }
          - { labels: '{alertname="TocsinClockSkewed"}', value: 1 }
          - { labels: '{alertname="TocsinConfigurationsDiffer"}', value: 1 }
          - { labels: '{alertname="TocsinClusterIncomplete"}', value: 2 }

  - name: rules that are not evaluated, also after a restart of the evaluator
    interval: 1m
    input_series:
      - {
          series: 'prometheus_rule_group_interval_seconds{job="tocsin", instance="a", rule_group="r.yml;g"}',
          values: 15x30,
        }
      - {
          series: 'prometheus_rule_group_interval_seconds{job="tocsin", instance="a", rule_group="r.yml;h"}',
          values: 900x30,
        }
      - series: 'prometheus_rule_group_last_evaluation_timestamp_seconds{job="tocsin", instance="a", rule_group="r.yml;g"}'
        values: 0+60x5 300x9 stale
      - series: 'prometheus_rule_group_last_evaluation_timestamp_seconds{job="tocsin", instance="a", rule_group="r.yml;h"}'
        values: 0x15 stale
    promql_expr_test:
      - { eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 10m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples: [{ labels: '{alertname="TocsinRulesNotEvaluated"}', value: 1 }]
    alert_rule_test:
      - eval_time: 30m
        alertname: TocsinRulesNotEvaluated
        exp_alerts:
          - exp_labels: { job: tocsin, severity: critical }
            exp_annotations:
              summary: 1 rule groups of tocsin are not evaluated
              description: New problems are not noticed, and firing alerts time out. The log of the evaluators has the reason.
              documentation: docs/reference/failures.md

  - name: service discovery that fails, and one that failed for a moment
    interval: 1m
    input_series:
      - series: 'prometheus_sd_refresh_failures_total{job="tocsin", mechanism="http", config="node"}'
        values: 0+1x40
      - series: 'prometheus_sd_refresh_failures_total{job="tocsin", mechanism="dns", config="app"}'
        values: 0x10 3x30
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, config) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="TocsinDiscoveryFailing", config="node"}', value: 1 }

  - name: an alerts queue that no notifier reads, one that is only busy, and one with failed jobs
    interval: 1m
    input_series:
      - { series: 'tocsin_alerts_queue_oldest_job_age_seconds{job="tocsin", instance="a"}', values: 0+60x10 }
      - { series: 'tocsin_alerts_queue_oldest_job_age_seconds{job="tocsin", instance="b"}', values: 0+60x10 }
      - { series: 'tocsin_alerts_queue_failed_jobs{job="tocsin", instance="a"}', values: 0x10 }
      - { series: 'tocsin_alerts_queue_oldest_job_age_seconds{job="tocsin-busy", instance="c"}', values: 5x10 }
      - { series: 'tocsin_alerts_queue_failed_jobs{job="tocsin-failing", instance="d"}', values: 0x5 2x5 }
    promql_expr_test:
      - eval_time: 10m
        expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="TocsinAlertsQueueStuck", job="tocsin"}', value: 1 }
          - { labels: '{alertname="TocsinAlertsQueueFailing", job="tocsin-failing"}', value: 1 }

  - name: alerts and samples that cannot be sent
    interval: 1m
    input_series:
      - { series: 'prometheus_notifications_errors_total{job="tocsin", alertmanager="http://a"}', values: 0+5x30 }
      - { series: 'prometheus_notifications_dropped_total{job="tocsin", alertmanager="http://b"}', values: 0+5x30 }
      - { series: 'prometheus_remote_storage_samples_retried_total{job="tocsin", url="http://c"}', values: 0+5x30 }
      - { series: 'prometheus_remote_storage_samples_failed_total{job="tocsin", url="http://c"}', values: 0+5x30 }
      - series: 'prometheus_remote_storage_samples_dropped_total{job="tocsin", url="http://c", reason="too_old"}'
        values: 0+5x30
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="TocsinAlertsNotSent"}', value: 2 }
          - { labels: '{alertname="TocsinSamplesNotForwarded"}', value: 1 }
          - { labels: '{alertname="TocsinSamplesLost"}', value: 2 }

  - name: a Kubernetes API that is unavailable, and resources with errors
    interval: 1m
    input_series:
      - { series: 'tocsin_kubernetes_api_unavailable{job="tocsin-evaluator", instance="a"}', values: 0x5 1x25 }
      - { series: 'tocsin_kubernetes_api_unavailable{job="tocsin-evaluator", instance="b"}', values: 0x5 1x5 0x20 }
      - { series: 'tocsin_kubernetes_rule_errors{job="tocsin-evaluator", instance="a"}', values: 2x30 }
      - { series: 'tocsin_kubernetes_rule_errors{job="tocsin-evaluator", instance="b"}', values: 0x30 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="TocsinKubernetesUnavailable"}', value: 1 }
          - { labels: '{alertname="TocsinResourceInvalid"}', value: 1 }

  - name: a metrics store that is full, cannot write, was corrupt and crashed
    interval: 1m
    input_series:
      - { series: 'tocsin_scraped_series_dropped_total{job="tocsin"}', values: 0x9 4x30 }
      - series: 'tocsin_remote_write_samples_rejected_total{job="tocsin", reason="series_limit"}'
        values: 0x9 4x30
      - { series: 'tocsin_remote_write_samples_rejected_total{job="tocsin", reason="duplicate"}', values: 0x9 4x30 }
      - { series: 'tocsin_pushes_total{job="tocsin", result="series_limit"}', values: 0x9 4x30 }
      - { series: 'tocsin_pushes_total{job="tocsin", result="accepted"}', values: 0x9 4x30 }
      - { series: 'tocsin_store_unwritten_samples_total{job="tocsin"}', values: 0x9 4x30 }
      - { series: 'prometheus_tsdb_wal_corruptions_total{job="tocsin", instance="a"}', values: 1x30 }
      - { series: 'tocsin_pushed_groups_unreadable{job="tocsin", instance="b"}', values: 1x30 }
      - { series: 'tocsin_metrics_thread_crashes_total{job="tocsin"}', values: 0x9 1x30 }
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, reason, result) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="TocsinMetricsStoreFull"}', value: 1 }
          - { labels: '{alertname="TocsinMetricsStoreFull", reason="series_limit"}', value: 1 }
          - { labels: '{alertname="TocsinMetricsStoreFull", result="series_limit"}', value: 1 }
          - { labels: '{alertname="TocsinMetricsNotOnDisk"}', value: 1 }
          - { labels: '{alertname="TocsinMetricsCorrupt"}', value: 2 }
          - { labels: '{alertname="TocsinMetricsThreadCrashed"}', value: 1 }
