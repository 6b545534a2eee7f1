{{- $switches := include "tombolo.switches" . | fromYaml }}
{{- if .Values.rbac.create }}
{{- /* The colon keeps these names distinct from those of the per-node roles. */}}
{{- $prefix := printf "%s-%s:" (include "tombolo.fullname" .) .Release.Namespace }}
{{- $pool := include "tombolo.podPool" . }}
{{- $relaying := list }}
{{- $isolated := list }}
{{- $watchesNodes := false }}
{{- range include "tombolo.entries" . | fromJsonArray }}
{{- $features := include "tombolo.nodeNetwork" (dict "root" $ "node" .) | fromYaml }}
{{- $account := dict "kind" "ServiceAccount" "name" .account "namespace" $.Release.Namespace }}
{{- if $features.relays }}
{{- $watchesNodes = or $features.peers $switches.podToPod $switches.directEndpoints }}
{{- $relaying = append $relaying $account }}
{{- else if $pool }}
{{- $isolated = append $isolated $account }}
{{- end }}
{{- end }}
{{- if $relaying }}
---
# Lets the nodes find the Service endpoints that they dial for their pods. The Node authorizer does not grant this.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "{{ $prefix }}cluster-network"
  labels:
    {{- include "tombolo.labels" . | nindent 4 }}
rules:
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [servicecidrs]
    verbs: [list, watch]
  {{- if $watchesNodes }}
  # The annotations of other Tombolo nodes hold their peer addresses and keys.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list, watch]
  {{- end }}
  {{- if or $switches.podToPod $switches.enforceNetworkPolicy $switches.preserveSourceIP }}
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  # For tombolo.dev/pull-before-stop. A template reveals as much as its pods, which the nodes may already read.
  # A ServiceAccount has the names of the replacement's pull secrets, and no credentials.
  - apiGroups: [apps]
    resources: [controllerrevisions, daemonsets, deployments, replicasets, statefulsets]
    verbs: [get]
  - apiGroups: [""]
    resources: [namespaces, serviceaccounts]
    verbs: [get]
  {{- end }}
  {{- if $switches.enforceNetworkPolicy }}
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list, watch]
  {{- end }}
  {{- if include "tombolo.holdsForOtherPolicies" . }}
  {{- include "tombolo.otherPolicyRules" . | nindent 2 }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "{{ $prefix }}cluster-network"
  labels:
    {{- include "tombolo.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: "{{ $prefix }}cluster-network"
subjects:
  {{- toYaml $relaying | nindent 2 }}
{{- end }}
{{- if $isolated }}
---
# Lets the nodes whose cluster network is off find the cluster's IP families, and the policies for the built-in pod network.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "{{ $prefix }}service-cidrs"
  labels:
    {{- include "tombolo.labels" . | nindent 4 }}
rules:
  - apiGroups: [networking.k8s.io]
    resources: [servicecidrs]
    verbs: [list]
  {{- if $switches.enforceNetworkPolicy }}
  - apiGroups: [""]
    resources: [namespaces, pods]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list, watch]
  {{- end }}
  {{- if include "tombolo.holdsForOtherPolicies" . }}
  {{- include "tombolo.otherPolicyRules" . | nindent 2 }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "{{ $prefix }}service-cidrs"
  labels:
    {{- include "tombolo.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: "{{ $prefix }}service-cidrs"
subjects:
  {{- toYaml $isolated | nindent 2 }}
{{- end }}
{{- if or (and $pool (or .Values.nodes .Values.pools)) $watchesNodes }}
---
# Lets each node claim a block of the pod pool with a Lease, and see who holds the others. This role cannot change or delete a Lease.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: "{{ $prefix }}pod-cidrs"
  namespace: kube-node-lease
  labels:
    {{- include "tombolo.labels" . | nindent 4 }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [{{ if $pool }}create, {{ end }}list{{ if $watchesNodes }}, watch{{ end }}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: "{{ $prefix }}pod-cidrs"
  namespace: kube-node-lease
  labels:
    {{- include "tombolo.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: "{{ $prefix }}pod-cidrs"
subjects:
  {{- toYaml (concat $relaying $isolated) | nindent 2 }}
{{- end }}
{{- $subscribers := concat $relaying (ternary $isolated list $switches.enforceNetworkPolicy) }}
{{- if and $subscribers (include "tombolo.sharedWatch" .) }}
---
# Lets the nodes that may watch all pods get them from the shared watch.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: "{{ $prefix }}shared-watch"
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "tombolo.labels" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [{{ include "tombolo.sharedWatch" . | quote }}]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: "{{ $prefix }}shared-watch"
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "tombolo.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: "{{ $prefix }}shared-watch"
subjects:
  {{- toYaml $subscribers | nindent 2 }}
{{- end }}
{{- end }}
