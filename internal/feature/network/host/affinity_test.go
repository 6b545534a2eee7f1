// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host_test

import (
	"fmt"
	"testing"

	v1 "k8s.io/api/core/v1"
)

func TestClientKeepsItsRemoteBackendWhenTheServiceGainsLocalOnes(t *testing.T) {
	if !isolate(t) {
		return
	}
	// Without inherited affinity, each Service moves its client with a probability of two thirds.
	const services = 8
	m := newMachine(t)
	remote := m.addAddress("10.244.0.5")
	m.serve(nil, remote, "remote")
	name := func(i int) string { return fmt.Sprint("default/sticky", i) }
	clusterIP := func(i int) string { return fmt.Sprint("10.96.1.", i+1) }
	for i := range services {
		m.addService(name(i), clusterIP(i), testPort, remote).Spec.SessionAffinity = v1.ServiceAffinityClientIP
	}
	m.start()
	m.connect(podCIDRs...)
	a, b, client := m.addPod("a", `{}`), m.addPod("b", `{}`), m.addPod("c", `{}`)
	m.serve(a, a.ips[0], "a")
	m.serve(b, b.ips[0], "b")
	for i := range services {
		m.awaitTunnels(client, clusterIP(i)+":80")
	}

	m.cluster.Services, m.cluster.Slices = nil, nil
	for i := range services {
		m.addService(name(i), clusterIP(i), testPort, a.ips[0], b.ips[0], remote).Spec.SessionAffinity = v1.ServiceAffinityClientIP
	}
	m.configure()
	for i := range services {
		if got := m.backends(client, clusterIP(i)+":80"); len(got) != 1 || got["remote"] == 0 {
			t.Errorf("the client of %s now reaches %v", name(i), got)
		}
	}
}
