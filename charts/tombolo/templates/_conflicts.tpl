{{/* This file fails an installation that would seem to succeed, but would not work with what the cluster already has. */}}

{{/* Checks that the Helm release's gateway can run. */}}
{{- define "tombolo.checkGateway" -}}
{{- $gateway := include "tombolo.gateway" . | fromYaml -}}
{{- /* An installer that may not create roles rarely may read other namespaces. */ -}}
{{- if and .Values.rbac.create (not (lookup "apps/v1" "DaemonSet" $gateway.namespace $gateway.name)) -}}
{{- range (lookup "apps/v1" "DaemonSet" "" "").items -}}
{{- $isGateway := eq (dig "spec" "selector" "matchLabels" "app.kubernetes.io/name" "" .) (print $.Chart.Name "-gateway") -}}
{{- if and $isGateway (not (include "tombolo.isOwn" (dict "root" $ "object" .))) -}}
{{- fail (printf "gateway: a cluster has only one gateway, and another Helm release already runs it; set gateway.external=%s/%s, and use that Helm release's cluster.podPool" .metadata.namespace .metadata.name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- /* Pod Security accepts a DaemonSet and rejects only its pods. */ -}}
{{- $level := dig "metadata" "labels" "pod-security.kubernetes.io/enforce" "privileged" (lookup "v1" "Namespace" "" $gateway.namespace) -}}
{{- if ne $level "privileged" -}}
{{- fail (printf "gateway: namespace %s enforces the Pod Security level %s, which forbids the gateway's host network and capabilities; give it the label pod-security.kubernetes.io/enforce=privileged, set gateway.namespace to a namespace with that label, or set gateway.enabled=false" $gateway.namespace $level) -}}
{{- end -}}
{{- end -}}

{{/* "true" if the live .object belongs to this Helm release. */}}
{{- define "tombolo.isOwn" -}}
{{- $annotations := dig "metadata" "annotations" dict .object -}}
{{- $sameName := eq (get $annotations "meta.helm.sh/release-name") .root.Release.Name -}}
{{- if and $sameName (eq (get $annotations "meta.helm.sh/release-namespace") .root.Release.Namespace) }}true{{ end -}}
{{- end -}}

{{/* The kinds of network policies that the nodes do not enforce, by API version. Package otherpolicy has a copy. */}}
{{- define "tombolo.otherPolicyKinds" -}}
crd.projectcalico.org/v1: [NetworkPolicy, GlobalNetworkPolicy]
projectcalico.org/v3: [NetworkPolicy, GlobalNetworkPolicy]
cilium.io/v2: [CiliumNetworkPolicy, CiliumClusterwideNetworkPolicy]
policy.networking.k8s.io/v1alpha1: [AdminNetworkPolicy, BaselineAdminNetworkPolicy]
policy.networking.k8s.io/v1alpha2: [ClusterNetworkPolicy]
{{- end -}}

{{/* "true" if a pod waits on a host while such a policy may select it. */}}
{{- define "tombolo.holdsForOtherPolicies" -}}
{{- $enforces := and (include "tombolo.switches" . | fromYaml).enforceNetworkPolicy (include "tombolo.podPool" .) -}}
{{- if and $enforces (not .Values.cluster.ignoreOtherNetworkPolicies) }}true{{ end -}}
{{- end -}}

{{/* The RBAC rules for that. */}}
{{- define "tombolo.otherPolicyRules" -}}
# Only the names of these policies are used.
- apiGroups: [crd.projectcalico.org, projectcalico.org]
  resources: [networkpolicies, globalnetworkpolicies]
  verbs: [list, watch]
- apiGroups: [cilium.io]
  resources: [ciliumnetworkpolicies, ciliumclusterwidenetworkpolicies]
  verbs: [list, watch]
- apiGroups: [policy.networking.k8s.io]
  resources: [adminnetworkpolicies, baselineadminnetworkpolicies, clusternetworkpolicies]
  verbs: [list, watch]
{{- end -}}

{{/* Checks that the cluster has no such policy. An upgrade is exempt, so that a later policy cannot block a fix. */}}
{{- define "tombolo.checkOtherPolicies" -}}
{{- if and .Release.IsInstall (include "tombolo.holdsForOtherPolicies" .) -}}
{{- $found := list -}}
{{- range $version, $kinds := include "tombolo.otherPolicyKinds" . | fromYaml -}}
{{- range $kinds -}}
{{- if and ($.Capabilities.APIVersions.Has (print $version "/" .)) (lookup $version . "" "").items -}}
{{- $found = append $found (printf "%s.%s" . (dir $version)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- with $found -}}
{{- fail (printf "cluster.ignoreOtherNetworkPolicies: the cluster has policies of the kinds %s, which do not apply to pods on the hosts; express what these pods need as networking.k8s.io NetworkPolicies, and set this value to true" (join ", " .)) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Checks that no new load balancer on k3s takes the default port from another one. ServiceLB binds the port on every node, so the second
Service would never get an address. A port that the values state is not checked, because ServiceLB can be replaced. */}}
{{- define "tombolo.checkServiceLB" -}}
{{- if eq (include "tombolo.serverPlatform" .) "k3s" -}}
{{- $owners := list -}}
{{- $new := list -}}
{{- range include "tombolo.linkServices" . | fromJsonArray -}}
{{- if and (eq .type "LoadBalancer") (not .service.loadBalancerClass) (eq (default 8470 .service.port | int) 8470) -}}
{{- if or .service.port (lookup "v1" "Service" $.Release.Namespace .name) -}}
{{- $owners = append $owners .name -}}
{{- else -}}
{{- $new = append $new . -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if and $new .Values.rbac.create -}}
{{- range $live := (lookup "v1" "Service" "" "").items -}}
{{- if and (eq .spec.type "LoadBalancer") (not .spec.loadBalancerClass) (not (include "tombolo.isOwn" (dict "root" $ "object" .))) -}}
{{- range .spec.ports -}}
{{- if eq (int .port) 8470 }}{{ $owners = append $owners (printf "%s/%s" $live.metadata.namespace $live.metadata.name) }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- range $new -}}
{{- if $owners -}}
{{- fail (printf "%s.port: k3s's ServiceLB gives a port to only one Service, and %s has 8470; set service.port for the Service %s to a free port, such as 8480. With another load balancer, you can set 8470" .path (first $owners) .name) -}}
{{- end -}}
{{- $owners = append $owners .name -}}
{{- end -}}
{{- end -}}
{{- end -}}
