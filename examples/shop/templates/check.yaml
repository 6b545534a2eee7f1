{{- /* With another site's values file, Helm would replace this site's Secret before it failed at the DaemonSet's selector. */ -}}
{{- $name := printf "%s-%s" .Chart.Name (.Values.site | lower | replace "_" "-") -}}
{{- if ne .Release.Name $name -}}
{{- fail (printf "site is %q, but the Helm release is %s: check the values file, or name the release %s" .Values.site .Release.Name $name) -}}
{{- end -}}
