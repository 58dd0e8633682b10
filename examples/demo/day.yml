# What has happened in the 24 hours before `tocsin demo` started. Times are minutes before the start.
#
# `values` gives the value at certain times. It changes linearly between them, and is constant before the first and after the last.
# `noise` is the random variation, as a fraction of the value. `each` creates one series for each value of a label.
# A target's `labels` are those in prometheus.yml. Each series gets the ones that it doesn't have itself.
targets:
  - job: apiserver
    instance: apiserver:6443
    series:
      - name: apiserver_request_error_ratio
        labels: { team: platform }
        values: { 18: 0.002, 12: 0.031, 0: 0.038 }
        noise: 0.15

  - job: kubelet
    instance: 10.0.0.12:10250
    labels:
      endpoint: https-metrics
      metrics_path: /metrics
      namespace: kube-system
      node: worker-2
      service: kps-kubelet
    series:
      - name: kubelet_volume_available_ratio
        labels: { namespace: payments, team: payments, persistentvolumeclaim: data-postgres-0 }
        values: { 1440: 0.41, 40: 0.375, 20: 0.15, 9: 0.029, 0: 0.021 }
        noise: 0.01
      - name: container_cpu_throttled_ratio
        labels: { namespace: monitoring, team: platform }
        each:
          pod:
            [
              prometheus-k8s-0,
              prometheus-k8s-1,
              grafana-6b8f7c9d5-t7w2p,
              loki-0,
              tempo-0,
              thanos-query-5c7d9f8b6-k2x9d,
              kps-kube-state-metrics-7d6b5f4c8-p8m4z,
              probe-exporter-8f6c5d7b9-n5q7r,
              log-agent-x7k2m,
              kps-prometheus-node-exporter-b4n9w,
            ]
        values: { 364: 0.08, 362: 0.37 }
        noise: 0.2

  - job: kube-state-metrics
    instance: 10.42.1.28:8080
    labels:
      container: kube-state-metrics
      endpoint: http
      namespace: monitoring
      pod: kps-kube-state-metrics-7d6b5f4c8-p8m4z
      service: kps-kube-state-metrics
    series:
      - name: kube_node_status_ready
        labels: { team: platform, node: worker-7 }
        values: { 24: 1, 23: 0 }
      - name: kube_pod_status_ready
        labels: { namespace: web, team: web }
        each:
          pod:
            [
              web-api-5f7b9c6d8-4xk2p,
              web-api-5f7b9c6d8-9qw7n,
              web-api-5f7b9c6d8-zt5mc,
              web-cache-6c8d7f5b4-h2v8s,
              web-cache-6c8d7f5b4-r6j9d,
              web-checkout-7b6f8d9c5-w4n7k,
              web-images-8d5c6b7f9-c9p2x,
              web-login-9f8b7c6d5-m5t4q,
              web-router-4c9d8b7f6-g7s2v,
            ]
        values: { 22: 1, 21: 0 }
      - name: kube_deployment_status_replicas_unavailable
        labels: { namespace: web, team: web }
        each: { deployment: [web-api, web-cache, web-checkout, web-images, web-login, web-router] }
        values: { 19: 0, 18: 2 }
      - name: kube_pod_container_status_waiting_reason
        labels:
          {
            namespace: payments,
            team: payments,
            reason: CrashLoopBackOff,
            container: payments-api,
            pod: payments-api-7c9d8f6b4-m4k2x,
          }
        values: { 20: 0, 19: 1 }
      - name: kube_pod_container_status_waiting_reason
        labels: { namespace: payments, team: payments, reason: CrashLoopBackOff, container: payments-worker }
        each:
          { pod: [payments-worker-6d5f9c7b8-8rj4w, payments-worker-6d5f9c7b8-hq7zn, payments-worker-6d5f9c7b8-x2x4p] }
        values: { 16: 0, 15: 1 }
      - name: kube_pod_container_status_waiting_reason
        labels:
          {
            namespace: search,
            team: search,
            reason: CrashLoopBackOff,
            container: indexer,
            pod: indexer-5d8c7b9f6-v6b2n,
          }
        values: { 561: 0, 560: 1, 555: 1, 554: 0 }
      - name: kube_statefulset_status_replicas_ready
        labels: { namespace: search, team: search }
        each: { statefulset: [elasticsearch-data, elasticsearch-master] }
        values: { 18: 3, 17: 2 }
      - name: kube_horizontalpodautoscaler_status_current_replicas
        labels: { namespace: web, team: web }
        each: { horizontalpodautoscaler: [web-api, web-checkout] }
        values: { 120: 8, 42: 20 }
      - name: kube_job_failed
        labels: { namespace: data, team: data }
        each: { job_name: [nightly-export, nightly-report] }
        values: { 70: 0, 69: 1 }

  - job: shop
    instance: shop:8080
    series:
      - name: http_request_duration_p99_seconds
        labels: { namespace: search, team: search, service: search }
        values:
          {
            1081: 0.6,
            1080: 3.1,
            1076: 3.1,
            1075: 0.6,
            301: 0.7,
            300: 2.8,
            296: 2.8,
            295: 0.7,
            251: 0.7,
            250: 3.4,
            246: 3.4,
            245: 0.7,
            201: 0.7,
            200: 2.9,
            196: 2.9,
            195: 0.7,
            151: 0.7,
            150: 3.2,
            146: 3.2,
            145: 0.7,
          }
        noise: 0.15
      - name: http_request_duration_p99_seconds
        labels: { namespace: web, team: web, service: checkout }
        values: { 762: 0.35, 760: 4.2, 735: 3.6, 734: 0.35 }
        noise: 0.15

  - job: node-exporter
    instance: worker-2:9100
    labels:
      container: node-exporter
      endpoint: http-metrics
      namespace: monitoring
      pod: kps-prometheus-node-exporter-b4n9w
      service: kps-prometheus-node-exporter
    series:
      - name: node_filesystem_avail_percent
        labels: { team: platform, node: worker-2, mountpoint: /var/lib/containerd }
        values: { 1440: 61, 0: 58 }
  - job: node-exporter
    instance: worker-5:9100
    labels:
      container: node-exporter
      endpoint: http-metrics
      namespace: monitoring
      pod: kps-prometheus-node-exporter-k4d9z
      service: kps-prometheus-node-exporter
    series:
      - name: node_filesystem_avail_percent
        labels: { team: platform, node: worker-5, mountpoint: /var/lib/containerd }
        values: { 1440: 47, 0: 43 }
  - job: node-exporter
    instance: worker-7:9100
    labels:
      container: node-exporter
      endpoint: http-metrics
      namespace: monitoring
      pod: kps-prometheus-node-exporter-x7k2p
      service: kps-prometheus-node-exporter
    downSince: 14
    series:
      - name: node_filesystem_avail_percent
        labels: { team: platform, node: worker-7, mountpoint: /var/lib/containerd }
        values: { 1440: 38, 90: 31, 19: 2.9, 14: 1.2 }

