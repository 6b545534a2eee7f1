{{- if .Values.podDisruptionBudget.enabled }}
{{- range include "tombolo.entries" . | fromJsonArray }}
---
# A node pod whose host is offline is not ready, and would use up a budget that it shared with other node pods.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ quote .account }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "tombolo.merge" (list (include "tombolo.labels" $ | fromYaml) .objectLabels) | nindent 4 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "tombolo.merge" (list (include "tombolo.selector" $ | fromYaml) .objectLabels) | nindent 6 }}
{{- end }}
{{- end }}
