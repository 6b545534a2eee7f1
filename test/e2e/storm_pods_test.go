// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
)

// These variables scale the tests beyond what a regular run can afford.
const (
	// cutVariable is how long the link is cut, such as 5m.
	cutVariable = "TOMBOLO_E2E_CUT"
	usualCut    = 10 * time.Second
	// restartsVariable is how many times containerd is restarted.
	restartsVariable = "TOMBOLO_E2E_RESTARTS"
	usualRestarts    = 3
	// killsVariable sets how many pods are created and deleted while processes are killed.
	killsVariable = "TOMBOLO_E2E_KILLS"
	usualKills    = 5
)

// setting returns the variable's value, or the default.
func setting[T any](k *tester, variable string, usual T, parse func(string) (T, error)) T {
	k.Helper()
	text := os.Getenv(variable)
	if text == "" {
		k.Logf("%s is not set: %v", variable, usual)
		return usual
	}
	value, err := parse(text)
	if err != nil {
		k.Fatalf("%s: %v", variable, err)
	}
	return value
}

// fullFeaturedPod is a pod with everything that can be disturbed: a sidecar that has to start, an init container, a hook at each end and
// probes. It leaves a line in a mark for each start of each part.
func fullFeaturedPod(k *tester, name string) *v1.Pod {
	line := func(part string) string { return fmt.Sprintf("echo x >> /marks/%s-%s", name, part) }
	return k.pod(name, line("main")+`; trap "exit 0" TERM; sleep 1d & while :; do wait; done`, grace(60),
		sidecar("side", line("side")+`; trap "exit 0" TERM; sleep 1d & while :; do wait; done`, func(c *v1.Container) { c.StartupProbe = patient(execHandler("true")) }),
		initContainer("init", line("init")), readiness(patient(execHandler("true"))), liveness(patient(execHandler("true"))),
		func(p *v1.Pod) {
			begin, end := execHook(line("poststart")+"; sleep 1"), execHook(line("prestop")+"; sleep 1")
			p.Spec.Containers[0].Lifecycle = &v1.Lifecycle{PostStart: &begin, PreStop: &end}
		})
}

// patient is a probe whose first failure counts, but that does not fail because the machine is busy.
func patient(handler v1.ProbeHandler) *v1.Probe {
	p := probe(1, handler)
	p.PeriodSeconds, p.TimeoutSeconds = 2, 20
	return p
}

// requireOnce fails unless each of the parts of a full pod ran once, and the pod has no restarts if there is a status.
func requireOnce(k *tester, name string, pod *v1.Pod, parts ...string) {
	k.Helper()
	for _, part := range parts {
		k.awaitLines(name+"-"+part, 1)
		if n := k.lines(name + "-" + part); n != 1 {
			k.Errorf("%s of pod %s ran %d times", part, name, n)
		}
	}
	if pod == nil {
		return
	}
	for _, c := range append(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses...) {
		if c.RestartCount != 0 {
			k.Errorf("container %s of pod %s: %d restarts are told", c.Name, name, c.RestartCount)
		}
	}
	if events := k.eventsOf(pod, "Unhealthy"); len(events) > 0 {
		k.Errorf("a probe of pod %s is told to have failed: %s", name, events[0].Message)
	}
}

// everlasting pods are not evicted from a node that is unreachable.
func everlasting(p *v1.Pod) {
	for _, key := range []string{v1.TaintNodeNotReady, v1.TaintNodeUnreachable} {
		p.Spec.Tolerations = append(p.Spec.Tolerations, v1.Toleration{Key: key, Operator: v1.TolerationOpExists})
	}
}

// linkCutInTheMiddle cuts the link while pods are in every phase of their lives.
func linkCutInTheMiddle(k *tester) {
	k.requireHostProcess()
	cut := setting(k, cutVariable, usualCut, time.ParseDuration)
	create := func(pod *v1.Pod) *v1.Pod {
		everlasting(pod)
		return k.create(pod)
	}
	probed := k.hold(create(fullFeaturedPod(k, "probed")))
	ending := k.awaitPodReady(create(k.pod("ending", `trap "echo x >> /marks/ending-term; exit 0" TERM; sleep 1d & while :; do wait; done`,
		grace(60), preStop(`echo x >> /marks/ending-hook; sleep 4; echo x >> /marks/ending-hook-ended`))))
	hook := execHook(`echo x >> /marks/hooked-hook; sleep 4; echo x >> /marks/hooked-hook-ended`)
	hooked := create(k.pod("hooked", `echo x >> /marks/hooked-main; exec sleep 1d`, postStart(hook)))
	k.awaitMark("hooked-hook")
	k.remove(ending)
	k.awaitMark("ending-hook")
	var starting []*v1.Pod
	for i := range 4 {
		starting = append(starting, create(fullFeaturedPod(k, fmt.Sprintf("starting-%d", i))))
		time.Sleep(150 * time.Millisecond)
	}
	must(k.T, k.host.Disconnect(k.Context()))
	time.Sleep(cut)
	must(k.T, k.host.Reconnect(k.Context()))

	k.awaitGone(ending, 2*usual)
	requireOnce(k, "ending", nil, "hook", "hook-ended", "term")
	requireOnce(k, "hooked", k.awaitPodReady(hooked), "hook", "hook-ended", "main")
	for _, pod := range starting {
		requireOnce(k, pod.Name, k.awaitPodReady(pod), "init", "side", "main", "poststart")
	}
	must(k.T, k.awaitReady(k.Context()))
	k.requireUnchanged(probed)
	requireOnce(k, "probed", k.awaitPodReady(probed.pod), "init", "side", "main", "poststart")
	k.awaitCollected(ending)
}

