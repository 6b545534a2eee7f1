{{/* This file maps updateStrategy and maxUnavailable to the update strategy of a pool's StatefulSet. */}}

{{/* The update strategies with which the StatefulSet .name of the pool .entry is applied, as a YAML list. It normally has one item.

The API server rejects OnDelete while the object has its defaulted rollingUpdate (kubernetes#100151). A client-side patch removes that field
with null. Server-side apply removes only a field that it has set, so Helm 4 first applies a partition, which replaces no pod. */}}
{{- define "tombolo.poolUpdateStrategies" -}}
{{- $strategy := or .entry.updateStrategy .root.Values.poolDefaults.updateStrategy dict -}}
{{- $rollingUpdate := default dict $strategy.rollingUpdate -}}
{{- range $key, $value := $rollingUpdate -}}
{{- if kindIs "invalid" $value }}{{ $rollingUpdate = omit $rollingUpdate $key }}{{ end -}}
{{- end -}}
{{- $defaults := print "maxUnavailable: " (include "tombolo.poolBatch" .) | fromYaml -}}
{{- if eq (toString $defaults.maxUnavailable) "1" }}{{ $defaults = dict }}{{ end -}}
{{- if eq (toString $strategy.type) "OnDelete" -}}
{{- $live := lookup "apps/v1" "StatefulSet" .root.Release.Namespace .name -}}
{{- $wasApplied := dig "metadata" "managedFields" list $live | toJson | regexMatch `"manager":"helm[^"]*","operation":"Apply"` -}}
{{- $serverSide := and $wasApplied (not (hasPrefix "v3" .root.Capabilities.HelmVersion.Version)) -}}
{{- if and $serverSide $live.spec.updateStrategy.rollingUpdate }}
- {type: RollingUpdate, rollingUpdate: {partition: {{ int $live.spec.replicas }}}}
- {type: OnDelete}
{{- else }}
- {type: OnDelete, rollingUpdate: null}
{{- end }}
{{- else if or $rollingUpdate $defaults }}
- type: RollingUpdate
  rollingUpdate:
    {{- include "tombolo.merge" (list $defaults $rollingUpdate) | nindent 4 }}
{{- else }}
{{- /* Without rollingUpdate, the controller would recreate a deleted pod with the old revision during a rollout. */}}
- {type: RollingUpdate, rollingUpdate: {}}
{{- end }}
{{- end -}}
