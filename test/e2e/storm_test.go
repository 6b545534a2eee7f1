// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// disturbance is a test that kills, cuts and restarts, and so needs a node of its own.
type disturbance struct {
	name string
	run  func(*tester)
}

// runAlone runs tests serially on a site that no other test uses meanwhile.
func runAlone(t *testing.T, s *site, tests []disturbance) {
	t.Helper()
	for _, tc := range tests {
		t.Run(tc.name, func(t *testing.T) {
			must(t, s.awaitReady(t.Context()))
			tc.run(on(t, s))
		})
		if t.Failed() {
			return // the next subtest would only repeat the failure
		}
	}
}

func TestPodsSurviveProcessRestartsAndLinkOutages(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	runAlone(t, require(t).storm, []disturbance{
		{"a killed node process leaves containers alone and catches up", killedNodeCatchesUp},
		{"a graceful stop of the node process leaves pods running", stoppedNode},
		{"a node process killed at any moment starts each container once", nodeKilledWhilePodsStart},
		{"a node process killed during a deletion finishes it with one hook", nodeKilledDuringPodDeletion},
		{"a killed host process makes the node NotReady and nothing else", killedHost},
		{"a host process may start before containerd", hostBeforeContainerd},
		{"a node process killed around an exit hook runs it once", nodeKilledDuringHookAfterExit},
		{"a killed node process does not change the readiness of probed pods", nodeKilledWhileProbing},
		{"a node process killed during a postStart hook runs it once", nodeKilledDuringPostStart},
		{"a node process killed during a resize finishes it", nodeKilledDuringResize},
		{"a debug container is not run again by a new node process", debugContainerAndNewNode},
		{"disconnected clients leak nothing", clientsDisconnect},
	})
}

// TestManyPodsSurviveFaults is not parallel, because starting its pods saturates the CPU for minutes.
func TestManyPodsSurviveFaults(t *testing.T) {
	testbed.Long(t)
	runAlone(t, require(t).squall, []disturbance{
		{"a container whose start outlives the node process and its pod is stopped in order", deletedDuringStartOfKilledNode},
		{"a link cut during pod starts, hooks, probes and exits changes nothing", linkCutInTheMiddle},
		{"both processes are killed repeatedly during pod churn", bothKilledDuringPodChurn},
		{"containerd restarts repeatedly under thirty pods", containerdRestartsRepeatedly},
		{"static pods follow their manifest files, with and without the API server", staticPodsFollowManifestFiles},
		{"a static pod follows its manifest URL", staticPodFollowsManifestURL},
	})
}

// restarted checks that the same containers run, with the same restart counts.
type unchanged struct {
	pod     *v1.Pod
	running map[string]string
}

// hold remembers a Ready pod.
func (k *tester) hold(pod *v1.Pod) unchanged {
	k.Helper()
	pod = k.awaitPodReady(pod)
	return unchanged{pod: pod, running: k.running(k.T, pod.UID)}
}

// requireUnchanged fails if a container of the pod was restarted, or its status shows a restart.
func (k *tester) requireUnchanged(u unchanged) {
	k.Helper()
	pod := k.awaitPodReady(u.pod)
	for name, id := range k.running(k.T, pod.UID) {
		if u.running[name] != id {
			k.Errorf("container %s of pod %s was %s and is %s", name, pod.Name, u.running[name], id)
		}
	}
	for i, c := range pod.Status.ContainerStatuses {
		if was := u.pod.Status.ContainerStatuses[i]; c.RestartCount != was.RestartCount || c.ContainerID != was.ContainerID {
			k.Errorf("container %s of pod %s: %d restarts and id %s, was %d and %s", c.Name, pod.Name, c.RestartCount, c.ContainerID, was.RestartCount, was.ContainerID)
		}
	}
}

