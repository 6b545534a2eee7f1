{{/* The switches that profile sets, as a YAML map of booleans. An explicit value wins. The profile leaves out what other values rule
out, so that it never makes them invalid. Values reused from an older chart lack some of the keys. */}}
{{- define "tombolo.switches" -}}
{{- $full := eq (default "" .Values.profile) "full" -}}
{{- $switches := dict -}}
{{- range list "podToPod" "enforceNetworkPolicy" "hostNetworkRoutes" "hostNetworkInbound" "directEndpoints" -}}
{{- $_ := set $switches . (list (get $.Values.cluster .) $full) -}}
{{- end -}}
{{- /* Cilium derives identities from its own objects, so it would take a pod on a host for a client outside the cluster. */ -}}
{{- $cilium := .Capabilities.APIVersions.Has "cilium.io/v2" -}}
{{- /* Through a gateway, a node pod reaches pods that its egress rules exclude. */ -}}
{{- $restricted := and .Values.networkPolicy.enabled .Values.networkPolicy.egress -}}
{{- $_ := set $switches "preserveSourceIP" (list .Values.cluster.preserveSourceIP (and $full (not $cilium) (not $restricted))) -}}
{{- $gateway := default dict .Values.gateway -}}
{{- $hasPeers := and (include "tombolo.podPool" .) (ne (include "tombolo.peerPort" .) "-1") -}}
{{- $_ := set $switches "gateway" (list $gateway.enabled (and $full $hasPeers (not $gateway.external))) -}}
{{- $identity := .Values.identity -}}
{{- $unsigned := or (eq (toString $identity.servingCertificate) "false") (eq (include "tombolo.platform" .) "gke") -}}
{{- $unconfined := and $identity.autoApprove (not $identity.impersonate) .Values.nodes -}}
{{- $_ := set $switches "approver" (list (dig "approver" "enabled" nil $identity) (and $full (not $unsigned) (not $unconfined))) -}}
{{- range $name, $pair := $switches }}
{{ $name }}: {{ ternary (first $pair) (not (empty (last $pair))) (kindIs "bool" (first $pair)) }}
{{- end -}}
{{- end -}}

{{/* The warnings of NOTES.txt about what the switches leave out, as a JSON list. */}}
{{- define "tombolo.profileWarnings" -}}
{{- $switches := include "tombolo.switches" . | fromYaml -}}
{{- $warnings := list -}}
{{- if and (not $switches.enforceNetworkPolicy) (or .Values.nodes .Values.pools) -}}
{{- $warnings = append $warnings "NetworkPolicies are not enforced for pods on the hosts. Set profile to full, or cluster.enforceNetworkPolicy to true." -}}
{{- end -}}
{{- if and $switches.preserveSourceIP .Values.networkPolicy.enabled .Values.networkPolicy.egress -}}
{{- $warnings = append $warnings "cluster.preserveSourceIP contradicts networkPolicy.egress. It works only if that list allows TCP port 8475 of the ordinary nodes, and pods on the hosts then reach pods that the list excludes. Remove one of the two values." -}}
{{- end -}}
{{- $_ := set $switches "gateway" (include "tombolo.gatewayAccount" .) -}}
{{- $paths := dict "gateway" "gateway.enabled" "approver" "identity.approver.enabled" -}}
{{- $off := list -}}
{{- range $name, $on := $switches -}}
{{- if not $on }}{{ $off = append $off (default (print "cluster." $name) (get $paths $name)) }}{{ end -}}
{{- end -}}
{{- if and .Values.profile $off -}}
{{- $warnings = append $warnings (printf "Despite the profile, other values or the platform turn off %s. If --reuse-values has kept an older chart's defaults, use --reset-then-reuse-values." (join ", " $off)) -}}
{{- end -}}
{{- toJson $warnings -}}
{{- end -}}
