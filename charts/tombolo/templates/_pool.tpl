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

{{/* How many pods of the pool .entry an upgrade replaces at a time. Before Kubernetes 1.37, the API server drops a StatefulSet's
maxUnavailable by default, which GitOps tools report as drift. 1.35.0 to 1.35.3 keep it, but cannot roll back (kubernetes#137409). */}}
{{- define "tombolo.poolBatch" -}}
{{- if semverCompare ">=1.37.0-0" .root.Capabilities.KubeVersion.Version -}}
{{- default (div .entry.size 10) .entry.maxUnavailable | min .entry.size | max 1 -}}
{{- else -}}
1
{{- end -}}
{{- end -}}

{{/* The notes on upgrading the pools, which roll at the same time. The timeout allows 20 s for each batch, and 2 minutes for image pulls
or a host that does not return. Helm's default is 5 minutes. */}}
{{- define "tombolo.poolUpgradeNotes" -}}
{{- $longest := 5 -}}
{{- $reason := "" -}}
{{- range .Values.pools -}}
{{- $batch := include "tombolo.poolBatch" (dict "root" $ "entry" .) | int -}}
{{- $batches := divf .size $batch | ceil -}}
{{- $minutes := divf (mul $batches 20) 60 | ceil | add 2 -}}
{{- if gt $minutes $longest -}}
{{- $longest = $minutes -}}
{{- $reason = printf "An upgrade replaces the %d pods of pool %s, %d at a time." (int .size) .name $batch -}}
{{- end -}}
{{- end -}}
{{- with $reason }}

{{ . }} To wait for helm upgrade or helm rollback, set --timeout {{ $longest }}m.
{{- end -}}
{{- if and .Values.pools (semverCompare ">=1.35.0-0 <1.35.4-0" .Capabilities.KubeVersion.Version) }}

Kubernetes 1.35.0 to 1.35.3 does not update a StatefulSet that has an unready pod. After a rollback, delete the pools' unready pods.
{{- end -}}
{{- end -}}

{{/* The annotations of an object that outlives its release. Argo CD honors Helm's annotation only when it deletes an Application. */}}
{{- define "tombolo.keep" -}}
helm.sh/resource-policy: keep
argocd.argoproj.io/sync-options: Prune=false
kustomize.toolkit.fluxcd.io/prune: disabled
{{- end -}}

{{/* "true" if an uninstall keeps the Service of the pool .entry: the pool is persistent, and its hosts know an address that Kubernetes
has allocated. A DNS name can be pointed at a new load balancer, so the old one need not stay and be billed. */}}
{{- define "tombolo.keepsPoolService" -}}
{{- if eq (include "tombolo.releaseAfter" .entry) "never" -}}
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

