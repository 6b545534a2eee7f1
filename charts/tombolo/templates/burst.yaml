{{- $version := include "tombolo.mutatingPolicyVersion" . }}
{{- if and $version (include "tombolo.burstPolicy" .) }}
{{- $name := printf "%s-%s-burst" (include "tombolo.fullname" .) .Release.Namespace }}
{{- /* A PreferNoSchedule taint must stay untolerated, because it makes the scheduler fill the ordinary nodes first. */}}
{{- $tolerations := list }}
{{- range include "tombolo.requiredTaints" (dict "root" . "entry" dict) | splitList "," | compact }}
{{- $parts := regexSplit "[=:]" . -1 }}
{{- if ne (last $parts) "PreferNoSchedule" }}
{{- $tolerations = append $tolerations (dict "key" (first $parts) "operator" "Equal" "value" (index $parts 1) "effect" (last $parts)) }}
{{- end }}
{{- end }}
apiVersion: {{ $version }}
kind: MutatingAdmissionPolicy
metadata:
  name: {{ quote $name }}
  labels:
    {{- include "tombolo.labels" . | nindent 4 }}
spec:
  failurePolicy: Ignore # an error must not block the namespace's pods
  reinvocationPolicy: IfNeeded
  matchConstraints:
    namespaceSelector:
      matchLabels:
        tombolo.dev/burst: "true"
    objectSelector:
      matchExpressions:
        - key: app.kubernetes.io/name
          operator: NotIn
          values:
            {{- range list "" "-approver" "-autoscaler" "-failover" "-gateway" "-test" "-uninstall" }}
            - {{ print $.Chart.Name . | quote }}
            {{- end }}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
  matchConditions:
    # This also excludes mirror pods, which always name their node.
    - name: is-for-the-scheduler
      expression: object.spec.?nodeName.orValue('') == ''
    - name: is-not-of-a-daemonset
      expression: "!object.metadata.?ownerReferences.orValue([]).exists(o, o.kind == 'DaemonSet')"
  mutations:
    {{- with $tolerations }}
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          (has(object.spec.tolerations) ? [] : [JSONPatch{op: 'add', path: '/spec/tolerations', value: []}]) +
          {{ toJson . }}.filter(wanted, !object.spec.?tolerations.orValue([]).exists(t,
            t.?key.orValue('') in ['', wanted.key] && t.?effect.orValue('') in ['', wanted.effect] &&
            (t.?operator.orValue('') == 'Exists' || t.?value.orValue('') == wanted.value)
          )).map(wanted, JSONPatch{op: 'add', path: '/spec/tolerations/-', value: wanted})
    {{- end }}
    # A pod that already has a preference about the label, for or against, keeps it.
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          object.spec.?affinity.?nodeAffinity.?preferredDuringSchedulingIgnoredDuringExecution.orValue([]).exists(p,
            p.?preference.?matchExpressions.orValue([]).exists(e, e.key == 'tombolo.dev/virtual-node')
          ) ? [] :
          (has(object.spec.affinity) ? [] : [JSONPatch{op: 'add', path: '/spec/affinity', value: {}}]) +
          (object.spec.?affinity.?nodeAffinity.hasValue() ? [] : [JSONPatch{op: 'add', path: '/spec/affinity/nodeAffinity', value: {}}]) +
          (object.spec.?affinity.?nodeAffinity.?preferredDuringSchedulingIgnoredDuringExecution.hasValue() ? [] :
            [JSONPatch{op: 'add', path: '/spec/affinity/nodeAffinity/preferredDuringSchedulingIgnoredDuringExecution', value: []}]) +
          [JSONPatch{op: 'add', path: '/spec/affinity/nodeAffinity/preferredDuringSchedulingIgnoredDuringExecution/-', value: {
            'weight': dyn(100),
            'preference': dyn({'matchExpressions': [{'key': 'tombolo.dev/virtual-node', 'operator': 'DoesNotExist'}]})
          }}]
---
apiVersion: {{ $version }}
kind: MutatingAdmissionPolicyBinding
metadata:
  name: {{ quote $name }}
  labels:
    {{- include "tombolo.labels" . | nindent 4 }}
spec:
  policyName: {{ quote $name }}
{{- end }}
