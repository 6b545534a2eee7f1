// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package timing

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
)

const (
	// burstVariable sets how many pods exit at once in the long variant of the test.
	burstVariable = "TOMBOLO_E2E_BURST"
	// fewPods is how many pods exit at once in a regular run.
	fewPods = 30
	// late is the maximum delay between the runtime stopping a pod and the API reporting it, on a machine that is not overloaded.
	late = time.Second
	// hanging is how long the probe takes, in seconds: longer than every burst.
	hanging = 3600
)

// TestHangingProbeDoesNotDelayPodCompletion uses a probe that takes an hour, so any wait for it is obvious. The delay counts from when
// containerd logs that the sandbox is stopped, because containerd can take minutes to stop hundreds of sandboxes.
func TestHangingProbeDoesNotDelayPodCompletion(t *testing.T) {
	node := framework.StartOnSelectedLink(t)
	t.Run("few", func(t *testing.T) {
		f := framework.NewFixture(t, node)
		hung := createHangingProbePod(f)
		runBurst(f, fewPods)
		f.RequireNeverRestarted(hung)
	})
	t.Run("many", func(t *testing.T) {
		text := os.Getenv(burstVariable)
		if text == "" {
			t.Skipf("takes minutes and all of a quiet machine: set %s to the number of pods, such as 500", burstVariable)
		}
		n, err := strconv.Atoi(text)
		framework.Must(t, err)
		f := framework.NewFixture(t, node)
		framework.RestartNodeWith(f, "--max-pods", strconv.Itoa(n+20))
		poll.Eventually(t, framework.Timeout, "the node takes as many pods", func() error {
			if capacity := f.Kubectl("get", "node", f.NodeName, "-o", "jsonpath={.status.allocatable.pods}"); capacity != strconv.Itoa(n+20) {
				return fmt.Errorf("%s", capacity)
			}
			return nil
		})
		hung := createHangingProbePod(f)
		if after := runBurst(f, n); after[n-1] > late {
			t.Errorf("%d of %d pods are told of later than %v after they were stopped", countLate(after), n, late)
		}
		f.RequireNeverRestarted(hung)
	})
}

func countLate(after []time.Duration) int {
	return len(after) - sort.Search(len(after), func(i int) bool { return after[i] > late })
}

// createHangingProbePod creates a pod with a probe that hangs.
func createHangingProbePod(f *framework.Fixture) *v1.Pod {
	f.Helper()
	never := framework.NewProbe(1, framework.ExecHandler(`touch /marks/hanging; exec sleep 1d`))
	never.TimeoutSeconds = hanging
	pod := f.AwaitPodReady(f.CreatePod(f.NewPod("hung", `exec sleep 1d`, framework.WithLivenessProbe(never))))
	f.AwaitMark("hanging")
	return pod
}

// runBurst has pods end at once and returns, in order, how long after containerd had stopped each a watcher saw that it has succeeded.
func runBurst(fixture *framework.Fixture, n int) []time.Duration {
	fixture.Helper()
	const name = "burst"
	gate := fixture.MarkPath(name)
	framework.Must(fixture.T, syscall.Mkfifo(gate, 0o666))
	framework.Must(fixture.T, os.Chmod(gate, 0o666)) // whatever the umask
	open := func() *os.File {
		f, err := os.OpenFile(gate, os.O_RDWR, 0)
		framework.Must(fixture.T, err)
		return f
	}
	writer := open() // so that a reader blocks instead of getting EOF
	var mu sync.Mutex
	told := map[string]time.Time{} // by UID
	stop := framework.WatchPods(fixture, func(p *v1.Pod) {
		mu.Lock()
		defer mu.Unlock()
		if _, again := told[string(p.UID)]; p.Labels["burst"] == name && p.Status.Phase == v1.PodSucceeded && !again {
			told[string(p.UID)] = time.Now()
		}
	})
	defer stop()
	var pods []*v1.Pod
	for i := range n {
		pods = append(pods, fixture.CreatePod(fixture.NewPod(fmt.Sprintf("%s-%d", name, i), `read line < /marks/`+name+`; exit 0`, framework.WithRestartPolicy(v1.RestartPolicyNever),
			func(p *v1.Pod) { p.Labels = map[string]string{"burst": name} })))
	}
	for _, pod := range pods {
		fixture.AwaitPod(pod, framework.ManyPodsTimeout, "is Ready", framework.PodReady)
	}
	time.Sleep(2 * time.Second) // Ready is reported shortly before the script starts to read
	opened := time.Now()
	framework.Must(fixture.T, writer.Close())
	poll.Eventually(fixture.T, framework.ManyPodsTimeout, "all have succeeded", func() error {
		framework.Must(fixture.T, open().Close()) // for pods that start to read only now
		mu.Lock()
		defer mu.Unlock()
		if len(told) < n {
			return fmt.Errorf("%d of %d", len(told), n)
		}
		return nil
	})
	stopped := sandboxStops(fixture)
	removeBurst(fixture, name)
	since, after := make([]time.Duration, 0, n), make([]time.Duration, 0, n)
	for uid, at := range told {
		since, after = append(since, at.Sub(opened)), append(after, at.Sub(stopped[uid]))
	}
	slices.Sort(since)
	slices.Sort(after)
	fixture.Logf("%d pods ended at once, and were told of after %v (median) and %v (last); that is %v and %v after they were stopped",
		n, since[n/2], since[n-1], after[n/2], after[n-1])
	return after
}

// sandboxCreatedLog matches containerd's log line for a created sandbox.
var sandboxCreatedLog = regexp.MustCompile(`RunPodSandbox for name:.*uid:\\"([^\\]+)\\".* returns sandbox id \\"([0-9a-f]+)\\"`)

// sandboxStoppedLog matches containerd's log line for a stopped sandbox, whose network is torn down by then.
var sandboxStoppedLog = regexp.MustCompile(`time="([^"]+)" .*StopPodSandbox for \\"([0-9a-f]+)\\" returns successfully`)

// sandboxStops are when the sandbox of each pod was first stopped, by the UID of the pod.
func sandboxStops(f *framework.Fixture) map[string]time.Time {
	f.Helper()
	log := framework.ContainerdLog(f)
	pods, stops := map[string]string{}, map[string]time.Time{}
	for _, found := range sandboxCreatedLog.FindAllSubmatch(log, -1) {
		pods[string(found[2])] = string(found[1])
	}
	for _, found := range sandboxStoppedLog.FindAllSubmatch(log, -1) {
		uid := pods[string(found[2])]
		if _, known := stops[uid]; known {
			continue
		}
		at, err := time.Parse(time.RFC3339Nano, string(found[1]))
		framework.Must(f.T, err)
		stops[uid] = at
	}
	return stops
}

// removeBurst removes the pods of a burst and waits until they are gone.
func removeBurst(f *framework.Fixture, name string) {
	f.Helper()
	selected := metav1.ListOptions{LabelSelector: "burst=" + name}
	framework.Must(f.T, f.Client().CoreV1().Pods(f.Namespace).DeleteCollection(f.Context(), metav1.DeleteOptions{}, selected))
	poll.Eventually(f.T, framework.ManyPodsTimeout, "all are gone", func() error {
		list, err := f.Client().CoreV1().Pods(f.Namespace).List(f.Context(), selected)
		if err == nil && len(list.Items) > 0 {
			return fmt.Errorf("%d are there", len(list.Items))
		}
		return err
	})
}
