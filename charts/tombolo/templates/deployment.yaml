{{- include "tombolo.check" . }}
{{- $root := . }}
{{- $platform := include "tombolo.platform" . }}
{{- $class := include "tombolo.priorityClassName" . }}
{{- range .Values.nodes }}
{{- $short := include "tombolo.short" .name }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: "{{ include "tombolo.fullname" $root }}-{{ $short }}"
  namespace: {{ $root.Release.Namespace | quote }}
  labels:
    {{- include "tombolo.nodeObjectLabels" (dict "root" $root "short" $short) | nindent 4 }}
spec:
  # Only one process may run per node, so the old pod stops before the new one starts. Pods on the host keep running.
  replicas: 1
  strategy:
    type: Recreate
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      {{- include "tombolo.selector" $root | nindent 6 }}
      tombolo.dev/node: {{ $short | quote }}
  template:
    {{- include "tombolo.nodePod" (dict "root" $root "entry" . "platform" $platform "priorityClassName" $class) }}
{{- end }}
