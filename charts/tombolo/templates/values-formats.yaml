{{- /* This template renders no object. It checks the format of strings, because Helm reports a pattern of values.schema.json only by
quoting it. Like values-required.yaml, it precedes the templates that read the values. In a path, "*" selects each entry of a list or a
map, and "KEY" each key of a map. */ -}}
{{- define "tombolo.formats" }}
- values: [image.tag]
  pattern: '^([A-Za-z0-9_][A-Za-z0-9_.-]{0,127})?$'
  remedy: a tag without the repository, such as 1.2.3
- values: [image.digest, test.image.digest]
  pattern: '^(sha256:[0-9a-f]{64})?$'
  remedy: '"sha256:" followed by 64 hexadecimal digits'
- values: [imagePullSecrets.*.name, nodes.*.name, nodes.*.tls.existingSecret, nodes.*.ssh.existingSecret, pools.*.ingress.host,
    pools.*.httpRoute.host]
  pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'
  remedy: a name of lowercase letters, digits, "-" and ".", without a scheme or a port
- values: [commonLabels.*, nodes.*.labels.*, pools.*.labels.*, nodeDefaults.labels.*, metrics.serviceMonitor.labels.*,
    metrics.prometheusRule.labels.*, metrics.dashboard.labels.*]
  pattern: '^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$'
  remedy: a label value of letters, digits, "-", "_" and ".", which begins and ends with a letter or a digit
- values: [commonLabels.KEY, nodes.*.labels.KEY, pools.*.labels.KEY, pools.*.autoscale.resources.KEY, nodeDefaults.labels.KEY,
    metrics.serviceMonitor.labels.KEY, metrics.prometheusRule.labels.KEY, metrics.dashboard.labels.KEY]
  pattern: '^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$'
  remedy: a name of letters, digits, "-", "_" and ".", with an optional prefix such as example.com/
- values: [nodes.*.link]
  pattern: '^(tls://[^/@\s#]+:[0-9]{1,5}|ssh://[^/@:\s#]+@[^/@\s#]+|reverse://[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)$'
  remedy: tls://HOST:PORT, ssh://USER@HOST or reverse://NAME
- values: [nodes.*.reverse.sourceCIDRs.*, pools.*.sourceCIDRs.*, nodeDefaults.allowedHostCIDRs.*, networkPolicy.apiServerCIDRs.*,
    networkPolicy.peerCIDRs.*]
  pattern: '^[0-9a-fA-F.:]+/[0-9]{1,3}$'
  remedy: a CIDR, such as 192.0.2.0/24, or 192.0.2.1/32 for one address
- values: [nodes.*.reverse.join.validity, pools.*.joinValidity]
  pattern: '^[0-9]+(m|h)$'
  remedy: a whole number of minutes or hours, such as 90m or 720h
- values: [nodes.*.taints.*, pools.*.taints.*, nodeDefaults.taints.*]
  pattern: '^[A-Za-z0-9]([-A-Za-z0-9_./]*[A-Za-z0-9])?(=[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?|=)?:(NoSchedule|PreferNoSchedule|NoExecute)$'
  remedy: KEY[=VALUE]:EFFECT, with the effect NoSchedule, PreferNoSchedule or NoExecute
- values: [nodes.*.expose.*.name]
  pattern: '^[a-z](-?[a-z0-9])*$'
  remedy: a port name of lowercase letters, digits and "-", which begins with a letter
- values: [nodes.*.expose.*.target]
  pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9]*[a-z0-9])?:[a-z0-9]([-a-z0-9]*[a-z0-9])?$'
  remedy: NAMESPACE/SERVICE:PORT
- values: [nodes.*.capacity.cpu, pools.*.capacity.cpu]
  pattern: '^[0-9]+(\.[0-9]+)?m?$'
  remedy: a number of CPUs, such as 4 or 500m
