{{/* Name of the release's own PriorityClass. The value of a class is immutable, so another value needs another name. */}}
{{- define "tombolo.ownPriorityClass" -}}
{{- printf "%s-%s-critical" (include "tombolo.fullname" .) .Release.Namespace -}}
{{- end -}}

{{/* The name of a ResourceQuota that would begin to apply to the pods if they got the release's own class, or nothing. Such a quota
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

{{/* The priority of all pods but the gateways and the tests, as JSON: the name of their class, whether the release creates it, and the
obstacle if the default is no class. The result is cached in the root context, because each lookup is a request to the API server. */}}
{{- define "tombolo.priority" -}}
{{- if not (hasKey . "tomboloPriority") -}}
{{- $priority := dict "name" "" "create" false "obstacle" "" -}}
{{- if kindIs "string" .Values.priorityClassName -}}
{{- $_ := set $priority "name" .Values.priorityClassName -}}
{{- else if not .Values.rbac.create -}}
{{- /* An installer that may not create roles rarely may create a PriorityClass. */ -}}
{{- $_ := set $priority "obstacle" "rbac.create is false" -}}
{{- else if or .Values.nodes .Values.pools -}}
{{- with include "tombolo.priorityQuota" . -}}
{{- $_ := set $priority "obstacle" (printf "ResourceQuota %s restricts priorities" .) -}}
{{- else -}}
{{- $_ := set $priority "name" (include "tombolo.ownPriorityClass" .) -}}
{{- $_ := set $priority "create" true -}}
{{- end -}}
{{- end -}}
{{- $_ := set . "tomboloPriority" $priority -}}
{{- end -}}
{{- toJson .tomboloPriority -}}
{{- end -}}

{{- define "tombolo.priorityClassName" -}}
{{- (include "tombolo.priority" . | fromJson).name -}}
{{- end -}}

{{/* The warning of NOTES.txt about pods without a priority, as a JSON list. */}}
{{- define "tombolo.priorityWarnings" -}}
{{- $priority := include "tombolo.priority" . | fromJson -}}
{{- $warnings := list -}}
{{- if and (not $priority.name) (or .Values.nodes .Values.pools) -}}
{{- $cause := default "priorityClassName is empty" $priority.obstacle -}}
{{- $warnings = append $warnings (printf "The node pods have no PriorityClass, because %s. In a full cluster, a drain or a failover leaves them Pending. Set priorityClassName to a class that namespace %s may use." $cause .Release.Namespace) -}}
{{- end -}}
{{- toJson $warnings -}}
{{- end -}}
