# Settings of the Tocsin chart. values.schema.json has their types; `helm install` checks them.

image:
  # The published chart names the published image here. To install from a checkout, build and push your own: docs/install.md.
  repository: tocsin
  # Default: the version of the chart.
  tag: ''
  pullPolicy: IfNotPresent
# Secrets with credentials for the registry: [{ name: … }]
imagePullSecrets: []

# OpenShift chooses the ids: set the three numbers to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  seccompProfile: { type: RuntimeDefault }

# With a Redis, all notifiers are one cluster, and so are all evaluators. Without it, there is one of each, with its
# state on a volume. You can add the Redis later: docs/kubernetes.md#run-several-replicas. It must store its data and evict nothing:
# docs/reference/redis.md. With Sentinel, set its `down-after-milliseconds` to 5000: a failover must take less than 30 seconds.
redis:
  # redis://HOST:6379, rediss://…, redis+sentinel://… or redis+cluster://…
  url: ''
  # A Secret with the URL instead, for example because it contains a password.
  existingSecret: ''
  existingSecretKey: url

notifier:
  enabled: true
  # More than one needs Redis.
  replicas: 1
  image:
    # Default: that of the common image. Set it to replace only the notifiers, or only the evaluators.
    tag: ''
  # The alertmanager.yml, as YAML or as text: --set-file notifier.config=alertmanager.yml. The same goes for all other files.
  # Tocsin reloads them when they change.
  config:
    route:
      receiver: default
    receivers:
      # Without integrations, it notifies nobody. Add yours, such as slack_configs.
      - name: default
  # People, schedules and escalation policies: docs/reference/oncall-yml.md.
  onCall: {}
  # Settings that only Tocsin has: docs/reference/alertmanager-yml.md#the-extensions-file. `config` can have them, too.
  extensions: {}
  # A Secret with the key alertmanager.yml instead. The notifier reloads it when it changes.
  existingConfigSecret: ''
  # Template files by name. Add `templates: [/etc/tocsin/*.tmpl]` to the configuration.
  templates: {}
  # The URL at which people open the web UI. Links in notifications begin with it. A proxy must remove its path, if it has one.
  # Set it if you have an Ingress. Default: localhost:9093, for `kubectl port-forward`.
  externalUrl: ''
  # Other flags, such as { log.format: json }. They replace those of the chart. A list repeats its flag.
  flags: {}
  # Environment variables: [{ name: …, value: … }]
  env: []
  # Set { scheme: HTTPS } if `web.config.file` turns on TLS. The probes and the evaluator then use it:
  # docs/kubernetes.md#passwords-and-tls.
  probeRequest: {}
  # Such as { eks.amazonaws.com/role-arn: … }, a role that may publish to SNS.
  serviceAccountAnnotations: {}
  # A volume for the state. Kubernetes refuses to change this later: docs/reference/kubernetes.md#resize-a-volume.
  storage:
    # If it is off and there is no Redis, a new pod starts without silences, and sends notifications again.
    enabled: true
    size: 1Gi
    # Default: that of the cluster.
    className: ''
  resources:
    requests: { cpu: 50m, memory: 192Mi }
    limits: { memory: 1Gi }
  podAnnotations: {}
  podLabels: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  # Such as certificates: [{ name: …, secret: { secretName: … } }], and [{ name: …, mountPath: … }].
  extraVolumes: []
  extraVolumeMounts: []

# Evaluates rules and sends their alerts to the notifier. Leave it off if Prometheus evaluates your rules.
evaluator:
  enabled: false
  # More than one needs Redis.
  replicas: 1
  image:
    tag: ''
  # A Prometheus or anything with its API, such as http://prometheus-operated:9090. Empty: Tocsin stores metrics itself,
  # those that `config` scrapes and those that it is sent.
  datasourceUrl: ''
  # The prometheus.yml: { scrape_configs: […] }
  config: {}
  # Rule files by name, which must end in .yml: { node.yml: { groups: […] } }
  rules: {}
  # PrometheusRule resources of the cluster. The definition of this resource must exist: prometheus-operator installs it.
  prometheusRules:
    enabled: false
    # Only resources with these labels, such as release=main. Empty: all.
    selector: ''
    # Only these namespaces. Empty: all.
    namespaces: []
    # Only namespaces with these labels, such as team=shop. Empty: all.
    namespaceSelector: ''
  externalUrl: ''
  flags: {}
  env: []
  probeRequest: {}
  serviceAccountAnnotations: {}
  # For metrics, and without Redis also for the state of rules. Kubernetes refuses to change this later.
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

# For prometheus-operator.
serviceMonitor:
  enabled: false
  # The labels that your Prometheus selects, such as { release: kube-prometheus-stack }.
  labels: {}
  interval: 30s
  # Other settings of its endpoint, such as { scheme: https, tlsConfig: …, basicAuth: … }.
  endpoint: {}

# Who may reach the ports. Tocsin's own pods always may.
networkPolicy:
  enabled: false
  # As in a NetworkPolicy: [{ namespaceSelector: …, podSelector: … }]. Empty: nobody else.
  from: []
