// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"

	"github.com/tombolo-dev/tombolo/link/join"
	"github.com/tombolo-dev/tombolo/test/fleet"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	fleetSize         = 20
	fleetReleaseAfter = 45 * time.Second
	// fleetRecovery is how long the loss of a pool pod may disturb the hosts of other slots.
	fleetRecovery = 30 * time.Second
)

// fleetTest is a pool in its own cluster, whose API server can be stopped.
type fleetTest struct {
	*fleet.Pool
	cluster    *testbed.Cluster
	client     kubernetes.Interface
	invitation string
	// members are the hosts that hold a slot and run one pod each, named after the host. The spare host has not joined.
	members []*fleet.Host
	spare   *fleet.Host
}

// TestPoolOfTwentyHosts runs twenty pool pods behind one address, and twenty hosts with containerd.
func TestPoolOfTwentyHosts(t *testing.T) {
	testbed.Long(t)
	binary := require(t).binary
	f := &fleetTest{cluster: testbed.StartT(t, testbed.Options{})}
	f.client = f.cluster.Client()
	var err error
	f.Pool, err = fleet.Start(t.Context(), f.cluster, fleet.Options{Binary: binary, Size: fleetSize, ReleaseAfter: fleetReleaseAfter})
	must(t, err)
	t.Cleanup(f.Close)
	hosts, err := f.AddHosts(t.Context(), fleetSize+1, testbed.HostOptions{})
	must(t, err)
	f.members, f.spare = hosts[:fleetSize], hosts[fleetSize]
	f.invitation, err = f.Invitation(t.Context(), time.Hour)
	must(t, err)

	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"a bad token claims nothing", f.badTokens},
		{"all hosts join at once", f.joinAtOnce},
		{"a full pool rejects a host", f.fullPool},
		{"logs, exec and metrics come from the right host", f.kubeletAPI},
		{"leave drains the node and frees the slot", f.leave},
		{"a killed pod restarts no container and releases nothing", f.podOutage},
		{"an API outage releases nothing", f.apiOutage},
	} {
		if !t.Run(step.name, step.run) {
			return
		}
	}
}

// requireRejected checks that the spare host cannot join, and that the error gives the reason.
func (f *fleetTest) requireRejected(t *testing.T, invitation, reason string) {
	t.Helper()
	err := f.spare.Join(t.Context(), invitation)
	if err == nil || !strings.Contains(err.Error(), reason) {
		t.Fatalf("got %v, want an error with %q", err, reason)
	}
	t.Log(err)
}

func (f *fleetTest) badTokens(t *testing.T) {
	expired, err := f.Invitation(t.Context(), time.Nanosecond)
	must(t, err)
	f.requireRejected(t, expired, "the token has expired")

	deleted, err := f.Invitation(t.Context(), time.Hour)
	must(t, err)
	token, _, err := join.ParseInvitation(deleted)
	must(t, err)
	_, err = f.Token(t.Context(), "delete", token.ID)
	must(t, err)
	f.requireRejected(t, deleted, "unknown token")

	valid, _, err := join.ParseInvitation(f.invitation)
	must(t, err)
	wrongSecret := strings.Replace(deleted, token.ID, valid.ID, 1)
	f.requireRejected(t, wrongSecret, "unknown token")

	for slot := range fleetSize {
		must(t, f.isFree(t.Context(), slot))
	}
}

// isFree returns nil if a slot has neither a claim nor a Node.
func (f *fleetTest) isFree(ctx context.Context, slot int) error {
	slots, err := f.Slots(ctx)
	if err != nil {
		return err
	}
	if claim := slots[slot].Claim; claim != nil {
		return fmt.Errorf("slot %d has the claim %+v", slot, *claim)
	}
	if _, err := f.client.CoreV1().Nodes().Get(ctx, fleet.NodeName(slot), metav1.GetOptions{}); !apierrors.IsNotFound(err) {
		return errors.Join(fmt.Errorf("slot %d is free, but its Node may exist", slot), err)
	}
	return nil
}

func (f *fleetTest) joinAtOnce(t *testing.T) {
	twins := f.members[:2]
	for _, h := range twins {
		_, err := h.Exec(t.Context(), "hostname", "twin")
		must(t, err)
	}
	begin := time.Now()
	must(t, f.JoinAll(t.Context(), f.members, f.invitation))
	t.Logf("%d Nodes were Ready after %.1f s", len(f.members), time.Since(begin).Seconds())

	slots, err := f.Slots(t.Context())
	must(t, err)
	holders := map[int]string{}
	for _, h := range f.members {
		if other, taken := holders[h.Slot]; taken {
			t.Fatalf("%s and %s both got slot %d", other, h.Name(), h.Slot)
		}
		holders[h.Slot] = h.Name()
		hostname := h.Name()
		if slices.Contains(twins, h) {
			hostname = "twin"
		}
		if claim := slots[h.Slot].Claim; claim == nil || claim.Hostname != hostname {
			t.Errorf("slot %d has the claim %+v, want one of %s", h.Slot, claim, hostname)
		}
	}
	f.startPods(t, f.members...)
}

