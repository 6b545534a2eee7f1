// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle"
	"github.com/tombolo-dev/tombolo/test/fakecri"
)

// identity is the node and cluster identity of every world.
var identity = cri.Identity{Cluster: "scenario", Node: "node"}

// World is an API, a runtime and a host that outlive the nodes run against them.
type World struct {
	API     *API
	Runtime *fakecri.Runtime
	Host    *Host

	t     testing.TB
	trace *Trace
	// life guards node. It is a channel because a goroutine that waits for a mutex blocks the bubble's clock, and a node may need
	// time to exit.
	life   chan struct{}
	node   *node
	traps  traps
	logger *slog.Logger
	// exemptions are the operations on pods that allow a node to stop their containers.
	exemptions *exemptions
	guarded    *Guard
	// silent is when the host became unresponsive, or nil while it responds.
	silent atomic.Pointer[time.Time]
	// mutate changes the options of each engine before it is created.
	mutate func(*lifecycle.Options)
}

// newWorld creates a world without a node. It must be called in a bubble.
func newWorld(t testing.TB) *World { return newSkewedWorld(t, 0) }

// newSkewedWorld creates a world whose host clock is skewed.
func newSkewedWorld(t testing.TB, skew time.Duration) *World {
	w := &World{t: t, trace: &Trace{begin: time.Now()}, logger: discard, exemptions: newExemptions(), life: make(chan struct{}, 1)}
	w.Runtime = fakecri.New(fakecri.Options{Identity: identity, Skew: skew, Observe: w.observe})
	w.API = newAPI(w.trace)
	w.Host = newHost(w.trace, w.Runtime)
	w.API.wrote = w.wrote
	return w
}

// note adds a trace line that concerns no pod.
func (w *World) note(text string) { w.trace.add(time.Now(), Event{Text: text}) }

// quiet holds the read-only calls.
var quiet = []string{
	"ListContainers", "ListPodSandbox", "ContainerStatus", "PodSandboxStatus", "ImageStatus", "ListImages", "Status", "Version",
	"ImageFsInfo", "ListContainerStats", "ListPodSandboxStats", "RuntimeConfig",
}

// observe converts runtime events into trace lines.
func (w *World) observe(e fakecri.Event) {
	out := Event{UID: e.UID, Container: e.Container, ID: e.ID, Grace: e.Grace, Code: e.ExitCode, Image: e.Image}
	what := string(e.UID)
	if e.Container != "" {
		what += "/" + e.Container
	}
	switch e.Kind {
	case fakecri.CallArrived:
		if slices.Contains(quiet, e.Method) {
			return
		}
		out.Detail = e.Method
		if what == "" {
			what = e.Image
		}
		out.Text = fmt.Sprintf("cri %s %s", e.Method, what)
		if e.Method == "StopContainer" {
			out.Text += fmt.Sprintf(" grace=%s", e.Grace)
		}
	case fakecri.Signalled:
		out.Detail = e.Signal
		out.Text = fmt.Sprintf("signal %s %s", what, e.Signal)
	case fakecri.ContainerExited:
		out.Text = fmt.Sprintf("ended %s code=%d", what, e.ExitCode)
	default:
		out.Text = fmt.Sprintf("%s %s", e.Kind, what)
	}
	w.trace.add(e.At, out)
}

// wrote converts a status change into trace lines, one for each user-visible change.
func (w *World) wrote(before, after *v1.Pod) {
	add := func(format string, args ...any) {
		w.trace.add(time.Now(), Event{Text: "status " + after.Name + " " + fmt.Sprintf(format, args...), UID: after.UID})
	}
	if before.Status.Phase != after.Status.Phase {
		add("phase=%s", after.Status.Phase)
	}
	if before.Status.Reason != after.Status.Reason {
		add("reason=%s", after.Status.Reason)
	}
	if a, b := ready(before), ready(after); a != b {
		add("ready=%t", b)
	}
	old := map[string]string{}
	for _, c := range containerStatuses(before) {
		old[c.Name] = describe(c)
	}
	for _, c := range containerStatuses(after) {
		if text := describe(c); text != old[c.Name] {
			add("%s %s", c.Name, text)
		}
	}
}

// describe summarizes a container status.
func describe(c v1.ContainerStatus) string {
	state := "unknown"
	switch {
	case c.State.Waiting != nil:
		state = "waiting:" + c.State.Waiting.Reason
	case c.State.Running != nil:
		state = "running"
	case c.State.Terminated != nil:
		state = fmt.Sprintf("terminated:%s:%d", c.State.Terminated.Reason, c.State.Terminated.ExitCode)
	}
	return fmt.Sprintf("%s restarts=%d", state, c.RestartCount)
}

func containerStatuses(p *v1.Pod) []v1.ContainerStatus {
	return slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses, p.Status.EphemeralContainerStatuses)
}

func statusOf(p *v1.Pod, container string) *v1.ContainerStatus {
	for _, c := range containerStatuses(p) {
		if c.Name == container {
			return &c
		}
	}
	return nil
}

func ready(p *v1.Pod) bool {
	return slices.ContainsFunc(p.Status.Conditions, func(c v1.PodCondition) bool {
		return c.Type == v1.PodReady && c.Status == v1.ConditionTrue
	})
}

// Cut cuts the link to the host and its runtime; Mend restores it.
func (w *World) Cut() {
	w.beginOutage(sideHost, "link", "link cut")
	w.Silence()
	w.Host.cut()
	w.Runtime.Cut()
}

// Silence makes the host unresponsive until Mend. The node detects that only later, or at a Cut.
func (w *World) Silence() {
	now := time.Now()
	w.silent.CompareAndSwap(nil, &now)
}

// LastSeen returns when data last arrived from the host.
func (w *World) LastSeen() time.Time {
	if since := w.silent.Load(); since != nil {
		return *since
	}
	return time.Now()
}

// Mend restores the link after Cut.
func (w *World) Mend() {
	w.endOutage(sideHost, "link", "link mended")
	w.silent.Store(nil)
	w.Host.mend()
	w.Runtime.Mend()
}

// KillHost simulates a crash of the host process, which all calls pass through. Mend starts a new one.
func (w *World) KillHost() {
	w.beginOutage(sideHost, "link", "host dies")
	w.Silence()
	w.Host.Die()
	w.Runtime.Cut()
}

// podName is the full name of a pod of a world.
func podName(name string) types.NamespacedName {
	return types.NamespacedName{Namespace: "default", Name: name}
}

// registerPod registers a pod with the host and the guard before it is created.
func (w *World) registerPod(p *v1.Pod) {
	if w.guarded != nil {
		w.guarded.mu.Lock()
		w.guarded.pod(p.UID).spec = p
		w.guarded.mu.Unlock()
	}
	w.Host.state.Lock()
	defer w.Host.state.Unlock()
	w.Host.pods[p.UID] = string(p.UID)
}

// SetTrap kills the node at a call; a new node starts after the delay.
func (w *World) SetTrap(t Trap, pause time.Duration) {
	w.traps.mu.Lock()
	defer w.traps.mu.Unlock()
	w.traps.set = append(w.traps.set, armed{t, pause})
}

// close stops the node, so that the bubble can exit.
func (w *World) close() {
	w.traps.disarm()
	w.KillNode()
}
