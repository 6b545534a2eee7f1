// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	kubeletconfig "k8s.io/kubelet/config/v1beta1"

	"github.com/tombolo-dev/tombolo/provider/kubeletapi"
)

func withZPages(_ *bed, o *Options) {
	o.Version = "v1.37.2-tombolo.dev"
	o.Config = func(context.Context) *kubeletconfig.KubeletConfiguration {
		return &kubeletconfig.KubeletConfiguration{MaxPods: 7}
	}
	o.Debug.Flags = map[string]string{"max-pods": "7"}
	o.Debug.Profiling = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { _, _ = io.WriteString(w, "profile "+r.URL.Path) })
}

func TestConfigzMatchesKubeletFormat(t *testing.T) {
	code, body := newBed(t, withZPages).get(t, "/configz")
	var got struct {
		Config kubeletconfig.KubeletConfiguration `json:"kubeletconfig"`
	}
	if err := json.Unmarshal([]byte(body), &got); err != nil || code != http.StatusOK {
		t.Fatalf("%d %s: %v", code, body, err)
	}
	c := got.Config
	if c.Kind != "KubeletConfiguration" || c.APIVersion != "kubelet.config.k8s.io/v1beta1" || c.MaxPods != 7 ||
		*c.Authentication.Anonymous.Enabled || c.Authentication.X509.ClientCAFile != caFile || c.Authorization.Mode != "Webhook" ||
		*c.EnableSystemLogHandler || !*c.EnableProfilingHandler || !*c.EnableDebuggingHandlers {
		t.Errorf("got %s", body)
	}
}

func TestDebugRoutesFollowTheOptions(t *testing.T) {
	for _, test := range []struct {
		name   string
		change func(*kubeletapi.DebugOptions)
		code   int
		want   map[string]string
	}{
		{"enabled", func(*kubeletapi.DebugOptions) {}, http.StatusOK, map[string]string{
			"/statusz": " /configz /containerLogs /debug /exec /flagz ", "/flagz": "max-pods", "/debug/pprof/heap": "profile /debug/pprof/heap",
		}},
		{"no profiling or system logs", func(o *kubeletapi.DebugOptions) { o.Profiling = nil }, http.StatusMethodNotAllowed, map[string]string{
			"/logs/": "logs endpoint is disabled.", "/logs/syslog": "logs endpoint is disabled.", "/debug/pprof/": "profiling endpoint is disabled.",
		}},
		{"no debugging", func(o *kubeletapi.DebugOptions) { o.Disabled = true }, http.StatusMethodNotAllowed, map[string]string{
			"/logs/": "Debug endpoints", "/debug/pprof/": "Debug endpoints", "/runningpods/": "Debug endpoints", "/exec/ns/web/app": "Debug endpoints",
			"/attach/ns/web/app": "Debug endpoints", "/portForward/ns/web": "Debug endpoints", "/containerLogs/ns/web/app": "Debug endpoints",
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			b := newBed(t, func(b *bed, o *Options) {
				withZPages(b, o)
				test.change(&o.Debug)
			})
			for path, want := range test.want {
				if code, body := b.get(t, path); code != test.code || !strings.Contains(body, want) {
					t.Errorf("%s: got %d %q, want %d with %q", path, code, body, test.code, want)
				}
			}
		})
	}
}
