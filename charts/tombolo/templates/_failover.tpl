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
