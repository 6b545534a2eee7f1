{{/* This file defines parts of the objects through which hosts connect to node pods. Each takes a node's reverse block or an entry of
pools, which have the same fields service and sourceCIDRs, and is indented for its place. */}}

{{/* The fields of a Service's spec that expose it. */}}
{{- define "tombolo.linkExposure" }}
{{- $service := default dict .service }}
  type: {{ default "LoadBalancer" $service.type }}
  {{- with $service.loadBalancerClass }}
  loadBalancerClass: {{ . | quote }}
  {{- end }}
  {{- if and .sourceCIDRs (eq (default "LoadBalancer" $service.type) "LoadBalancer") }}
  loadBalancerSourceRanges:
    {{- toYaml .sourceCIDRs | nindent 4 }}
  {{- end }}
  {{- with $service.externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
{{- end }}

{{/* The ipFamilyPolicy of the link Service .name, for the values in .entry. A new Service gets each IP family of the cluster, unless
sourceCIDRs lack one: kube-proxy would leave that family open. A Service that exists, or may exist, keeps its families, because a cloud may
replace its load balancer otherwise. */}}
{{- define "tombolo.linkFamilyPolicy" }}
{{- $policy := dig "ipFamilyPolicy" "" (default dict .entry.service) }}
{{- if and (not $policy) (include "tombolo.readsCluster" .root) }}
{{- $sources := join " " .entry.sourceCIDRs }}
{{- $new := ternary "PreferDualStack" "SingleStack" (eq (contains "." $sources) (contains ":" $sources)) }}
{{- $current := dig "spec" "ipFamilyPolicy" $new (lookup "v1" "Service" .root.Release.Namespace .name) }}
{{- if ne $current "SingleStack" }}{{ $policy = $current }}{{ end }}
{{- end }}
{{- with $policy }}
  ipFamilyPolicy: {{ . }}
{{- end }}
{{- end }}

{{/* The entry of a Service's spec.ports. */}}
{{- define "tombolo.linkPort" }}
{{- $service := default dict .service }}
    - name: link
      port: {{ default 8470 $service.port | int }}
      targetPort: link
      {{- with $service.nodePort }}
      nodePort: {{ . | int }}
      {{- end }}
{{- end }}

{{/* The entry of a NetworkPolicy's spec.ingress. */}}
{{- define "tombolo.linkIngress" }}
    - ports:
        - port: link
      {{- $controllers := (or .ingress .httpRoute dict).from }}
      {{- if or .sourceCIDRs $controllers }}
      from:
        {{- range .sourceCIDRs }}
        - ipBlock:
            cidr: {{ . | quote }}
        {{- end }}
        {{- with $controllers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
{{- end }}

{{/* The annotations of the link Service .name of .type, as YAML: those of the values in .service, whose path is .path, and the platform's
defaults. On EKS, a new load balancer is internet-facing. One that exists keeps its scheme, because AWS would replace it. AWS's built-in
provider ignores the scheme, so an internal load balancer also gets the annotation that this provider reads, unless it exists
without it. */}}
{{- define "tombolo.linkAnnotations" -}}
{{- $annotations := deepCopy (dig "annotations" dict (default dict .service)) -}}
{{- $scheme := "service.beta.kubernetes.io/aws-load-balancer-scheme" -}}
{{- $internal := "service.beta.kubernetes.io/aws-load-balancer-internal" -}}
{{- $stated := pick $annotations $scheme $internal -}}
{{- if eq (default "LoadBalancer" .type) "LoadBalancer" -}}
{{- $current := lookup "v1" "Service" .root.Release.Namespace .name -}}
{{- $exists := eq (dig "spec" "type" "" $current) "LoadBalancer" -}}
{{- $kept := pick (dig "metadata" "annotations" dict $current) $scheme $internal -}}
{{- if eq (get $stated $scheme) "internal" -}}
{{- $annotations = merge $annotations (ternary $kept (dict $internal "true") $exists) -}}
{{- else if and (not $stated) (eq (include "tombolo.serverPlatform" .root) "eks") -}}
{{- if or $kept $exists -}}
{{- $annotations = merge $annotations $kept -}}
{{- else if include "tombolo.readsCluster" .root -}}
{{- $_ := set $annotations $scheme "internet-facing" -}}
{{- else -}}
{{- fail (printf "platform eks: without access to the cluster, the chart cannot determine the scheme of the load balancer of Service %s; set %s to internal or internet-facing in %s.annotations. If the load balancer exists, set its current scheme, or AWS replaces it. Hosts outside the VPC need internet-facing" .name $scheme .path) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toYaml $annotations -}}
{{- end -}}

{{/* The Services through which hosts connect, as a JSON list. Each has the arguments of tombolo.linkAnnotations, except root. */}}
{{- define "tombolo.linkServices" -}}
{{- $services := list -}}
{{- range .Values.nodes -}}
{{- if hasPrefix "reverse://" .link -}}
{{- $name := include "tombolo.link" (dict "root" $ "name" .name) -}}
{{- $service := dig "service" dict (default dict .reverse) -}}
{{- $services = append $services (dict "name" $name "type" (default "LoadBalancer" $service.type) "service" $service "path" "nodes[].reverse.service") -}}
{{- end -}}
{{- end -}}
{{- range .Values.pools -}}
{{- $name := printf "%s-%s-link" (include "tombolo.fullname" $) .name -}}
{{- $type := include "tombolo.poolServiceType" (dict "root" $ "entry" .) -}}
{{- $services = append $services (dict "name" $name "type" $type "service" (default dict .service) "path" "pools[].service") -}}
{{- end -}}
{{- toJson $services -}}
{{- end -}}
