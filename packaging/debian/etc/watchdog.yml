# A Tocsin that is down notifies nobody. A service that gets this alert can notice that: see its route in alertmanager.yml.
groups:
  - name: watchdog
    rules:
      - alert: Watchdog
        expr: vector(1)
        labels:
          severity: none
        annotations:
          summary: Always fires, to show that alerts are delivered
