{{/* This file defines what the scheduler reads: the Nodes' labels and taints, and the pods' affinity and tolerations. */}}

{{/* The labels that the Nodes of .entry register with on .platform. */}}
{{- define "tombolo.nodeLabels" -}}
{{- $platform := ternary (dict "kubernetes.azure.com/managed" "false") dict (eq .platform "aks") -}}
{{- $fixed := dict "tombolo.dev/virtual-node" "true" -}}
{{- if eq (default "" .entry.profile) "edge" }}{{ $_ := set $fixed "tombolo.dev/edge-node" "true" }}{{ end -}}
{{- include "tombolo.merge" (list $platform .root.Values.nodeDefaults.labels .entry.labels $fixed) -}}
{{- end -}}

{{/* The taint that makes pods prefer the ordinary nodes to an autoscaled pool. */}}
{{- define "tombolo.burstTaint" -}}
tombolo.dev/burst=true:PreferNoSchedule
{{- end -}}

{{/* The taints that .entry registers with, as comma-separated key[=value]:effect. The node rejects a duplicate key and effect. The
autoscaler's template omits the default, which repels no pod, because a change of the template discards what the autoscaler has learned. */}}
{{- define "tombolo.registeredTaints" -}}
{{- $defaults := .root.Values.nodeDefaults -}}
{{- $taints := dig "taints" $defaults.taints .entry -}}
{{- $stated := concat $taints $defaults.extraArgs (default list .entry.extraArgs) | join "," -}}
{{- $hasBurst := regexMatch "(^|[,=])tombolo\\.dev/burst(=[^:,]*)?:PreferNoSchedule" $stated -}}
{{- if and .entry.autoscale (not (hasKey .entry "taints")) (not $hasBurst) -}}
{{- $taints = append $taints (include "tombolo.burstTaint" .) -}}
{{- end -}}
{{- join "," $taints -}}
{{- end -}}

{{/* The taints without which .entry may not register, as comma-separated key=value:effect. The "=" is present even without a value. The
burst taint protects nothing, and node pods from before an upgrade may lack it. */}}
{{- define "tombolo.requiredTaints" -}}
{{- $taints := list -}}
{{- range without (dig "taints" .root.Values.nodeDefaults.taints .entry) (include "tombolo.burstTaint" .) -}}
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

{{/* Node selector terms for a DaemonSet, whose pods need no new machine. Each of .terms also excludes the named nodes by name. */}}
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

{{/* "true" if the values ask for the policy of burst.yaml. */}}
{{- define "tombolo.burstPolicy" -}}
{{- if and (or .Values.nodes .Values.pools) .Values.burst.admissionPolicy }}true{{ end -}}
{{- end -}}

{{/* The tolerations from the values. Unless they cover a lost machine, a pod leaves it after .seconds instead of five minutes. */}}
{{- define "tombolo.tolerations" -}}
{{- $configured := default list .root.Values.tolerations -}}
{{- $all := $configured -}}
{{- range $key := list "node.kubernetes.io/not-ready" "node.kubernetes.io/unreachable" -}}
{{- $tolerated := false -}}
{{- range $configured -}}
{{- if and (or (not .key) (eq .key $key)) (or (not .effect) (eq .effect "NoExecute")) }}{{ $tolerated = true }}{{ end -}}
{{- end -}}
{{- if not $tolerated -}}
{{- $all = append $all (dict "key" $key "operator" "Exists" "effect" "NoExecute" "tolerationSeconds" $.seconds) -}}
{{- end -}}
{{- end -}}
{{- toYaml $all -}}
{{- end -}}
