{{/* What a request of "auto" means for each role. docs/performance.md has the measurements. */}}
{{- define "tombolo.autoRequests" -}}
slot: {cpu: 100m, memory: 128Mi}
node: {cpu: 100m, memory: 128Mi}
gateway: {cpu: 100m, memory: 96Mi}
failover: {cpu: 25m, memory: 64Mi}
approver: {cpu: 25m, memory: 64Mi}
{{- end -}}

{{/* The default requests until release 0.5. */}}
{{- define "tombolo.formerRequests" -}}
slot: {cpu: 5m, memory: 48Mi}
node: {cpu: 50m, memory: 96Mi}
gateway: {cpu: 20m, memory: 48Mi}
failover: {cpu: 5m, memory: 32Mi}
approver: {cpu: 10m, memory: 32Mi}
{{- end -}}

{{/* A resource quantity as a number of CPUs or bytes. */}}
{{- define "tombolo.number" -}}
{{- $factors := dict "" 1 "n" 1e-9 "u" 1e-6 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18 -}}
{{- $binary := 1 -}}
{{- range list "Ki" "Mi" "Gi" "Ti" "Pi" "Ei" -}}
{{- $binary = mul $binary 1024 -}}
{{- $_ := set $factors . $binary -}}
{{- end -}}
{{- $suffix := regexFind "[a-zA-Z]*$" (toString .) -}}
{{- mulf (trimSuffix $suffix (toString .)) (get $factors $suffix) -}}
{{- end -}}

{{/* For (list A B), "true" if the quantity A is less than B. */}}
{{- define "tombolo.less" -}}
{{- if lt (include "tombolo.number" (first .) | float64) (include "tombolo.number" (last .) | float64) }}true{{ end -}}
{{- end -}}

{{/* The workloads whose requests can be "auto", as a JSON list. Values reused from an older chart lack some of the keys. */}}
{{- define "tombolo.workloads" -}}
{{- $full := include "tombolo.fullname" . -}}
{{- $common := dict "kind" "Deployment" "namespace" .Release.Namespace "replicas" 1 "preempts" (ne (include "tombolo.priorityClassName" .) "") -}}
{{- $controller := dict "requests" (dict "cpu" "auto" "memory" "auto") "limits" (dict "memory" "256Mi") -}}
{{- $own := list -}}
{{- range include "tombolo.entries" . | fromJsonArray -}}
{{- $defaults := $.Values.nodeDefaults.resources -}}
{{- if eq .kind "Pool" -}}
{{- $defaults = dig "resources" $defaults (default dict $.Values.poolDefaults) -}}
{{- $own = append $own (dict "role" "slot" "name" .account "resources" (dig "resources" $defaults .) "kind" "StatefulSet" "replicas" .size) -}}
{{- else -}}
{{- $own = append $own (dict "role" "node" "name" .account "resources" (dig "resources" $defaults .)) -}}
{{- end -}}
{{- end -}}
{{- if include "tombolo.failover" . -}}
{{- $resources := dig "resources" $controller (default dict .Values.failover) -}}
{{- $own = append $own (dict "role" "failover" "name" (print $full "--failover") "resources" $resources "replicas" 2) -}}
{{- end -}}
{{- if include "tombolo.approver" . -}}
{{- $resources := dig "approver" "resources" $controller .Values.identity -}}
{{- $own = append $own (dict "role" "approver" "name" (print $full "--approver") "resources" $resources) -}}
{{- end -}}
{{- $gateway := include "tombolo.gateway" . | fromYaml -}}
{{- if $gateway.enabled -}}
{{- /* A release without a class keeps all of its requests, so that a restricted installer needs no new permission. */ -}}
{{- $preempts := and $common.preempts (ne $gateway.priorityClassName "") -}}
{{- $own = append $own (dict "role" "gateway" "name" $gateway.name "resources" $gateway.resources "kind" "DaemonSet" "namespace" $gateway.namespace "preempts" $preempts) -}}
{{- end -}}
{{- $workloads := list -}}
{{- range $own }}{{ $workloads = append $workloads (include "tombolo.merge" (list $common .) | fromYaml) }}{{ end -}}
{{- toJson $workloads -}}
{{- end -}}

