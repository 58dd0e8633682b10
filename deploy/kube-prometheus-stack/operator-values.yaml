# Makes prometheus-operator run Tocsin in place of Alertmanager. It still generates the configuration, including from
# AlertmanagerConfig resources:
#   helm upgrade --install stack prometheus-community/kube-prometheus-stack --namespace monitoring -f THIS_FILE
alertmanager:
  alertmanagerSpec:
    image:
      # Use your own registry, because the image isn't published yet.
      registry: registry.example.com
      repository: tocsin
      tag: 0.7.0
    # The Alertmanager version that Tocsin is compatible with. Without it, the operator would use the image tag.
    version: v0.35.1
    # Tocsin needs more memory than Alertmanager. This is enough for thousands of alerts: docs/sizing.md.
    resources:
      requests: { cpu: 50m, memory: 256Mi }
      limits: { memory: 1Gi }
    # More than one replica requires Redis. The on-call file and the extensions file come from a Secret, which is named
    # `tocsin` in this example.
    # replicas: 2
    # secrets: [tocsin]
    # containers:
    #   - name: alertmanager
    #     env:
    #       - { name: REDIS_URL, value: 'redis://redis.monitoring:6379' }
    #       - { name: TOCSIN_ONCALL_FILE, value: /etc/alertmanager/secrets/tocsin/oncall.yml }
    #       - { name: TOCSIN_EXTENSIONS_FILE, value: /etc/alertmanager/secrets/tocsin/extensions.yml }
