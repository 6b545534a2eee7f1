{{/* This file lists and selects the autoscalers of the pools. */}}

{{/* The pools that have an autoscaler, as a JSON list. Each has these fields added: object (the name of its StatefulSet and Secret) and
autoscaler (the name of the autoscaler's objects). */}}
{{- define "tombolo.autoscaledPools" -}}
{{- $pools := list -}}
{{- range .Values.pools -}}
{{- $object := printf "%s-%s" (include "tombolo.fullname" $) .name -}}
{{- if .autoscale }}{{ $pools = append $pools (merge (dict "object" $object "autoscaler" (print $object "-autoscaler")) .) }}{{ end -}}
{{- end -}}
{{- toJson $pools -}}
{{- end -}}

{{/* The Secrets of the autoscaled pools in the order of the values, as JSON. The list is empty unless there are several. */}}
{{- define "tombolo.poolOrder" -}}
{{- $secrets := list -}}
{{- range include "tombolo.autoscaledPools" . | fromJsonArray }}{{ $secrets = append $secrets .object }}{{ end -}}
{{- ternary $secrets list (gt (len $secrets) 1) | toJson -}}
{{- end -}}

{{/* The annotations of an autoscaled pool's state, which must outlive a prune, because no hook or guard has deleted the machines before
it. They omit Helm's policy, so that helm uninstall leaves nothing. */}}
{{- define "tombolo.survivePrune" -}}
argocd.argoproj.io/sync-options: Prune=false,Delete=false
kustomize.toolkit.fluxcd.io/prune: disabled
{{- end -}}

{{/* Selects the Helm release's autoscaler pods. It must not match the selectors of the node pods. */}}
{{- define "tombolo.autoscalerSelector" -}}
app.kubernetes.io/name: "{{ .Chart.Name }}-autoscaler"
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}
