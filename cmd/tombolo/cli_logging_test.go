// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"

	"k8s.io/klog/v2"
)

// libraryLog receives the log lines of client-go.
var libraryLog libraryHandler

// libraryHandler passes klog's records to the newest handler. Replacing klog's own logger would race with running reflectors.
type libraryHandler struct {
	install sync.Once
	current atomic.Pointer[slog.Logger]
}

func (h *libraryHandler) use(logger *slog.Logger) {
	h.current.Store(logger)
	h.install.Do(func() { klog.SetSlogLogger(slog.New(h)) })
}

func (h *libraryHandler) Enabled(ctx context.Context, level slog.Level) bool {
	return h.current.Load().Enabled(ctx, level)
}

func (h *libraryHandler) Handle(ctx context.Context, record slog.Record) error {
	return h.current.Load().Handler().Handle(ctx, record)
}

func (h *libraryHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return h.current.Load().Handler().WithAttrs(attrs)
}

func (h *libraryHandler) WithGroup(name string) slog.Handler {
	return h.current.Load().Handler().WithGroup(name)
}

func TestKlogVerbosityIsCapped(t *testing.T) {
	defer klog.CaptureState().Restore()
	for verbosity, want := range map[int]bool{0: false, 6: false, 7: true, 10: true} {
		o := logOptions{verbosity: verbosity, format: "text", level: "info"}
		o.logger(io.Discard)
		if got := klog.V(7).Enabled(); got != want {
			t.Errorf("-v=%d: what libraries say at 7 is logged: %v, want %v", verbosity, got, want)
		}
		if klog.V(8).Enabled() {
			t.Errorf("-v=%d: bodies of answers, which may be secrets, are logged", verbosity)
		}
	}
}
