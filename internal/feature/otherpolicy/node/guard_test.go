// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/tools/record"

	"github.com/tombolo-dev/tombolo/internal/otherpolicy"
	"github.com/tombolo-dev/tombolo/lifecycle/admission"
)

// fixture is a host with the built-in pod network, in a cluster whose namespace shop has a policy.
type fixture struct {
	*guard
	t       *testing.T
	running []*v1.Pod
	unknown bool
	ownCNI  bool
	api     *fake.Clientset
	events  *record.FakeRecorder
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t, api: fake.NewClientset(&v1.Node{Name: "edge"}), events: record.NewFakeRecorder(10)}
	f.restart()
	return f
}

func (f *fixture) restart() {
	scopes := func() (otherpolicy.Scopes, bool) {
		return otherpolicy.Scopes{"shop": "CiliumNetworkPolicy deny"}, !f.unknown
	}
	f.guard = newGuard(scopes, func() (yes, known bool) { return !f.ownCNI, true }, func() []*v1.Pod { return f.running })
	f.client, f.recorder, f.logger = f.api, f.events, slog.New(slog.DiscardHandler)
}

func (f *fixture) node() *v1.Node {
	node, err := f.api.CoreV1().Nodes().Get(f.t.Context(), "edge", metav1.GetOptions{})
	if err != nil {
		f.t.Fatal(err)
	}
	return node
}

func (f *fixture) expect(pod *v1.Pod, want string) {
	f.t.Helper()
	got := "starts"
	switch r := f.admit(pod, admission.Facts{Node: f.node()}); {
	case r == nil:
	case r.Undecided:
		got = "undecided"
	case r.Waits && strings.Contains(r.Message, "ignoreOtherNetworkPolicies"):
		got = "waits"
	default:
		got = "fails"
	}
	if got != want {
		f.t.Errorf("pod %s/%s %s, want %s", pod.Namespace, pod.Name, got, want)
	}
}

// podOf returns a pod of a controller. That of a ReplicaSet has the suffix after the last dash as its template's hash.
func podOf(namespace, kind, owner string) *v1.Pod {
	_, hash, _ := strings.CutLast(owner, "-")
	return &v1.Pod{
		Namespace: namespace, Name: owner + "-x", UID: types.UID(owner), Labels: map[string]string{"pod-template-hash": hash},
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: kind, Name: owner, Controller: new(true)}},
	}
}

func started(pod *v1.Pod) *v1.Pod {
	pod.Status = v1.PodStatus{StartTime: &metav1.Time{}, ContainerStatuses: []v1.ContainerStatus{{ContainerID: "containerd://1"}}}
	return pod
}

func TestPodWaitsWhileAPolicyMaySelectIt(t *testing.T) {
	f := newFixture(t)
	pod := podOf("shop", "ReplicaSet", "web-a")
	f.expect(pod, "waits")
	f.expect(podOf("other", "ReplicaSet", "web-a"), "starts")
	f.unknown = true
	f.expect(podOf("other", "ReplicaSet", "web-a"), "undecided")
	f.unknown, f.ownCNI = false, true
	f.expect(pod, "starts")
	f.ownCNI, pod.Spec.HostNetwork = false, true
	f.expect(pod, "starts")
}

func TestWorkloadThatHasRunStillRollsOut(t *testing.T) {
	f := newFixture(t)
	f.running = []*v1.Pod{started(podOf("shop", "ReplicaSet", "web-a")), started(podOf("shop", "Job", "report-29990000")), podOf("shop", "ReplicaSet", "new-a")}
	f.expect(podOf("shop", "ReplicaSet", "web-b"), "starts")
	for range 2 {
		f.scan(t.Context(), f.node())
	}
	if events, pods := len(f.events.Events), testutil.ToFloat64(f.unprotected); events != 2 || pods != 2 {
		t.Errorf("there are %d events and %v unprotected pods, want 2 of each", events, pods)
	}

	f.running = nil
	f.restart()
	f.expect(podOf("shop", "ReplicaSet", "web-b"), "starts")
	f.expect(podOf("shop", "Job", "report-29990060"), "starts")
	f.expect(podOf("shop", "ReplicaSet", "new-a"), "waits")
}

func TestDeletingAWaitingPodExemptsNothing(t *testing.T) {
	f := newFixture(t)
	deleted := podOf("shop", "ReplicaSet", "web-a")
	deleted.Status = v1.PodStatus{StartTime: &metav1.Time{}, ContainerStatuses: []v1.ContainerStatus{{Name: "main"}}}
	f.running = []*v1.Pod{deleted}
	f.scan(t.Context(), f.node())
	f.expect(podOf("shop", "ReplicaSet", "web-a"), "waits")
}
