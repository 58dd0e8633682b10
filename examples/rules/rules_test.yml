# Run these tests with `tocsin test rules rules_test.yml`.
rule_files: [rules.yml]
tests:
  - input_series:
      - { series: 'node_memory_MemAvailable_bytes{instance="db1"}', values: 5x15 }
      - { series: 'node_memory_MemTotal_bytes{instance="db1"}', values: 100x15 }
    alert_rule_test:
      - { eval_time: 9m, alertname: MemoryLow }
      - eval_time: 10m
        alertname: MemoryLow
        exp_alerts:
          - exp_labels: { instance: db1, severity: warning }
            exp_annotations:
              summary: db1 is running out of memory
              runbook_url: https://wiki.example.com/runbooks/memory
  - input_series:
      - { series: 'probe_success{instance="down.example.com"}', values: 1 0x10 }
      - { series: 'probe_success{instance="restarted.example.com"}', values: 1 1 0 0 1x6 }
    alert_rule_test:
      - eval_time: 3m
        alertname: WebsiteDown
        exp_alerts:
          - exp_labels: { instance: down.example.com, severity: critical }
            exp_annotations: { summary: down.example.com is not responding }
  - input_series:
      - { series: 'node_filesystem_avail_bytes{instance="db1", mountpoint="/filling"}', values: 300-2x60 }
      - { series: 'node_filesystem_size_bytes{instance="db1", mountpoint="/filling"}', values: 1000x60 }
      - { series: 'node_filesystem_avail_bytes{instance="db1", mountpoint="/steady"}', values: 150x60 }
      - { series: 'node_filesystem_size_bytes{instance="db1", mountpoint="/steady"}', values: 1000x60 }
      - { series: 'node_filesystem_avail_bytes{instance="db1", mountpoint="/roomy"}', values: 900-5x60 }
      - { series: 'node_filesystem_size_bytes{instance="db1", mountpoint="/roomy"}', values: 1000x60 }
    alert_rule_test:
      - eval_time: 1h
        alertname: DiskFullSoon
        exp_alerts:
          - exp_labels: { instance: db1, mountpoint: /filling, severity: warning }
            exp_annotations: { summary: /filling on db1 will be full within four hours }
  - input_series:
      - { series: 'probe_ssl_earliest_cert_expiry{instance="old.example.com"}', values: 864000x5 }
      - { series: 'probe_ssl_earliest_cert_expiry{instance="new.example.com"}', values: 7776000x5 }
    alert_rule_test:
      - eval_time: 1m
        alertname: CertificateExpires
        exp_alerts:
          - exp_labels: { instance: old.example.com, severity: warning }
            exp_annotations: { summary: The certificate for old.example.com has 10 days left }
  - name: the backup ran once
    interval: 5m
    input_series:
      - { series: 'backup_last_success_seconds{job="backup"}', values: 0x360 }
    alert_rule_test:
      - { eval_time: 25h, alertname: BackupMissed }
      - { eval_time: 27h, alertname: BackupNeverRan }
      - eval_time: 27h
        alertname: BackupMissed
        exp_alerts:
          - exp_labels: { job: backup, severity: critical }
            exp_annotations: { summary: The backup has not succeeded for more than a day }
  - name: the backup never ran
    alert_rule_test:
      - { eval_time: 25h, alertname: BackupNeverRan }
      - eval_time: 27h
        alertname: BackupNeverRan
        exp_alerts:
          - exp_labels: { job: backup, severity: critical }
            exp_annotations: { summary: The backup has never reported a success }
  - input_series:
      - { series: 'http_requests_total{job="shop", code="200"}', values: 0+90x20 }
      - { series: 'http_requests_total{job="shop", code="500"}', values: 0+10x20 }
      - { series: 'http_requests_total{job="blog", code="200"}', values: 0+99x20 }
      - { series: 'http_requests_total{job="blog", code="500"}', values: 0+1x20 }
    alert_rule_test:
      - eval_time: 15m
        alertname: HighErrorRate
        exp_alerts:
          - exp_labels: { job: shop, severity: critical }
            exp_annotations: { summary: 10% of the requests to shop fail }
