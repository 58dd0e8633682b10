# The demo serves these targets itself, with the metrics from day.yml. They have the labels that kube-prometheus-stack adds.
global:
  scrape_interval: 15s
  evaluation_interval: 1m
  external_labels: { cluster: eu1, prometheus: monitoring/kps-prometheus }

rule_files: [rules.yml]

scrape_configs:
  - { job_name: apiserver, proxy_url: DEMO_PROXY, static_configs: [{ targets: ['apiserver:6443'] }] }
  - job_name: kubelet
    proxy_url: DEMO_PROXY
    honor_labels: true
    static_configs:
      - targets: ['10.0.0.12:10250']
        labels:
          endpoint: https-metrics
          metrics_path: /metrics
          namespace: kube-system
          node: worker-2
          service: kps-kubelet
  - job_name: kube-state-metrics
    proxy_url: DEMO_PROXY
    honor_labels: true
    static_configs:
      - targets: ['10.42.1.28:8080']
        labels:
          container: kube-state-metrics
          endpoint: http
          namespace: monitoring
          pod: kps-kube-state-metrics-7d6b5f4c8-p8m4z
          service: kps-kube-state-metrics
  - { job_name: shop, proxy_url: DEMO_PROXY, static_configs: [{ targets: ['shop:8080'] }] }
  - job_name: node-exporter
    proxy_url: DEMO_PROXY
    static_configs:
      - targets: ['worker-2:9100']
        labels:
          container: node-exporter
          endpoint: http-metrics
          namespace: monitoring
          pod: kps-prometheus-node-exporter-b4n9w
          service: kps-prometheus-node-exporter
      - targets: ['worker-5:9100']
        labels:
          container: node-exporter
          endpoint: http-metrics
          namespace: monitoring
          pod: kps-prometheus-node-exporter-k4d9z
          service: kps-prometheus-node-exporter
      - targets: ['worker-7:9100']
        labels:
          container: node-exporter
          endpoint: http-metrics
          namespace: monitoring
          pod: kps-prometheus-node-exporter-x7k2p
          service: kps-prometheus-node-exporter
