# Lets prometheus-operator run Tocsin instead of Alertmanager. It generates the configuration as before, also from
# AlertmanagerConfig resources:
#   helm upgrade --install stack prometheus-community/kube-prometheus-stack --namespace monitoring -f THIS_FILE
alertmanager:
  alertmanagerSpec:
    image:
      # Your registry: the image is not published yet.
      registry: registry.example.com
      repository: tocsin
      tag: 0.3.0
    # The Alertmanager whose flags and settings Tocsin has. Without it, the operator takes the tag for that version.
    version: v0.35.1
    # Tocsin needs more memory than Alertmanager. This is enough for thousands of alerts: docs/sizing.md.
    resources:
      requests: { cpu: 50m, memory: 192Mi }
      limits: { memory: 1Gi }
    # More than one replica needs a Redis. People and escalation policies, and settings that only Tocsin has, come from files, here
    # in a Secret `tocsin`.
    # replicas: 2
    # secrets: [tocsin]
    # containers:
    #   - name: alertmanager
    #     env:
    #       - { name: REDIS_URL, value: 'redis://redis.monitoring:6379' }
    #       - { name: TOCSIN_ONCALL_FILE, value: /etc/alertmanager/secrets/tocsin/oncall.yml }
    #       - { name: TOCSIN_EXTENSIONS_FILE, value: /etc/alertmanager/secrets/tocsin/extensions.yml }
