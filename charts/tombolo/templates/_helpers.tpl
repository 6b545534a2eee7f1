{{/* This file defines the names and labels of the Helm release's objects. */}}

{{/* Name prefix of the Helm release's objects. */}}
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
