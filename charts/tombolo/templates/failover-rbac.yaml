{{- if include "tombolo.failover" . }}
{{- $full := include "tombolo.fullname" . }}
{{- $name := printf "%s--failover" $full }}
{{- $role := printf "%s-%s:failover" $full .Release.Namespace }}
{{- $policy := printf "%s-%s-failover" $full .Release.Namespace }}
{{- if .Values.rbac.create }}
{{- if .Values.nodes }}
{{- $ownPod := printf "%s-%s:own-pod" $full .Release.Namespace }}
---
# A node process exits when its own pod is deleted. RBAC cannot name the pods of a Deployment.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ quote $ownPod }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "tombolo.labels" $ | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ quote $ownPod }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "tombolo.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ quote $ownPod }}
subjects:
  {{- range .Values.nodes }}
  - kind: ServiceAccount
    name: "{{ $full }}-{{ include "tombolo.short" .name }}"
    namespace: {{ quote $.Release.Namespace }}
  {{- end }}
{{- end }}
---
# Lets the failover controller find lost Nodes.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ quote $role }}
  labels:
    {{- include "tombolo.labels" $ | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, watch]
  {{- if include "tombolo.sharedWatch" . }}
  # The shared watch.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  {{- end }}
{{- include "tombolo.nodeLeaseReader" (dict "root" $ "role" $role "account" $name "labels" (include "tombolo.labels" $)) }}
---
# An admission policy limits the deletions to the Helm release's node pods and the controller's own.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ quote $role }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "tombolo.labels" $ | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch, delete]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  {{- with include "tombolo.sharedWatch" . }}
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [{{ quote . }}]
    verbs: [get, patch]
  {{- end }}
{{- range $kind := list "ClusterRole" "Role" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: {{ quote $role }}
  {{- if eq $kind "Role" }}
  namespace: {{ quote $.Release.Namespace }}
  {{- end }}
  labels:
    {{- include "tombolo.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $kind }}
  name: {{ quote $role }}
subjects:
  - kind: ServiceAccount
    name: {{ quote $name }}
    namespace: {{ quote $.Release.Namespace }}
{{- end }}
{{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ quote $policy }}
  labels:
    {{- include "tombolo.labels" $ | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [DELETE]
        resources: [pods]
  matchConditions:
    - name: is-the-failover-controller
      expression: >-
        request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ $name }}'
  validations:
    - expression: >-
        oldObject.metadata.?labels[?'app.kubernetes.io/instance'].orValue('') == '{{ .Release.Name }}' &&
        oldObject.metadata.?labels[?'app.kubernetes.io/name'].orValue('') in ['{{ .Chart.Name }}', '{{ .Chart.Name }}-failover']
      message: the failover controller may delete only the node pods of its Helm release, and its own replicas
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ quote $policy }}
  labels:
    {{- include "tombolo.labels" $ | nindent 4 }}
spec:
  policyName: {{ quote $policy }}
  validationActions: [Deny]
{{- end }}