{{/* Fails an upgrade that would delete the Lease of a claimed slot, by shrinking, renaming or removing its pool. */}}
{{- define "tombolo.checkClaimedSlots" -}}
{{- if .Release.IsUpgrade -}}
{{- $kept := dict -}}
{{- range .Values.pools -}}
{{- range include "tombolo.perSlot" (list (printf "%s-%s" (include "tombolo.fullname" $) .name) .size) | fromJsonArray }}{{ $_ := set $kept . true }}{{ end -}}
{{- end -}}
{{- $nodes := list -}}
{{- range (lookup "coordination.k8s.io/v1" "Lease" .Release.Namespace "").items -}}
{{- $annotations := default dict .metadata.annotations -}}
{{- $claim := get $annotations "tombolo.dev/pool-claim" -}}
{{- if and $claim (eq (get $annotations "meta.helm.sh/release-name") $.Release.Name) (not (hasKey $kept .metadata.name)) -}}
{{- $secret := lookup "v1" "Secret" $.Release.Namespace (regexReplaceAll "-[0-9]+$" .metadata.name "") -}}
{{- if include "tombolo.isSlot" (dict "lease" .metadata.name "state" $secret) -}}
{{- $nodes = append $nodes (default .metadata.name (fromJson $claim).node) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- with $nodes -}}
{{- fail (printf "pools: the upgrade would remove the claimed slots of %s; keep the size, or first run tombolo host leave on these hosts or tombolo token revoke %s in a pod of their pool, and wait until the Nodes are gone" (join ", " .) (join " " .)) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Fails an upgrade that would shorten releaseAfter of the pool .entry by omission, as --set on one of its fields does. */}}
{{- define "tombolo.checkPersistence" -}}
{{- $extra := toJson (list .root.Values.extraEnv .root.Values.nodeDefaults.extraArgs .entry.extraArgs) -}}
{{- $stated := or (include "tombolo.releaseAfter" .entry) (regexMatch "TOMBOLO_POOL_RELEASE_AFTER|--pool-release-after" $extra) -}}
{{- if and .root.Release.IsUpgrade (not $stated) (include "tombolo.poolHasHosts" .) -}}
{{- $live := lookup "apps/v1" "StatefulSet" .root.Release.Namespace (printf "%s-%s" (include "tombolo.fullname" .root) .entry.name) -}}
{{- $default := "10m" -}}
{{- $before := $default -}}
{{- range dig "spec" "template" "spec" "containers" list $live -}}
{{- range .env }}{{ if eq .name "TOMBOLO_POOL_RELEASE_AFTER" }}{{ $before = default $default .value }}{{ end }}{{ end -}}
{{- range .args }}{{ if hasPrefix "--pool-release-after=" . }}{{ $before = trimPrefix "--pool-release-after=" . }}{{ end }}{{ end -}}
{{- end -}}
{{- $now := now -}}
{{- if or (eq $before "never") ((dateModify $before $now).After (dateModify $default $now)) -}}
{{- $value := ternary "profile: edge or releaseAfter: never" (print "releaseAfter: " $before) (eq $before "never") -}}
{{- fail (printf "pools: the upgrade drops %s from pool %s, which would then release a host that is absent for %s; --set replaces the whole list, so repeat every field that helm get values shows, or set releaseAfter explicitly to confirm the change" $value .entry.name $default) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The part of tombolo.check that concerns pools. */}}
{{- define "tombolo.checkPools" -}}
{{- $full := include "tombolo.fullname" . -}}
{{- $seen := dict -}}
{{- $routes := dict -}}
{{- range $pool := .Values.pools -}}
{{- if hasKey $seen .name -}}
{{- fail (printf "pools: %q is listed twice; pool names must be unique" .name) -}}
{{- end -}}
{{- $_ := set $seen .name true -}}
{{- /* The StatefulSet controller appends 11 characters to the name for a label value, which may have 63. */ -}}
{{- if gt (len (print $full "-" .name)) 52 -}}
{{- fail (printf "pools: the StatefulSet name %s-%s is longer than 52 characters; shorten the pool's name to %d characters, or set a shorter fullnameOverride" $full .name (sub 51 (len $full))) -}}
{{- end -}}
{{- range $.Values.nodes -}}
{{- if eq (include "tombolo.short" .name) $pool.name -}}
{{- fail (printf "pools: pool %s and node %s would share the ServiceAccount %s-%s; rename one of them" $pool.name .name $full $pool.name) -}}
{{- end -}}
{{- if regexMatch (printf "^%s-(0|[1-9][0-9]*)$" $pool.name) .name -}}
{{- fail (printf "pools: the node name %s is reserved for a slot of pool %s; rename the node or the pool" .name $pool.name) -}}
{{- end -}}
{{- end -}}
{{- $args := concat $.Values.nodeDefaults.extraArgs (default list .extraArgs) -}}
{{- $persistent := eq (include "tombolo.releaseAfter" .) "never" -}}
{{- if and .profile .autoscale -}}
{{- fail (printf "pools: %s cannot use autoscale with profile: edge, which is for machines that you add by hand; omit one of them" .name) -}}
{{- end -}}
{{- if and (not $persistent) (or (dig "offline" "enabled" false .) (has "--offline" $args) (has "--offline=true" $args)) -}}
{{- fail (printf "pools: %s cannot use offline operation, because it releases a disconnected host; set releaseAfter: never and omit autoscale, or omit offline and --offline" .name) -}}
{{- end -}}
{{- if and $persistent .autoscale -}}
{{- fail (printf "pools: %s cannot use autoscale with releaseAfter: never, because the autoscaler deletes disconnected machines; omit autoscale, or omit releaseAfter and offline" .name) -}}
{{- end -}}
{{- if and (dig "offline" "persistSecrets" false .) (not (include "tombolo.offline" .)) -}}
{{- fail (printf "pools: offline.persistSecrets of %s requires offline.enabled; set both or neither" .name) -}}
{{- end -}}
{{- if hasKey . "expose" -}}
{{- fail (printf "pools: %s cannot use expose, because the Service would also select free slots; omit expose and set gateway.enabled, or list the host in nodes" .name) -}}
{{- end -}}
{{- if regexMatch "^(0+h)?(0+m)?(0*[12]?[0-9]s)?$" (default "10m" .releaseAfter) -}}
{{- fail (printf "pools: releaseAfter of %s is %s; set at least 30s, or never" .name .releaseAfter) -}}
{{- end -}}
{{- if and .ingress .httpRoute -}}
{{- fail (printf "pools: %s sets both ingress and httpRoute; omit one of them" .name) -}}
{{- end -}}
{{- with or .ingress .httpRoute -}}
{{- $address := printf "%s%s" .host (trimSuffix "/" (default "" .path)) -}}
{{- if hasKey $routes $address -}}
{{- fail (printf "pools: %s and %s both have the route %s; set a different host or path for each" (get $routes $address) $pool.name $address) -}}
{{- end -}}
{{- $_ := set $routes $address $pool.name -}}
{{- end -}}
{{- $service := default dict .service -}}
{{- $type := include "tombolo.poolServiceType" (dict "root" $ "entry" .) -}}
{{- if and $.Values.networkPolicy.enabled (or .ingress .httpRoute dict).from (not .sourceCIDRs) (not $service.type) (ne $type "ClusterIP") -}}
{{- fail (printf "pools: the field from of the route of %s would block the hosts that connect to its %s Service; add their addresses to sourceCIDRs, or set service.type to ClusterIP once they all use the route" .name $type) -}}
{{- end -}}
{{- if and (eq $type "ClusterIP") (or $service.externalTrafficPolicy $service.nodePort) -}}
{{- fail (printf "pools: the Service of %s has type ClusterIP; omit service.externalTrafficPolicy and service.nodePort" .name) -}}
{{- end -}}
{{- range $value, $port := dict "kubeletAPI.port" $.Values.kubeletAPI.port "metrics.port" $.Values.metrics.port "cluster.peerPort" (include "tombolo.peerPort" $) -}}
{{- if has (int $port) (list 8470 8473) -}}
{{- fail (printf "pools: the pods of %s use the ports 8470 and 8473; set %s to another port" $pool.name $value) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
