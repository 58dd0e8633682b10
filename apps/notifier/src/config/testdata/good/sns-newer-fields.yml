route:
  receiver: default
receivers:
  - name: default
    sns_configs:
      - target_arn: a
        sigv4: { role_arn: b, external_id: c, use_fips_sts_endpoint: true, service_name: d }
        use_aws_http_client: true
      - target_arn: a
        sigv4: { role_arn: b, session_name: alerts, tags: { team: ops } }
# Alertmanager 0.25 differs: it does not have this setting
