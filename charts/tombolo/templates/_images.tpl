{{/* This file validates the values in images. */}}

{{/* Rejects the registries and repositories with which a node would exit at startup. The patterns follow internal/feature/imagemirror. */}}
{{- define "tombolo.checkImages" -}}
{{- $images := .Values.images -}}
{{- range $key := list "existingSecret" "ca" "pauseRepositories" -}}
{{- if and (get $images $key) (not $images.viaCluster) -}}
{{- fail (printf "images.%s is set, but images.viaCluster is empty; list the registries there" $key) -}}
{{- end -}}
{{- end -}}
{{- $label := `[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?` -}}
{{- $registry := printf `(%s(\.%s)*|\[[0-9A-Fa-f:]+\])(:[0-9]+)?` $label $label -}}
{{- range $entry := without (default list $images.viaCluster) "*" -}}
{{- $host := regexReplaceAll `^https?://` (lower $entry) "" | trimSuffix "/" | replace "*" "x" -}}
{{- if include "tombolo.isForbiddenRegistry" $host -}}
{{- fail (printf "images.viaCluster: %q is a loopback, link-local, multicast or metadata address, to which a node does not connect; use the registry's Service or DNS name, or omit a registry that runs on the host" $entry) -}}
{{- end -}}
{{- /* A template cannot decode the IPv4 address, which the node checks. */ -}}
{{- if regexMatch `^\[0*64:ff9b:` $host -}}
{{- fail (printf "images.viaCluster: %q is a NAT64 address; use the registry's Service or DNS name" $entry) -}}
{{- end -}}
{{- /* The first element of an image name is a registry only if it has a dot or a port. */ -}}
{{- if not (and (regexMatch (printf "^%s$" $registry) $host) (regexMatch `[.:]` $host)) -}}
{{- fail (printf "images.viaCluster: %q is not a registry; set * or a host as image names have it, without a path, such as ghcr.io, *.example.com or http://registry.ci.svc:5000" $entry) -}}
{{- end -}}
{{- end -}}
{{- $element := `[a-z0-9]+(([._]|__|-+)[a-z0-9]+)*` -}}
{{- range $images.pauseRepositories -}}
{{- if not (regexMatch (printf "^(%s/)?%s(/%s)*$" $registry $element $element) .) -}}
{{- fail (printf "images.pauseRepositories: %q is not a repository; set a lowercase name without a scheme, tag or digest, such as registry.k8s.io/pause" .) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Non-empty if a lowercase host[:port] is localhost or an address of imagemirror.Forbidden. */}}
{{- define "tombolo.isForbiddenRegistry" -}}
{{- $names := `(.*\.)?localhost` -}}
{{- $ipv4 := `(0|127|22[4-9]|23[0-9])(\.[0-9]+){3}|169\.254(\.[0-9]+){2}|255\.255\.255\.255` -}}
{{- $ipv6 := `\[(0*|fe[89ab][0-9a-f]|ff[0-9a-f]{2}):.*\]` -}}
{{- $metadata := `100\.100\.100\.200|168\.63\.129\.16|192\.0\.0\.192|\[(fd00:0*c1|fd00:0*ec2|fd20:0*ce):(:|0+::|0+:0+:).*\]` -}}
{{- if regexMatch (printf "^(%s|%s|%s|%s)(:[0-9]+)?$" $names $ipv4 $ipv6 $metadata) . }}true{{ end -}}
{{- end -}}
