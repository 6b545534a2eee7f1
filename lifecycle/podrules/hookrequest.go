// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import (
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/host"
)

const (
	// MinHook is the minimum timeout of a preStop hook, so that it still runs if no time is left.
	// It equals the kubelet's minimum pod grace period.
	MinHook = time.Second
	// HookResponseTimeout is how long the host may take after a hook's timeout to kill the hook and respond.
	HookResponseTimeout = 5 * time.Second
)

// HookRequest builds the host request, without a timeout, for the container's hook. kind is one of the host.Hook* constants, and
// the container must define that hook. An error means that the hook cannot be run.
func HookRequest(pod *v1.Pod, container *v1.Container, kind, containerID, podIP string) (host.HookRequest, error) {
	handler, field := container.Lifecycle.PreStop, "lifecycle.preStop"
	if kind == host.HookPostStart {
		handler, field = container.Lifecycle.PostStart, "lifecycle.postStart"
	}
	req := host.HookRequest{PodUID: pod.UID, ContainerID: containerID, Kind: kind}
	switch {
	case handler.Exec != nil:
		req.Command = handler.Exec.Command
	case handler.HTTPGet != nil:
		request, err := httpRequest(pod, container, handler.HTTPGet, podIP, hookUserAgent)
		if err != nil {
			return req, err
		}
		req.HTTPGet = request
	case handler.Sleep != nil:
		req.Sleep = new(Seconds(handler.Sleep.Seconds))
	default:
		return req, fmt.Errorf("%s has no supported handler: use exec, httpGet or sleep", field)
	}
	return req, nil
}

// HTTPFallback returns the event reason and message for an HTTPS hook that fell back to plain HTTP.
func HTTPFallback(req *host.HTTPRequest) (reason, message string) {
	return "LifecycleHTTPFallback", fmt.Sprintf(
		"request to HTTPS lifecycle hook %s got HTTP response, retry with HTTP succeeded", req.Host)
}

// HookFailed returns the event message for a failed hook. The kubelet's message omits the cause, which may contain the hook's
// output. A denial by the host policy has no output and is included, because the user needs the policy key.
func HookFailed(hook string, cause error) string {
	if errdefs.IsPermissionDenied(cause) {
		return hook + " failed: " + cause.Error()
	}
	return hook + " failed"
}
