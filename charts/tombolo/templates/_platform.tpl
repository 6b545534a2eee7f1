{{/* The preset that applies, or nothing. The result is cached in the root context, because a lookup is a request to the API server. */}}
{{- define "tombolo.platform" -}}
{{- if ne (default "" .Values.platform) "auto" -}}
{{- default "" .Values.platform -}}
{{- else -}}
{{- if not (hasKey . "tomboloPlatform") }}{{ $_ := set . "tomboloPlatform" (include "tombolo.detectPlatform" .) }}{{ end -}}
{{- .tomboloPlatform -}}
{{- end -}}
{{- end -}}

{{/* GitOps tools pass the API groups, but not always the version's suffix. Only the Nodes reveal AKS and kind. */}}
{{- define "tombolo.detectPlatform" -}}
{{- $version := .Capabilities.KubeVersion.Version -}}
{{- $apis := .Capabilities.APIVersions -}}
{{- if $apis.Has "config.openshift.io/v1" }}openshift
{{- else if or (contains "-eks-" $version) ($apis.Has "vpcresources.k8s.aws/v1beta1") }}eks
{{- else if contains "-gke." $version }}gke
{{- else if or (regexMatch `\+(k3s|rke2)` $version) ($apis.Has "k3s.cattle.io/v1") }}k3s
{{- else -}}
{{- $platform := "" -}}
{{- range (lookup "v1" "Node" "" "").items -}}
{{- if dig "metadata" "labels" "kubernetes.azure.com/cluster" "" . }}{{ $platform = "aks" }}{{ end -}}
{{- if hasPrefix "kind://" (dig "spec" "providerID" "" .) }}{{ $platform = "kind" }}{{ end -}}
{{- end -}}
{{- $platform -}}
{{- end -}}
{{- end -}}
