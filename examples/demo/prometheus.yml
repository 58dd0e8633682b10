# The demo serves these targets itself, with the metrics from day.yml.
global:
  scrape_interval: 15s
  evaluation_interval: 1m
  external_labels: { cluster: eu1 }

rule_files: [rules.yml]

scrape_configs:
  - { job_name: apiserver, proxy_url: DEMO_PROXY, static_configs: [{ targets: ['apiserver:6443'] }] }
  - { job_name: kubelet, proxy_url: DEMO_PROXY, static_configs: [{ targets: ['worker-2:10250'] }] }
  - { job_name: kube-state-metrics, proxy_url: DEMO_PROXY, static_configs: [{ targets: ['kube-state-metrics:8080'] }] }
  - { job_name: shop, proxy_url: DEMO_PROXY, static_configs: [{ targets: ['shop:8080'] }] }
  - job_name: node-exporter
    proxy_url: DEMO_PROXY
    static_configs: [{ targets: ['worker-2:9100', 'worker-5:9100', 'worker-7:9100'] }]