- values: [nodes.*.capacity.memory, nodes.*.capacity.ephemeral-storage, pools.*.capacity.memory, pools.*.capacity.ephemeral-storage]
  pattern: '^[0-9]+(\.[0-9]+)?([kMGTPE]|[KMGTPE]i)?$'
  remedy: a quantity, such as 8Gi
- values: [nodes.*.extraArgs.*, pools.*.extraArgs.*, pools.*.autoscale.extraArgs.*, nodeDefaults.extraArgs.*]
  pattern: '^--[a-z]'
  remedy: a flag with its value in one entry, such as --name=value
- values: [nodes.*.ssh.hostKeys.*]
  pattern: '^(SHA256:|ssh-|ecdsa-|sk-)[^,\n]*$'
  remedy: one fingerprint that begins with SHA256:, or one public key
- values: [nodes.*.ssh.jumps.*]
  pattern: '^[^/@:,\s]+@[^/@,\s]+$'
  remedy: USER@HOST[:PORT]
- values: [nodes.*.ssh.policy]
  pattern: '^/'
  remedy: an absolute path
- values: [pools.*.name, pools.*.autoscale.driverPool]
  pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'
  remedy: a name of lowercase letters, digits and "-"
- values: [pools.*.providerIDPrefix]
  pattern: '^([a-z][a-z0-9+.-]*://[A-Za-z0-9_./:@=+~()-]*)?$'
  remedy: the start of a provider ID with its scheme, such as aws:///
- values: [pools.*.releaseAfter]
  pattern: '^(never|([0-9]+h)?([0-9]+m)?([0-9]+s)?)$'
  remedy: never, or a duration in the units h, m and s, such as 10m or 168h
- values: [pools.*.endpoint]
  pattern: '^(([A-Za-z0-9.-]+|\[[0-9A-Fa-f:.]+\]):[0-9]{1,5}|wss://([A-Za-z0-9.-]+|\[[0-9A-Fa-f:.]+\])(:[0-9]{1,5})?(/[A-Za-z0-9_~-][A-Za-z0-9._~-]*)*/?)$'
  remedy: HOST:PORT, such as pool.example.com:8470, or wss://HOST[:PORT][/PATH] behind an ingress
- values: [pools.*.ingress.path, pools.*.httpRoute.path]
  pattern: '^(/[A-Za-z0-9_~-][A-Za-z0-9._~-]*)*/?$'
  remedy: a path of letters, digits and the characters . _ ~ -, such as /burst
- values: [pools.*.autoscale.idleTime, pools.*.autoscale.consolidateAfter, pools.*.autoscale.scaleUpDelay, pools.*.autoscale.joinTimeout,
    pools.*.autoscale.driver.timeout, hostUpgrades.soakTime]
  pattern: '^([0-9]+h)?([0-9]+m)?([0-9]+s)?$'
  remedy: a duration in the units h, m and s, such as 90s or 24h
- values: [pools.*.autoscale.resources.*]
  pattern: '^[0-9]+(\.[0-9]+)?([mkMGTPE]|[KMGTPE]i)?$'
  remedy: a quantity, such as 4, 500m or 8Gi
- values: [pools.*.updateStrategy.rollingUpdate.maxUnavailable, poolDefaults.updateStrategy.rollingUpdate.maxUnavailable,
    gateway.updateStrategy.rollingUpdate.maxUnavailable]
  pattern: '^([1-9][0-9]?|100)%$'
  remedy: a number without quotes, or a percentage from 1% to 100%
- values: [nodeDefaults.allowedCSIDrivers.*]
  pattern: '^([A-Za-z0-9][A-Za-z0-9.-]*\*?|\*)$'
  remedy: the name of a CSI driver, which may end with "*"
- values: [nodeDefaults.allowedTopologyKeys.*]
  pattern: '^([A-Za-z0-9][A-Za-z0-9._/-]*\*?|\*)$'
  remedy: a label key, which may end with "*"
