route:
  receiver: default
receivers:
  - name: default
    webhook_configs:
      - http://example.test/
# 6:9 expected a map, got another value