// startPods runs a pod on each host. It logs the host's machine ID, and its preStop hook creates a file in the host's directory.
func (f *fleetTest) startPods(t *testing.T, hosts ...*fleet.Host) {
	t.Helper()
	pods := f.client.CoreV1().Pods(metav1.NamespaceDefault)
	for _, h := range hosts {
		must(t, os.Mkdir(fleetMarks(h), 0o755))
		_, err := h.Exec(t.Context(), "cp", "/etc/machine-id", fleetMarks(h))
		must(t, err)
		pod := &v1.Pod{ObjectMeta: metav1.ObjectMeta{Name: h.Name()}, Spec: v1.PodSpec{
			NodeSelector: map[string]string{v1.LabelHostname: h.Node()},
			Containers:   []v1.Container{shell("main", `trap "exit 0" TERM; cat /marks/machine-id; sleep 3600 & wait`)},
			Volumes:      []v1.Volume{{Name: "marks", VolumeSource: v1.VolumeSource{HostPath: &v1.HostPathVolumeSource{Path: fleetMarks(h)}}}},
		}}
		preStop("touch /marks/prestop")(pod)
		_, err = pods.Create(t.Context(), pod, metav1.CreateOptions{})
		must(t, err)
	}
	must(t, fleet.Await(t.Context(), hosts, func(h *fleet.Host) error {
		pod, err := pods.Get(t.Context(), h.Name(), metav1.GetOptions{})
		if err != nil {
			return err
		}
		return errors.Join(ready(pod), f.servesLogs(t.Context(), h))
	}))
}

func fleetMarks(h *fleet.Host) string { return filepath.Join(h.Dir(), "marks") }

// isMachineID returns nil if a pod's output is the machine ID of the host.
func isMachineID(h *fleet.Host, output string) error {
	want, err := os.ReadFile(filepath.Join(fleetMarks(h), "machine-id"))
	if err == nil && output != string(want) {
		err = fmt.Errorf("the pod of %s printed %q, want %q", h.Name(), output, want)
	}
	return err
}

// servesLogs returns nil if the log of the host's pod can be read, which needs the link.
func (f *fleetTest) servesLogs(ctx context.Context, h *fleet.Host) error {
	log, err := f.client.CoreV1().Pods(metav1.NamespaceDefault).GetLogs(h.Name(), &v1.PodLogOptions{}).DoRaw(ctx)
	if err != nil {
		return fmt.Errorf("reading the log of %s on %s: %w", h.Name(), h.Node(), err)
	}
	return isMachineID(h, string(log))
}

func (f *fleetTest) fullPool(t *testing.T) {
	f.requireRejected(t, f.invitation, "the pool is full: all 20 slots are claimed")
}

// kubeletAPI reads /metrics/resource, from which metrics-server serves kubectl top.
func (f *fleetTest) kubeletAPI(t *testing.T) {
	podMemory := regexp.MustCompile(`(?m)^pod_memory_working_set_bytes\{.*pod="([^"]+)"\} [1-9]`)
	nodeMemory := regexp.MustCompile(`(?m)^node_memory_working_set_bytes [1-9]`)
	for _, h := range f.members {
		for _, args := range [][]string{{"logs", h.Name()}, {"exec", h.Name(), "--", "cat", "/marks/machine-id"}} {
			out, err := f.cluster.Kubectl(t.Context(), args...)
			must(t, errors.Join(err, isMachineID(h, out)))
		}
	}
	must(t, fleet.Await(t.Context(), f.members, func(h *fleet.Host) error {
		metrics, err := f.client.CoreV1().RESTClient().Get().AbsPath("/api/v1/nodes", h.Node(), "proxy/metrics/resource").DoRaw(t.Context())
		if err != nil {
			return err
		}
		if pods := podMemory.FindAllSubmatch(metrics, -1); len(pods) != 1 || string(pods[0][1]) != h.Name() || !nodeMemory.Match(metrics) {
			return fmt.Errorf("want the memory of %s and of pod %s only, got:\n%s", h.Node(), h.Name(), metrics)
		}
		return nil
	}))
}

// slotState is the state that a slot release or a container restart would change.
type slotState struct {
	Claim      string
	Node       types.UID
	Containers string // IDs of all running containers
}

func (f *fleetTest) slotStates(t *testing.T) map[string]slotState {
	t.Helper()
	slots, err := f.Slots(t.Context())
	must(t, err)
	all := map[string]slotState{}
	for _, h := range f.members {
		claim := slots[h.Slot].Claim
		if claim == nil || claim.Released != "" {
			t.Fatalf("%s lost slot %d: the claim is %+v", h.Name(), h.Slot, claim)
		}
		node, err := f.client.CoreV1().Nodes().Get(t.Context(), h.Node(), metav1.GetOptions{})
		must(t, err)
		containers, err := h.Crictl(t.Context(), "ps", "--quiet")
		if err != nil || containers == "" {
			t.Fatalf("%s runs no container: %v", h.Name(), err)
		}
		all[h.Name()] = slotState{Claim: claim.ID, Node: node.UID, Containers: containers}
	}
	return all
}

