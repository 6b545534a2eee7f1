// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clienttesting "k8s.io/client-go/testing"

	"github.com/tombolo-dev/tombolo/internal/feature/pool/drain"
)

const (
	annotationDaemonEviction = "cluster-autoscaler.kubernetes.io/enable-ds-eviction"
	criticalPriority         = 2_000_000_000
)

// doomed is a machine in the phase deleting, with a node that terminates evicted pods.
type doomed struct {
	evictor shutdownEvictor
	machine *poolMachine
	view    member
	// denied rejects all evictions, stuck keeps pods from ending, and recreates replaces each pod that has ended.
	denied, stuck, recreates bool
	// evictions has the names of the evicted pods, one element for each step that evicted any.
	evictions []string
}

func newDoomed(pods ...*v1.Pod) *doomed {
	node := &v1.Node{Status: v1.NodeStatus{Conditions: []v1.NodeCondition{{Type: v1.NodeReady, Status: v1.ConditionTrue}}}}
	return &doomed{
		evictor: shutdownEvictor{now: epoch},
		machine: &poolMachine{machine: machine{Phase: deleting}},
		view:    member{node: node, pods: pods},
	}
}

func (m *doomed) step() (waiting bool) {
	m.evictor.plan = &plan{}
	m.machine.view = m.view
	waiting = m.evictor.shutDown(m.machine)
	m.evictor.now = m.evictor.now.Add(shortPeriod)
	for i, pod := range m.view.pods {
		if pod.DeletionTimestamp == nil || m.stuck {
			continue
		}
		m.view.pods[i] = nil
		if m.recreates {
			m.view.pods[i] = pod.DeepCopy()
			m.view.pods[i].DeletionTimestamp, m.view.pods[i].CreationTimestamp = nil, metav1.NewTime(m.evictor.now)
		}
	}
	m.view.pods = slices.DeleteFunc(m.view.pods, func(pod *v1.Pod) bool { return pod == nil })
	var names []string
	for _, e := range m.evictor.plan.evict {
		if !m.denied {
			e.pod.DeletionTimestamp = new(metav1.NewTime(m.evictor.now))
			names = append(names, fmt.Sprint(e.pod.Name, ":", *e.graceSeconds))
		}
	}
	if len(names) > 0 {
		m.evictions = append(m.evictions, strings.Join(names, "+"))
	}
	return waiting
}

func runningDaemon(name string, edits ...func(*v1.Pod)) *v1.Pod {
	pod := ownedBy(pendingPod(name, "0", epoch), "DaemonSet")
	pod.CreationTimestamp = metav1.NewTime(epoch.Add(-time.Hour))
	for _, edit := range edits {
		edit(pod)
	}
	return pod
}

func withAnnotation(key, value string) func(*v1.Pod) {
	return func(pod *v1.Pod) { metav1.SetMetaDataAnnotation(&pod.ObjectMeta, key, value) }
}

