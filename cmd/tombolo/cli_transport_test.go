// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/time/rate"
)

func TestHealthCheckKeepsTheUsersSetting(t *testing.T) {
	const idle, ping = "HTTP2_READ_IDLE_TIMEOUT_SECONDS", "HTTP2_PING_TIMEOUT_SECONDS"
	t.Setenv(idle, "")
	t.Setenv(ping, "25")
	shortenHealthCheck()
	if os.Getenv(idle) != "10" || os.Getenv(ping) != "25" {
		t.Errorf("the timeouts are %q and %q, want 10 and 25", os.Getenv(idle), os.Getenv(ping))
	}
}

func TestRejectedTokenIsLoggedOnceWithTheRemedy(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		code, _ := strconv.Atoi(path.Base(r.URL.Path))
		w.WriteHeader(code)
	}))
	defer server.Close()
	var log bytes.Buffer
	(&logOptions{level: "info"}).logger(&log)
	client := http.Client{Transport: tokenObserver{next: server.Client().Transport, limit: &rate.Sometimes{Interval: time.Hour}}}
	for _, step := range []struct{ code, lines int }{{200, 0}, {403, 0}, {401, 1}, {401, 1}} {
		response, err := client.Get(server.URL + "/" + strconv.Itoa(step.code))
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if got := strings.Count(log.String(), restartCommand); got != step.lines {
			t.Errorf("after the status %d, the log has the command %d times, want %d:\n%s", step.code, got, step.lines, &log)
		}
	}
}
