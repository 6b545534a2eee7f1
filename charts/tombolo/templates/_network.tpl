{{/* This file maps the values in cluster, gateway and nodes[].expose to network settings. */}}

{{/* The gateway's values, with its name and namespace. */}}
{{- define "tombolo.gateway" -}}
{{- $values := .Values.gateway -}}
{{- /* The second hyphen keeps this name distinct from that of a node named "gateway". */ -}}
{{- $own := dict "name" (printf "%s--gateway" (include "tombolo.fullname" .)) "namespace" (default .Release.Namespace $values.namespace) -}}
{{- $_ := set $own "enabled" (include "tombolo.switches" . | fromYaml).gateway -}}
{{- include "tombolo.merge" (list $values $own) -}}
{{- end -}}

{{/* namespace/name of the service account that the nodes accept as a gateway, or nothing. */}}
{{- define "tombolo.gatewayAccount" -}}
{{- with include "tombolo.gateway" . | fromYaml -}}
{{- if .enabled }}{{ .namespace }}/{{ .name }}{{ else }}{{ default "" .external }}{{ end -}}
{{- end -}}
{{- end -}}

{{/* The nodes' peer port, or -1. The default avoids the ports that other values have taken. */}}
{{- define "tombolo.peerPort" -}}
{{- .Values.cluster.peerPort | default (first (without (list 8471 8472 8473) (int .Values.kubeletAPI.port) (int .Values.metrics.port))) | int -}}
{{- end -}}

{{/* What a node does on the network: whether it relays cluster traffic, has peers and serves NodePorts, and the variables for that. */}}
{{- define "tombolo.nodeNetwork" -}}
{{- $cluster := .root.Values.cluster -}}
{{- $switches := include "tombolo.switches" .root | fromYaml -}}
{{- $mode := include "tombolo.clusterNetwork" . -}}
{{- $hasPool := not (empty (include "tombolo.podPool" .root)) -}}
{{- $relays := or (eq $mode "on") (and $hasPool (eq $mode "auto")) -}}
{{- $peerPort := include "tombolo.peerPort" .root -}}
{{- $peers := and $relays $hasPool (ne $peerPort "-1") -}}
{{- $nodePorts := and $relays $cluster.nodePorts -}}
{{- $env := dict -}}
{{- if $relays -}}
{{- /* hostNetworkInbound replaces the host's IP, so the profile yields to an explicit one. */ -}}
{{- $hostInbound := and $switches.hostNetworkInbound (or $cluster.hostNetworkInbound (not (include "tombolo.setsHostIP" .))) -}}
{{- $expose := list -}}
{{- range .node.expose }}{{ $expose = append $expose (printf "%d=%s" (int .port) .target) }}{{ end -}}
{{- range $name, $value := dict
  "TOMBOLO_PEER_PORT" (ternary $peerPort "-1" $peers)
  "TOMBOLO_GATEWAY_SERVICE_ACCOUNT" (include "tombolo.gatewayAccount" .root)
  "TOMBOLO_NODE_PORTS" (ternary "" "false" $nodePorts)
  "TOMBOLO_POD_TO_POD" $switches.podToPod
  "TOMBOLO_DIRECT_ENDPOINTS" $switches.directEndpoints
  "TOMBOLO_PRESERVE_SOURCE_IP" (and (include "tombolo.gatewayAccount" .root) $switches.preserveSourceIP)
  "TOMBOLO_HOST_NETWORK_ROUTES" $switches.hostNetworkRoutes
  "TOMBOLO_HOST_NETWORK_INBOUND" $hostInbound
  "TOMBOLO_HOST_NODE_PORTS" $cluster.hostNodePorts
  "TOMBOLO_EGRESS_CIDRS" (join "," ($cluster.egressCIDRs | default list))
  "TOMBOLO_EXPOSE" (join "," $expose) -}}
{{- if $value }}{{ $_ := set $env $name (toString $value) }}{{ end -}}
{{- end -}}
{{- end -}}
{{- /* Without the variable, a node enforces the policies only on the built-in pod network. */ -}}
{{- if or $relays (not $switches.enforceNetworkPolicy) -}}
{{- $_ := set $env "TOMBOLO_NETWORK_POLICY" (toString $switches.enforceNetworkPolicy) -}}
{{- end -}}
{{- if $cluster.ignoreOtherNetworkPolicies }}{{ $_ := set $env "TOMBOLO_IGNORE_OTHER_NETWORK_POLICIES" "true" }}{{ end -}}
{{- toYaml (dict "relays" $relays "peers" $peers "nodePorts" $nodePorts "env" $env) -}}
{{- end -}}

