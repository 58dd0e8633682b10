# Tocsin can't notify anyone while it is down. Send this alert to a dead man's switch: see its route in alertmanager.yml.
groups:
  - name: watchdog
    rules:
      - alert: Watchdog
        expr: vector(1)
        labels:
          severity: none
        annotations:
          summary: Always fires, to show that alerts are delivered