// watchPods watches the pods of the namespace until stop is called, which returns the observations.
func watchPods(k *tester, seen func(*v1.Pod)) (stop func()) {
	k.Helper()
	w, err := k.client().CoreV1().Pods(k.namespace).Watch(k.Context(), metav1.ListOptions{TimeoutSeconds: new(int64(3600))})
	must(k.T, err)
	var wg sync.WaitGroup
	wg.Go(func() {
		for ev := range w.ResultChan() {
			if pod, ok := ev.Object.(*v1.Pod); ok && ev.Type != watch.Deleted {
				seen(pod)
			}
		}
	})
	return func() {
		w.Stop()
		wg.Wait()
	}
}

// nodeKilledWhileProbing checks that no pod becomes unready, even briefly.
func nodeKilledWhileProbing(k *tester) {
	held := k.hold(k.create(fullFeaturedPod(k, "probed")))
	stop := watchPods(k, func(pod *v1.Pod) {
		if err := ready(pod); err != nil {
			k.Errorf("pod %s: %v", pod.Name, err)
		}
	})
	for range 2 {
		k.killNode(k.T)
		k.restartNode(k.T)
		time.Sleep(4 * time.Second) // several tries of each probe
	}
	stop()
	k.requireUnchanged(held)
	requireOnce(k, "probed", k.awaitPodReady(held.pod), "init", "side", "main", "poststart")
}

func nodeKilledDuringPostStart(k *tester) {
	hook := execHook(`echo x >> /marks/pod-hook; sleep 5; echo x >> /marks/pod-ended`)
	pod := k.create(k.pod("hooked", `echo x >> /marks/pod-main; exec sleep 1d`, postStart(hook)))
	stop := watchPods(k, func(pod *v1.Pod) {
		if ready(pod) == nil && k.marked("pod-ended").IsZero() {
			k.Errorf("the pod is Ready before its hook has ended")
		}
	})
	k.awaitMark("pod-hook")
	time.Sleep(time.Second)
	k.killNode(k.T)
	k.restartNode(k.T)
	pod = k.awaitPodReady(pod)
	stop()
	requireOnce(k, "pod", pod, "hook", "ended", "main")
	k.requireUntouched(pod)
}

func debugContainerAndNewNode(k *tester) {
	pod := k.awaitPodReady(k.create(k.pod("patient", `exec sleep 12345`)))
	if _, err := addDebugContainer(k, pod.Name, "", `echo x >> /proc/1/root/marks/debugged; exit 3`); err != nil {
		k.Logf("kubectl debug: %v", err)
	}
	awaitDebugContainer(k, pod, 3)
	for _, c := range k.containers(k.T, pod.UID) {
		if c.GetMetadata().GetName() == "debugger" {
			_, err := k.host.Crictl(k.Context(), "rm", "-f", c.GetId())
			must(k.T, err)
		}
	}
	k.killNode(k.T)
	k.restartNode(k.T)
	must(k.T, k.awaitReady(k.Context()))
	time.Sleep(3 * time.Second) // time for an unwanted change to show
	if n := k.lines("debugged"); n != 1 {
		k.Errorf("the debug container ran %d times", n)
	}
	awaitDebugContainer(k, pod, 3)
}

// bothKilledDuringPodChurn kills tombolo node, tombolo host or both, twice for each pod creation and deletion.
func bothKilledDuringPodChurn(k *tester) {
	rounds := setting(k, killsVariable, usualKills, strconv.Atoi)
	seed := uint64(time.Now().UnixNano())
	k.Logf("seed %d", seed)
	random := rand.New(rand.NewPCG(seed, seed))
	var pods, gone []*v1.Pod
	for i := range rounds {
		pods = append(pods, k.create(fullFeaturedPod(k, fmt.Sprintf("pod-%d", i))))
		if i >= 2 {
			victim := k.awaitPodReady(pods[i-2])
			k.remove(victim)
			gone = append(gone, victim)
		}
		for range 2 {
			time.Sleep(time.Duration(random.IntN(1500)) * time.Millisecond)
			killSome(k, random)
		}
	}
	for _, pod := range gone {
		k.awaitGone(pod, 2*usual)
		k.awaitCollected(pod)
		requireOnce(k, pod.Name, nil, "init", "side", "main", "poststart", "prestop")
	}
	for _, pod := range pods[len(gone):] {
		pod = k.awaitPodReady(pod)
		requireOnce(k, pod.Name, pod, "init", "side", "main", "poststart")
		if running := k.running(k.T, pod.UID); len(running) != 2 {
			k.Errorf("pod %s runs %v", pod.Name, running)
		}
	}
}

