{{/* Whether a cluster has room for larger requests. A controller deletes a pod before it learns that the replacement is rejected or
unschedulable, so the chart checks first. Each template takes the increases of tombolo.sizing, and returns an obstacle or nothing. */}}

{{/* The first obstacle. A check reads the cluster only if the earlier ones have passed, so that an installer needs few permissions. */}}
{{- define "tombolo.sizingObstacle" -}}
{{- $obstacle := "" -}}
{{- range $check := list "tombolo.priorityObstacle" "tombolo.limitRangeObstacle" "tombolo.quotaObstacle" "tombolo.capacityObstacle" -}}
{{- if not $obstacle }}{{ $obstacle = include $check $ }}{{ end -}}
{{- end -}}
{{- $obstacle -}}
{{- end -}}

{{- define "tombolo.priorityObstacle" -}}
{{- $obstacle := "" -}}
{{- range . -}}
{{- if not .workload.class }}{{ $obstacle = "larger pods without a PriorityClass may find no room" }}{{ end -}}
{{- end -}}
{{- $obstacle -}}
{{- end -}}

{{/* The sums of the increases as JSON, by namespace and resource. */}}
{{- define "tombolo.increaseByNamespace" -}}
{{- $sums := dict -}}
{{- range . -}}
{{- $sum := get $sums .workload.namespace | default dict -}}
{{- $_ := set $sum .resource (addf (dig .resource 0 $sum) .total) -}}
{{- $_ := set $sums .workload.namespace $sum -}}
{{- end -}}
{{- toJson $sums -}}
{{- end -}}

{{/* A LimitRange gives its default limit to a container without one, and a request must not exceed the limit. */}}
{{- define "tombolo.limitRangeObstacle" -}}
{{- $obstacle := "" -}}
{{- range $namespace := include "tombolo.increaseByNamespace" . | fromJson | keys | sortAlpha -}}
{{- range $range := (lookup "v1" "LimitRange" $namespace "").items -}}
{{- range $rule := .spec.limits -}}
{{- range $ -}}
{{- $default := dig "default" .resource "" $rule -}}
{{- $applies := and $default (not .limit) (eq .workload.namespace $namespace) -}}
{{- if and $applies (include "tombolo.less" (list $default .to)) -}}
{{- $obstacle = printf "LimitRange %s/%s sets a %s limit below %v" $namespace $range.metadata.name .resource .to -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $obstacle -}}
{{- end -}}

{{/* Every ResourceQuota of a namespace counts, whatever its scopes. */}}
{{- define "tombolo.quotaObstacle" -}}
{{- $obstacle := "" -}}
{{- range $namespace, $sums := include "tombolo.increaseByNamespace" . | fromJson -}}
{{- range $quota := (lookup "v1" "ResourceQuota" $namespace "").items -}}
{{- range $key, $hard := .spec.hard -}}
{{- with get $sums (trimPrefix "requests." $key) -}}
{{- $needed := addf . (include "tombolo.number" (dig "status" "used" $key 0 $quota)) -}}
{{- if include "tombolo.less" (list $hard $needed) -}}
{{- $obstacle = printf "ResourceQuota %s/%s has too little %s left" $namespace $quota.metadata.name $key -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $obstacle -}}
{{- end -}}

{{/* A large pool must not preempt most workloads of a small cluster, or outgrow it. An increase of up to one CPU needs no check. */}}
{{- define "tombolo.capacityObstacle" -}}
{{- $needed := dict "cpu" 0.0 "memory" 0.0 -}}
{{- range . }}{{ $_ := set $needed .resource (addf (get $needed .resource) .total) }}{{ end -}}
{{- $obstacle := "" -}}
{{- if gt $needed.cpu 1.0 -}}
{{- $nodes := (lookup "v1" "Node" "" "").items -}}
{{- range $resource, $amount := $needed -}}
{{- $allocatable := 0.0 -}}
{{- range $nodes -}}
{{- $labels := default dict .metadata.labels -}}
{{- if not (or (hasKey $labels "tombolo.dev/virtual-node") (eq (get $labels "type") "virtual-kubelet")) -}}
{{- $allocatable = addf $allocatable (include "tombolo.number" (dig "status" "allocatable" $resource 0 .)) -}}
{{- end -}}
{{- end -}}
{{- if and $nodes (gt $amount (divf $allocatable 4)) -}}
{{- $obstacle = printf "the increase exceeds a quarter of the ordinary nodes' %s" $resource -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $obstacle -}}
{{- end -}}
