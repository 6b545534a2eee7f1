{{/* Name prefix of the release's objects. */}}
{{- define "tombolo.fullname" -}}
{{- $name := default .Chart.Name .Values.nameOverride -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 40 | trimSuffix "-" -}}
{{- else if contains $name .Release.Name -}}
{{- .Release.Name | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name $name | trunc 40 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{/* A node's name for use in labels and object names. A long or dotted name is truncated and gets a hash suffix. */}}
{{- define "tombolo.short" -}}
{{- if or (contains "." .) (gt (len .) 20) -}}
{{- printf "%s-%s" (. | replace "." "-" | trunc 11 | trimSuffix "-") (. | sha256sum | trunc 8) -}}
{{- else -}}
{{- . -}}
{{- end -}}
{{- end -}}

{{/* Name of the Service that a reverse:// host connects to, within the limit of 63 characters. */}}
{{- define "tombolo.link" -}}
{{- $short := include "tombolo.short" .name -}}
{{- printf "%s-%s-link" (include "tombolo.fullname" .root | trunc (int (sub 57 (len $short))) | trimSuffix "-") $short -}}
{{- end -}}

{{/* Merges a list of maps into YAML. Later maps win, also with an empty value, which Helm's merge functions treat as unset. */}}
{{- define "tombolo.merge" -}}
{{- $merged := dict -}}
{{- range . }}{{ range $key, $value := default dict . }}{{ $_ := set $merged $key $value }}{{ end }}{{ end -}}
{{- toYaml $merged -}}
{{- end -}}

{{/* Quotes text for a container's args or env, where Kubernetes would expand $(NAME) and reduce $$ to $. */}}
{{- define "tombolo.literal" -}}
{{- ternary (replace "$" "$$" .) . (or (contains "$(" .) (contains "$$" .)) | quote -}}
{{- end -}}

{{- define "tombolo.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "tombolo.labels" -}}
{{- $own := dict "app.kubernetes.io/version" .Chart.AppVersion "app.kubernetes.io/managed-by" .Release.Service "helm.sh/chart" (printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_") -}}
{{- include "tombolo.merge" (list (include "tombolo.selector" . | fromYaml) $own .Values.commonLabels) -}}
{{- end -}}

{{/* Labels of an object that belongs to one node. */}}
{{- define "tombolo.nodeObjectLabels" -}}
{{- include "tombolo.merge" (list (include "tombolo.labels" .root | fromYaml) (dict "tombolo.dev/node" .short)) -}}
{{- end -}}

{{/* The entries of nodes and pools as one JSON list, for the objects that both get. Each has these fields added: kind (Node or Pool),
account (the name of its ServiceAccount and of its workload) and objectLabels. */}}
{{- define "tombolo.entries" -}}
{{- $full := include "tombolo.fullname" . -}}
{{- $entries := list -}}
{{- range .Values.nodes -}}
{{- $short := include "tombolo.short" .name -}}
{{- $entries = append $entries (merge (dict "kind" "Node" "account" (print $full "-" $short) "objectLabels" (dict "tombolo.dev/node" $short)) .) -}}
{{- end -}}
{{- range .Values.pools -}}
{{- $entries = append $entries (merge (dict "kind" "Pool" "account" (print $full "-" .name) "objectLabels" (dict "tombolo.dev/pool" .name)) .) -}}
{{- end -}}
{{- toJson $entries -}}
{{- end -}}

{{/* Labels of an object that a selector must match. The selector's keys and .labels override commonLabels. */}}
{{- define "tombolo.selectedLabels" -}}
{{- include "tombolo.merge" (list (include "tombolo.labels" .root | fromYaml) (include "tombolo.selector" .root | fromYaml) .labels) -}}
{{- end -}}

{{/* Security context of the node pods and the approver. On OpenShift, the security context constraints assign the IDs. */}}
{{- define "tombolo.podSecurityContext" -}}
{{- if .Values.podSecurityContext -}}
{{- toYaml .Values.podSecurityContext -}}
{{- else -}}
runAsNonRoot: true
{{- if ne (include "tombolo.platform" .) "openshift" }}
runAsUser: 65532
runAsGroup: 65532
fsGroup: 65532
{{- end }}
fsGroupChangePolicy: OnRootMismatch
seccompProfile:
  type: RuntimeDefault
{{- end -}}
{{- end -}}

{{/* The projected volume with a pod's service account token. */}}
{{- define "tombolo.accountVolume" -}}
- name: account
  projected:
    defaultMode: 0440
    sources:
      - serviceAccountToken:
          path: token
          expirationSeconds: 3600
      - configMap:
          name: kube-root-ca.crt
          items:
            - key: ca.crt
              path: ca.crt
      - downwardAPI:
          items:
            - path: namespace
              fieldRef:
                fieldPath: metadata.namespace
{{- end -}}

{{/* "true" if the platform's API server verifies kubelet certificates. */}}
{{- define "tombolo.platformVerifies" -}}
{{- if has (include "tombolo.platform" .) (list "eks" "k3s" "openshift") }}true{{ end -}}
{{- end -}}

{{/* "true" if image.tag names a release before 0.5, or if --reuse-values may have kept the digest that such a chart was published with. */}}
{{- define "tombolo.imageBefore05" -}}
{{- $reusedDigest := and .Values.image.digest (not (hasKey .Values "failover")) -}}
{{- if or $reusedDigest (regexMatch `^v?0\.[1-4]([.-]|$)` (toString .Values.image.tag)) }}true{{ end -}}
{{- end -}}

{{/* "true" if the approver is enabled. */}}
{{- define "tombolo.approver" -}}
{{- if (include "tombolo.switches" . | fromYaml).approver }}true{{ end -}}
{{- end -}}

{{/* "true" if the nodes request serving certificates. */}}
{{- define "tombolo.servingCertificate" -}}
{{- if kindIs "bool" .Values.identity.servingCertificate -}}
{{- if .Values.identity.servingCertificate }}true{{ end -}}
{{- else -}}
{{- or (include "tombolo.platformVerifies" .) (include "tombolo.approver" .) -}}
{{- end -}}
{{- end -}}

{{- define "tombolo.servingSigner" -}}
{{- .Values.identity.servingSigner | default (ternary "beta.eks.amazonaws.com/app-serving" "kubernetes.io/kubelet-serving" (eq (include "tombolo.platform" .) "eks")) -}}
{{- end -}}

{{- define "tombolo.image" -}}
{{- $registry := default .Values.image.registry .Values.global.imageRegistry -}}
{{- $repository := .Values.image.repository -}}
{{- if $registry }}{{ $repository = printf "%s/%s" $registry $repository }}{{ end -}}
{{- if .Values.image.digest -}}
{{- printf "%s@%s" $repository .Values.image.digest -}}
{{- else -}}
{{- printf "%s:%s" $repository (default .Chart.AppVersion .Values.image.tag) -}}
{{- end -}}
{{- end -}}

{{/* Image of the helm test pods. global.imageRegistry applies to it too. */}}
{{- define "tombolo.testImage" -}}
{{- printf "%s/%s" (default .Values.test.image.registry .Values.global.imageRegistry) .Values.test.image.repository -}}
{{- if .Values.test.image.digest }}@{{ .Values.test.image.digest }}{{ else }}:{{ .Values.test.image.tag }}{{ end -}}
{{- end -}}

{{/* A node's cluster network mode: auto, on or off. YAML parses an unquoted on or off as a boolean. */}}
{{- define "tombolo.clusterNetwork" -}}
{{- $mode := dig "clusterNetwork" (dig "network" "auto" .root.Values.cluster) .node | toString -}}
{{- get (dict "true" "on" "false" "off") $mode | default $mode -}}
{{- end -}}

{{/* The default of --pod-network-pool. */}}
{{- define "tombolo.defaultPodPool" -}}
10.251.0.0/16
{{- end -}}

{{/* The pod pool as comma-separated CIDRs, or nothing if it is disabled. Values reused from an older chart lack the key. */}}
{{- define "tombolo.podPool" -}}
{{- dig "podPool" (list (include "tombolo.defaultPodPool" .)) .Values.cluster | compact | join "," -}}
{{- end -}}

{{/* The taints that .entry registers with, as comma-separated key=value:effect. The "=" is present even without a value. */}}
{{- define "tombolo.requiredTaints" -}}
{{- $taints := list -}}
{{- range dig "taints" .root.Values.nodeDefaults.taints .entry -}}
{{- $taints = append $taints (ternary . (replace ":" "=:" .) (contains "=" .)) -}}
{{- end -}}
{{- join "," $taints -}}
{{- end -}}

{{/* The value of affinity, with node selector terms that keep a pod off virtual nodes. A node can obtain the token and the Secrets of
any pod that is bound to it. The terms name no node, because Karpenter creates no machine for a pod with matchFields or with a term on
kubernetes.io/hostname. admission.yaml keeps the nodes from dropping their label instead. */}}
{{- define "tombolo.affinity" -}}
{{- $affinity := deepCopy (default dict .Values.affinity) -}}
{{- $nodeAffinity := default dict $affinity.nodeAffinity -}}
{{- $required := default dict $nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution -}}
{{- $terms := include "tombolo.guardedTerms" (dict "terms" $required.nodeSelectorTerms "fields" list) | fromYamlArray -}}
{{- $_ := set $nodeAffinity "requiredDuringSchedulingIgnoredDuringExecution" (dict "nodeSelectorTerms" $terms) -}}
{{- toYaml (set $affinity "nodeAffinity" $nodeAffinity) -}}
{{- end -}}

{{/* Node selector terms for a DaemonSet, whose pods need no new machine. Each of .terms also excludes this release's nodes by name. */}}
{{- define "tombolo.ordinaryNodeTerms" -}}
{{- $names := list -}}
{{- range .root.Values.nodes }}{{ $names = append $names (dict "key" "metadata.name" "operator" "NotIn" "values" (list .name)) }}{{ end -}}
{{- include "tombolo.guardedTerms" (dict "terms" .terms "fields" $names) -}}
{{- end -}}

{{/* Adds .fields and the exclusion of virtual nodes to each of .terms. Values can override the label "type", but not the other one. */}}
{{- define "tombolo.guardedTerms" -}}
{{- $virtual := list (dict "key" "type" "operator" "NotIn" "values" (list "virtual-kubelet")) (dict "key" "tombolo.dev/virtual-node" "operator" "DoesNotExist") -}}
{{- $terms := list -}}
{{- range .terms | default (list dict) -}}
{{- $term := dict "matchExpressions" (concat (default list .matchExpressions) $virtual) -}}
{{- with concat (default list .matchFields) $.fields }}{{ $_ := set $term "matchFields" . }}{{ end -}}
{{- $terms = append $terms $term -}}
{{- end -}}
{{- toYaml $terms -}}
{{- end -}}

{{/* The variables of extraEnv that affect the way to the API server, or nothing. */}}
{{- define "tombolo.apiEnv" -}}
{{- $env := list -}}
{{- range .Values.extraEnv -}}
{{- if regexMatch "^(KUBERNETES_SERVICE_(HOST|PORT)|(?i:(https|no)_proxy))$" .name }}{{ $env = append $env . }}{{ end -}}
{{- end -}}
{{- with $env }}{{ toYaml . }}{{ end -}}
{{- end -}}

{{/* Validation that values.schema.json cannot express. */}}
{{- define "tombolo.check" -}}
{{- $seen := dict -}}
{{- range .Values.nodes -}}
{{- if hasKey $seen .name -}}
{{- fail (printf "nodes: %q is listed twice; node names must be unique" .name) -}}
{{- end -}}
{{- $_ := set $seen .name true -}}
{{- end -}}
{{- $pool := splitList "," (include "tombolo.podPool" .) -}}
{{- if and (eq (len $pool) 2) (eq (contains ":" (first $pool)) (contains ":" (last $pool))) -}}
{{- fail "cluster.podPool: both CIDRs are of the same IP family; set at most one IPv4 and one IPv6 CIDR" -}}
{{- end -}}
{{- if eq (int .Values.kubeletAPI.port) (int .Values.metrics.port) -}}
{{- fail (printf "metrics.port: must differ from kubeletAPI.port (%d)" (int .Values.metrics.port)) -}}
{{- end -}}
{{- range .Values.nodes -}}
{{- if and (hasPrefix "reverse://" .link) (has 8470 (list (int $.Values.kubeletAPI.port) (int $.Values.metrics.port))) -}}
{{- fail (printf "nodes: the reverse link of %s uses port 8470; set kubeletAPI.port and metrics.port to other ports" .name) -}}
{{- end -}}
{{- $service := dig "service" dict (default dict .reverse) -}}
{{- if and (eq (default "LoadBalancer" $service.type) "ClusterIP") (or $service.externalTrafficPolicy $service.nodePort) -}}
{{- fail (printf "nodes: the Service of %s has type ClusterIP; omit reverse.service.externalTrafficPolicy and reverse.service.nodePort" .name) -}}
{{- end -}}
{{- if and (dig "offline" "enabled" false .) (hasPrefix "ssh://" .link) -}}
{{- fail (printf "nodes: offline.enabled of %s needs a host process that outlives the link, but with ssh:// that process exits with the node; use tls:// or reverse://, or omit offline" .name) -}}
{{- end -}}
{{- if and (dig "offline" "persistSecrets" false .) (not (dig "offline" "enabled" false .)) -}}
{{- fail (printf "nodes: offline.persistSecrets of %s requires offline.enabled; set both or neither" .name) -}}
{{- end -}}
{{- if and (dig "jumps" list (default dict .ssh)) (not (dig "knownHosts" "" (default dict .ssh))) -}}
{{- fail (printf "nodes: %s uses ssh.jumps; add the jump hosts' keys to ssh.knownHosts" .name) -}}
{{- end -}}
{{- end -}}
{{- include "tombolo.checkImages" . -}}
{{- include "tombolo.checkNetwork" . -}}
{{- include "tombolo.checkPools" . -}}
{{- include "tombolo.checkAutoscalers" . -}}
{{- if include "tombolo.approver" . -}}
{{- if not (include "tombolo.servingCertificate" .) -}}
{{- fail "identity.approver.enabled: the nodes request no serving certificates; set identity.servingCertificate to true" -}}
{{- end -}}
{{- if and .Values.identity.autoApprove (not .Values.identity.impersonate) .Values.nodes -}}
{{- fail "identity.approver.enabled: with identity.autoApprove, a node could become any other node and obtain the approver's token; set identity.impersonate to true or identity.autoApprove to false" -}}
{{- end -}}
{{- range .Values.extraEnv -}}
{{- if eq .name "TOMBOLO_SERVING_SIGNER_NAME" -}}
{{- fail "extraEnv: the approver's permission is limited to one signer; set identity.servingSigner instead of TOMBOLO_SERVING_SIGNER_NAME" -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if and .Values.metrics.serviceMonitor.enabled (not .Values.metrics.service.enabled) -}}
{{- fail "metrics.serviceMonitor.enabled: requires metrics.service.enabled" -}}
{{- end -}}
{{- if and .Values.kubeletAPI.clientCA .Values.kubeletAPI.clientCAFromCluster -}}
{{- fail "kubeletAPI.clientCA: set kubeletAPI.clientCAFromCluster to false to use this CA" -}}
{{- end -}}
{{- end -}}

{{/* The users of a list of node names, as RBAC subjects. */}}
{{- define "tombolo.users" -}}
{{- range . }}
- apiGroup: rbac.authorization.k8s.io
  kind: User
  name: {{ printf "system:node:%s" . | quote }}
{{- end }}
{{- end -}}

{{/* The API version in which the cluster serves MutatingAdmissionPolicy, or nothing. */}}
{{- define "tombolo.mutatingPolicyVersion" -}}
{{- if .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/MutatingAdmissionPolicy" -}}
admissionregistration.k8s.io/v1
{{- else if .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1beta1/MutatingAdmissionPolicy" -}}
admissionregistration.k8s.io/v1beta1
{{- end -}}
{{- end -}}

{{/* "true" if the values ask for the policy of burst.yaml. Values reused from an older chart lack the key. */}}
{{- define "tombolo.burstPolicy" -}}
{{- if and (or .Values.nodes .Values.pools) (dig "admissionPolicy" true (default dict .Values.burst)) }}true{{ end -}}
{{- end -}}

{{/* The pod spec's fields that place the approver and the autoscalers, and pull their images. */}}
{{- define "tombolo.controllerPlacement" -}}
{{- with include "tombolo.priorityClassName" . -}}
priorityClassName: {{ quote . }}
{{ end -}}
{{- range $field := list "imagePullSecrets" "nodeSelector" -}}
{{- with get $.Values $field -}}
{{ $field }}:
  {{- toYaml . | nindent 2 }}
{{ end -}}
{{- end -}}
tolerations:
  {{- include "tombolo.tolerations" (dict "root" . "seconds" 30) | nindent 2 }}
affinity:
  {{- /* Pod affinities in the values are meant for the node pods. */}}
  {{- pick (include "tombolo.affinity" . | fromYaml) "nodeAffinity" | toYaml | nindent 2 }}
{{- end -}}

{{/* The labels that the Nodes of .entry register with. */}}
{{- define "tombolo.nodeLabels" -}}
{{- $platform := ternary (dict "kubernetes.azure.com/managed" "false") dict (eq (include "tombolo.platform" .root) "aks") -}}
{{- include "tombolo.merge" (list $platform .root.Values.nodeDefaults.labels .entry.labels (dict "tombolo.dev/virtual-node" "true")) -}}
{{- end -}}
