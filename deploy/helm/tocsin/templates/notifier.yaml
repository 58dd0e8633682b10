{{- if .Values.notifier.enabled }}
{{- $settings := .Values.notifier }}
{{- $name := include "tocsin.name" . }}
{{- $flags := dict "config.file" "/etc/tocsin/alertmanager.yml" "web.route-prefix" "/" }}
{{- $_ := set $flags "web.external-url" (include "tocsin.externalUrl" .) }}
{{- $files := dict "alertmanager.yml" $settings.config "oncall.yml" $settings.onCall "extensions.yml" $settings.extensions }}
{{- range $file, $text := $settings.templates }}{{ $_ := set $files $file $text }}{{ end }}
{{- if not $settings.existingConfigSecret }}
{{- $_ := set $flags "oncall.file" "/etc/tocsin/oncall.yml" }}
{{- $_ := set $flags "extensions.file" "/etc/tocsin/extensions.yml" }}
{{- else if or $settings.onCall $settings.extensions $settings.templates }}
{{- fail "notifier.existingConfigSecret: add the files of notifier.onCall, notifier.extensions and notifier.templates to this Secret, and name the first two in notifier.flags" }}
{{- end }}
{{- if .Values.evaluator.enabled }}
{{- $_ := set $flags "evaluator.url" (printf "%s://%s-evaluator:8880" (include "tocsin.scheme" .Values.evaluator) $name) }}
{{- end }}
{{- include "tocsin.addAccess" (dict "root" . "settings" $settings "flags" $flags "files" $files "clientFlag" "evaluator.http-config-file") }}
{{- include "tocsin.server" (dict "root" . "component" "notifier" "port" 9093 "settings" $settings "flags" $flags "files" $files) }}
{{- end }}
