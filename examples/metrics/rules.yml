# For jobs that push their results. Replace `db_backup` and its metric by yours. Tests: rules_test.yml.
#
# A job that has never pushed has no series to compare, so each alert has a second rule with `absent`. It waits for 25 hours, so that
# a daily job has time for its first run after the installation.
groups:
  - name: jobs
    rules:
      - alert: BackupTooOld
        expr: time() - db_backup_last_completion_timestamp_seconds > 86400
        labels: { severity: warning }
        annotations:
          summary: The last backup of {{ $labels.db }} completed {{ $value | humanizeDuration }} ago

      - alert: BackupTooOld
        expr: absent(db_backup_last_completion_timestamp_seconds)
        for: 25h
        labels: { severity: warning, last_push: never }
        annotations:
          summary: No backup has completed, or its pushed group was deleted

      # Every pushed group has the time of its last push.
      - alert: JobSilent
        expr: time() - push_time_seconds > 2 * 86400
        labels: { severity: warning }
        annotations:
          summary: Job {{ $labels.job }} has pushed nothing for {{ $value | humanizeDuration }}

      # Name each job that must run: absent(…{job="a"}) or absent(…{job="b"}).
      - alert: JobSilent
        expr: absent(push_time_seconds{job="db_backup"})
        for: 25h
        labels: { severity: warning, last_push: never }
        annotations:
          summary: Job {{ $labels.job }} has never pushed, or its group was deleted