func TestShutDown(t *testing.T) {
	critical := func(p *v1.Pod) { p.Spec.Priority = new(int32(criticalPriority)) }
	expendable := func(p *v1.Pod) { p.OwnerReferences, p.Spec.Priority = nil, new(int32(-100)) }
	slow := func(p *v1.Pod) { p.Spec.TerminationGracePeriodSeconds = new(int64(1 << 62)) }
	mirror := func(p *v1.Pod) {
		p.OwnerReferences, p.Annotations = nil, map[string]string{v1.MirrorPodAnnotationKey: ""}
	}
	for name, c := range map[string]struct {
		pods        []*v1.Pod
		setup       func(*doomed)
		evictions   string
		least, most time.Duration
	}{
		"no pods": {},
		"waves": {
			pods:      []*v1.Pod{runningDaemon("csi", critical), runningDaemon("logs"), runningDaemon("metrics"), runningDaemon("filler", expendable)},
			evictions: "filler:30 logs:30+metrics:30 csi:30", most: 15 * time.Second,
		},
		"annotations": {
			pods: []*v1.Pod{
				runningDaemon("in", withAnnotation(annotationDaemonEviction, "true")), runningDaemon("out", withAnnotation(annotationDaemonEviction, "false")),
			},
			evictions: "in:30", most: 5 * time.Second,
		},
		"static pod":      {pods: []*v1.Pod{runningDaemon("static", mirror)}},
		"recreated pod":   {pods: []*v1.Pod{runningDaemon("logs")}, setup: func(m *doomed) { m.recreates = true }, evictions: "logs:30", most: 5 * time.Second},
		"denied eviction": {pods: []*v1.Pod{runningDaemon("logs")}, setup: func(m *doomed) { m.denied = true }, least: 30 * time.Second, most: 30 * time.Second},
		"absent host":     {pods: []*v1.Pod{runningDaemon("logs")}, setup: func(m *doomed) { m.view.absent = true }},
		"pod that never ends": {
			pods: []*v1.Pod{runningDaemon("logs", slow)}, setup: func(m *doomed) { m.stuck = true },
			evictions: "logs:180", least: drain.MaxShutdownGrace, most: drain.MaxShutdownGrace + 20*time.Second,
		},
		"pod whose grace period is long over": {
			pods:  []*v1.Pod{runningDaemon("web", expendable, func(p *v1.Pod) { p.DeletionTimestamp = &p.CreationTimestamp })},
			setup: func(m *doomed) { m.stuck = true },
		},
		"node that is not Ready": {
			pods: []*v1.Pod{runningDaemon("logs")}, setup: func(m *doomed) { m.view.node.Status.Conditions = nil },
			evictions: "logs:30", most: 5 * time.Second,
		},
		"volume in use": {
			pods: []*v1.Pod{runningDaemon("csi")}, setup: func(m *doomed) { m.view.node.Status.VolumesInUse = []v1.UniqueVolumeName{"disk"} },
			evictions: "csi:30", least: 30 * time.Second, most: 40 * time.Second,
		},
		"outage before the first eviction": {
			pods: []*v1.Pod{runningDaemon("logs")}, evictions: "logs:30", most: 5 * time.Second,
			setup: func(m *doomed) {
				m.denied = true
				m.step()
				m.denied, m.evictor.now = false, m.evictor.now.Add(time.Hour)
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newDoomed(c.pods...)
			if c.setup != nil {
				c.setup(m)
			}
			var waited time.Duration
			for waited < time.Hour && m.step() {
				waited += shortPeriod
			}
			if got := strings.Join(m.evictions, " "); got != c.evictions || waited < c.least || waited > c.most {
				t.Errorf("evictions = %q after %s, want %q after %s to %s", got, waited, c.evictions, c.least, c.most)
			}
		})
	}
}

func TestStepsEvictDaemonSetPodsBeforeTheDeletion(t *testing.T) {
	for _, takenBack := range []bool{false, true} {
		r, _ := drainingByRelease03(t)
		onNode := func(p *v1.Pod) { p.Spec.NodeName = "burst-0" }
		r.must(r.api.Tracker().Add(runningDaemon("logs", onNode)))
		var evicted types.UID
		r.api.Lock()
		r.api.ReactionChain = slices.Insert(r.api.ReactionChain, 0, clienttesting.Reactor(&clienttesting.SimpleReactor{
			Verb: "create", Resource: "pods", Reaction: func(action clienttesting.Action) (bool, runtime.Object, error) {
				evicted = *action.(clienttesting.CreateAction).GetObject().(*policyv1.Eviction).DeleteOptions.Preconditions.UID
				return true, nil, nil
			},
		}))
		r.api.Unlock()
		tainted := func() bool {
			node, err := r.api.CoreV1().Nodes().Get(t.Context(), "burst-0", metav1.GetOptions{})
			r.must(err)
			return slices.ContainsFunc(node.Spec.Taints, isToBeDeleted)
		}
		for range 4 {
			r.stepAfter(bindTime)
		}
		if evicted != "logs" || !tainted() || len(r.machines()) != 1 {
			t.Fatalf("evicted = %q, tainted = %t, machines = %v, want an eviction and a taint, but no deletion", evicted, tainted(), r.machines())
		}
		r.must(r.api.CoreV1().Pods("app").Delete(t.Context(), "logs", metav1.DeleteOptions{}))
		if takenBack {
			r.must(r.api.Tracker().Add(runningDaemon("web", onNode, func(p *v1.Pod) { p.OwnerReferences = nil })))
		}
		r.stepAfter(shortPeriod)
		if kept := len(r.machines()) == 1; kept != takenBack || kept && tainted() {
			t.Errorf("taken back = %t: machines = %v, tainted = %t", takenBack, r.machines(), tainted())
		}
	}
}
