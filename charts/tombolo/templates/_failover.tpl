{{/* "true" if the release has the failover controller. By default, it is off where existing values could not run it. Values reused from
an older chart lack the key. */}}
{{- define "tombolo.failover" -}}
{{- $enabled := get (default dict .Values.failover) "enabled" -}}
{{- if not (kindIs "bool" $enabled) -}}
{{- $enabled = and .Values.rbac.create .Values.serviceAccount.create (not (include "tombolo.imageBefore05" .)) -}}
{{- end -}}
{{- if and $enabled (or .Values.nodes .Values.pools) }}true{{ end -}}
{{- end -}}

{{/* The tolerations from the values. Unless they cover a lost machine, a pod leaves it after .seconds instead of five minutes. */}}
{{- define "tombolo.tolerations" -}}
{{- $configured := default list .root.Values.tolerations -}}
{{- $all := $configured -}}
{{- range $key := list "node.kubernetes.io/not-ready" "node.kubernetes.io/unreachable" -}}
{{- $tolerated := false -}}
{{- range $configured -}}
{{- if and (or (not .key) (eq .key $key)) (or (not .effect) (eq .effect "NoExecute")) }}{{ $tolerated = true }}{{ end -}}
{{- end -}}
{{- if not $tolerated -}}
{{- $all = append $all (dict "key" $key "operator" "Exists" "effect" "NoExecute" "tolerationSeconds" $.seconds) -}}
{{- end -}}
{{- end -}}
{{- toYaml $all -}}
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
