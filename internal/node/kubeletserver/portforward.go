// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"fmt"
	"net/http"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/cri-streaming/pkg/streaming/portforward"
)

// servePortForward proxies a port-forward stream to the pod's sandbox.
func (h *streamHandler) servePortForward(w http.ResponseWriter, r *http.Request) {
	serveStream(h, w, r, "requesting port forwarding from the runtime", h.portForwardRequest, h.o.Runtime.PortForward)
}

func (h *streamHandler) portForwardRequest(r *http.Request) (*runtimeapi.PortForwardRequest, error) {
	ports, err := forwardedPorts(r)
	if err != nil {
		return nil, err
	}
	pod, err := h.pods.streamPod(r)
	if err != nil {
		return nil, err
	}
	observed, err := h.pods.view.RuntimeStatus(pod.UID)
	if err != nil {
		return nil, fmt.Errorf("looking up pod %q in the runtime: %w", pod.Name, err)
	}
	sandbox := observed.ReadySandbox()
	if sandbox == nil {
		if err := h.caller.notObserved(observed); err != nil {
			return nil, fmt.Errorf("looking up pod %q in the runtime: %w", pod.Name, err)
		}
		return nil, statusErrorf(http.StatusNotFound, "pod not found (%q): it has no ready sandbox", pod.Name+"_"+pod.Namespace)
	}
	return &runtimeapi.PortForwardRequest{PodSandboxId: sandbox.ID, Port: ports}, nil
}

// forwardedPorts returns the ports in the query of a WebSocket client. A SPDY client, also inside a WebSocket, sends one with each stream.
func forwardedPorts(r *http.Request) ([]int32, error) {
	if tunnelsSPDY(r) {
		return nil, nil
	}
	opts, err := portforward.NewV4Options(r)
	if err != nil {
		return nil, statusErrorf(http.StatusBadRequest, "%v", err)
	}
	return opts.Ports, nil
}