// killSome kills one of the two processes, or both, and starts them again.
func killSome(k *tester, random *rand.Rand) {
	k.Helper()
	which := random.IntN(3)
	if k.inProcess {
		which = 0 // there is only one process
	}
	if which != 0 {
		k.killHost(k.T)
	}
	if which != 1 {
		k.killNode(k.T)
		k.restartNode(k.T)
	}
	if which != 0 {
		time.Sleep(time.Duration(random.IntN(500)) * time.Millisecond)
		must(k.T, k.reviveHost(k.Context()))
	}
}

func containerdLog(k *tester) []byte {
	k.Helper()
	log, err := os.ReadFile(filepath.Join(k.env.cluster.LogDir(), k.name+"-containerd.log"))
	must(k.T, err)
	return log
}

// containerdRestartsRepeatedly stops or kills containerd under pods of which some are probed and have sidecars.
func containerdRestartsRepeatedly(k *tester) {
	const count = 30
	restarts := setting(k, restartsVariable, usualRestarts, strconv.Atoi)
	var pods []*v1.Pod
	for i := range count {
		name := fmt.Sprintf("pod-%d", i)
		pod := k.pod(name, `trap "echo x >> /marks/`+name+`-term" TERM; echo x >> /marks/`+name+`-main; while :; do sleep 1; done`)
		if i%5 == 0 {
			pod = fullFeaturedPod(k, name)
		}
		pods = append(pods, k.create(pod))
	}
	var held []unchanged
	for _, pod := range pods {
		held = append(held, k.hold(k.await(pod, burstTimeout, "is Ready", ready)))
	}
	var mu sync.Mutex
	troubles := map[string]string{}
	stop := watchPods(k, func(pod *v1.Pod) {
		for _, c := range append(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses...) {
			if c.RestartCount > 0 || (c.State.Terminated != nil && c.Name != "init" && pod.DeletionTimestamp == nil) {
				mu.Lock()
				troubles[pod.Name] = fmt.Sprintf("container %s: %+v", c.Name, c)
				mu.Unlock()
			}
		}
	})
	begin := time.Now()
	for i := range restarts {
		if i%2 == 0 {
			must(k.T, k.host.StopContainerd(k.Context()))
		} else {
			must(k.T, k.host.KillContainerd())
		}
		time.Sleep(time.Duration(i) * 100 * time.Millisecond)
		must(k.T, k.host.StartContainerd(k.Context()))
		time.Sleep(time.Second)
	}
	k.Logf("%d restarts in %.1f s", restarts, time.Since(begin).Seconds())
	must(k.T, k.awaitReady(k.Context()))
	// The node still works: a new pod starts and finishes.
	last := k.awaitPodReady(k.create(fullFeaturedPod(k, "last")))
	d := k.watchDeletion(last, usual)
	k.requireStopped(d)
	stop()
	lost := lostByContainerd(k)
	for _, u := range held {
		if slices.ContainsFunc(slices.Collect(maps.Values(u.running)), func(id string) bool { return lost[id] }) {
			k.Logf("pod %s is not looked at: containerd itself did not find a container of it again: %s", u.pod.Name, troubles[u.pod.Name])
			continue
		}
		if text := troubles[u.pod.Name]; text != "" {
			k.Errorf("pod %s: %s", u.pod.Name, text)
		}
		k.requireUnchanged(u)
		requireOnce(k, u.pod.Name, k.awaitPodReady(u.pod), "main")
		if n := k.lines(u.pod.Name + "-term"); n != 0 {
			k.Errorf("pod %s was told to stop", u.pod.Name)
		}
	}
}

// lostContainer matches containerd's log line for a container whose shim does not respond within ten seconds of its start, as on an
// overloaded machine. Its state is unknown from then on, and a kubelet replaces it.
var lostContainer = regexp.MustCompile(`Failed to load container status for \\"([0-9a-f]+)\\"`)

// lostByContainerd are the ids of the containers that containerd lost when it started.
func lostByContainerd(k *tester) map[string]bool {
	k.Helper()
	lost := map[string]bool{}
	for _, found := range lostContainer.FindAllSubmatch(containerdLog(k), -1) {
		lost[string(found[1])] = true
	}
	return lost
}
