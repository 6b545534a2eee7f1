{{/* This file derives a pool's slots, Service and upgrade batch from its entry of pools. */}}

{{/* For (list PREFIX SIZE), the JSON list PREFIX-0 to PREFIX-(SIZE-1). The schema requires a size of at least 1, because an empty list of
resourceNames would match every object. */}}
{{- define "tombolo.perSlot" -}}
{{- $names := list -}}
{{- range until (int (last .)) }}{{ $names = append $names (printf "%s-%d" (first $) .) }}{{ end -}}
{{- toJson $names -}}
{{- end -}}

{{/* Labels of an object that belongs to one pool. */}}
{{- define "tombolo.poolObjectLabels" -}}
{{- include "tombolo.merge" (list (include "tombolo.labels" .root | fromYaml) (dict "tombolo.dev/pool" .name)) -}}
{{- end -}}

{{/* For an entry of pools, the address that its hosts join, if the values state one. */}}
{{- define "tombolo.poolEndpoint" -}}
{{- $route := or .ingress .httpRoute -}}
{{- if .endpoint -}}
{{- .endpoint -}}
{{- else if $route -}}
wss://{{ $route.host }}{{ trimSuffix "/" (default "" $route.path) }}
{{- end -}}
{{- end -}}

{{/* Not empty if a slot of the pool .entry is claimed. */}}
{{- define "tombolo.poolHasHosts" -}}
{{- $slot := printf "^%s-%s-[0-9]+$" (include "tombolo.fullname" .root) .entry.name -}}
{{- range (lookup "coordination.k8s.io/v1" "Lease" .root.Release.Namespace "").items -}}
{{- if and (regexMatch $slot .metadata.name) (dig "annotations" "tombolo.dev/pool-claim" "" .metadata) }}true{{ end -}}
{{- end -}}
{{- end -}}

{{/* The type of the Service of the pool .entry. A route needs no load balancer. A default does not replace the type that hosts may be
using: while a slot is claimed, and in a Service that an uninstall has kept. */}}
{{- define "tombolo.poolServiceType" -}}
{{- $type := dig "service" "type" "" .entry -}}
{{- if not $type -}}
{{- $type = ternary "ClusterIP" "LoadBalancer" (not (empty (or .entry.ingress .entry.httpRoute))) -}}
{{- $name := printf "%s-%s" (include "tombolo.fullname" .root) .entry.name -}}
{{- $current := dig "spec" "type" $type (lookup "v1" "Service" .root.Release.Namespace (print $name "-link")) -}}
{{- if .root.Release.IsInstall -}}
{{- $type = $current -}}
{{- else if and (ne $current $type) (include "tombolo.poolHasHosts" .) -}}
{{- $type = $current -}}
{{- end -}}
{{- end -}}
{{- $type -}}
{{- end -}}

{{/* For an entry of pools, "true" if its autoscaler sets the replicas of its StatefulSet. */}}
{{- define "tombolo.slotsOnDemand" -}}
{{- if (default dict .autoscale).spareSlots }}true{{ end -}}
{{- end -}}

{{/* How many pods of the pool .entry an upgrade replaces at a time. Before Kubernetes 1.37, the API server drops a StatefulSet's
maxUnavailable by default, which GitOps tools report as drift. 1.35.0 to 1.35.3 keep it, but cannot roll back (kubernetes#137409).
The result is a percentage if the number of pods varies. */}}
{{- define "tombolo.poolBatch" -}}
{{- if semverCompare "<1.37.0-0" .root.Capabilities.KubeVersion.Version -}}
1
{{- else if and (include "tombolo.slotsOnDemand" .entry) (not .entry.maxUnavailable) -}}
10%
{{- else -}}
{{- default (div .entry.size 10) .entry.maxUnavailable | min .entry.size | max 1 -}}
{{- end -}}
{{- end -}}

{{/* The annotations of an object that outlives its Helm release. Argo CD honors Helm's annotation only when it deletes an Application. */}}
{{- define "tombolo.keep" -}}
helm.sh/resource-policy: keep
argocd.argoproj.io/sync-options: Prune=false
kustomize.toolkit.fluxcd.io/prune: disabled
{{- end -}}

{{/* "true" if an uninstall keeps the Service of the pool .entry: the values ask for a persistent pool, and its hosts know an address
that Kubernetes has allocated. A load balancer is billed, so it is not kept by default, or if a DNS name can be pointed at a new one. */}}
{{- define "tombolo.keepsPoolService" -}}
{{- if eq (include "tombolo.statedReleaseAfter" .entry) "never" -}}
{{- $type := include "tombolo.poolServiceType" . -}}
{{- $named := regexMatch "^(wss://)?[0-9.-]*[A-Za-z][A-Za-z0-9.-]*(:[0-9]+)?(/|$)" (default "" .entry.endpoint) -}}
{{- if or (eq $type "NodePort") (and (eq $type "LoadBalancer") (not $named)) }}true{{ end -}}
{{- end -}}
{{- end -}}

{{/* "true" unless the Lease with the name .lease is beyond the pool's size in the live object .state. Argo CD leaves such Leases. */}}
{{- define "tombolo.isSlot" -}}
{{- $size := dig "metadata" "annotations" "tombolo.dev/pool-size" "" .state -}}
{{- if or (not $size) (lt (regexFind "[0-9]+$" .lease | atoi) (atoi $size)) }}true{{ end -}}
{{- end -}}
