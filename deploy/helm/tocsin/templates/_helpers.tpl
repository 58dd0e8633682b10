{{/* With `-evaluator` appended, the name must fit in 52 characters, because Kubernetes adds 11 to a StatefulSet's name. */}}
{{- define "tocsin.name" -}}
{{- if contains .Chart.Name .Release.Name }}{{ .Release.Name | trunc 42 | trimSuffix "-" }}
{{- else }}{{ printf "%s-%s" .Release.Name .Chart.Name | trunc 42 | trimSuffix "-" }}
{{- end }}
{{- end }}

{{/* The selector labels for all pods or, if a component is given, for only the notifier or evaluator pods. */}}
{{- define "tocsin.selector" -}}
app.kubernetes.io/name: {{ .root.Chart.Name }}
app.kubernetes.io/instance: {{ .root.Release.Name }}
{{- with .component }}
app.kubernetes.io/component: {{ . }}
{{- end }}
{{- end }}

{{- define "tocsin.labels" -}}
{{ include "tocsin.selector" . }}
app.kubernetes.io/version: {{ .root.Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .root.Chart.Name .root.Chart.Version }}
{{- end }}

{{- define "tocsin.hasRedis" -}}
{{- if or .Values.redis.url .Values.redis.existingSecret }}true{{ end }}
{{- end }}

{{- define "tocsin.redisVariable" -}}
{{- with .Values.redis }}
{{- if .existingSecret }}
- name: REDIS_URL
  valueFrom: { secretKeyRef: { name: {{ .existingSecret }}, key: {{ .existingSecretKey }} } }
{{- else if .url }}
- { name: REDIS_URL, value: {{ .url | quote }} }
{{- else }}[]
{{- end }}
{{- end }}
{{- end }}

{{/* The URL scheme of the notifier or the evaluator. The argument is its section of the values. */}}
{{- define "tocsin.scheme" -}}
{{ .probeRequest.scheme | default "HTTP" | lower }}
{{- end }}

{{/* The base of the links in notifications. The default works with `kubectl port-forward`; a pod's name never does. */}}
{{- define "tocsin.externalUrl" -}}
{{- $default := printf "%s://localhost:9093" (include "tocsin.scheme" .Values.notifier) }}
{{- coalesce (get .Values.notifier.flags "web.external-url") .Values.notifier.externalUrl $default }}
{{- end }}

{{/* Renders a container's flags. Flags from the values override the chart's defaults, and a list repeats its flag. */}}
{{- define "tocsin.flags" -}}
{{- $flags := .flags }}
{{- with .settings.externalUrl }}{{ $_ := set $flags "web.external-url" . }}{{ end }}
{{- range $flag, $value := .settings.flags }}{{ $_ := set $flags $flag $value }}{{ end }}
{{- range $flag, $values := $flags }}
{{- range kindIs "slice" $values | ternary $values (list $values) }}
{{- /* Helm reads numbers as floating point, and would print a million as 1e+06. */}}
- {{ printf "--%s=%s" $flag (kindIs "string" . | ternary . (toJson .)) | quote }}
{{- end }}
{{- end }}
{{- end }}

{{/*
Adds the access file to the `flags` and `files` of the notifier or the evaluator. `clientFlag` is its flag for the
credentials with which it calls the other one. The names don't end in .yml, which would make them rule files.
*/}}
{{- define "tocsin.addAccess" -}}
{{- $values := .root.Values }}
{{- /* `helm upgrade --reuse-values` keeps the values of an older chart, which have no such section. */}}
{{- $access := $values.access | default dict }}
{{- if $access.enabled }}
{{- $_ := set .flags "access.file" "/etc/tocsin/access.yaml" }}
{{- $_ := set .files "access.yaml" $access.config }}
{{- if and $values.notifier.enabled $values.evaluator.enabled (not (hasKey .settings.flags .clientFlag)) }}
{{- if or (not $access.existingSecret) .settings.existingConfigSecret }}
{{- fail (printf "access.enabled: the notifier and the evaluator need a token for each other: set access.existingSecret, or the flag %s" .clientFlag) }}
{{- end }}
{{- $_ := set .flags .clientFlag "/etc/tocsin/client.yaml" }}
{{- $_ := set .files "client.yaml" (dict "authorization" (dict "credentials_file" "/etc/tocsin-access/token")) }}
{{- end }}
{{- else if $access.config }}
{{- fail "access.config has no effect unless access.enabled is true" }}
{{- end }}
{{- end }}

