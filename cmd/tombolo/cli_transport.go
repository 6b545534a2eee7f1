// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/http"
	"os"
	"time"

	"golang.org/x/time/rate"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
)

// restartCommand deletes the pods, because kubectl rollout restart replaces none under OnDelete, and stalls at a pod that is not ready.
const restartCommand = "kubectl delete pods -A -l " +
	"'app.kubernetes.io/name in (tombolo,tombolo-gateway,tombolo-autoscaler,tombolo-approver,tombolo-failover)'"

// rejectedTokenLog is shared by all clients of the process.
var rejectedTokenLog = rate.Sometimes{Interval: time.Minute}

// shortenHealthCheck makes each API client close a silent HTTP/2 connection after 20 s, which also restarts its watches. client-go's 45 s
// count from the last frame of any watch, so they can exceed the Node's grace period of 50 s after a heartbeat. client-go reads these
// settings only from the environment, when it creates a transport.
func shortenHealthCheck() {
	for _, name := range []string{"HTTP2_READ_IDLE_TIMEOUT_SECONDS", "HTTP2_PING_TIMEOUT_SECONDS"} {
		if os.Getenv(name) == "" {
			_ = os.Setenv(name, "10") // fails only for an invalid name or value
		}
	}
}

// inClusterConfig returns the configuration with the pod's service account.
func inClusterConfig() (*rest.Config, error) {
	config, err := rest.InClusterConfig()
	if err != nil {
		return nil, err
	}
	config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return tokenObserver{next: next, limit: &rejectedTokenLog}
	})
	return config, nil
}

// A tokenObserver logs the remedy when the API server rejects the pod's token. The kubelet replaces a token only at 80% of its lifetime.
type tokenObserver struct {
	next  http.RoundTripper
	limit *rate.Sometimes
}

// RoundTrip implements http.RoundTripper.
func (o tokenObserver) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := o.next.RoundTrip(request)
	if err == nil && response.StatusCode == http.StatusUnauthorized {
		o.limit.Do(func() {
			klog.ErrorS(nil, "API server rejected the pod's service account token, probably because the cluster's signing key was replaced",
				"remedy", "if this persists, restart Tombolo's pods: "+restartCommand)
		})
	}
	return response, err
}

// WrappedRoundTripper lets client-go close the idle connections.
func (o tokenObserver) WrappedRoundTripper() http.RoundTripper { return o.next }
