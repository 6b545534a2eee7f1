{{- $rule := .Values.metrics.prometheusRule }}
{{- $dashboard := .Values.metrics.dashboard }}
{{- if $rule.enabled }}
{{- $exclude := default list $rule.exclude }}
{{- $groups := list }}
{{- $names := list }}
{{- range (.Files.Get "monitoring/alerts.yaml" | fromYaml).groups }}
{{- $rules := list }}
{{- range .rules }}
{{- $names = append $names .alert }}
{{- if not (has .alert $exclude) }}{{ $rules = append $rules . }}{{ end }}
{{- end }}
{{- if $rules }}{{ $groups = append $groups (dict "name" .name "rules" $rules) }}{{ end }}
{{- end }}
{{- range $exclude }}
{{- if not (has . $names) }}{{ fail (printf "metrics.prometheusRule.exclude: there is no alert %q; use one of %s" . (join ", " $names)) }}{{ end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "tombolo.fullname" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "tombolo.merge" (list (include "tombolo.labels" . | fromYaml) $rule.labels) | nindent 4 }}
spec:
  groups:
    {{- toYaml $groups | nindent 4 }}
{{- end }}
{{- if $dashboard.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: "{{ include "tombolo.fullname" . }}-dashboard"
  namespace: {{ $dashboard.namespace | default .Release.Namespace | quote }}
  labels:
    {{- include "tombolo.merge" (list (include "tombolo.labels" . | fromYaml) (dict "grafana_dashboard" "1") $dashboard.labels) | nindent 4 }}
  {{- with $dashboard.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  tombolo-fleet.json: |
    {{- .Files.Get "monitoring/dashboard.json" | trim | nindent 4 }}
{{- end }}
