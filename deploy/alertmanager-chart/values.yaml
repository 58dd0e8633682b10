# Runs Tocsin in place of Alertmanager with prometheus-community's `alertmanager` chart. Keep your other values:
#   helm upgrade --install alertmanager prometheus-community/alertmanager -f YOUR_VALUES -f THIS_FILE
image:
  # Use your own registry, because the image isn't published yet.
  repository: registry.example.com/tocsin
  tag: 0.7.0

livenessProbe:
  httpGet: { path: /-/healthy, port: http }
readinessProbe:
  httpGet: { path: /-/ready, port: http }

# This chart's default volume of 50 MiB is too small for the history of alerts and notifications. Kubernetes rejects a new
# `persistence.size` for an existing release, so see docs/reference/kubernetes.md#resize-a-volume to enlarge it.

# More than one replica needs a Redis:
# replicaCount: 2
# extraEnv: [{ name: REDIS_URL, value: 'redis://redis:6379' }]
