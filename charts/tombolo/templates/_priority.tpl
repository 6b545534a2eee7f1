{{/* This file chooses the PriorityClass of all pods but the gateways and the tests. */}}

{{/* Name of the chart's own PriorityClass. The value of a class is immutable, so another value needs another name. */}}
{{- define "tombolo.ownPriorityClass" -}}
{{- printf "%s-%s-critical" (include "tombolo.fullname" .) .Release.Namespace -}}
{{- end -}}

{{/* The name of a ResourceQuota that would begin to apply to the pods if they got the chart's own class, or nothing. Such a quota
usually forbids priorities. */}}
{{- define "tombolo.priorityQuota" -}}
{{- $class := include "tombolo.ownPriorityClass" . -}}
{{- $name := "" -}}
{{- if not (lookup "scheduling.k8s.io/v1" "PriorityClass" "" $class) -}}
{{- range $quota := (lookup "v1" "ResourceQuota" .Release.Namespace "").items -}}
{{- if has "PriorityClass" (dig "spec" "scopes" list .) }}{{ $name = .metadata.name }}{{ end -}}
{{- range dig "spec" "scopeSelector" "matchExpressions" list . -}}
{{- $matches := and (has .operator (list "Exists" "NotIn")) (not (has $class (default list .values))) -}}
{{- if and (eq .scopeName "PriorityClass") $matches }}{{ $name = $quota.metadata.name }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{/* The name of the class, or nothing. An installer that may not create roles rarely may create a PriorityClass. */}}
{{- define "tombolo.priorityClassName" -}}
{{- if kindIs "string" .Values.priorityClassName -}}
{{- .Values.priorityClassName -}}
{{- else if and .Values.rbac.create (or .Values.nodes .Values.pools) -}}
{{- if not (include "tombolo.priorityQuota" .) }}{{ include "tombolo.ownPriorityClass" . }}{{ end -}}
{{- end -}}
{{- end -}}