# Actions by people. An entry with `hours` silences the alerts of this name, and one without acknowledges them.
actions:
  - { at: 753, by: bob, alertname: CheckoutLatencyHigh, note: Rolling back the last release }
  - {
      at: 75,
      by: dave,
      alertname: KubeJobFailed,
      hours: 7,
      note: 'The warehouse is being moved, https://tickets.example.org/OPS-1423',
    }
  - { at: 45, by: erin, alertname: SearchIndexStale, hours: 1, repeat: '0 1 * * *', note: Nightly search reindex }
  - { at: 45, by: bob, alertname: ReplicationPaused, hours: 2, repeat: '0 2 * * thu', note: Database patching }
  - { at: 45, by: carol, alertname: KubeQuotaAlmostFull, hours: 72, note: A larger quota is ordered }
  - { at: 8, by: bob, alertname: KubeNodeNotReady, note: Its disk is full; cleaning up images }

# The critical alerts of the four weeks before, for the report. These have no metrics.
# Each entry of `fired` has: days ago (at least 2), local hour, minutes of firing, and who acknowledged after how many minutes.
pastWeeks:
  - labels:
      {
        alertname: SearchLatencyHigh,
        severity: critical,
        namespace: search,
        team: search,
        service: search,
        job: shop,
        instance: 'shop:8080',
      }
    fired:
      [
        [28, 0, 3],
        [27, 2, 4],
        [27, 15, 3],
        [26, 23, 6],
        [25, 1, 2],
        [25, 4, 5],
        [24, 10, 4],
        [24, 16, 26, erin, 3],
        [21, 0, 3],
        [21, 3, 7],
        [20, 2, 4],
        [20, 13, 5, dave, 2],
        [19, 9, 3],
        [15, 1, 6],
        [15, 5, 4],
        [14, 14, 2],
        [13, 3, 34, dave, 6],
        [12, 23, 4],
        [11, 2, 8],
        [11, 12, 3],
        [7, 4, 5],
        [6, 17, 4, erin, 2],
        [5, 1, 3],
        [4, 11, 7],
        [3, 3, 22, dave, 4],
        [2, 10, 4],
      ]
  - labels:
      {
        alertname: KubePersistentVolumeFillingUp,
        severity: critical,
        namespace: data,
        team: data,
        persistentvolumeclaim: warehouse-0,
      }
    fired: [[23, 3, 70, erin, 19], [16, 3, 55, erin, 7], [9, 2, 90, erin, 22], [2, 4, 45, erin, 5]]
  - labels: { alertname: KubeAPIErrorBudgetBurn, severity: critical, team: platform }
    fired: [[22, 14, 35, frank, 3], [18, 23, 25, frank, 6], [10, 6, 9], [8, 10, 40, grace, 2]]
  - labels: { alertname: CheckoutLatencyHigh, severity: critical, namespace: web, team: web, service: checkout }
    fired: [[17, 19, 30, frank, 2], [6, 1, 20, grace, 4]]
