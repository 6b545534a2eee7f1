{{/* This file resolves the resource requests that are "auto". */}}

{{/* What a request of "auto" means for each role. docs/performance.md has the measurements, and kubectl tombolo status a copy. */}}
{{- define "tombolo.autoRequests" -}}
node: {cpu: 100m, memory: 128Mi}
gateway: {cpu: 100m, memory: 96Mi}
failover: {cpu: 50m, memory: 128Mi}
approver: {cpu: 25m, memory: 64Mi}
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

{{/* The container resources .resources of a pod with .role, as YAML. A request of "auto" becomes the role's default, or the limit if that
is lower. */}}
{{- define "tombolo.resources" -}}
{{- $resources := deepCopy (default dict .resources) -}}
{{- range $name, $request := get (include "tombolo.autoRequests" . | fromYaml) .role -}}
{{- if eq (get (default dict $resources.requests) $name | toString) "auto" -}}
{{- $limit := get (default dict $resources.limits) $name -}}
{{- if and $limit (include "tombolo.less" (list $limit $request)) }}{{ $request = $limit }}{{ end -}}
{{- $_ := set $resources.requests $name $request -}}
{{- end -}}
{{- end -}}
{{- toYaml (or $resources .resources) -}}
{{- end -}}
