// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/lifecycle"
	"github.com/tombolo-dev/tombolo/test/fakecri"
)

// exitingPods is how many pods exit at once, and stopping is how long the runtime takes to stop each sandbox.
const (
	exitingPods = 500
	stopping    = 500 * time.Millisecond
)

// TestHangingProbeDoesNotDelayExitReports uses a deterministic clock and runtime, so that only the probe can make a difference.
func TestHangingProbeDoesNotDelayExitReports(t *testing.T) {
	pods := exitingPods
	if testing.Short() || raceDetector {
		pods /= 10
	}
	calm, checkIsolation := exitReportDelays(t, pods, false), exitReportDelays(t, pods, true)
	for i := range pods {
		if checkIsolation[i] > calm[i]+maxDelay {
			t.Fatalf("pod %d was reported after %s, without the probe after %s", i, checkIsolation[i], calm[i])
		}
	}
}

// exitReportDelays returns, in order, how long after their simultaneous exit each pod is reported as Succeeded.
func exitReportDelays(t *testing.T, pods int, hanging bool) (reported []time.Duration) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.Host.watches = true
		w.mutate = func(o *lifecycle.Options) { o.Settings.MaxPods = pods + 1 }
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
				reported = append(reported, e.At-opened)
			}
		}
	})
	if len(reported) != pods {
		t.Fatalf("%d of %d pods have succeeded", len(reported), pods)
	}
	slices.Sort(reported)
	return reported
}

// probed returns a pod whose exec liveness probe has a timeout of one day.
func probed(uid types.UID) *v1.Pod {
	pod := plainPod(uid)
	pod.Spec.Containers[0].LivenessProbe = &v1.Probe{
		Exec: &v1.ExecAction{Command: []string{"hang"}}, TimeoutSeconds: 86400,
	}
	fillDefaults(pod)
	return pod
}
