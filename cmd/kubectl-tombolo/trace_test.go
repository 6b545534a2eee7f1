// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
)

func TestTraceRejectsWhatItCannotAttempt(t *testing.T) {
	c := newCluster(t)
	c.add(&v1.Pod{Namespace: "team", Name: "web", Status: v1.PodStatus{Phase: v1.PodRunning, PodIP: "10.251.0.2"}},
		&v1.Pod{Namespace: "team", Name: "done", Status: v1.PodStatus{Phase: v1.PodSucceeded, PodIP: "10.251.0.3"}},
		&v1.Pod{Namespace: "other", Name: "new"})
	for arguments, want := range map[string]struct {
		code int
		text string
	}{
		"web":                      {exitUsage, "expected a pod, and HOST:PORT or PORT"},
		"web db":                   {exitUsage, "must be HOST:PORT"},
		"web http://db:80":         {exitUsage, "must be HOST:PORT"},
		"web db:http":              {exitUsage, `port "http": must be a number`},
		"web db:80 --from client":  {exitUsage, `port "db:80": must be a number`},
		"absent db:80":             {exitFailure, `in namespace team: pods "absent" not found`},
		"done db:80":               {exitFailure, "pod done is Succeeded, and has no network"},
		"web 80 --from other/new":  {exitFailure, "--from: pod new has no IP address"},
		"web 80 --from other/gone": {exitFailure, `--from: in namespace other: pods "gone" not found`},
	} {
		c.run(append([]string{"trace"}, strings.Fields(arguments)...)...).expect(want.code, want.text)
	}
}
