// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package serving

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

func TestMetricsPortOmitsSeriesThatNameAPod(t *testing.T) {
	registry := prometheus.NewRegistry()
	for name, label := range map[string]string{"by_pod": "pod", "by_namespace": "namespace", "by_uid": "pod_uid", "by_result": "result"} {
		counter := prometheus.NewCounterVec(prometheus.CounterOpts{Name: name}, []string{label})
		counter.WithLabelValues("value").Inc()
		registry.MustRegister(counter)
	}
	server, err := ListenMetrics(t.Context(), "127.0.0.1:0", registry)
	if err != nil {
		t.Fatal(err)
	}
	defer server.listener.Close()
	response := httptest.NewRecorder()
	server.mux.ServeHTTP(response, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	if body := response.Body.String(); strings.Count(body, `"value"`) != 1 || !strings.Contains(body, "by_result{") {
		t.Errorf("want only the series by_result, got:\n%s", body)
	}
}

func TestHealthCheckResponses(t *testing.T) {
	server, err := ListenMetrics(t.Context(), "127.0.0.1:0", prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	broken := errors.New("nobody has approved it")
	server.Handle("GET /good", func() error { return nil })
	server.Handle("GET /bad", func() error { return broken })
	done := make(chan error, 1)
	go func() { done <- server.Serve(t.Context()) }()
	t.Cleanup(func() {
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	for path, want := range map[string]struct {
		code int
		body string
	}{"/good": {http.StatusOK, "ok\n"}, "/bad": {http.StatusServiceUnavailable, "nobody has approved it\n"}} {
		response, err := http.Get("http://" + server.Address() + path)
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(response.Body)
		response.Body.Close()
		if err != nil || response.StatusCode != want.code || string(body) != want.body {
			t.Errorf("%s: %d %q %v, want %d %q", path, response.StatusCode, body, err, want.code, want.body)
		}
	}
}

func TestMetricsServerTimeouts(t *testing.T) {
	server, err := ListenMetrics(t.Context(), "127.0.0.1:0", prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	defer server.listener.Close()
	s := server.server
	for name, limit := range map[string]time.Duration{
		"header": s.ReadHeaderTimeout, "request": s.ReadTimeout, "answer": s.WriteTimeout, "idle": s.IdleTimeout,
	} {
		if limit <= 0 || limit > 2*time.Minute {
			t.Errorf("%s: %v", name, limit)
		}
	}
}

func TestBoundedStopAbandonsHungCall(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	letGo := make(chan struct{})
	defer close(letGo)
	log := &strings.Builder{}
	done := make(chan error, 1)
	go func() {
		done <- BoundedStop(ctx, slog.New(slog.NewTextHandler(log, nil)), func() error { <-letGo; return nil })
	}()
	cancel()
	if err := <-done; err != nil {
		t.Error(err)
	}
	if !strings.Contains(log.String(), "abandoning them") {
		t.Error(log.String())
	}
}
