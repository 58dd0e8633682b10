groups:
  - name: disks
    interval: 1m
    # Otherwise the times of evaluations would depend on the path of this file.
    eval_offset: 42s
    rules:
      - alert: DiskFull
        expr: disk_free < 0.1
        for: 5m
        keep_firing_for: 10m
      - alert: QueueFull
        expr: queue_length > 1000
        labels: { team: storage, severity: critical }
