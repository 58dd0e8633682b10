# Runs Tocsin instead of Alertmanager with the chart `alertmanager` of prometheus-community. Your other values stay:
#   helm upgrade --install alertmanager prometheus-community/alertmanager -f YOUR_VALUES -f THIS_FILE
image:
  # Your registry: the image is not published yet.
  repository: registry.example.com/tocsin
  tag: 0.3.0

livenessProbe:
  httpGet: { path: /-/healthy, port: http }
readinessProbe:
  httpGet: { path: /-/ready, port: http }

# The volume of this chart has 50 MiB, which is little for the history of alerts and notifications. Kubernetes refuses another
# `persistence.size` for an existing release: docs/reference/kubernetes.md#resize-a-volume says how to enlarge it.

# More than one replica needs a Redis:
# replicaCount: 2
# extraEnv: [{ name: REDIS_URL, value: 'redis://redis:6379' }]
