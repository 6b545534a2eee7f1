// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
)

func TestCommandsWarnOfAPodPoolThatIsTooSmall(t *testing.T) {
	for cidrs, want := range map[string]string{
		"10.251.0.0/16":             "cluster.podPool to a /15",
		"10.250.0.0/15,fd00:1::/56": "cluster.podPool to a /55",
		"10.250.0.0/15,fd00:1::/48": "",
	} {
		c := newMachines(t)
		set := fromYAML[appsv1.StatefulSet](t, fmt.Sprintf(`
metadata: {namespace: tombolo, name: shore-burst, labels: {app.kubernetes.io/name: tombolo}}
spec:
  replicas: 300
  template: {spec: {containers: [{name: node, env: [{name: TOMBOLO_POD_NETWORK_POOL, value: %q}]}]}}`, cidrs))
		c.add(&set)
		c.run("add", "root@burst-0").expect(0, want)
		r := c.run("token", "create").expect(0, want)
		if strings.Contains(r.stdout, "podPool") || want == "" && r.stderr != "" {
			t.Errorf("%s: stdout: %s\nstderr: %s", cidrs, r.stdout, r.stderr)
		}
	}
}
