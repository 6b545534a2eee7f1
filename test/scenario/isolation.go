// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/test/fakecri"
)

// canary is the UID of the pod that gets no faults.
const canary types.UID = "canary"

// neighbours is the number of faulty pods that run beside the canary.
const neighbours = 6

// maxDelay is how much later than in the fault-free run an event of the canary may occur.
const maxDelay = time.Second

// checkIsolation checks I6. It runs the same canary lifecycle twice, once beside healthy pods and once beside pods whose calls may
// hang or be slow. No event of the canary may occur later than in the fault-free run.
func checkIsolation(t *testing.T, seed uint64, o runOptions) (result Result) {
	t.Helper()
	var calm, faulty []Event
	synctest.Test(t, func(t *testing.T) { calm, _ = live(t, seed, false, o) })
	synctest.Test(t, func(t *testing.T) { faulty, result.Trace = live(t, seed, true, o) })
	late := times(faulty)
	for text, alone := range times(calm) {
		for i, at := range alone {
			switch {
			case i >= len(late[text]):
				result.Violations = append(result.Violations, Violation{"I6", at, fmt.Sprintf("%q does not happen", text)})
			case late[text][i] > at+maxDelay:
				result.Violations = append(result.Violations, Violation{
					"I6", late[text][i], fmt.Sprintf("%q happened at %s where no pod has trouble", text, at),
				})
			}
		}
	}
	return result
}

// times returns the time of each event.
func times(events []Event) map[string][]time.Duration {
	out := map[string][]time.Duration{}
	for _, e := range events {
		out[e.Text] = append(out[e.Text], e.At)
	}
	return out
}

// live runs one lifecycle of the canary. It returns the canary's events and the whole trace.
func live(t *testing.T, seed uint64, trouble bool, o runOptions) ([]Event, string) {
	d := generator{rand.New(rand.NewPCG(seed, 6)), &History{Seed: seed}} //nolint:gosec // a test, to be repeated.
	w := newWorld(t)
	w.mutate = o.mutate
	w.Host.watches = d.IntN(2) == 0
	p := &player{World: w, heals: map[string]func(){}}
	w.StartNode()
	for i := range neighbours {
		d.neighbour(p, types.UID(fmt.Sprintf("slow%d", i)), trouble)
	}
	d.canaryLife(p)
	p.close()
	var events []Event
	for _, e := range w.trace.Events() {
		if e.UID == canary && (e.Kind == "started" || e.Kind == "ended" || e.Kind == "gone" || strings.HasPrefix(e.Text, "status canary ready")) {
			events = append(events, e)
		}
	}
	return events, w.trace.String()
}

// neighbour adds a pod whose calls fail, either from its creation or once it is running.
func (d generator) neighbour(p *player, uid types.UID, trouble bool) {
	pod := plainPod(uid)
	hookOf(pod).PreStop = execHook("bye")
	methods := []string{
		"RunPodSandbox", "CreateContainer", "StartContainer", "StopContainer", "StopPodSandbox", "ContainerStatus",
		"PodSandboxStatus", "RunHook", "EnsurePod", "EnsureTerminationLog", "PatchPodStatus", "GetPod", "PullImage",
	}
	method, hang, delay, first := methods[d.IntN(len(methods))], d.chance(2), d.lasting(), d.chance(2)
	pod.Spec.Containers[0].Image = fmt.Sprintf("registry.test/%s:1", uid)
	upset := func() {
		if !trouble {
			return
		}
		f := Fault{Method: method, UID: uid, Hang: hang, Delay: delay}
		switch method {
		case "RunHook", "EnsurePod", "EnsureTerminationLog":
			p.heals[string(uid)] = p.Host.inject(f)
		case "PatchPodStatus", "GetPod":
			p.heals[string(uid)] = p.API.inject(f)
		case "PullImage":
			p.heals[string(uid)] = p.Runtime.Inject(fakecri.Fault{
				Method: method, Selector: fakecri.Selector{Image: pod.Spec.Containers[0].Image}, Hang: hang, Delay: delay,
			}).Remove
		default:
			p.heals[string(uid)] = p.Runtime.Inject(fakecri.Fault{
				Method: method, Selector: fakecri.Selector{UID: uid}, Hang: hang, Delay: delay,
			}).Remove
		}
	}
	if first {
		upset()
	}
	p.create(pod)
	time.Sleep(2 * time.Second)
	upset()
	if d.chance(2) {
		p.API.Delete(nameOf(pod), 20*time.Second)
	}
}

// canaryLife generates a start, an exit followed by a restart, and a deletion, with delays in between.
func (d generator) canaryLife(p *player) {
	pod := plainPod(canary)
	p.create(pod)
	time.Sleep(d.pause())
	if c, ok := p.Runtime.Newest(canary, "main"); ok && c.Alive {
		p.Runtime.Exit(c.ID, 1)
	}
	time.Sleep(d.pause())
	p.API.Delete(nameOf(pod), 5*time.Second)
	time.Sleep(30 * time.Second)
}

func (d generator) pause() time.Duration { return 5*time.Second + d.within(time.Minute) }

// plainPod returns a pod with one container that keeps running.
func plainPod(uid types.UID) *v1.Pod {
	p := &v1.Pod{}
	p.Namespace, p.Name, p.UID = podName("").Namespace, string(uid), uid
	p.Spec.Containers = []v1.Container{{Name: "main"}}
	fillDefaults(p)
	return p
}
