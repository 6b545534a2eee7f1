// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletapi

import "net/http"

// DebugOptions correspond to the kubelet's settings for its debugging routes. A disabled route responds with 405.
type DebugOptions struct {
	// Disabled turns off container logs, exec, attach, port-forward, /runningpods, /logs, the host's log, checks and profiling.
	Disabled bool
	// SystemLogs enables /logs/.
	SystemLogs bool
	// Profiling, if set, serves /debug/pprof/. The caller supplies it, because importing net/http/pprof also publishes the
	// profiles on http.DefaultServeMux.
	Profiling http.Handler
	// ContentionProfiling reports in /configz that the caller has enabled the block profile.
	ContentionProfiling bool
	// Flags, if set, are served at /flagz. They must not contain secrets.
	Flags map[string]string
}
