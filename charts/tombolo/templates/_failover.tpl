{{/* This file decides whether the failover controller runs, and defines the role that it shares with the pools. */}}

{{/* "true" if the release has the failover controller. By default, it is off where existing values could not run it. Values reused from
an older chart lack the key. */}}
{{- define "tombolo.failover" -}}
{{- $enabled := get (default dict .Values.failover) "enabled" -}}
{{- if not (kindIs "bool" $enabled) -}}
{{- $enabled = and .Values.rbac.create .Values.serviceAccount.create (not (include "tombolo.imageBefore05" .)) -}}
{{- end -}}
{{- if and $enabled (or .Values.nodes .Values.pools) }}true{{ end -}}
{{- end -}}

{{/* Lets a ServiceAccount read the kubelets' Leases, and no others. Takes a dict with root, role, account and labels. */}}
{{- define "tombolo.nodeLeaseReader" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: "{{ .role }}:leases"
  namespace: kube-node-lease
  labels:
    {{- .labels | nindent 4 }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: "{{ .role }}:leases"
  namespace: kube-node-lease
  labels:
    {{- .labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: "{{ .role }}:leases"
subjects:
  - kind: ServiceAccount
    name: {{ quote .account }}
    namespace: {{ quote .root.Release.Namespace }}
{{- end }}

{{/* "true" if image.tag names a release before 0.5, or if --reuse-values may have kept the digest that such a chart was published with. */}}
{{- define "tombolo.imageBefore05" -}}
{{- $reusedDigest := and .Values.image.digest (not (hasKey .Values "failover")) -}}
{{- if or $reusedDigest (regexMatch `^v?0\.[1-4]([.-]|$)` (toString .Values.image.tag)) }}true{{ end -}}
{{- end -}}