func killedNodeCatchesUp(k *tester) {
	// This pod has already restarted once.
	steady := k.create(k.pod("steady", `echo x >> /marks/steady; test $(wc -l < /marks/steady) -ge 2 && exec sleep 1d`))
	deleted := k.create(k.pod("deleted", `trap "exit 0" TERM; sleep 1d & while :; do wait; done`, grace(20), preStop(`echo x >> /marks/deleted-hook; sleep 1`)))
	starting := k.create(k.pod("starting", `echo x >> /marks/main; exec sleep 1d`,
		initContainer("init", `echo x >> /marks/init; until [ -e /marks/go ]; do sleep 0.1; done`)))
	orphan := k.create(k.pod("orphan", `trap "exit 0" TERM; sleep 1d & while :; do wait; done`))
	k.await(steady, usual, "runs after a restart", func(p *v1.Pod) error {
		if len(p.Status.ContainerStatuses) == 1 && p.Status.ContainerStatuses[0].RestartCount == 1 {
			return ready(p)
		}
		return errNotYet
	})
	held := k.hold(steady)
	k.awaitPodReady(deleted)
	k.awaitPodReady(orphan)
	k.awaitMark("init")

	k.killNode(k.T)
	k.remove(deleted)
	k.forceRemove(orphan)
	k.put("go")
	time.Sleep(2 * time.Second)
	if running := k.running(k.T, orphan.UID); len(running) != 1 {
		k.Errorf("containers of a pod ended without anybody to stop them: %v", running)
	}
	k.restartNode(k.T)

	k.awaitGone(deleted, usual)
	if n := k.lines("deleted-hook"); n != 1 {
		k.Errorf("the hook of the pod that was deleted meanwhile ran %d times", n)
	}
	started := k.awaitPodReady(starting)
	k.awaitLines("main", 1)
	if init, main := k.lines("init"), k.lines("main"); init != 1 || main != 1 {
		k.Errorf("the init container ran %d times and the main container %d times, want once", init, main)
	}
	if c := started.Status.ContainerStatuses[0]; c.RestartCount != 0 {
		k.Errorf("the container after the init phase has %d restarts", c.RestartCount)
	}
	k.awaitCollected(orphan)
	k.awaitCollected(deleted)
	k.requireUnchanged(held)
}

func stoppedNode(k *tester) {
	held := k.hold(k.create(k.pod("steady", `trap "touch /marks/term" TERM; sleep 1d & while :; do wait; done`)))
	must(k.T, k.nodeProc.Stop(k.Context())) // SIGTERM
	if err := k.nodeProc.Err(); err != nil {
		k.Errorf("tombolo node ended with %v; log %s", err, k.nodeProc.LogFile())
	}
	k.restartNode(k.T)
	must(k.T, k.awaitReady(k.Context()))
	k.requireUnchanged(held)
	if !k.marked("term").IsZero() {
		k.Error("the pod was told to stop, too")
	}
}

func nodeKilledWhilePodsStart(k *tester) {
	for i := range 5 {
		name := fmt.Sprintf("start-%d", i)
		pod := k.create(k.pod(name, `echo x >> /marks/`+name+`-main; exec sleep 1d`, restart(v1.RestartPolicyAlways),
			initContainer("init", `echo x >> /marks/`+name+`-init; sleep 0.3`)))
		time.Sleep(time.Duration(i) * 350 * time.Millisecond)
		k.killNode(k.T)
		k.restartNode(k.T)
		got := k.awaitPodReady(pod)
		if n := got.Status.ContainerStatuses[0].RestartCount + got.Status.InitContainerStatuses[0].RestartCount; n != 0 {
			k.Errorf("killed %d ms after the creation: %d restarts are told", i*350, n)
		}
		for _, c := range []string{"init", "main"} {
			k.awaitLines(name+"-"+c, 1)
			if n := k.lines(name + "-" + c); n != 1 {
				k.Errorf("killed %d ms after the creation: container %s started %d times", i*350, c, n)
			}
		}
		if running := k.running(k.T, pod.UID); len(running) != 1 {
			k.Errorf("running containers %v", running)
		}
	}
}

func nodeKilledDuringPodDeletion(k *tester) {
	pod := k.awaitPodReady(k.create(k.pod("ending", `trap "touch /marks/term; exit 0" TERM; sleep 1d & while :; do wait; done`,
		grace(20), preStop(`echo x >> /marks/hook; sleep 4; echo x >> /marks/hook-ended`))))
	begin := time.Now()
	k.remove(pod)
	k.awaitMark("hook")
	k.killNode(k.T)
	k.restartNode(k.T)
	k.awaitGone(pod, usual)
	if took := time.Since(begin); took > 20*time.Second+slack+teardown {
		k.Errorf("the deletion took %v", took)
	}
	if began, ended := k.lines("hook"), k.lines("hook-ended"); began != 1 || ended != 1 {
		k.Errorf("the hook began %d times and ended %d times", began, ended)
	}
	if term, hook := k.marked("term"), k.marked("hook-ended"); term.IsZero() || term.Before(hook) {
		k.Errorf("SIGTERM at %v, the hook ended at %v", term, hook)
	}
	k.awaitCollected(pod)
}

