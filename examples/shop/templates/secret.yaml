apiVersion: v1
kind: Secret
metadata:
  name: {{ quote .Release.Name }}
data:
  {{- range $key, $value := .Values.secrets }}
  {{- if kindIs "string" $value }}
  {{ quote $key }}: {{ b64enc $value | quote }}
  {{- end }}
  {{- end }}
