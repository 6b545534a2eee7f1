{{/* This file resolves the value profile. */}}

{{/* The profile: full or minimal. The schema does not check the value, because its error would hide that of values-required.yaml. */}}
{{- define "tombolo.profile" -}}
{{- $profile := .Values.profile -}}
{{- if kindIs "invalid" $profile -}}
{{- if not (and .Values.rbac.create .Values.serviceAccount.create) -}}
{{- fail "profile: is required if rbac.create or serviceAccount.create is false, because missing permissions would stop all traffic of the hosts' pods; set it to full or minimal, and provide that profile's accounts and permissions (docs/rbac.md)" -}}
{{- end -}}
{{- $profile = "full" -}}
{{- end -}}
{{- if not (has $profile (list "full" "minimal")) -}}
{{- fail (printf "profile: is %q; omit it, or set it to full or minimal" $profile) -}}
{{- end -}}
{{- $profile -}}
{{- end -}}

{{/* The switches that profile sets, as a YAML map of booleans. An explicit value wins. The profile leaves out what other values rule
out, so that it never makes them invalid. */}}
{{- define "tombolo.switches" -}}
{{- $full := eq (include "tombolo.profile" .) "full" -}}
{{- $switches := dict -}}
{{- range list "podToPod" "enforceNetworkPolicy" "hostNetworkRoutes" "hostNetworkInbound" "directEndpoints" -}}
{{- $_ := set $switches . (list (get $.Values.cluster .) $full) -}}
{{- end -}}
{{- /* Cilium derives identities from its own objects, so it would take a pod on a host for a client outside the cluster. */ -}}
{{- $cilium := .Capabilities.APIVersions.Has "cilium.io/v2" -}}
{{- /* Through a gateway, a node pod reaches pods that its egress rules exclude. */ -}}
{{- $restricted := and .Values.networkPolicy.enabled .Values.networkPolicy.egress -}}
{{- $_ := set $switches "preserveSourceIP" (list .Values.cluster.preserveSourceIP (and $full (not $cilium) (not $restricted))) -}}
{{- $gateway := .Values.gateway -}}
{{- $hasPeers := and (include "tombolo.podPool" .) (ne (include "tombolo.peerPort" .) "-1") -}}
{{- $_ := set $switches "gateway" (list $gateway.enabled (and $full $hasPeers (not $gateway.external))) -}}
{{- $identity := .Values.identity -}}
{{- $unsigned := or (eq (toString $identity.servingCertificate) "false") (eq (include "tombolo.serverPlatform" .) "gke") -}}
{{- $unconfined := and $identity.autoApprove (not $identity.impersonate) .Values.nodes -}}
{{- $_ := set $switches "approver" (list $identity.approver.enabled (and $full (not $unsigned) (not $unconfined))) -}}
{{- range $name, $pair := $switches }}
{{ $name }}: {{ ternary (first $pair) (not (empty (last $pair))) (kindIs "bool" (first $pair)) }}
{{- end -}}
{{- end -}}