func killedHost(k *tester) {
	k.requireHostProcess()
	held := k.hold(k.create(k.pod("steady", `exec sleep 1d`)))
	deleted := k.awaitPodReady(k.create(k.pod("deleted", `trap "exit 0" TERM; sleep 1d & while :; do wait; done`, grace(120), preStop(`echo x >> /marks/hook`))))
	k.killHost(k.T)
	began := time.Now()
	eventually(k.T, 40*time.Second, "the node is NotReady and names the link", func() error {
		c, err := k.readyCondition(k.Context())
		if err != nil || c.Status == v1.ConditionTrue {
			return fmt.Errorf("%+v, %w", c, err)
		}
		if !strings.Contains(c.Message, k.target()) {
			return fmt.Errorf("the message does not name the link: %+v", c)
		}
		return nil
	})
	k.Logf("NotReady after %v", time.Since(began))
	if running := k.running(k.T, held.pod.UID); len(running) != 1 {
		k.Errorf("running containers without tombolo host: %v", running)
	}
	// Changes that are requested during the outage take effect afterwards.
	k.remove(deleted)
	wanted := k.create(k.pod("wanted", `exec sleep 1d`, func(p *v1.Pod) {
		p.Spec.NodeName = k.name // the scheduler would wait for the node
	}))
	time.Sleep(3 * time.Second)
	if got, err := k.get(deleted); err != nil || got.Status.Phase != v1.PodRunning {
		k.Errorf("a pod that cannot be reached was let go: %v", err)
	}
	must(k.T, k.reviveHost(k.Context()))
	began = time.Now()
	eventually(k.T, 10*time.Second, "the node is Ready again", func() error {
		c, err := k.readyCondition(k.Context())
		if err != nil || c.Status != v1.ConditionTrue {
			return fmt.Errorf("%+v, %w", c, err)
		}
		return nil
	})
	k.Logf("Ready again after %v", time.Since(began))
	k.awaitGone(deleted, usual)
	if n := k.lines("hook"); n != 1 {
		k.Errorf("the hook ran %d times", n)
	}
	k.awaitPodReady(wanted)
	k.requireUnchanged(held)
}

func hostBeforeContainerd(k *tester) {
	k.requireHostProcess()
	held := k.hold(k.create(k.pod("steady", `exec sleep 1d`)))
	k.stopHost()
	must(k.T, k.host.StopContainerd(k.Context()))
	must(k.T, k.reviveHost(k.Context()))
	eventually(k.T, usual, "the node is NotReady", func() error {
		c, err := k.readyCondition(k.Context())
		if err != nil || c.Status == v1.ConditionTrue {
			return fmt.Errorf("%+v, %w", c, err)
		}
		return nil
	})
	must(k.T, k.host.StartContainerd(k.Context()))
	must(k.T, k.awaitReady(k.Context()))
	k.requireUnchanged(held)
}

// clientsDisconnect has kubectl killed in the middle of every kind of stream, many times.
func clientsDisconnect(k *tester) {
	const rounds, tolerance = 5, 8
	webServer(k, "web")
	k.awaitPodReady(k.create(k.pod("shell", `while :; do echo tick; sleep 1; done`)))
	streams := func() {
		ctx, cancel := context.WithCancel(k.Context())
		defer cancel()
		var ends, flows []func() error
		for _, args := range [][]string{
			{"exec", "-i", "shell", "--", "cat"},
			{"logs", "-f", "shell"},
			{"attach", "shell"},
		} {
			cmd := k.kubectlCommand(ctx, args...)
			in, err := cmd.StdinPipe() // stays open
			must(k.T, err)
			out, err := cmd.StdoutPipe()
			must(k.T, err)
			must(k.T, cmd.Start())
			ends = append(ends, cmd.Wait)
			flows = append(flows, func() error {
				_, written := io.WriteString(in, "x\n") // cat echoes this input
				_, read := io.ReadFull(out, make([]byte, 1))
				return errors.Join(written, read)
			})
		}
		address := portForward(ctx, k, "web")
		must(k.T, fetch(ctx, address, "x"))
		// Containerd leaves a command running whose client disconnects while it is being started, which can take seconds.
		for _, flow := range flows {
			must(k.T, flow())
		}
		cancel() // SIGKILL
		for _, wait := range ends {
			_ = wait()
		}
	}
	streams() // warm-up, for one-time allocations
	time.Sleep(3 * time.Second)
	hostBefore, nodeBefore := k.goroutines()
	for range rounds {
		streams()
	}
	eventually(k.T, usual, "goroutines end with their clients", func() error {
		if h, n := k.goroutines(); h > hostBefore+tolerance || n > nodeBefore+tolerance {
			return fmt.Errorf("host %d, was %d; node %d, was %d", h, hostBefore, n, nodeBefore)
		}
		return nil
	})
	eventually(k.T, usual, "processes end with their clients", func() error {
		if ps := k.kubectl("exec", "shell", "--", "ps"); strings.Contains(ps, " cat\n") {
			return fmt.Errorf("there is\n%s", ps)
		}
		return nil
	})
}
