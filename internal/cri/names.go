// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"path"
	"strconv"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

// Hostname length limits. The kernel allows 64 bytes; a short hostname leaves room for the terminating NUL.
const (
	maxHostname = 63
	maxFQDN     = 64
)

// ContainerHash returns the hash used to detect a changed container spec. It covers only name and image, because apart from
// resources nothing else is mutable. The hash is stored on every container, so changing the algorithm restarts them all.
func ContainerHash(c *v1.Container) string {
	// Marshaling a string map cannot fail, and sorts the keys.
	b, _ := json.Marshal(map[string]string{"name": c.Name, "image": c.Image})
	h := fnv.New32a()
	_, _ = h.Write(b)
	return strconv.FormatUint(uint64(h.Sum32()), 16)
}

// LogDirectory returns the directory on the host that holds the logs of a pod's containers.
func LogDirectory(podLogsDir string, pod *v1.Pod) string {
	return path.Join(podLogsDir, pod.Namespace+"_"+pod.Name+"_"+string(pod.UID))
}

// ContainerLogPath returns the path of a container's log file relative to the pod's log directory.
func ContainerLogPath(container string, restartCount int32) string {
	return path.Join(container, strconv.FormatInt(int64(restartCount), 10)+".log")
}

// ExitHookName returns the CRI name of a container's exit hook container. It cannot collide with a name in the pod spec,
// because those contain no dots.
func ExitHookName(container string) string { return container + ".exit-hook" }

// exitHookLogPath returns a path in the container's log directory that cannot collide with the container's own log files.
func exitHookLogPath(container string) string { return path.Join(container, "exit-hook.log") }

// Hostname returns the pod's hostname without a domain, truncated to 63 characters.
func Hostname(pod *v1.Pod) string {
	name := pod.Name
	switch {
	case pod.Spec.HostnameOverride != nil:
		name = *pod.Spec.HostnameOverride
	case pod.Spec.Hostname != "":
		name = pod.Spec.Hostname
	}
	if len(name) > maxHostname {
		name = strings.TrimRight(name[:maxHostname], "-.")
	}
	return name
}

// SandboxHostname returns the sandbox's hostname: empty for a hostNetwork pod, and the FQDN if setHostnameAsFQDN is set.
// An FQDN that exceeds the kernel's limit is an error; it is never truncated.
func SandboxHostname(pod *v1.Pod, clusterDomain string) (string, error) {
	if pod.Spec.HostNetwork {
		return "", nil
	}
	host := Hostname(pod)
	domain := hostDomain(pod, clusterDomain)
	if domain == "" || !ptr.Deref(pod.Spec.SetHostnameAsFQDN, false) {
		return host, nil
	}
	fqdn := host + "." + domain
	if len(fqdn) > maxFQDN {
		return "", fmt.Errorf("failed to construct FQDN from pod hostname and cluster domain, FQDN %s is too long "+
			"(%d characters is the max, %d characters requested)", fqdn, maxFQDN, len(fqdn)) // same text as the kubelet
	}
	return fqdn, nil
}

// hostDomain returns the domain part of the pod's FQDN, or "" if the pod has none.
func hostDomain(pod *v1.Pod, clusterDomain string) string {
	if pod.Spec.Subdomain == "" || pod.Spec.HostnameOverride != nil {
		return ""
	}
	return strings.TrimSuffix(pod.Spec.Subdomain+"."+pod.Namespace+".svc."+clusterDomain, ".")
}