{{/*
Everything that notifier and evaluator have in common.
  component, port, settings: its section of the values
  flags: by name
  files: contents by name, as text or YAML, in /etc/tocsin
  readsKubernetes: whether it needs the API of the cluster (optional)

The pod template must not depend on the files, not even on which of them exist. A change to it replaces the pod, and a
new pod cannot start with an invalid file. A running pod reloads the files, and keeps its configuration if they are invalid.
*/}}
{{- define "tocsin.server" -}}
{{- $root := .root }}
{{- $name := printf "%s-%s" (include "tocsin.name" $root) .component }}
{{- $accessSecret := get ($root.Values.access | default dict) "existingSecret" }}
{{- if and (gt (int .settings.replicas) 1) (not (include "tocsin.hasRedis" $root)) }}
{{- fail (printf "%s.replicas: several replicas need redis.url or redis.existingSecret" .component) }}
{{- end }}
{{- if not .settings.existingConfigSecret }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-files
  labels: {{- include "tocsin.labels" . | nindent 4 }}
# With stringData, the API server would keep the files that an upgrade removes.
data:
  {{- range $file, $content := .files }}
  {{- $text := kindIs "string" $content | ternary $content (toYaml $content) }}
  {{ $file | quote }}: {{ empty $content | ternary "" $text | b64enc | quote }}
  {{- end }}
---
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- include "tocsin.labels" . | nindent 4 }}
  {{- with .settings.serviceAccountAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "tocsin.labels" . | nindent 4 }}
spec:
  selector: {{- include "tocsin.selector" . | nindent 4 }}
  ports:
    - { name: http, port: {{ .port }}, targetPort: http }
---
# Gives each pod a name, such as {{ $name }}-0.{{ $name }}-headless.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-headless
  labels: {{- include "tocsin.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "tocsin.selector" . | nindent 4 }}
  ports:
    # This port has no name, so that a ServiceMonitor for `http` doesn't discover the pods twice.
    - { port: {{ .port }}, targetPort: http }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "tocsin.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-headless
  # Otherwise an upgrade would not replace a pod that cannot start, for example because of a wrong image.
  podManagementPolicy: Parallel
  replicas: {{ .settings.replicas }}
  selector:
    matchLabels: {{- include "tocsin.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "tocsin.labels" . | nindent 8 }}
        {{- with .settings.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with .settings.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: {{ .readsKubernetes | default false }}
      {{- with $root.Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      # Tocsin takes up to 25 seconds to shut down gracefully.
      terminationGracePeriodSeconds: 30
      securityContext: {{- toYaml $root.Values.podSecurityContext | nindent 8 }}
      containers:
        - name: {{ .component }}
          image: {{ printf "%s:%s" $root.Values.image.repository (coalesce .settings.image.tag $root.Values.image.tag $root.Chart.AppVersion) }}
          imagePullPolicy: {{ $root.Values.image.pullPolicy }}
          args:
            - {{ .component }}
            {{- include "tocsin.flags" . | trim | nindent 12 }}
          env:
            # This is a variable instead of a flag, because an older image would reject the flag.
            - { name: TOCSIN_CONFIG_WATCH_DIRECTORY, value: /etc/tocsin }
            {{- with concat (include "tocsin.redisVariable" $root | fromYamlArray) .settings.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - { name: http, containerPort: {{ .port }} }
          # Startup can be slow, for example while metrics are read from disk.
          startupProbe:
            httpGet: {{ merge (dict "path" "/-/healthy" "port" "http") .settings.probeRequest | toJson }}
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {{ merge (dict "path" "/-/healthy" "port" "http") .settings.probeRequest | toJson }}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {{ merge (dict "path" "/-/ready" "port" "http") .settings.probeRequest | toJson }}
            timeoutSeconds: 5
          resources: {{- toYaml .settings.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: config, mountPath: /etc/tocsin, readOnly: true }
            {{- if $accessSecret }}
            - { name: access, mountPath: /etc/tocsin-access, readOnly: true }
            {{- end }}
            {{- with .settings.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: config
          secret: { secretName: {{ .settings.existingConfigSecret | default (printf "%s-files" $name) }} }
        {{- with $accessSecret }}
        - { name: access, secret: { secretName: {{ . }} } }
        {{- end }}
        {{- if not .settings.storage.enabled }}
        - { name: data, emptyDir: {} }
        {{- end }}
        {{- with .settings.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with .settings.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .settings.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- if .settings.affinity }}
      affinity: {{- toYaml .settings.affinity | nindent 8 }}
      {{- else if gt (int .settings.replicas) 1 }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "tocsin.selector" . | nindent 20 }}
      {{- end }}
  {{- if .settings.storage.enabled }}
  # This is present even with Redis, because Kubernetes doesn't allow adding or removing it later.
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .settings.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: { storage: {{ .settings.storage.size }} }
  {{- end }}
{{- if gt (int .settings.replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "tocsin.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "tocsin.selector" . | nindent 6 }}
{{- end }}
{{- end }}
