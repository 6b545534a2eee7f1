{{- if .Values.metrics.service.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: "{{ include "tombolo.fullname" . }}-metrics"
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "tombolo.selectedLabels" (dict "root" .) | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # metrics matter most while a node is NotReady
  selector:
    {{- include "tombolo.selector" . | nindent 4 }}
  ports:
    - name: metrics
      port: {{ .Values.metrics.port }}
      targetPort: metrics
{{- if include "tombolo.autoscaledPools" . | fromJsonArray }}
---
# This Service has the same labels, so the ServiceMonitor selects it too.
apiVersion: v1
kind: Service
metadata:
  name: "{{ include "tombolo.fullname" . }}--autoscaler-metrics"
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "tombolo.selectedLabels" (dict "root" .) | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "tombolo.autoscalerSelector" . | nindent 4 }}
  ports:
    - name: metrics
      port: {{ .Values.metrics.port }}
      targetPort: metrics
{{- end }}
{{- if .Values.metrics.serviceMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "tombolo.fullname" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "tombolo.merge" (list (include "tombolo.labels" . | fromYaml) .Values.metrics.serviceMonitor.labels) | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "tombolo.selector" . | nindent 6 }}
  podTargetLabels: [tombolo.dev/node]
  endpoints:
    - port: metrics
      interval: {{ .Values.metrics.serviceMonitor.interval | quote }}
      {{- if .Values.pools }}
      relabelings:
        # The pods of a pool share their labels, so the node's name is derived from the pool and the pod's index.
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_label_tombolo_dev_pool, __meta_kubernetes_pod_label_apps_kubernetes_io_pod_index]
          separator: "-"
          regex: (.+-[0-9]+)
          targetLabel: tombolo_dev_node
      {{- end }}
{{- end }}
{{- end }}
