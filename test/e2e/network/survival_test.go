// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package network

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
	"github.com/tombolo-dev/tombolo/test/framework/testpool"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	// pausedDownloads is far above the limit of paused flows.
	pausedDownloads = 2000
	longOutage      = 3 * time.Minute
	// recoveryTimeout covers TCP's backoff, which waits for up to two minutes after longOutage.
	recoveryTimeout = 4 * time.Minute
)

// holdScript has a checksummed transfer in each direction, a UDP session, an idle connection and paused downloads.
// None of them reconnects. Once the mark "release" exists, it checks them, and exits with the result.
const holdScript = `cd /marks; name=%[1]s; address=%[2]s
	until ./netprobe name tcp $address 1; do sleep 1; done
	released() { until [ -e release ]; do sleep 1; done; }
	released | ./netprobe stream-up $address > $name-up & up=$!
	released | ./netprobe stream-down $address > $name-down & down=$!
	./netprobe datagrams $address > $name-udp &
	./netprobe pause $address %[3]d > $name-load & load=$!
	released; kill $load
	wait $up && wait $down && wait $load && grep -q ^verified $name-up && grep -q ^verified $name-down`

// holder is a pod that runs holdScript.
type holder struct {
	*v1.Pod
	server string
}

type survival struct {
	*framework.Fixture
	pool    *testpool.HelmPool
	hosts   []*framework.Fixture
	holders []holder
}

// TestConnectionsOutliveTombolosProcesses holds connections from hosts to the cluster, from the cluster to a host, and between two hosts.
func TestConnectionsOutliveTombolosProcesses(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	s := startSurvival(t)
	for _, step := range []struct {
		name    string
		disrupt func()
	}{
		{"helm upgrade", func() {
			s.pool.Set = append(s.pool.Set, "logLevel=3")
			s.pool.Helm("upgrade", append(s.pool.Args(), "--wait", "--timeout", framework.HelmTimeout)...)
			s.pool.Kubectl("rollout", "status", "statefulset/"+s.pool.Object)
			for _, host := range s.hosts {
				host.SwitchHostBinary(t, s.Env.Binary)
			}
		}},
		{"SIGKILL of the gateway", func() { s.kill(s.Namespace, "app.kubernetes.io/name=tombolo-gateway") }},
		{"SIGKILL of the node pods", func() { s.kill(s.pool.Namespace, testpool.NodePodSelector) }},
		{"node pods with new IPs", func() { s.pool.Kubectl("delete", "pods", "--selector", testpool.NodePodSelector) }},
		{"SIGKILL of the host processes", func() {
			for _, host := range s.hosts {
				host.KillHostProcess(t)
				framework.Must(t, host.RestartHostProcess(t.Context()))
			}
		}},
		{"outage", func() {
			testnet.SetLinkCut(s.hosts[0], "-I")
			time.Sleep(longOutage)
			testnet.SetLinkCut(s.hosts[0], "-D")
		}},
	} {
		step.disrupt()
		begin := time.Now()
		s.awaitTraffic(step.name)
		t.Logf("all connections carried data %.1f s after: %s", time.Since(begin).Seconds(), step.name)
	}
	s.PutMark("release")
	for _, h := range s.holders {
		poll.Eventually(t, recoveryTimeout, "the end of pod "+h.Name, func() error {
			switch phase := s.Kubectl("get", "pod", h.Name, "--output=jsonpath={.status.phase}"); v1.PodPhase(phase) {
			case v1.PodSucceeded:
				return nil
			case v1.PodFailed:
				t.Fatalf("pod %s has failed: %s", h.Name, s.Kubectl("logs", h.Name))
			default:
			}
			return poll.ErrNotYet
		})
		if log := s.ReadMark(h.Name + "-udp"); strings.Contains(log, "refused") {
			t.Errorf("the UDP session of pod %s was refused", h.Name)
		}
	}
}

func startSurvival(t *testing.T) *survival {
	t.Helper()
	s := &survival{Fixture: testnet.StartCluster(t, testbed.Options{})}
	s.pool = testpool.InstallHelmPool(t, s.Node, "held")
	s.pool.Set = []string{"profile=full", "pools[0].size=3", "pools[0].releaseAfter=1h", "gateway.namespace=" + s.Namespace}
	s.pool.Helm("upgrade", append(s.pool.Args(), "--wait", "--timeout", framework.HelmTimeout)...)
	for i := range 3 {
		s.hosts = append(s.hosts, joinHelmPool(s.Fixture, s.pool, fmt.Sprint("held-", i)))
	}
	s.AwaitPodReady(s.CreatePod(testnet.BackendPod(s.hosts[0], "on-host", testnet.InGroups("on-host"))))
	testnet.CreateService(s.Fixture, "on-host", "on-host")
	hold := func(from *framework.Fixture, service, server string, paused int) {
		name := from.NodeName + "-to-" + server
		address := testnet.Address(testnet.ClusterIP(from, service), testnet.ServicePort)
		pod := from.NewPod(name, fmt.Sprintf(holdScript, name, address, paused), framework.TolerateAllTaints)
		pod.Spec.RestartPolicy = v1.RestartPolicyNever
		s.holders = append(s.holders, holder{s.CreatePod(pod), server})
	}
	for _, host := range s.hosts {
		hold(host, "single", "remote-0", pausedDownloads)
	}
	hold(s.Fixture, "on-host", "on-host", 1)
	hold(s.hosts[1], "on-host", "on-host", 1)
	for _, h := range s.holders {
		poll.Until(t, recoveryTimeout, "the connections of pod "+h.Name, func() bool { return s.MarkLines(h.Name+"-load") > 0 })
	}
	s.awaitTraffic("the start")
	return s
}

// awaitTraffic waits until each transfer has delivered a chunk that was sent from now on, and each UDP session has had another response.
func (s *survival) awaitTraffic(after string) {
	s.Helper()
	now := time.Now().UnixMilli()
	for _, h := range s.holders {
		responses := func() int { return strings.Count(s.ReadMark(h.Name+"-udp"), h.server) }
		before := responses()
		poll.Eventually(s.T, recoveryTimeout, "the traffic of pod "+h.Name+" after "+after, func() error {
			for _, transfer := range []string{"-up", "-down"} {
				lines := strings.Split(s.ReadMark(h.Name+transfer), "\n")
				last := lines[max(len(lines)-2, 0)]
				sentAt, _, _ := strings.Cut(last, " ")
				if sent, _ := strconv.ParseInt(sentAt, 10, 64); sent < now {
					return fmt.Errorf("the last report of transfer %s is %q", transfer, last)
				}
			}
			if responses() <= before+1 { // one may have been on its way
				return poll.ErrNotYet
			}
			return nil
		})
	}
}

// kill sends SIGKILL to the first container of some pods on the ordinary node.
func (s *survival) kill(namespace, selector string) {
	s.Helper()
	pods, err := s.Client().CoreV1().Pods(namespace).List(s.Context(), metav1.ListOptions{LabelSelector: selector})
	framework.Must(s.T, err)
	if len(pods.Items) == 0 {
		s.Fatalf("no pod has the labels %s", selector)
	}
	for _, pod := range pods.Items {
		pid, err := strconv.Atoi(framework.ContainerPID(s.Fixture, &pod))
		framework.Must(s.T, err)
		framework.Must(s.T, unix.Kill(pid, unix.SIGKILL))
	}
}