{{/* "true" if extraArgs or extraEnv set --host-ip for .node. */}}
{{- define "tombolo.setsHostIP" -}}
{{- range concat .root.Values.nodeDefaults.extraArgs (default list .node.extraArgs) -}}
{{- if regexMatch "^--host-ip($|=.)" . }}true{{ end -}}
{{- end -}}
{{- range .root.Values.extraEnv }}{{ if eq .name "TOMBOLO_HOST_IP" }}true{{ end }}{{ end -}}
{{- end -}}

{{/* The NodePort range as NetworkPolicy ports. The TCP ranges leave out the ports that other rules restrict. */}}
{{- define "tombolo.nodePortRanges" -}}
{{- $range := splitList "-" .Values.networkPolicy.nodePortRange -}}
{{- $next := int (first $range) -}}
{{- $last := int (last $range) -}}
{{- if or (gt $next $last) (gt $last 65535) -}}
{{- fail "networkPolicy.nodePortRange: must be first-last with ascending ports, e.g. 30000-32767" -}}
{{- end -}}
{{- $ports := list (dict "protocol" "UDP" "port" $next "endPort" $last) -}}
{{- $stops := list -}}
{{- $restricted := list .Values.kubeletAPI.port .Values.metrics.port 8470 (include "tombolo.peerPort" .) -}}
{{- if .Values.pools }}{{ $restricted = append $restricted 8473 }}{{ end -}}
{{- range append $restricted (add1 $last) -}}
{{- if and (ge (int .) $next) (le (int .) (add1 $last)) }}{{ $stops = append $stops (printf "%05d" (int .)) }}{{ end -}}
{{- end -}}
{{- range sortAlpha $stops -}}
{{- if gt (atoi .) $next }}{{ $ports = append $ports (dict "protocol" "TCP" "port" $next "endPort" (sub (atoi .) 1)) }}{{ end -}}
{{- $next = add1 (atoi .) -}}
{{- end -}}
{{- toYaml $ports -}}
{{- end -}}

{{/* The Services of all nodes' expose entries, by name. */}}
{{- define "tombolo.exposed" -}}
{{- $services := dict -}}
{{- range $node := .Values.nodes -}}
{{- range .expose -}}
{{- $service := dict "target" .target "protocol" (default "TCP" .protocol) "servicePort" (int (default .port .servicePort)) -}}
{{- if and (hasKey $services .name) (not (deepEqual $service (get $services .name))) -}}
{{- fail (printf "nodes: %s exposes %q differently from another node; set the same target, protocol and servicePort, or use another name" $node.name .name) -}}
{{- end -}}
{{- $_ := set $services .name $service -}}
{{- end -}}
{{- end -}}
{{- toYaml $services -}}
{{- end -}}

{{/* A node's cluster network mode: auto, on or off. YAML parses an unquoted on or off as a boolean. */}}
{{- define "tombolo.clusterNetwork" -}}
{{- $mode := dig "clusterNetwork" .root.Values.cluster.network .node | toString -}}
{{- get (dict "true" "on" "false" "off") $mode | default $mode -}}
{{- end -}}

{{/* The default of --pod-network-pool. */}}
{{- define "tombolo.defaultPodPool" -}}
10.251.0.0/16
{{- end -}}

{{/* The pod pool as comma-separated CIDRs, or nothing if it is disabled. */}}
{{- define "tombolo.podPool" -}}
{{- compact .Values.cluster.podPool | join "," -}}
{{- end -}}
