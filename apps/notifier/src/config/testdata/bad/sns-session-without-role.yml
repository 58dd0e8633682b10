route:
  receiver: default
receivers:
  - name: default
    sns_configs:
      - topic_arn: a
        sigv4: { session_name: alerts }
      - topic_arn: a
        sigv4: { tags: { team: ops } }
# 7:16 session_name can only be used with role_arn
# 9:16 tags can only be used with role_arn
# Alertmanager 0.25 differs: it does not have this setting
