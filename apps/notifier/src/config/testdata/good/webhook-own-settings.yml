global:
  delivery: { timeout: 10s, max_in_flight: 7 }
route:
  receiver: default
receivers:
  - name: default
    webhook_configs:
      - url: http://example.test/
        on_muted: close
        delivery:
          max_in_flight: 2
          rate_limit: { per_second: 0.5, burst: 3 }
          timeout: 5s
          retry_for: 1h
      - url: http://example.test/
        delivery: {}
# Alertmanager 0.25 differs: it does not have these settings
