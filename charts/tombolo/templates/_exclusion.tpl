{{/* This file has the CEL with which a MutatingAdmissionPolicy keeps a pod off the Nodes that have one of the labels .labels. */}}

{{/* The policy's variables. .selects is a CEL condition on a node selector requirement r, which is true if r asks for such Nodes. */}}
{{- define "tombolo.exclusionVariables" -}}
- name: exempt
  expression: >-
    object.spec.?nodeSelector.orValue({}).transformList(k, v, {'key': dyn(k), 'operator': dyn('In'), 'values': dyn([v])})
    .exists(r, {{ .selects }})
- name: terms
  expression: object.spec.?affinity.?nodeAffinity.?requiredDuringSchedulingIgnoredDuringExecution.?nodeSelectorTerms.orValue([])
- name: requirements
  expression: variables.terms.map(t, t.?matchExpressions.orValue([]))
{{- /* Terms are alternatives, so each needs the exclusion. An empty term must continue to match no Node. */}}
- name: openTerms
  expression: >-
    variables.terms.transformList(i, t,
      size(variables.requirements[i]) + size(t.?matchFields.orValue([])) > 0 &&
      !t.?matchFields.orValue([]).exists(f, f.operator == 'In') && !variables.requirements[i].exists(r, {{ .selects }}), i)
{{- end -}}

{{/* An expression for the list of JSONPatches. It adds nothing to a pod that already has the exclusion. */}}
{{- define "tombolo.exclusionPatch" -}}
{{- $required := "/spec/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution" -}}
{{- $exclusion := list -}}
{{- range .labels }}{{ $exclusion = append $exclusion (dict "key" . "operator" "DoesNotExist") }}{{ end -}}
(variables.exempt ? [] : size(variables.terms) == 0 ?
  (has(object.spec.affinity) ? [] : [JSONPatch{op: 'add', path: '/spec/affinity', value: {}}]) +
  (object.spec.?affinity.?nodeAffinity.hasValue() ? [] : [JSONPatch{op: 'add', path: '/spec/affinity/nodeAffinity', value: {}}]) +
  [JSONPatch{op: 'add', path: '{{ $required }}',
    value: {'nodeSelectorTerms': [{'matchExpressions': {{ toJson $exclusion }}}]}}] :
  variables.openTerms.filter(i, size(variables.requirements[i]) == 0).map(i, JSONPatch{op: 'add',
    path: '{{ $required }}/nodeSelectorTerms/' + string(i) + '/matchExpressions', value: []})
  {{- range $exclusion }} +
  variables.openTerms.filter(i, !variables.requirements[i].exists(r, r.key == '{{ .key }}' && r.operator == 'DoesNotExist'))
    .map(i, JSONPatch{op: 'add', value: {{ toJson . }},
      path: '{{ $required }}/nodeSelectorTerms/' + string(i) + '/matchExpressions/-'})
  {{- end }})
{{- end -}}