// requireSlotStates waits until all members are back, and checks that nothing has changed for them.
func (f *fleetTest) requireSlotStates(t *testing.T, before map[string]slotState) {
	t.Helper()
	must(t, fleet.Await(t.Context(), f.members, func(h *fleet.Host) error {
		return errors.Join(f.NodeReady(t.Context(), h.Node()), f.servesLogs(t.Context(), h))
	}))
	if diff := cmp.Diff(before, f.slotStates(t)); diff != "" {
		t.Errorf("hosts (-before +after):\n%s", diff)
	}
}

func withoutHost(hosts []*fleet.Host, h *fleet.Host) []*fleet.Host {
	return slices.DeleteFunc(slices.Clone(hosts), func(other *fleet.Host) bool { return other == h })
}

func (f *fleetTest) leave(t *testing.T) {
	leaver := f.members[0]
	f.members = withoutHost(f.members, leaver)
	out, err := leaver.Tombolo(t.Context(), "leave")
	must(t, err)
	t.Log(out)
	must(t, f.isFree(t.Context(), leaver.Slot))
	if _, err := os.Stat(filepath.Join(fleetMarks(leaver), "prestop")); err != nil {
		t.Errorf("the preStop hook did not run: %v", err)
	}
	if _, err := f.client.CoreV1().Pods(metav1.NamespaceDefault).Get(t.Context(), leaver.Name(), metav1.GetOptions{}); !apierrors.IsNotFound(err) {
		t.Errorf("reading the drained pod: got %v, want NotFound", err)
	}
	if running, err := leaver.Crictl(t.Context(), "ps", "--quiet"); err != nil || running != "" {
		t.Errorf("containers after the drain: %q, %v", running, err)
	}

	// The host that the full pool rejected gets the slot, without the cordon.
	must(t, f.JoinAll(t.Context(), []*fleet.Host{f.spare}, f.invitation))
	if f.spare.Slot != leaver.Slot {
		t.Errorf("the next host got slot %d, want %d", f.spare.Slot, leaver.Slot)
	}
	f.startPods(t, f.spare)
	f.members = append(f.members, f.spare)
}

// busiestForwarder returns the member whose pod forwards the connections of the most other members.
func (f *fleetTest) busiestForwarder(t *testing.T) *fleet.Host {
	t.Helper()
	forwards := func(h *fleet.Host) (others int) {
		clients := f.Balancer.Clients(h.Slot)
		for _, other := range withoutHost(f.members, h) {
			if slices.Contains(clients, other.Address()) {
				others++
			}
		}
		return others
	}
	busiest := slices.MaxFunc(f.members, func(a, b *fleet.Host) int { return forwards(a) - forwards(b) })
	if forwards(busiest) == 0 {
		t.Fatal("no pod forwards a connection")
	}
	t.Logf("the pod of %s forwards for %d other hosts", busiest.Node(), forwards(busiest))
	return busiest
}

func (f *fleetTest) podOutage(t *testing.T) {
	before := f.slotStates(t)
	orphan := f.busiestForwarder(t)
	others := withoutHost(f.members, orphan)
	begin := time.Now()
	must(t, f.Pods[orphan.Slot].Kill())
	recovery, cancel := context.WithTimeout(t.Context(), fleetRecovery)
	defer cancel()
	must(t, fleet.Await(recovery, others, func(h *fleet.Host) error { return f.servesLogs(recovery, h) }))
	t.Logf("all other hosts served logs after %.1f s", time.Since(begin).Seconds())

	// A host that is powered off now is released, which shows that the pod has been down for longer than releaseAfter.
	lost := others[0]
	must(t, lost.Remove(t.Context()))
	eventually(t, usual, "the release of the lost host", func() error { return f.isFree(t.Context(), lost.Slot) })
	f.members = withoutHost(f.members, lost)
	delete(before, lost.Name())

	must(t, f.Pods[orphan.Slot].Start(t.Context()))
	f.requireSlotStates(t, before)
}

// apiOutage keeps one host away for the whole outage, which is longer than releaseAfter, and until the API is back.
func (f *fleetTest) apiOutage(t *testing.T) {
	before := f.slotStates(t)
	absent := f.members[0]
	apiServer, err := f.cluster.APIServerPID()
	must(t, err)
	must(t, syscall.Kill(apiServer, syscall.SIGSTOP))
	err = absent.Process.Kill()
	time.Sleep(fleetReleaseAfter + 15*time.Second) // the length of the outage
	must(t, errors.Join(err, syscall.Kill(apiServer, syscall.SIGCONT)))

	// The pod reads its slot as often as it renews the Node's Lease, so it has had the chance to release the host by then.
	threshold := time.Now().Add(5 * time.Second)
	eventually(t, usual, "a renewal of the Lease of "+absent.Node(), func() error {
		lease, err := f.client.CoordinationV1().Leases(v1.NamespaceNodeLease).Get(t.Context(), absent.Node(), metav1.GetOptions{})
		if err == nil && lease.Spec.RenewTime.Time.Before(threshold) {
			err = errNotYet
		}
		return err
	})
	must(t, absent.Connect(t.Context()))
	f.requireSlotStates(t, before)
}
