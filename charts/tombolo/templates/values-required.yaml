{{- /* This template renders no object. It fails if a default of values.yaml is missing: null removes it, and --reuse-values replaces all
defaults, including the image, with those of the installed chart. Helm renders this directory in reverse alphabetical order, so this error
precedes those of the templates that read the values. */ -}}
{{- range $path := list
  "cluster.ignoreOtherNetworkPolicies" "cluster.network" "cluster.nodePorts" "cluster.podPool"
  "gateway.metricsPort" "gateway.netRaw" "gateway.priorityClassName" "gateway.resources" "gateway.seLinuxType" "gateway.tolerations"
  "hostUpgrades.maxParallel" "hostUpgrades.soakTime"
  "failover.resources" "identity.approver.resources" "poolDefaults.resources" "uninstall.resources"
  "burst.admissionPolicy" "images" "metrics.dashboard" "metrics.prometheusRule" "networkPolicy.nodePortRange" "offline" -}}
{{- $value := $.Values -}}
{{- range splitList "." $path }}{{ $value = index (default dict $value) . }}{{ end -}}
{{- if kindIs "invalid" $value -}}
{{- fail (printf "the values lack a default of this chart (%s); use --reset-then-reuse-values instead of --reuse-values, and omit a value instead of setting it to null" $path) -}}
{{- end -}}
{{- end -}}
