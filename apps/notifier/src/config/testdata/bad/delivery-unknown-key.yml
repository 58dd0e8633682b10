route:
  receiver: default
receivers:
  - name: default
    webhook_configs:
      - url: http://a.test/
        delivery: { retries: 3 }
# 7:21 unknown field "retries", expected max_in_flight, rate_limit, timeout, retry_for
# Alertmanager 0.25 differs: it does not have this setting
