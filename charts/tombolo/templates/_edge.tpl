{{/* What profile: edge sets for an entry of pools. An explicit value wins, and the profile leaves out what such a value rules out. */}}

{{/* The pool's releaseAfter, or "" for the node's default. */}}
{{- define "tombolo.releaseAfter" -}}
{{- default (ternary "never" "" (eq (default "" .profile) "edge")) .releaseAfter -}}
{{- end -}}

{{/* "true" if an entry of nodes or pools has offline operation. */}}
{{- define "tombolo.offline" -}}
{{- $explicit := dig "offline" "enabled" nil . -}}
{{- if kindIs "bool" $explicit -}}
{{- if $explicit }}true{{ end -}}
{{- else if and (eq (default "" .profile) "edge") (eq (include "tombolo.releaseAfter" .) "never") -}}
true
{{- end -}}
{{- end -}}

{{/* The flags that the pool's join lines pass to tombolo host install. */}}
{{- define "tombolo.joinFlags" -}}
{{- if eq (default "" .profile) "edge" -}}
{{- if include "tombolo.offline" . }}--offline-max=720h {{ end }}--allow-upgrades
{{- end -}}
{{- end -}}

{{/* "true" if the policy of offline.yaml covers the entry .entry. Values reused from an older chart may lack the key. */}}
{{- define "tombolo.toleratesOutages" -}}
{{- $explicit := dig "admissionPolicy" nil (default dict .root.Values.offline) -}}
{{- if not (include "tombolo.offline" .entry) -}}
{{- else if kindIs "bool" $explicit -}}
{{- if $explicit }}true{{ end -}}
{{- else if and (eq (default "" .entry.profile) "edge") (include "tombolo.mutatingPolicyVersion" .root) -}}
true
{{- end -}}
{{- end -}}

{{/* The part of NOTES.txt about the entry .entry, which has offline operation. */}}
{{- define "tombolo.offlineNotes" -}}
{{- $entry := .entry -}}
{{- $keyFile := dig "offline" "persistSecrets" false $entry -}}
{{- $edge := eq (default "" $entry.profile) "edge" -}}
{{- if $edge -}}
The hosts of {{ $entry.name }} restart their containers during an outage.{{ if $keyFile }} Run the join line with --offline-key-file.{{ end }}
{{- else -}}
For offline operation of {{ $entry.name }}, {{ ternary "run the join line" "start tombolo host" (eq $entry.kind "Pool") }} with --offline-max{{ if $keyFile }} and --offline-key-file{{ end }}.
{{- end }}
{{- if include "tombolo.toleratesOutages" . }}
New pods with the nodeSelector {{ ternary (print "tombolo.dev/pool: " $entry.name) "tombolo.dev/offline-node: \"true\"" $edge }} stay during an outage. Other pods need these tolerations:
{{- else }}
An outage evicts its pods unless they have these tolerations; see offline.admissionPolicy:
{{- end }}

  tolerations:
    - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute}
    - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute}
{{- end -}}
