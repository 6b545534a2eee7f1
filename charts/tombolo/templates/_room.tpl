{{/* Whether a cluster has room for larger requests. A controller deletes a pod before it learns that the replacement is rejected or
unschedulable, so the chart checks first. Each check takes .root and the .increases of tombolo.sizing, and returns an obstacle or nothing. */}}

{{/* The first obstacle. A check reads the cluster only if the earlier ones have passed, so that an installer needs few permissions. */}}
{{- define "tombolo.sizingObstacle" -}}
{{- $obstacle := "" -}}
{{- range $check := list "tombolo.limitRangeObstacle" "tombolo.quotaObstacle" "tombolo.capacityObstacle" -}}
{{- if not $obstacle }}{{ $obstacle = include $check $ }}{{ end -}}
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
{{- range $namespace := include "tombolo.increaseByNamespace" .increases | fromJson | keys | sortAlpha -}}
{{- range $range := (lookup "v1" "LimitRange" $namespace "").items -}}
{{- range $rule := .spec.limits -}}
{{- range $.increases -}}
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
{{- range $namespace, $sums := include "tombolo.increaseByNamespace" .increases | fromJson -}}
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

{{/* The sum of .resource on the Nodes that certainly accept the node pods. Templates cannot evaluate an affinity, so with a required
one, no Node is certain. */}}
{{- define "tombolo.allocatable" -}}
{{- $values := .root.Values -}}
{{- $sum := 0.0 -}}
{{- range $node := .nodes -}}
{{- $labels := default dict .metadata.labels -}}
{{- $virtual := or (hasKey $labels "tombolo.dev/virtual-node") (eq (get $labels "type") "virtual-kubelet") -}}
{{- $accepts := not (or $virtual (dig "nodeAffinity" "requiredDuringSchedulingIgnoredDuringExecution" "" (default dict $values.affinity))) -}}
{{- range $key, $value := $values.nodeSelector -}}
{{- if ne (get $labels $key) $value }}{{ $accepts = false }}{{ end -}}
{{- end -}}
{{- range $taint := dig "spec" "taints" list . -}}
{{- $tolerated := eq .effect "PreferNoSchedule" -}}
{{- range $values.tolerations -}}
{{- if or (not .key) (eq .key $taint.key) }}{{ $tolerated = true }}{{ end -}}
{{- end -}}
{{- if not $tolerated }}{{ $accepts = false }}{{ end -}}
{{- end -}}
{{- if $accepts }}{{ $sum = addf $sum (include "tombolo.number" (dig "status" "allocatable" $.resource 0 .)) }}{{ end -}}
{{- end -}}
{{- $sum -}}
{{- end -}}

{{/* A large pool must not preempt most workloads of its Nodes, or outgrow them. An increase of up to 1 CPU or 1 GiB needs no check, and
neither do the gateways, which add little to each Node. */}}
{{- define "tombolo.capacityObstacle" -}}
{{- $obstacle := "" -}}
{{- range $resource, $small := dict "cpu" "1" "memory" "1Gi" -}}
{{- $needed := 0.0 -}}
{{- range $.increases -}}
{{- if and (eq .resource $resource) (ne .workload.role "gateway") }}{{ $needed = addf $needed .total }}{{ end -}}
{{- end -}}
{{- if and (not $obstacle) (include "tombolo.less" (list $small $needed)) -}}
{{- $allocatable := include "tombolo.allocatable" (dict "root" $.root "resource" $resource "nodes" (lookup "v1" "Node" "" "").items) -}}
{{- if gt $needed (divf $allocatable 4) -}}
{{- $obstacle = printf "the increase may exceed a quarter of the %s of their nodes" $resource -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $obstacle -}}
{{- end -}}
