// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletapi

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/apiserver/pkg/server/flagz"
	"k8s.io/apiserver/pkg/server/statusz"
	"k8s.io/component-base/compatibility"
	kubeletconfig "k8s.io/kubelet/config/v1beta1"

	"github.com/tombolo-dev/tombolo/internal/feature/diagnostics"
)

// component is the name in /statusz and /flagz, by which clients recognize a node agent.
const component = "kubelet"

// DebugOptions correspond to the kubelet's settings for its debugging routes. A disabled route responds with 405.
type DebugOptions struct {
	// Disabled turns off container logs, exec, attach, port-forward, /runningpods, /logs, the host's log, checks and profiling.
	Disabled bool
	// SystemLogs enables /logs/, which also needs Options.HostServices.
	SystemLogs bool
	// Profiling, if set, serves /debug/pprof/. The caller supplies it, because importing net/http/pprof also publishes the
	// profiles on http.DefaultServeMux.
	Profiling http.Handler
	// ContentionProfiling reports in /configz that the caller has enabled the block profile.
	ContentionProfiling bool
	// Flags, if set, are served at /flagz. They must not contain secrets.
	Flags map[string]string
}

// debugRoutes registers the routes that DebugOptions control.
func (s *Server) debugRoutes() {
	enabled := func(on bool, reason string, handler http.HandlerFunc) http.HandlerFunc {
		if s.o.Debug.Disabled {
			on, reason = false, "Debug endpoints are disabled."
		}
		if on {
			return handler
		}
		return func(w http.ResponseWriter, _ *http.Request) { writeText(w, http.StatusMethodNotAllowed, reason+"\n") }
	}
	handle := func(pattern string, need access, handler http.HandlerFunc) {
		s.handle(pattern, need, enabled(true, "", handler))
	}
	for _, path := range []string{"/runningpods", "/runningpods/{$}"} {
		handle("GET "+path, podsAccess, s.serveRunningPods)
	}
	handle("GET /containerLogs/{namespace}/{pod}/{container}", proxyAccess, s.serveLogs)
	for _, method := range []string{"GET ", "POST "} {
		for _, path := range []string{"/{namespace}/{pod}/{container}", "/{namespace}/{pod}/{uid}/{container}"} {
			handle(method+"/exec"+path, streamAccess, s.serveExec)
			handle(method+"/attach"+path, streamAccess, s.serveAttach)
		}
		for _, path := range []string{"/{namespace}/{pod}", "/{namespace}/{pod}/{uid}"} {
			handle(method+"/portForward"+path, streamAccess, s.servePortForward)
		}
	}
	for _, path := range []string{"/logs", "/logs/{path...}"} {
		s.handle("GET "+path, logAccess, enabled(s.o.Debug.SystemLogs, "logs endpoint is disabled.", s.serveNodeLogs))
	}
	if s.o.HostServices != nil {
		handle("GET "+diagnostics.PathHostLog, logAccess, s.serveHostLog)
	}
	if s.o.Checks != nil {
		handle("GET "+diagnostics.PathChecks, proxyAccess, s.o.Checks)
	}
	s.handle("GET /debug/pprof/", proxyAccess, enabled(s.o.Debug.Profiling != nil, "profiling endpoint is disabled.",
		func(w http.ResponseWriter, r *http.Request) { s.o.Debug.Profiling.ServeHTTP(w, r) }))
}

// zpageRoutes registers /configz, /flagz and /statusz. It must be called last, because /statusz lists the other routes.
func (s *Server) zpageRoutes() {
	if s.o.Config != nil {
		s.handle("GET /configz", configzAccess, s.serveConfig)
	}
	if s.o.Debug.Flags != nil {
		flagz.Install(checksMux{s, flagzAccess}, component, flagValues(s.o.Debug.Flags))
	}
	if binary, err := version.Parse(s.o.Version); err == nil {
		oldest := version.MajorMinor(0, 0)
		registry := statusz.NewRegistry(compatibility.NewEffectiveVersion(binary, false, oldest, oldest), statusz.WithListedPaths(s.paths()))
		statusz.Install(checksMux{s, statuszAccess}, component, registry)
	}
}

// paths returns the registered patterns without their methods. /statusz lists their first segments.
func (s *Server) paths() []string {
	var paths []string
	for pattern := range s.access {
		_, path, _ := strings.Cut(pattern, "/")
		paths = append(paths, "/"+path)
	}
	return paths
}

type flagValues map[string]string

// GetFlagz implements flagz.Reader.
func (f flagValues) GetFlagz() map[string]string { return maps.Clone(f) }

// serveConfig serves the node's settings in the kubelet's format. component-base's handler is not used, because it allows only
// one node per process.
func (s *Server) serveConfig(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), s.o.CallTimeout)
	defer cancel()
	config := s.o.Config(ctx)
	s.describeServer(config)
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	if err := json.NewEncoder(w).Encode(map[string]*kubeletconfig.KubeletConfiguration{"kubeletconfig": config}); err != nil {
		s.log.Debug("Failed to write the configuration", "error", err)
	}
}

// describeServer sets the fields that describe the kubelet API itself.
func (s *Server) describeServer(c *kubeletconfig.KubeletConfiguration) {
	debug := s.o.Debug
	c.TypeMeta = metav1.TypeMeta{APIVersion: kubeletconfig.SchemeGroupVersion.String(), Kind: "KubeletConfiguration"}
	c.EnableServer = new(true)
	c.TLSCertFile, c.TLSPrivateKeyFile, c.TLSMinVersion = s.o.TLS.CertFile, s.o.TLS.KeyFile, "VersionTLS12"
	c.Authentication = kubeletconfig.KubeletAuthentication{
		X509:      kubeletconfig.KubeletX509Authentication{ClientCAFile: s.o.TLS.ClientCAFile},
		Webhook:   kubeletconfig.KubeletWebhookAuthentication{Enabled: new(true), CacheTTL: metav1.Duration{Duration: tokenCacheTTL}},
		Anonymous: kubeletconfig.KubeletAnonymousAuthentication{Enabled: new(false)},
	}
	c.Authorization = kubeletconfig.KubeletAuthorization{
		Mode: kubeletconfig.KubeletAuthorizationModeWebhook,
		Webhook: kubeletconfig.KubeletWebhookAuthorization{
			CacheAuthorizedTTL: metav1.Duration{Duration: allowCacheTTL}, CacheUnauthorizedTTL: metav1.Duration{Duration: denyCacheTTL},
		},
	}
	c.StreamingConnectionIdleTimeout.Duration, c.VolumeStatsAggPeriod.Duration = s.o.StreamIdleTimeout, storagePeriod
	c.EnableDebuggingHandlers, c.EnableProfilingHandler = new(!debug.Disabled), new(debug.Profiling != nil)
	c.EnableContentionProfiling = debug.ContentionProfiling
	c.EnableSystemLogHandler, c.EnableSystemLogQuery, c.EnableDebugFlagsHandler = new(debug.SystemLogs), new(false), new(false)
}
