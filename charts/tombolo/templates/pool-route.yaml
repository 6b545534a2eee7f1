{{- range $pool := .Values.pools }}
{{- with or .ingress .httpRoute }}
{{- $name := printf "%s-%s-link" (include "tombolo.fullname" $) $pool.name }}
{{- $port := dig "service" "port" 8470 $pool | int }}
---
# Terminates the outer TLS of wss://, and passes plain HTTP and WebSocket to the pool. The link's mTLS runs inside the WebSocket.
{{- if $pool.ingress }}
apiVersion: networking.k8s.io/v1
kind: Ingress
{{- else }}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
{{- end }}
metadata:
  name: {{ quote $name }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "tombolo.poolObjectLabels" (dict "root" $ "name" $pool.name) | nindent 4 }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- if $pool.ingress }}
  {{- with .className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - hosts: [{{ quote .host }}]
      {{- with .tlsSecret }}
      secretName: {{ quote . }}
      {{- end }}
  rules:
    - host: {{ quote .host }}
      http:
        paths:
          - path: {{ default "/" .path | quote }}
            pathType: Prefix
            backend:
              service:
                name: {{ quote $name }}
                port:
                  number: {{ $port }}
  {{- else }}
  parentRefs:
    {{- toYaml .parentRefs | nindent 4 }}
  hostnames: [{{ quote .host }}]
  rules:
    - matches:
        - path:
            type: PathPrefix
            value: {{ default "/" .path | quote }}
      {{- with .timeouts }}
      timeouts:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      backendRefs:
        - name: {{ quote $name }}
          port: {{ $port }}
  {{- end }}
{{- end }}
{{- end }}
