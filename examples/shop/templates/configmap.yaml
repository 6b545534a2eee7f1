apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ quote .Release.Name }}
data:
  {{- range $key, $value := .Values.settings }}
  {{- if kindIs "string" $value }}
  {{ quote $key }}: {{ quote $value }}
  {{- end }}
  {{- end }}
