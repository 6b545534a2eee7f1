{{- if and .Values.kubeletAPI.clientCA (not .Values.kubeletAPI.clientCAFromCluster) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: "{{ include "tombolo.fullname" . }}-client-ca"
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "tombolo.labels" . | nindent 4 }}
data:
  ca.crt: {{ quote .Values.kubeletAPI.clientCA }}
{{- end }}
{{- with .Values.images.ca }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: "{{ include "tombolo.fullname" $ }}-image-ca"
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "tombolo.labels" $ | nindent 4 }}
data:
  ca.crt: {{ quote . }}
{{- end }}
{{- range .Values.nodes }}
{{- $short := include "tombolo.short" .name }}
{{- with .ssh }}
{{- if .knownHosts }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: "{{ include "tombolo.fullname" $ }}-{{ $short }}-known-hosts"
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "tombolo.labels" $ | nindent 4 }}
data:
  known_hosts: {{ quote .knownHosts }}
{{- end }}
{{- end }}
{{- end }}
