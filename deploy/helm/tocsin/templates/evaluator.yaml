{{- if .Values.evaluator.enabled }}
{{- $settings := .Values.evaluator }}
{{- $rules := $settings.prometheusRules }}
{{- /* The configuration does not end in .yml, which would make it a rule file. */}}
{{- $flags := dict "config.file" "/etc/tocsin/prometheus.yaml" "rule.file" "/etc/tocsin/*.yml" }}
{{- $files := dict "prometheus.yaml" $settings.config }}
{{- range $file, $content := $settings.rules }}{{ $_ := set $files $file $content }}{{ end }}
{{- $scheme := include "tocsin.scheme" .Values.notifier }}
{{- with $settings.datasourceUrl }}{{ $_ := set $flags "datasource.url" . }}{{ end }}
{{- if and .Values.notifier.enabled (not (include "tocsin.hasRedis" .)) }}
{{- $_ := set $flags "notifier.url" (printf "%s://%s-notifier:9093" $scheme (include "tocsin.name" .)) }}
{{- else if .Values.notifier.enabled }}
{{- /* Alerts go through the queue in Redis. These URLs are the fallback during a Redis outage, when each notifier needs the alerts. */}}
{{- $name := printf "%s-notifier" (include "tocsin.name" .) }}
{{- $urls := list }}
{{- range until (int .Values.notifier.replicas) }}
{{- $urls = append $urls (printf "%s://%s-%d.%s-headless:9093" $scheme $name . $name) }}
{{- end }}
{{- $_ := set $flags "notifier.url" $urls }}
{{- end }}
{{- if or .Values.notifier.enabled .Values.notifier.externalUrl }}
{{- $_ := set $flags "notifier.public-url" (include "tocsin.externalUrl" .) }}
{{- end }}
{{- if $rules.enabled }}
{{- $_ := set $flags "kubernetes.rules" true }}
{{- with $rules.selector }}{{ $_ := set $flags "kubernetes.rule-selector" . }}{{ end }}
{{- with $rules.namespaces }}{{ $_ := set $flags "kubernetes.namespace" . }}{{ end }}
{{- with $rules.namespaceSelector }}{{ $_ := set $flags "kubernetes.namespace-selector" . }}{{ end }}
{{- end }}
{{- include "tocsin.addAccess" (dict "root" . "settings" $settings "flags" $flags "files" $files "clientFlag" "notifier.http-config-file") }}
{{- include "tocsin.server" (dict "root" . "component" "evaluator" "port" 8880 "settings" $settings "flags" $flags "files" $files "readsKubernetes" $rules.enabled) }}
{{- end }}
