// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package load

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
)

const (
	// pausedDownloads is far above the limit of paused flows.
	pausedDownloads = 2000
	longOutage      = 3 * time.Minute
	// recoveryTimeout covers TCP's backoff, which waits for up to two minutes after longOutage.
	recoveryTimeout = 4 * time.Minute
)

// holdScript has a checksummed transfer in each direction, a UDP session, an idle connection and paused downloads.
// None of them reconnects. It checks the downloads once the mark "resume" exists, and the others and the whole result at the mark "release".
const holdScript = `cd /marks; name=%[1]s; address=%[2]s
	until ./netprobe name tcp $address 1; do sleep 1; done
	released() { until [ -e release ]; do sleep 1; done; }
	released | ./netprobe stream-up $address > $name-up & up=$!
	released | ./netprobe stream-down $address > $name-down & down=$!
	./netprobe datagrams $address > $name-udp &
	./netprobe pause $address 0 > $name-idle & idle=$!
	./netprobe pause $address %[3]d > $name-load & load=$!
	until [ -e resume ]; do sleep 1; done
	kill $load; wait $load && echo resumed >> $name-load || exit 1
	released; kill $idle
	wait $up && wait $down && wait $idle && grep -q ^verified $name-up && grep -q ^verified $name-down`

// sqlScript reports the database's time in one session, and exits if that ends.
const sqlScript = `until %[1]s/pg_isready -h %[2]s; do sleep 1; done
	printf '%%s\n' 'select (extract(epoch from clock_timestamp()) * 1000)::bigint \watch 0.5' | %[1]s/psql -h %[2]s -U postgres -At > /marks/%[3]s`

// holder is a pod that runs holdScript.
type holder struct {
	*v1.Pod
	server string
}

// survival is a cluster whose ordinary pods run on the survivor.
type survival struct {
	*testpool.TwoWorkers
	pool    *testpool.HelmPool
	hosts   []*framework.Fixture
	holders []holder
	// reports are the marks whose lines begin with the time at which their data was sent.
	reports []string
}

// TestConnectionsOutliveTombolosProcesses holds connections from hosts to the cluster, from the cluster to a host, and between two hosts.
func TestConnectionsOutliveTombolosProcesses(t *testing.T) {
	t.Parallel()
	s := startSurvival(t)
	for _, step := range []struct {
		name    string
		disrupt func()
	}{
		{"helm upgrade with the hosts' upgrades", func() {
			s.helmUpgrade("image.tag=" + framework.NextImageVersion)
			s.awaitHostVersion(framework.NextImageVersion)
		}},
		{"SIGKILL of the gateway", func() { s.kill(s.Namespace, "app.kubernetes.io/name=tombolo-gateway") }},
		{"SIGKILL of the node pods", func() { s.kill(s.pool.Namespace, testpool.NodePodSelector) }},
		{"SIGKILL of the host processes", func() {
			for _, host := range s.hosts {
				host.KillHostProcess(t)
				framework.Must(t, host.RestartHostProcess(t.Context()))
			}
		}},
		{"drain", func() {
			framework.Must(t, s.Victim.Uncordon(t.Context()))
			framework.Must(t, s.Survivor.Drain(t.Context(), testpool.NodePodSelector))
		}},
		// A receiver's kernel drops the last segment of a few paused downloads. Linux then ends them after 4 minutes without a reply to
		// its retransmissions, which are 2 minutes apart, so they would not outlast the outage on any network.
		{"resuming the downloads", s.resumeDownloads},
		{"outage", func() {
			s.requireNoRefusal() // the outage leaves the host's Service without endpoints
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
				t.Errorf("pod %s has failed: %s", h.Name, s.Kubectl("logs", h.Name))
				return nil
			default:
			}
			return poll.ErrNotYet
		})
	}
}

