# tocsin test rules examples/metrics/rules_test.yml
rule_files: [rules.yml]
evaluation_interval: 5m
tests:
  - name: a job that never ran, but not on the first day
    alert_rule_test:
      - { eval_time: 24h, alertname: BackupTooOld }
      - { eval_time: 24h, alertname: JobSilent }
      - eval_time: 26h
        alertname: BackupTooOld
        exp_alerts:
          - exp_labels: { severity: warning, last_push: never }
            exp_annotations: { summary: 'No backup has completed, or its pushed group was deleted' }
      - eval_time: 26h
        alertname: JobSilent
        exp_alerts:
          - exp_labels: { severity: warning, last_push: never, job: db_backup }
            exp_annotations: { summary: 'Job db_backup has never pushed, or its group was deleted' }

  - name: a job that ran once, after ten hours
    interval: 5m
    input_series:
      - { series: 'push_time_seconds{job="db_backup", db="shop"}', values: _x120 36000x600 }
      - { series: 'db_backup_last_completion_timestamp_seconds{job="db_backup", db="shop"}', values: _x120 36000x600 }
    alert_rule_test:
      - { eval_time: 30h, alertname: BackupTooOld }
      - { eval_time: 30h, alertname: JobSilent }
      - eval_time: 35h
        alertname: BackupTooOld
        exp_alerts:
          - exp_labels: { severity: warning, job: db_backup, db: shop }
            exp_annotations: { summary: The last backup of shop completed 1d 1h 0m 0s ago }
      - eval_time: 59h
        alertname: JobSilent
        exp_alerts:
          - exp_labels: { severity: warning, job: db_backup, db: shop }
            exp_annotations: { summary: Job db_backup has pushed nothing for 2d 1h 0m 0s }
