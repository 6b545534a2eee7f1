// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	// leaveLimit is how soon a lost host's pods get no more requests, and returnLimit how soon they are in their Services again.
	leaveLimit, returnLimit = 45 * time.Second, 10 * time.Second
	// samplesPerSecond is the rate of netprobe sample.
	samplesPerSecond = 10
)

// TestServicesFailOverFromLostHost sends steady requests to a Deployment with one pod on an ordinary node and one on each of two hosts.
func TestServicesFailOverFromLostHost(t *testing.T) {
	testbed.Long(t)
	const name = "spread"
	m := startMesh(t, startNetwork(t, testbed.Options{}))
	m.restartNodes(m.gatewayFlag())
	m.startGateway()
	frontend := endpoint(createService(m.tester, name, name), servicePort)
	_, err := m.client().AppsV1().Deployments(m.namespace).Create(t.Context(), m.rollingDeployment(name), metav1.CreateOptions{})
	must(t, err)
	replicas := strings.Join(m.awaitReplicas(name), " ")
	for _, p := range []party{m.remote, m.sshPod} {
		m.awaitResponse(p, "name tcp "+frontend+" 60", replicas)
	}
	outside := []string{m.startSampler(m.site, frontend), m.startSampler(m.ssh, frontend)}
	// The only backend of this Service is on the host itself.
	m.awaitPath(m.natNeighbor, m.natPod)
	inside, begin := m.startSampler(m.nat, m.frontend(m.natPod.name)), time.Now()
	held := m.at(m.nat).hold(m.natPod.pod)

	m.step("restarts", func(m *mesh) {
		before, restarted := m.slice(name).ResourceVersion, time.Now()
		runNode(m.at(m.nat))
		m.awaitPath(m.remote, m.natPod)
		m.nat.switchHost(m.T, m.env.binary)
		m.awaitPath(m.remote, m.natPod)
		// A connection that is open at the restart breaks, but no new connection is refused.
		for _, sampler := range outside {
			lost := m.lostRequests(sampler, restarted, time.Now())
			if m.Logf("%s lost %q", sampler, lost); slices.ContainsFunc(lost, func(line string) bool { return strings.Contains(line, "dial tcp") }) {
				m.Errorf("%s could not connect during the restarts", sampler)
			}
		}
		if after := m.slice(name); after.ResourceVersion != before {
			m.Errorf("the restarts changed the EndpointSlice: %v", after.Endpoints)
		}
	})
	// The first outage ends before --link-timeout, so its connection survives. In the second, the node restarts before it has reacted.
	for _, outage := range []string{"short outage", "outage with a restart of the node"} {
		m.step(outage, func(m *mesh) {
			must(m.T, m.nat.host.Disconnect(m.Context()))
			cut := time.Now()
			if outage != "short outage" {
				runNode(m.at(m.nat))
			}
			m.awaitReadyEndpoints(name, 2, cut, leaveLimit)
			must(m.T, m.nat.host.Reconnect(m.Context()))
			m.awaitReadyEndpoints(name, 3, time.Now(), returnLimit)
			m.awaitResponse(m.remote, "name tcp "+frontend+" 60", replicas)
		})
	}
	m.at(m.nat).requireUnchanged(held)
	if lost := m.lostRequests(inside, begin.Add(time.Second), time.Now()); len(lost) > 0 {
		t.Errorf("a client on the host lost requests to its local backend: %q", lost)
	}

	m.step("power-off", func(m *mesh) {
		must(m.T, m.nat.host.Disconnect(m.Context())) // first, so that no connection is reset
		off := time.Now()
		must(m.T, m.nat.host.Remove(m.Context()))
		m.awaitReadyEndpoints(name, 2, off, leaveLimit)
		for _, sampler := range outside {
			if lost := m.lostRequests(sampler, off.Add(leaveLimit), off.Add(leaveLimit+45*time.Second)); len(lost) > 0 {
				m.Errorf("%s lost requests later than %v after the power-off: %q", sampler, leaveLimit, lost)
			}
			m.Logf("%s lost these requests before that: %q", sampler, m.lostRequests(sampler, off, off.Add(leaveLimit)))
		}
	})
}

// startSampler runs netprobe sample in a new pod, and returns the name of its log once that has begun.
func (m *mesh) startSampler(s *site, address string) string {
	m.Helper()
	name := "sampler-" + s.name
	m.create(m.at(s).pod(name, "exec "+netprobe+" sample "+address+" >>/marks/"+name))
	m.awaitLines(name, 1)
	return name
}

// lostRequests waits until every request that a sampler started between two times has finished, and returns those that failed.
func (m *mesh) lostRequests(sampler string, from, to time.Time) (lost []string) {
	m.Helper()
	const sampleTimeout = 20 * time.Second
	eventually(m.T, usual+time.Until(to)+sampleTimeout, "the requests of "+sampler, func() error {
		log, err := os.ReadFile(m.mark(sampler))
		var count int
		var newest time.Time
		lost = nil
		for line := range strings.Lines(string(log)) {
			text, result, _ := strings.Cut(line, " ")
			milliseconds, _ := strconv.ParseInt(text, 10, 64)
			started := time.UnixMilli(milliseconds)
			if started.After(newest) {
				newest = started
			}
			if started.After(from) && started.Before(to) {
				if count++; strings.HasPrefix(result, "lost") {
					lost = append(lost, fmt.Sprintf("at %.1f s: %s", started.Sub(from).Seconds(), result))
				}
			}
		}
		if err == nil && (newest.Before(to.Add(sampleTimeout)) || float64(count) < to.Sub(from).Seconds()*samplesPerSecond/2) {
			err = fmt.Errorf("%d requests have ended", count)
		}
		return err
	})
	return lost
}

// slice returns the only EndpointSlice of a Service.
func (m *mesh) slice(service string) discoveryv1.EndpointSlice {
	m.Helper()
	list, err := m.client().DiscoveryV1().EndpointSlices(m.namespace).List(m.Context(), metav1.ListOptions{LabelSelector: discoveryv1.LabelServiceName + "=" + service})
	if err != nil || len(list.Items) != 1 {
		m.Fatalf("the EndpointSlices of %s: %v, %v", service, list, err)
	}
	return list.Items[0]
}

// awaitReadyEndpoints fails the test unless a Service has that many ready endpoints within limit of since.
func (m *mesh) awaitReadyEndpoints(service string, want int, since time.Time, limit time.Duration) {
	m.Helper()
	eventually(m.T, usual+limit, fmt.Sprintf("%d ready endpoints of %s", want, service), func() error {
		ready := slices.DeleteFunc(m.slice(service).Endpoints, func(e discoveryv1.Endpoint) bool { return !*e.Conditions.Ready })
		if len(ready) != want {
			return fmt.Errorf("%d are ready", len(ready))
		}
		return nil
	})
	took := time.Since(since)
	if m.Logf("%s had %d ready endpoints after %.1f s", service, want, took.Seconds()); took > limit {
		m.Errorf("the limit is %v", limit)
	}
}