func startSurvival(t *testing.T) *survival {
	t.Helper()
	postgres := testnet.RequirePostgres(t)
	s := &survival{TwoWorkers: testpool.StartTwoWorkers(t)}
	s.ImportImage(t, framework.NextTomboloImage)
	s.VictimNode.ImportImage(t, framework.NextTomboloImage)
	s.Kubectl("cordon", s.Victim.Name())
	s.pool = testpool.InstallHelmPool(t, s.Node, "held")
	s.pool.Set = nil
	s.helmUpgrade("profile=full", "pools[0].size=3", "pools[0].releaseAfter=1h", "gateway.namespace="+s.Namespace,
		"hostUpgrades.maxParallel=3", "hostUpgrades.soakTime=5s", "nodeSelector=null")
	for i := range 3 {
		node := s.pool.Boot(fmt.Sprint("held-", i))
		framework.AllowUpgrades(t, node)
		framework.Must(t, s.pool.Join(node))
		s.hosts = append(s.hosts, &framework.Fixture{T: t, Node: node, Namespace: s.Namespace, MarkDir: s.MarkDir})
		framework.AwaitHostVersion(s.Fixture, framework.ImageVersion, node.NodeName)
	}
	s.holdSQLSession(s.hosts[0], s.Fixture, postgres)
	s.holdSQLSession(s.Fixture, s.hosts[0], postgres)
	s.AwaitPodReady(s.CreatePod(testnet.BackendPod(s.hosts[0], "on-host", testnet.InGroups("on-host"))))
	testnet.CreateService(s.Fixture, "on-host", "on-host")
	hold := func(from *framework.Fixture, service, server string, paused int) {
		name := from.NodeName + "-to-" + server
		address := testnet.Address(testnet.ClusterIP(from, service), testnet.ServicePort)
		pod := from.NewPod(name, fmt.Sprintf(holdScript, name, address, paused), framework.TolerateAllTaints)
		pod.Spec.RestartPolicy = v1.RestartPolicyNever
		s.holders = append(s.holders, holder{s.CreatePod(pod), server})
		s.reports = append(s.reports, name+"-up", name+"-down")
	}
	for _, host := range s.hosts {
		hold(host, "single", "remote-0", pausedDownloads)
	}
	hold(s.Fixture, "on-host", "on-host", 1)
	hold(s.hosts[1], "on-host", "on-host", 1)
	for _, h := range s.holders {
		poll.Until(t, recoveryTimeout, "the connections of pod "+h.Name, func() bool {
			return s.MarkLines(h.Name+"-load") > 0 && s.MarkLines(h.Name+"-idle") > 0
		})
	}
	for _, mark := range s.reports {
		poll.Until(t, recoveryTimeout, "the first report in "+mark, func() bool { return s.MarkLines(mark) > 0 })
	}
	s.awaitTraffic("the start")
	return s
}

func (s *survival) resumeDownloads() {
	s.Helper()
	s.PutMark("resume")
	for _, h := range s.holders {
		poll.Until(s.T, 2*recoveryTimeout, "the downloads of pod "+h.Name, func() bool {
			if s.Kubectl("get", "pod", h.Name, "--output=jsonpath={.status.phase}") == string(v1.PodFailed) {
				s.Fatalf("pod %s has failed: %s", h.Name, s.Kubectl("logs", h.Name))
			}
			return s.MarkLines(h.Name+"-load") > 1
		})
	}
}

func (s *survival) requireNoRefusal() {
	s.Helper()
	for _, h := range s.holders {
		if strings.Contains(s.ReadMark(h.Name+"-udp"), "refused") {
			s.Errorf("the UDP session of pod %s was refused", h.Name)
		}
	}
}

func (s *survival) helmUpgrade(set ...string) {
	s.Helper()
	s.pool.Set = append(s.pool.Set, set...)
	s.pool.Helm("upgrade", append(s.pool.Args(), "--wait", "--timeout", framework.HelmTimeout)...)
}

func (s *survival) awaitHostVersion(version string) {
	s.Helper()
	for _, host := range s.hosts {
		framework.AwaitHostVersion(s.Fixture, version, host.NodeName)
	}
}

func (s *survival) holdSQLSession(client, server *framework.Fixture, bin string) {
	s.Helper()
	db, name := "db-"+server.NodeName, "sql-"+client.NodeName
	testnet.StartPostgres(server, db, bin)
	pod := client.NewPod(name, fmt.Sprintf(sqlScript, bin, db, name), framework.TolerateAllTaints, testnet.WithMachineBinaries)
	pod.Spec.RestartPolicy = v1.RestartPolicyNever
	s.CreatePod(pod)
	s.reports = append(s.reports, name)
}

// awaitTraffic waits until each TCP connection has delivered data that was sent from now on, and each UDP session has had another response.
func (s *survival) awaitTraffic(after string) {
	s.Helper()
	now := time.Now().UnixMilli()
	responses := func(h holder) int { return strings.Count(s.ReadMark(h.Name+"-udp"), h.server) }
	before := map[holder]int{}
	for _, h := range s.holders {
		before[h] = responses(h)
	}
	poll.Eventually(s.T, recoveryTimeout, "the traffic after "+after, func() error {
		for _, mark := range s.reports {
			lines := strings.Split(s.ReadMark(mark), "\n")
			last := lines[max(len(lines)-2, 0)]
			sentAt, _, _ := strings.Cut(last, " ")
			if sent, _ := strconv.ParseInt(sentAt, 10, 64); sent < now {
				return fmt.Errorf("the last report in %s is %q", mark, last)
			}
		}
		for _, h := range s.holders {
			if responses(h) <= before[h]+1 { // one may have been on its way
				return fmt.Errorf("the UDP session of pod %s has no response", h.Name)
			}
		}
		return nil
	})
}

// kill sends SIGKILL to the first container of some pods on the survivor.
func (s *survival) kill(namespace, selector string) {
	s.Helper()
	options := metav1.ListOptions{LabelSelector: selector, FieldSelector: "spec.nodeName=" + s.Survivor.Name()}
	pods, err := s.Client().CoreV1().Pods(namespace).List(s.Context(), options)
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
