// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build profiling

package main

import (
	"net/http"
	"time"
)

// init serves pprof without authentication in every role, for "make bench-scale". No release has this build tag.
func init() {
	server := &http.Server{Addr: "127.0.0.1:6060", Handler: profilingHandler(), ReadHeaderTimeout: time.Minute}
	go func() { _ = server.ListenAndServe() }() // a helper process finds the port taken
}
