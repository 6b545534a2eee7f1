{{/* This file resolves the resource requests that are "auto". */}}

{{/* What a request of "auto" means for each role. docs/performance.md has the measurements, and kubectl tombolo status a copy. */}}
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

{{/* The container resources .resources of the workload with .role, .kind and .name, as YAML. .namespace defaults to the release's.

A request of "auto" becomes the role's default, or the limit if that is lower. A workload that still has the request of release 0.5 keeps
it, because a controller deletes a pod before it learns that a larger one is rejected or unschedulable. */}}
{{- define "tombolo.resources" -}}
{{- $former := get (include "tombolo.formerRequests" . | fromYaml) .role -}}
{{- $current := dict -}}
{{- with lookup "apps/v1" .kind (default .root.Release.Namespace .namespace) .name -}}
{{- $current = dig "resources" "requests" dict (first .spec.template.spec.containers) -}}
{{- end -}}
{{- $resources := deepCopy (default dict .resources) -}}
{{- range $name, $request := get (include "tombolo.autoRequests" . | fromYaml) .role -}}
{{- if eq (get (default dict $resources.requests) $name | toString) "auto" -}}
{{- if eq (get $current $name) (get $former $name) }}{{ $request = get $former $name }}{{ end -}}
{{- $limit := get (default dict $resources.limits) $name -}}
{{- if and $limit (include "tombolo.less" (list $limit $request)) }}{{ $request = $limit }}{{ end -}}
{{- $_ := set $resources.requests $name $request -}}
{{- end -}}
{{- end -}}
{{- toYaml (or $resources .resources) -}}
{{- end -}}

{{/* The same for the Deployment of a controller with the block .values, which lacks resources if it is reused from an older chart. */}}
{{- define "tombolo.controllerResources" -}}
{{- $defaults := dict "requests" (dict "cpu" "auto" "memory" "auto") "limits" (dict "memory" "256Mi") -}}
{{- $resources := dig "resources" $defaults (default dict .values) -}}
{{- include "tombolo.resources" (dict "root" .root "role" .role "kind" "Deployment" "name" .name "resources" $resources) -}}
{{- end -}}
