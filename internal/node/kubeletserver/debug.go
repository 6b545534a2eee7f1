// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kubeletconfig "k8s.io/kubelet/config/v1beta1"
)

// component is the name in /statusz and /flagz, by which clients recognize a node agent.
const component = "kubelet"

type flagValues map[string]string

// GetFlagz implements flagz.Reader.
func (f flagValues) GetFlagz() map[string]string { return maps.Clone(f) }

// configHandler serves /configz.
type configHandler struct{ o *Options }

// serveConfig serves the node's settings in the kubelet's format. component-base's handler is not used, because it allows only
// one node per process.
func (h configHandler) serveConfig(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), h.o.CallTimeout)
	defer cancel()
	config := h.o.Config(ctx)
	h.describeServer(config)
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	if err := json.NewEncoder(w).Encode(map[string]*kubeletconfig.KubeletConfiguration{"kubeletconfig": config}); err != nil {
		h.o.Logger.Debug("Failed to write the configuration", "error", err)
	}
}

// describeServer sets the fields that describe the kubelet API itself.
func (h configHandler) describeServer(c *kubeletconfig.KubeletConfiguration) {
	debug := h.o.Debug
	c.TypeMeta = metav1.TypeMeta{APIVersion: kubeletconfig.SchemeGroupVersion.String(), Kind: "KubeletConfiguration"}
	c.EnableServer = new(true)
	c.TLSCertFile, c.TLSPrivateKeyFile, c.TLSMinVersion = h.o.TLS.CertFile, h.o.TLS.KeyFile, "VersionTLS12"
	c.Authentication = kubeletconfig.KubeletAuthentication{
		X509:      kubeletconfig.KubeletX509Authentication{ClientCAFile: h.o.TLS.ClientCAFile},
		Webhook:   kubeletconfig.KubeletWebhookAuthentication{Enabled: new(true), CacheTTL: metav1.Duration{Duration: tokenCacheTTL}},
		Anonymous: kubeletconfig.KubeletAnonymousAuthentication{Enabled: new(false)},
	}
	c.Authorization = kubeletconfig.KubeletAuthorization{
		Mode: kubeletconfig.KubeletAuthorizationModeWebhook,
		Webhook: kubeletconfig.KubeletWebhookAuthorization{
			CacheAuthorizedTTL: metav1.Duration{Duration: allowCacheTTL}, CacheUnauthorizedTTL: metav1.Duration{Duration: denyCacheTTL},
		},
	}
	c.StreamingConnectionIdleTimeout.Duration = h.o.StreamIdleTimeout //nolint:staticcheck // Tombolo still applies it
	c.VolumeStatsAggPeriod.Duration = storagePeriod
	c.EnableDebuggingHandlers, c.EnableProfilingHandler = new(!debug.Disabled), new(debug.Profiling != nil)
	c.EnableContentionProfiling = debug.ContentionProfiling
	c.EnableSystemLogHandler, c.EnableSystemLogQuery, c.EnableDebugFlagsHandler = new(debug.SystemLogs), new(false), new(false)
}
