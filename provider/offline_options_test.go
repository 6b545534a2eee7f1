// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

func TestCheckOffline(t *testing.T) {
	for _, tt := range []struct {
		enabled  bool
		target   string
		frontend frontend
		want     string
	}{
		{true, "tls://edge.example:7443", standalone{}, ""},
		{true, "reverse://:7443", standalone{}, ""},
		{true, "ssh://root@edge.example", standalone{}, "which ssh:// lacks"},
		{true, "unix:///run/containerd/containerd.sock", standalone{}, "which unix:// lacks"},
		{true, "tls://edge.example:7443", &Embedded{}, "use provider.Run"},
		{false, "ssh://root@edge.example", &Embedded{}, ""},
	} {
		o := Options{Offline: Offline{Enabled: tt.enabled}, frontend: tt.frontend}
		o.Host.Target = tt.target
		if err := o.checkOffline(); (err == nil) != (tt.want == "") || err != nil && !strings.Contains(err.Error(), tt.want) {
			t.Errorf("checkOffline for %s with %T = %v, want %q", tt.target, tt.frontend, err, tt.want)
		}
	}
}

func TestNextAssemblyRegistersTheSameMetrics(t *testing.T) {
	counter := func(name string) prometheus.Counter { return prometheus.NewCounter(prometheus.CounterOpts{Name: name}) }
	registry := prometheus.NewRegistry()
	registry.MustRegister(counter("link_total"))
	for range 2 {
		scoped := &scopedRegisterer{Registerer: registry}
		scoped.MustRegister(counter("engine_total"), counter("api_total"))
		if err := scoped.Register(counter("link_total")); err == nil {
			t.Error("Register accepts a duplicate")
		}
		if families, err := registry.Gather(); err != nil || len(families) != 3 {
			t.Errorf("Gather = %v, %v, want three metrics", families, err)
		}
		scoped.unregisterAll()
		if families, err := registry.Gather(); err != nil || len(families) != 1 || families[0].GetName() != "link_total" {
			t.Errorf("Gather after unregisterAll = %v, %v, want only link_total", families, err)
		}
	}
}

func TestOnlyANodeWithOfflineOperationHasItsLabel(t *testing.T) {
	for enabled, want := range map[bool]string{false: "", true: "true"} {
		o := Options{Offline: Offline{Enabled: enabled}, Labels: map[string]string{"site": "berlin"}}
		if got := o.nodeLabels(); got["tombolo.dev/offline-node"] != want || got["site"] != "berlin" {
			t.Errorf("with offline operation %t, the labels are %v", enabled, got)
		}
	}
}
