{{/* This file identifies the cluster: its platform's preset, its APIs, and whether Helm can read it. */}}

{{/* The preset that the value names or that the API server reveals, or nothing. It sends no request, and so never detects aks or kind.
GitOps tools pass the API groups, but not always the version's suffix. */}}
{{- define "tombolo.serverPlatform" -}}
{{- $version := .Capabilities.KubeVersion.Version -}}
{{- $apis := .Capabilities.APIVersions -}}
{{- if ne (default "" .Values.platform) "auto" }}{{ default "" .Values.platform }}
{{- else if $apis.Has "config.openshift.io/v1" }}openshift
{{- else if or (contains "-eks-" $version) ($apis.Has "vpcresources.k8s.aws/v1beta1") }}eks
{{- else if contains "-gke." $version }}gke
{{- else if or (regexMatch `\+(k3s|rke2)` $version) ($apis.Has "k3s.cattle.io/v1") }}k3s
{{- end -}}
{{- end -}}

{{/* The preset that applies, including aks and kind, or nothing. It may list all Nodes, so call it outside of loops. */}}
{{- define "tombolo.platform" -}}
{{- $platform := include "tombolo.serverPlatform" . -}}
{{- if and (not $platform) (eq (default "" .Values.platform) "auto") -}}
{{- range (lookup "v1" "Node" "" "").items -}}
{{- if dig "metadata" "labels" "kubernetes.azure.com/cluster" "" . }}{{ $platform = "aks" }}{{ end -}}
{{- if hasPrefix "kind://" (dig "spec" "providerID" "" .) }}{{ $platform = "kind" }}{{ end -}}
{{- end -}}
{{- end -}}
{{- $platform -}}
{{- end -}}

{{/* The API version in which the cluster serves MutatingAdmissionPolicy, or nothing. Unless helm template is given the cluster's kinds,
it knows none, not even Deployment, and the version of Kubernetes decides. */}}
{{- define "tombolo.mutatingPolicyVersion" -}}
{{- if .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/MutatingAdmissionPolicy" -}}
admissionregistration.k8s.io/v1
{{- else if .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1beta1/MutatingAdmissionPolicy" -}}
admissionregistration.k8s.io/v1beta1
{{- else if and (not (.Capabilities.APIVersions.Has "apps/v1/Deployment")) (semverCompare ">=1.36.0-0" .Capabilities.KubeVersion.Version) -}}
admissionregistration.k8s.io/v1
{{- end -}}
{{- end -}}

{{/* "true" if lookup reads a cluster, which it does not under helm template. The Helm release's namespace may not exist yet, and an
installer that may not create it may not read kube-system either. */}}
{{- define "tombolo.readsCluster" -}}
{{- if lookup "v1" "ConfigMap" .Release.Namespace "kube-root-ca.crt" }}true
{{- else if lookup "v1" "Namespace" "" "kube-system" }}true
{{- end -}}
{{- end -}}