- values: [nodeDefaults.linkTimeout]
  pattern: '^([0-9]+(\.[0-9]+)?(s|m|h))*$'
  remedy: a duration in the units h, m and s, such as 90s
- values: [cluster.podPool.*]
  pattern: '^([0-9a-fA-F.:]+/[0-9]{1,3})?$'
  remedy: a CIDR, such as 10.251.0.0/16
- values: [cluster.egressCIDRs.*]
  pattern: '^\[?[0-9a-fA-F.:]+(/[0-9]{1,3})?\]?(:[0-9]{1,5}(-[0-9]{1,5})?)?$'
  remedy: an IP address or a CIDR, with an optional port or range of ports, such as 192.0.2.0/24:443
- values: [cluster.dns.*]
  pattern: '^[0-9a-fA-F.:]+$'
  remedy: an IP address
- values: [cluster.domain]
  pattern: '^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$'
  remedy: a domain in lowercase without a final dot, such as cluster.local
- values: [gateway.namespace, metrics.dashboard.namespace]
  pattern: '^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$'
  remedy: the name of a namespace
- values: [gateway.external]
  pattern: '^([a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$'
  remedy: NAMESPACE/NAME of the service account of the gateway
- values: [gateway.seLinuxType]
  pattern: '^([A-Za-z][-_.A-Za-z0-9]*)?$'
  remedy: an SELinux type, such as spc_t
- values: [images.ca]
  pattern: '^$|-----BEGIN CERTIFICATE-----'
  remedy: 'PEM certificates: pass the content of a file with --set-file'
- values: [identity.servingSigner]
  pattern: '^([a-z0-9][-a-z0-9]*(\.[a-z0-9][-a-z0-9]*)+/[a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$'
  remedy: DOMAIN/NAME, such as kubernetes.io/kubelet-serving
- values: [kubeletAPI.clientCA]
  pattern: '^(\s*-----BEGIN CERTIFICATE-----[\s\S]+)?$'
  remedy: 'PEM certificates: pass the content of a file with --set-file'
- values: [metrics.serviceMonitor.interval]
  pattern: '^[0-9]+(ms|s|m|h)$'
  remedy: a whole number with the unit ms, s, m or h, such as 30s
- values: [networkPolicy.nodePortRange]
  pattern: '^[1-9][0-9]{0,4}-[1-9][0-9]{0,4}$'
  remedy: FIRST-LAST, such as 30000-32767
- values: [test.image.tag]
  pattern: '^[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}$'
  remedy: a tag without the repository, such as 1.37
{{- end -}}

{{- range $format := include "tombolo.formats" . | fromYamlArray -}}
{{- range $path := $format.values -}}
{{- include "tombolo.checkFormat" (dict "format" $format "steps" (splitList "." $path) "at" "" "value" $.Values) -}}
{{- end -}}
{{- end -}}

{{- /* Checks the strings that .steps select in .value, whose own path is .at. */ -}}
{{- define "tombolo.checkFormat" -}}
{{- if not .steps -}}
{{- if and (kindIs "string" .value) (not (regexMatch .format.pattern (toString .value))) -}}
{{- fail (printf "%s is %q; set %s" .at (abbrev 100 .value) .format.remedy) -}}
{{- /* helm lint only logs a failure and continues, but rejects this line, which is not YAML. */}}
{{ .at }}: malformed: see the log
{{- end -}}
{{- else if or (kindIs "map" .value) (kindIs "slice" .value) -}}
{{- $step := first .steps -}}
{{- range $key, $value := .value -}}
{{- if eq $step "KEY" -}}
{{- include "tombolo.checkFormat" (dict "format" $.format "at" (print "a key of " $.at) "value" $key) -}}
{{- else if or (eq $step "*") (eq $step (toString $key)) -}}
{{- include "tombolo.checkFormat" (dict "format" $.format "steps" (rest $.steps) "at" (printf "%s/%v" $.at $key) "value" $value) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