{{/* The requests that a workload has at present, as JSON, or nothing if it does not exist. It also corrects the workload's replicas.
Without access to the cluster, a workload that cannot preempt is assumed to exist with the former defaults. */}}
{{- define "tombolo.currentRequests" -}}
{{- $workload := .workload -}}
{{- with lookup "apps/v1" $workload.kind $workload.namespace $workload.name -}}
{{- $_ := set $workload "replicas" (dig "status" "desiredNumberScheduled" $workload.replicas .) -}}
{{- dig "resources" "requests" dict (first .spec.template.spec.containers) | toJson -}}
{{- else -}}
{{- if and (not $workload.preempts) (not (include "tombolo.readsCluster" .root)) -}}
{{- get (include "tombolo.formerRequests" . | fromYaml) $workload.role | toJson -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Resolves each request of "auto", as JSON. "resources" has the result by workload. If existing pods might be rejected or stay Pending
with larger requests, they keep the current ones, and "obstacle" has the reason. The result is cached like that of tombolo.priority. */}}
{{- define "tombolo.sizing" -}}
{{- if not (hasKey . "tomboloSizing") -}}
{{- $auto := include "tombolo.autoRequests" . | fromYaml -}}
{{- $resources := dict -}}
{{- $increases := list -}}
{{- $obstacle := "" -}}
{{- range $workload := include "tombolo.workloads" . | fromJsonArray -}}
{{- $_ := set $resources .name .resources -}}
{{- $requests := dig "requests" dict (default dict .resources) -}}
{{- $limits := dig "limits" dict (default dict .resources) -}}
{{- $current := include "tombolo.currentRequests" (dict "root" $ "workload" .) | default "{}" | fromJson -}}
{{- range $name, $wanted := get $auto .role -}}
{{- if eq (dig $name "" (default dict $requests) | toString) "auto" -}}
{{- $limit := get (default dict $limits) $name -}}
{{- if and $limit (include "tombolo.less" (list $limit $wanted)) }}{{ $wanted = $limit }}{{ end -}}
{{- $_ := set $requests $name $wanted -}}
{{- $now := get $current $name -}}
{{- $grows := and $now (include "tombolo.less" (list $now $wanted)) -}}
{{- if and $grows (not $workload.preempts) -}}
{{- $_ := set $requests $name $now -}}
{{- $obstacle = "larger pods without a PriorityClass may find no room" -}}
{{- else if $grows -}}
{{- $each := subf (include "tombolo.number" $wanted) (include "tombolo.number" $now) -}}
{{- $increases = append $increases (dict "workload" $workload "resource" $name "from" $now "to" $wanted "limit" $limit "total" (mulf $each $workload.replicas)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- with include "tombolo.sizingObstacle" (dict "root" . "increases" $increases) -}}
{{- $obstacle = . -}}
{{- range $increases }}{{ $_ := set .workload.resources.requests .resource .from }}{{ end -}}
{{- end -}}
{{- $_ := set . "tomboloSizing" (dict "resources" $resources "obstacle" $obstacle) -}}
{{- end -}}
{{- toJson .tomboloSizing -}}
{{- end -}}

{{/* The resources of the container of the workload .name, as YAML. */}}
{{- define "tombolo.resources" -}}
{{- get (include "tombolo.sizing" .root | fromJson).resources .name | toYaml -}}
{{- end -}}

{{/* The warnings of NOTES.txt about requests, as a JSON list. */}}
{{- define "tombolo.resourceWarnings" -}}
{{- $sizing := include "tombolo.sizing" . | fromJson -}}
{{- $warnings := list -}}
{{- with $sizing.obstacle -}}
{{- $warnings = append $warnings (printf "Pods keep their former requests, because %s. A busy node then slows the hosts' traffic. Remove the cause and upgrade again, or set the requests yourself (docs/performance.md#size-the-node-pods)." .) -}}
{{- else -}}
{{- $cpu := (include "tombolo.autoRequests" . | fromYaml).slot.cpu -}}
{{- range include "tombolo.workloads" . | fromJsonArray -}}
{{- $auto := eq (dig "requests" "cpu" "" (default dict .resources) | toString) "auto" -}}
{{- if and (eq .role "slot") $auto (gt (int .replicas) 10) -}}
{{- $warnings = append $warnings (printf "Each of the %d slots of %s reserves up to %s of CPU, also while it is free. To reserve less, set poolDefaults.resources.requests (docs/performance.md#size-the-node-pods)." (int .replicas) .name $cpu) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toJson $warnings -}}
{{- end -}}
