# Settings of the Tocsin chart. values.schema.json has their types; `helm install` checks them.

image:
  # The published chart names the published image here. To install from a checkout, build and push your own: docs/install.md.
  repository: tocsin
  # Default: the version of the chart.
  tag: ''
  pullPolicy: IfNotPresent
# Secrets with credentials for the registry: [{ name: … }]
imagePullSecrets: []

# On OpenShift, which assigns its own IDs, set the three numbers to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  seccompProfile: { type: RuntimeDefault }

# With Redis, the notifiers form one cluster, and so do the evaluators. Without it, you run one of each, with its state
# on a volume. You can add Redis later: docs/kubernetes.md#run-several-replicas. It must persist its data and never evict keys:
# docs/reference/redis.md. With Sentinel, set its `down-after-milliseconds` to 5000: a failover must take less than 30 seconds.
redis:
  # redis://HOST:6379, rediss://…, valkey://…, redis+sentinel://…, or redis+cluster://…
  url: ''
  # Alternatively, a Secret that holds the URL. Use it if the URL contains a password.
  existingSecret: ''
  existingSecretKey: url

# Logins, tokens, and roles, for the notifier and the evaluator: docs/reference/access-yml.md#helm-chart.
access:
  enabled: false
  # The access file, as YAML or as text.
  config: {}
  # A Secret that is mounted at /etc/tocsin-access, such as for the OpenID client secret. The notifier and the evaluator
  # call each other with the token under its key `token`, which needs the roles sender and viewer.
  existingSecret: ''

notifier:
  enabled: true
  # More than one replica requires Redis.
  replicas: 1
  image:
    # Defaults to the shared image's tag. Set it to upgrade only the notifiers or only the evaluators.
    tag: ''
  # The alertmanager.yml, as YAML or as text: --set-file notifier.config=alertmanager.yml. The same goes for all other files.
  # Tocsin reloads them when they change.
  config:
    route:
      receiver: default
    receivers:
      # This receiver notifies no one until you add an integration, such as slack_configs.
      - name: default
  # People, schedules and escalation policies: docs/reference/oncall-yml.md.
  onCall: {}
  # Settings that only Tocsin has: docs/reference/alertmanager-yml.md#the-extensions-file. `config` can have them, too.
  extensions: {}
  # Alternatively, a Secret with the key alertmanager.yml. The notifier reloads it when it changes.
  existingConfigSecret: ''
  # Template files by name. Add `templates: [/etc/tocsin/*.tmpl]` to the configuration.
  templates: {}
  # The URL at which people open the web UI. Links in notifications begin with it. A proxy must remove its path, if it has one.
  # Set it if you have an Ingress. Default: localhost:9093, for `kubectl port-forward`.
  externalUrl: ''
  # Additional flags, such as { log.format: json }. They override the chart's defaults, and a list repeats its flag.
  flags: {}
  # Environment variables: [{ name: …, value: … }]
  env: []
  # Set { scheme: HTTPS } if `web.config.file` turns on TLS. The probes and the evaluator then use it:
  # docs/kubernetes.md#passwords-and-tls.
  probeRequest: {}
  # For example, { eks.amazonaws.com/role-arn: … } assigns a role that may publish to SNS.
  serviceAccountAnnotations: {}
  # A volume for the state. Kubernetes rejects later changes to it: docs/reference/kubernetes.md#resize-a-volume.
  storage:
    # Without a volume or Redis, a new pod loses its silences and sends notifications again.
    enabled: true
    size: 1Gi
    # Defaults to the cluster's default storage class.
    className: ''
  resources:
    requests: { cpu: 50m, memory: 256Mi }
    limits: { memory: 1Gi }
  podAnnotations: {}
  podLabels: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  # Additional volumes, such as for certificates: [{ name: …, secret: { secretName: … } }], and [{ name: …, mountPath: … }].
  extraVolumes: []
  extraVolumeMounts: []

# Evaluates rules and sends their alerts to the notifier. Leave it off if Prometheus evaluates your rules.
evaluator:
  enabled: false
  # More than one replica requires Redis.
  replicas: 1
  image:
    tag: ''
  # A Prometheus-compatible API, such as http://prometheus-operated:9090. If empty, Tocsin uses its built-in metrics
  # store, which holds the metrics that `config` scrapes and those that are pushed to it.
  datasourceUrl: ''
  # The prometheus.yml: { scrape_configs: […] }
  config: {}
  # Rule files by name, which must end in .yml: { node.yml: { groups: […] } }
  rules: {}
  # Loads rules from PrometheusRule resources. Their CRD must exist; prometheus-operator installs it.
  prometheusRules:
    enabled: false
    # Selects resources by label, such as release=main. If empty, all are selected.
    selector: ''
    # The namespaces to watch. If empty, all are watched.
    namespaces: []
    # Selects namespaces by label, such as team=shop. If empty, all are selected.
    namespaceSelector: ''
  externalUrl: ''
  flags: {}
  env: []
  probeRequest: {}
  serviceAccountAnnotations: {}
  # A volume for metrics and, without Redis, for the state of rules. Kubernetes rejects later changes to it.
  storage:
    enabled: true
    size: 8Gi
    className: ''
  resources:
    requests: { cpu: 50m, memory: 256Mi }
    # The built-in metrics store alone may use 2 GiB (--metrics.max-memory-bytes).
    limits: { memory: 3Gi }
  podAnnotations: {}
  podLabels: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  extraVolumes: []
  extraVolumeMounts: []

# A ServiceMonitor for prometheus-operator.
serviceMonitor:
  enabled: false
  # The labels that your Prometheus selects, such as { release: kube-prometheus-stack }.
  labels: {}
  interval: 30s
  # Other settings of its endpoint, such as { scheme: https, tlsConfig: …, basicAuth: … }.
  endpoint: {}

# Restricts who can connect to Tocsin. Its own pods always can.
networkPolicy:
  enabled: false
  # The allowed peers, as in a NetworkPolicy: [{ namespaceSelector: …, podSelector: … }]. If empty, no others can connect.
  from: []
