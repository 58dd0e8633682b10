# The rules from docs/alerting-rules.md.
groups:
  - name: memory
    rules:
      - alert: MemoryLow
        expr: node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes < 0.10
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is running out of memory'
          runbook_url: https://wiki.example.com/runbooks/memory

  - name: disk-filling
    rules:
      - alert: DiskFullSoon
        expr: |
          predict_linear(node_filesystem_avail_bytes[1h], 4 * 3600) < 0
          and node_filesystem_avail_bytes / node_filesystem_size_bytes < 0.40
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.mountpoint }} on {{ $labels.instance }} will be full within four hours'

  - name: uptime
    rules:
      - alert: WebsiteDown
        expr: probe_success == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} is not responding'

  - name: certificate
    rules:
      - alert: CertificateExpires
        expr: (probe_ssl_earliest_cert_expiry - time()) / 86400 < 14
        labels: { severity: warning }
        annotations:
          summary: 'The certificate for {{ $labels.instance }} has {{ $value | printf "%.0f" }} days left'

  - name: backup
    rules:
      - alert: BackupMissed
        expr: time() - backup_last_success_seconds{job="backup"} > 26 * 3600
        labels: { severity: critical }
        annotations:
          summary: The backup has not succeeded for more than a day
      - alert: BackupNeverRan
        expr: absent(backup_last_success_seconds{job="backup"})
        for: 26h
        labels: { severity: critical }
        annotations:
          summary: The backup has never reported a success

  - name: errors
    rules:
      - alert: HighErrorRate
        expr: |
          sum by (job) (rate(http_requests_total{code=~"5.."}[5m]))
          / sum by (job) (rate(http_requests_total[5m])) > 0.05
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests to {{ $labels.job }} fail'
