{{/* This file maps the values in identity to the nodes' certificates and users. */}}

{{/* "true" if the platform's API server verifies kubelet certificates. */}}
{{- define "tombolo.platformVerifies" -}}
{{- if has (include "tombolo.serverPlatform" .) (list "eks" "k3s" "openshift") }}true{{ end -}}
{{- end -}}

{{/* "true" if the approver is enabled. */}}
{{- define "tombolo.approver" -}}
{{- if (include "tombolo.switches" . | fromYaml).approver }}true{{ end -}}
{{- end -}}

{{/* "true" if the nodes request serving certificates. */}}
{{- define "tombolo.servingCertificate" -}}
{{- if kindIs "bool" .Values.identity.servingCertificate -}}
{{- if .Values.identity.servingCertificate }}true{{ end -}}
{{- else -}}
{{- or (include "tombolo.platformVerifies" .) (include "tombolo.approver" .) -}}
{{- end -}}
{{- end -}}

{{- define "tombolo.servingSigner" -}}
{{- .Values.identity.servingSigner | default (ternary "beta.eks.amazonaws.com/app-serving" "kubernetes.io/kubelet-serving" (eq (include "tombolo.serverPlatform" .) "eks")) -}}
{{- end -}}

{{/* The users of a list of node names, as RBAC subjects. */}}
{{- define "tombolo.users" -}}
{{- range . }}
- apiGroup: rbac.authorization.k8s.io
  kind: User
  name: {{ printf "system:node:%s" . | quote }}
{{- end }}
{{- end -}}
