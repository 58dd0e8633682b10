{{- if .Values.evaluator.enabled }}
{{- $settings := .Values.evaluator }}
{{- $rules := $settings.prometheusRules }}
{{- $flags := dict }}
{{- $files := dict }}
{{- with $settings.config }}
{{- /* Not .yml, which is read as a rule file. */}}
{{- $_ := set $flags "config.file" "/etc/tocsin/prometheus.yaml" }}
{{- $_ := set $files "prometheus.yaml" . }}
{{- end }}
{{- with $settings.rules }}
{{- $_ := set $flags "rule.file" "/etc/tocsin/*.yml" }}
{{- range $file, $content := . }}{{ $_ := set $files $file $content }}{{ end }}
{{- end }}
{{- with $settings.datasourceUrl }}{{ $_ := set $flags "datasource.url" . }}{{ end }}
{{- if and .Values.notifier.enabled (not (include "tocsin.hasRedis" .)) }}
{{- $_ := set $flags "notifier.url" (printf "http://%s-notifier:9093" (include "tocsin.name" .)) }}
{{- else if .Values.notifier.enabled }}
{{- /* Alerts go through the queue in Redis. These URLs are the fallback during a Redis outage, when each notifier needs the alerts. */}}
{{- $name := printf "%s-notifier" (include "tocsin.name" .) }}
{{- $urls := list }}
{{- range until (int .Values.notifier.replicas) }}
{{- $urls = append $urls (printf "http://%s-%d.%s-headless:9093" $name . $name) }}
{{- end }}
{{- $_ := set $flags "notifier.url" $urls }}
{{- end }}
{{- with .Values.notifier.externalUrl }}{{ $_ := set $flags "notifier.public-url" . }}{{ end }}
{{- if $rules.enabled }}
{{- $_ := set $flags "kubernetes.rules" true }}
{{- with $rules.selector }}{{ $_ := set $flags "kubernetes.rule-selector" . }}{{ end }}
{{- with $rules.namespaces }}{{ $_ := set $flags "kubernetes.namespace" . }}{{ end }}
{{- with $rules.namespaceSelector }}{{ $_ := set $flags "kubernetes.namespace-selector" . }}{{ end }}
{{- end }}
{{- include "tocsin.server" (dict "root" . "component" "evaluator" "port" 8880 "settings" $settings "flags" $flags "files" $files "readsKubernetes" $rules.enabled) }}
{{- end }}
