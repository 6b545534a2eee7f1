// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/lifecycle"
	"github.com/tombolo-dev/tombolo/test/bubble"
	"github.com/tombolo-dev/tombolo/test/fakecri"
)

// crowded is how many pods end at once, stopping how long the runtime takes to stop the sandbox of each.
const (
	crowded  = 500
	stopping = 500 * time.Millisecond
)

// TestHangingProbeDoesNotDelayExitReports does it with a clock and a runtime that are the same each time, so that
// the probe alone can make a difference.
func TestHangingProbeDoesNotDelayExitReports(t *testing.T) {
	pods := crowded
	if testing.Short() || raceDetector {
		pods /= 10
	}
	calm, beside := crowdEnds(t, pods, false), crowdEnds(t, pods, true)
	for i := range pods {
		if beside[i] > calm[i]+lateMost {
			t.Fatalf("pod %d is told of after %s, without the probe after %s", i, beside[i], calm[i])
		}
	}
}

// crowdEnds returns, in order, how long after their common end each pod is told to have succeeded.
func crowdEnds(t *testing.T, pods int, hanging bool) (told []time.Duration) {
	t.Helper()
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.Host.watches = true
		w.mutate = func(o *lifecycle.Options) { o.MaxPods = pods + 1 }
		w.Runtime.Inject(fakecri.Fault{Method: "StopPodSandbox", Delay: stopping})
		w.Runtime.Inject(fakecri.Fault{Method: "ExecSync", Hang: true})
		w.StartNode()
		p := &player{World: w, heals: map[string]func(){}}
		defer p.close()
		if hanging {
			p.create(probed("hung"))
			time.Sleep(10 * time.Second)
		}
		for i := range pods {
			pod := plainPod(types.UID(fmt.Sprint("crowd-", i)))
			pod.Spec.RestartPolicy = v1.RestartPolicyNever
			p.create(pod)
		}
		time.Sleep(time.Minute)
		opened := time.Since(w.trace.begin)
		for i := range pods {
			c, ok := w.Runtime.Newest(types.UID(fmt.Sprint("crowd-", i)), "main")
			if !ok || !c.Alive {
				t.Fatalf("pod %d does not run", i)
			}
			w.Runtime.Exit(c.ID, 0)
		}
		time.Sleep(time.Minute)
		if hanging && len(w.Runtime.Calls("ExecSync")) != 1 {
			t.Error("the probe does not hang")
		}
		for _, e := range w.trace.Events() {
			if strings.HasPrefix(string(e.UID), "crowd-") && strings.HasSuffix(e.Text, " phase=Succeeded") {
				told = append(told, e.At-opened)
			}
		}
	})
	if len(told) != pods {
		t.Fatalf("%d of %d pods have succeeded", len(told), pods)
	}
	slices.Sort(told)
	return told
}

// probed is a pod with a command as its liveness probe that may take a day.
func probed(uid types.UID) *v1.Pod {
	pod := plainPod(uid)
	pod.Spec.Containers[0].LivenessProbe = &v1.Probe{
		ProbeHandler: v1.ProbeHandler{Exec: &v1.ExecAction{Command: []string{"hang"}}}, TimeoutSeconds: 86400,
	}
	fillDefaults(pod)
	return pod
}
