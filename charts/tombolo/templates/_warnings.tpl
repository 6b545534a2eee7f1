{{/* Warnings of NOTES.txt, each as a JSON list. docs/platforms.md repeats them, because GitOps tools show no notes. */}}

{{/* The link Services on EKS whose existing load balancer did not get the preset's scheme. */}}
{{- define "tombolo.balancerWarnings" -}}
{{- $services := list -}}
{{- range .Values.pools -}}
{{- $type := include "tombolo.poolServiceType" (dict "root" $ "entry" .) -}}
{{- $services = append $services (dict "name" (printf "%s-%s-link" (include "tombolo.fullname" $) .name) "type" $type "service" .service "path" "pools[].service") -}}
{{- end -}}
{{- range .Values.nodes -}}
{{- if hasPrefix "reverse://" .link -}}
{{- $service := dig "service" dict (default dict .reverse) -}}
{{- $services = append $services (dict "name" (include "tombolo.link" (dict "root" $ "name" .name)) "type" $service.type "service" $service "path" "nodes[].reverse.service") -}}
{{- end -}}
{{- end -}}
{{- $warnings := list -}}
{{- range $services -}}
{{- if and (eq (include "tombolo.platform" $) "eks") (eq (default "LoadBalancer" .type) "LoadBalancer") -}}
{{- if not (include "tombolo.linkAnnotations" (set . "root" $) | regexMatch "aws-load-balancer-(scheme|internal):") -}}
{{- $warnings = append $warnings (printf "The load balancer of Service %s keeps its scheme, which may be internal. For hosts outside the VPC, set service.beta.kubernetes.io/aws-load-balancer-scheme: internet-facing in its service.annotations. A new scheme changes its address." .name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toJson $warnings -}}
{{- end -}}

{{/* The routes of pools that a cloud's own controller serves with unsuitable defaults. Without a class, the platform decides. */}}
{{- define "tombolo.routeWarnings" -}}
{{- $platform := include "tombolo.platform" . -}}
{{- $warnings := list -}}
{{- range $pool := .Values.pools -}}
{{- with .ingress -}}
{{- $annotations := default dict .annotations -}}
{{- $class := or .className (get $annotations "kubernetes.io/ingress.class") (get (dict "eks" "alb" "gke" "gce") $platform) -}}
{{- if or (regexMatch "(^|-)alb(-|$)" $class) (keys $annotations | join " " | contains "alb.ingress.kubernetes.io/") -}}
{{- if not (hasKey $annotations "alb.ingress.kubernetes.io/scheme") -}}
{{- $warnings = append $warnings (printf "An ALB is internal by default, so hosts outside the VPC cannot reach pool %s. Set alb.ingress.kubernetes.io/scheme: internet-facing in ingress.annotations." $pool.name) -}}
{{- end -}}
{{- $key := "alb.ingress.kubernetes.io/target-type" -}}
{{- $target := dig "service" "annotations" $key (get $annotations $key) $pool -}}
{{- if and (ne $target "ip") (eq (include "tombolo.poolServiceType" (dict "root" $ "entry" $pool)) "ClusterIP") -}}
{{- $warnings = append $warnings (printf "An ALB's default target type cannot use the ClusterIP Service of pool %s. Set %s: ip in ingress.annotations." $pool.name $key) -}}
{{- end -}}
{{- end -}}
{{- $configured := dig "service" "annotations" dict $pool | keys | join " " | contains "cloud.google.com/backend-config" -}}
{{- if and (has $class (list "gce" "gce-internal")) (not $configured) -}}
{{- $warnings = append $warnings (printf "GKE's Ingress closes the links of pool %s every 30 s. Create a BackendConfig with timeoutSec: 86400, and name it in service.annotations: cloud.google.com/backend-config: '{\"default\":\"NAME\"}'." $pool.name) -}}
{{- end -}}
{{- end -}}
{{- if and .httpRoute (eq $platform "gke") -}}
{{- $warnings = append $warnings (printf "GKE's Gateway has a backend timeout of 30 s, which can close the links of pool %s. Create a GCPBackendPolicy with timeoutSec: 86400 for the pool's Service." .name) -}}
{{- end -}}
{{- end -}}
{{- toJson $warnings -}}
{{- end -}}

{{/* The CIDRs of the pod pool that have fewer blocks than the release has nodes and slots. */}}
{{- define "tombolo.podPoolWarnings" -}}
{{- $count := len .Values.nodes -}}
{{- range .Values.pools }}{{ $count = add $count .size }}{{ end -}}
{{- /* $bits is the number of bits that $count blocks need. */ -}}
{{- $bits := 0 -}}
{{- $blocks := 1 -}}
{{- range until 24 -}}
{{- if lt $blocks $count }}{{ $bits = add1 $bits }}{{ $blocks = mul $blocks 2 }}{{ end -}}
{{- end -}}
{{- $warnings := list -}}
{{- range include "tombolo.podPool" . | splitList "," | compact -}}
{{- $block := ternary 64 24 (contains ":" .) -}}
{{- if gt (splitList "/" . | last | atoi) (sub $block $bits) -}}
{{- $warnings = append $warnings (printf "Each of the %d nodes and slots needs a /%d of %s, so some hosts would get no pod CIDR. Set cluster.podPool to a /%d or larger." $count $block . (sub $block $bits)) -}}
{{- end -}}
{{- end -}}
{{- toJson $warnings -}}
{{- end -}}

{{/* The values whose ipBlock rules must match nodes, which Cilium's do not. */}}
{{- define "tombolo.ciliumWarnings" -}}
{{- $warnings := list -}}
{{- if and .Values.networkPolicy.enabled (.Capabilities.APIVersions.Has "cilium.io/v2") -}}
{{- range $name, $effect := dict "apiServerCIDRs" "kubectl logs and exec" "peerCIDRs" "the gateways" -}}
{{- if get $.Values.networkPolicy $name -}}
{{- $warnings = append $warnings (printf "With Cilium, an ipBlock matches no node of the cluster, so networkPolicy.%s can block %s. Omit it, or set Cilium's policyCIDRMatchMode to nodes." $name $effect) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toJson $warnings -}}
{{- end -}}
