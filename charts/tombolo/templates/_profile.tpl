{{/* This file resolves the value profile. */}}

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
{{- $unsigned := or (eq (toString $identity.servingCertificate) "false") (eq (include "tombolo.serverPlatform" .) "gke") -}}
{{- $unconfined := and $identity.autoApprove (not $identity.impersonate) .Values.nodes -}}
{{- $_ := set $switches "approver" (list (dig "approver" "enabled" nil $identity) (and $full (not $unsigned) (not $unconfined))) -}}
{{- range $name, $pair := $switches }}
{{ $name }}: {{ ternary (first $pair) (not (empty (last $pair))) (kindIs "bool" (first $pair)) }}
{{- end -}}
{{- end -}}
