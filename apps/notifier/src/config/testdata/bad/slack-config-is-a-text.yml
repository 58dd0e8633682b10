route:
  receiver: default
receivers:
  - name: default
    slack_configs: [http://slack.test/]
# 5:21 expected a map, got another value
