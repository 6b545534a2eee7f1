// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"fmt"
	"strings"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Violation is a broken invariant.
type Violation struct {
	// Invariant is its name in the design: "I1" to "I10".
	Invariant string
	At        time.Duration
	Text      string
}

// String returns one line.
func (v Violation) String() string {
	return fmt.Sprintf("%s at %.3fs: %s", v.Invariant, v.At.Seconds(), v.Text)
}

// Guard checks a world for invariant violations. It sees only externally observable state, never the engine's internals.
type Guard struct {
	w *World

	mu         sync.Mutex
	pods       map[types.UID]*podFacts
	containers map[string]*containerFacts
	published  map[string]int32 // container id -> exit code in the API
	hidden     bool
	outages    map[string]*outageLog
	violations []Violation
	// disconnections has the outages of the link and of the node process, and faults all others of the host.
	disconnections, faults outageLog
}

// podFacts is the recorded history of one pod.
type podFacts struct {
	spec *v1.Pod
	// ending reports that the pod was deleted or has terminated, so its containers may be stopped.
	ending bool
	// deletions are the deletion requests, oldest first.
	deletions []deletion
	// removed reports that the API no longer has the pod.
	removed bool
	// createdAt is when the pod was created.
	createdAt time.Duration
	// ended reports that a container of the pod exited for a reason other than the pod's termination.
	ended bool
	// images are the changes of the containers' images.
	images []imageChange
	// removes reports that the node is removing a sandbox of the pod with its containers, and has created no other since.
	removes bool
}

// imageChange is an image that a user set on a container.
type imageChange struct {
	at               time.Duration
	container, image string
}

// containerFacts is the recorded history of one container.
type containerFacts struct {
	uid       types.UID
	name      string
	alive     bool
	signalled bool
	hooks     int
	image     string
	createdAt time.Duration
	// failedStart reports that it is unknown whether the postStart hook ran.
	failedStart bool
	// stoppedAt is the time of the last StopContainer call, and killBy its kill deadline.
	stoppedAt, killBy time.Duration
	// hookBegan is when the preStop hook began, and hookTook how long it ran.
	hookBegan, hookTook time.Duration
	// stoppableBeforeDeletion reports that the node had a reason to stop the container when its pod was deleted.
	stoppableBeforeDeletion bool
	code                    int32
	done                    bool
	// reported is set once the API has had the container's id, and vanished if its record was removed externally. A container that
	// vanished before it was reported leaves no evidence.
	reported, vanished bool
	// removes reports that the node is removing the record.
	removes bool
}

// guard starts checking the world's invariants.
func (w *World) guard() *Guard {
	g := &Guard{
		w: w, pods: map[types.UID]*podFacts{}, containers: map[string]*containerFacts{}, published: map[string]int32{},
		outages: map[string]*outageLog{sideAPI: {}, sideHost: {}, sideNode: {}},
	}
	w.guarded = g
	w.trace.watch(g.handle)
	wrote := w.API.wrote
	w.API.wrote = func(before, after *v1.Pod) {
		wrote(before, after)
		g.checkStatus(before, after)
	}
	w.API.vanished = g.checkVanished
	w.API.edited = g.edited
	return g
}

// Violations returns the violations so far.
func (g *Guard) Violations() []Violation {
	g.mu.Lock()
	defer g.mu.Unlock()
	return append([]Violation(nil), g.violations...)
}

// broken records a violation. The guard is locked.
func (g *Guard) broken(at time.Duration, invariant, format string, args ...any) {
	g.violations = append(g.violations, Violation{invariant, at, fmt.Sprintf(format, args...)})
}

func (g *Guard) pod(uid types.UID) *podFacts {
	if g.pods[uid] == nil {
		g.pods[uid] = &podFacts{}
	}
	return g.pods[uid]
}

func (g *Guard) container(e Event) *containerFacts {
	if g.containers[e.ID] == nil {
		g.containers[e.ID] = &containerFacts{uid: e.UID, name: e.Container}
	}
	return g.containers[e.ID]
}

// handle processes one event. It is called with the trace locked, so it must access nothing of the world except its exemptions.
func (g *Guard) handle(e Event) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.trackOutage(e)
	switch e.Kind {
	case "created":
		c := g.container(e)
		c.image, c.createdAt = e.Image, e.At
	case "delete":
		g.deleted(e)
	case "gone":
		g.pod(e.UID).ending = true
		g.pod(e.UID).removed = true
	case "started":
		g.started(e)
	case "signal":
		g.signal(e)
	case "ended":
		g.ended(e)
	case "hook":
		g.hook(e)
	case "cri":
		switch e.Detail {
		case "StopContainer":
			g.stop(e)
		case "RemoveContainer":
			g.container(e).removes = true
		case "RemovePodSandbox":
			g.pod(e.UID).removes = true
		}
	case "sandbox":
		g.pod(e.UID).removes = false
	case "refused":
		g.broken(e.At, "I5", "%s", e.Text)
	case "removed":
		c := g.container(e)
		c.vanished = !c.removes && !g.pod(e.UID).removes
	}
}

func (g *Guard) deleted(e Event) {
	var name, grace string
	if _, err := fmt.Sscanf(e.Text, "delete %s grace=%s", &name, &grace); err != nil {
		return
	}
	d, err := time.ParseDuration(grace)
	p := g.pod(e.UID)
	for id, c := range g.containers {
		if c.uid == e.UID && len(p.deletions) == 0 {
			c.stoppableBeforeDeletion = g.mayStop(Event{At: e.At, UID: e.UID, Container: c.name, ID: id})
		}
	}
	p.ending = true
	if err == nil {
		p.deletions = append(p.deletions, deletion{e.At, d})
	}
}

// trackOutage records which sides the node can reach.
func (g *Guard) trackOutage(e Event) {
	g.hidden = g.hidden || e.Detail == "hidden"
	if e.Side == "" {
		return
	}
	logs := []*outageLog{g.outages[e.Side]}
	if e.Cause == "link" || e.Side == sideNode {
		logs = append(logs, &g.disconnections)
	} else if e.Side == sideHost {
		logs = append(logs, &g.faults)
	}
	for _, log := range logs {
		if e.Unreachable {
			log.lose(e.Cause, e.At)
		} else {
			log.regain(e.Cause, e.At)
		}
	}
}

// edited records the desired images of the containers.
func (g *Guard) edited(before, after *v1.Pod) {
	g.mu.Lock()
	defer g.mu.Unlock()
	p := g.pod(after.UID)
	if before == nil {
		p.createdAt = time.Since(g.w.trace.begin)
	}
	for i, c := range after.Spec.Containers {
		if before == nil || before.Spec.Containers[i].Image != c.Image {
			p.images = append(p.images, imageChange{time.Since(g.w.trace.begin), c.Name, c.Image})
		}
	}
}

// started checks I2: two containers of one pod and name never run at once.
func (g *Guard) started(e Event) {
	for id, c := range g.containers {
		if c.alive && id != e.ID && c.uid == e.UID && c.name == e.Container {
			g.broken(e.At, "I2", "%s/%s starts while another instance is running", e.UID, e.Container)
		}
	}
	c := g.container(e)
	c.alive = true
	if isEphemeral(e.Container) {
		for id, other := range g.containers {
			began := other.alive || other.done && (other.reported || !other.vanished)
			if id != e.ID && other.uid == e.UID && other.name == e.Container && began {
				g.broken(e.At, "I2", "%s/%s is ephemeral and starts a second time", e.UID, e.Container)
			}
		}
	}
}

func (g *Guard) ended(e Event) {
	c := g.container(e)
	c.alive, c.done, c.code = false, true, e.Code
	if p := g.pod(e.UID); !p.ending {
		p.ended = true
	}
}

// mayStop reports whether there is a reason to stop a container.
func (g *Guard) mayStop(e Event) bool {
	p, c := g.pod(e.UID), g.container(e)
	if p.ending || c.failedStart || p.changed(c) || g.w.exemptions.mayStop(e.UID, e.Container, e.ID) || p.expired(e.At) {
		return true
	}
	done := p.ended || g.w.exemptions.mayTerminatePod(e.UID)
	return done && p.spec != nil && (isSidecar(p.spec, e.Container) || isEphemeral(e.Container))
}

// expired reports whether the pod's active deadline has passed. The deadline counts from the pod's start time at the earliest.
func (p *podFacts) expired(at time.Duration) bool {
	if p.spec == nil || p.spec.Spec.ActiveDeadlineSeconds == nil {
		return false
	}
	return at+rounding >= p.createdAt+time.Duration(*p.spec.Spec.ActiveDeadlineSeconds)*time.Second
}

// isEphemeral reports whether the name is that of the generated ephemeral containers.
func isEphemeral(container string) bool { return container == debugContainer }

// changed reports whether the container's image differs, or differed, from one that a node may consider desired.
func (p *podFacts) changed(c *containerFacts) bool {
	current := ""
	for _, change := range p.images {
		if change.container != c.name {
			continue
		}
		current = change.image
		if change.at >= c.createdAt && change.image != c.image {
			return true
		}
	}
	return current != "" && current != c.image
}

func isSidecar(p *v1.Pod, container string) bool {
	for _, c := range p.Spec.InitContainers {
		if c.Name == container {
			return c.RestartPolicy != nil && *c.RestartPolicy == v1.ContainerRestartPolicyAlways
		}
	}
	return false
}

// signal checks I3, I4 and I7 when a container is signalled.
func (g *Guard) signal(e Event) {
	c := g.container(e)
	first := !c.signalled
	c.signalled = true
	if !first {
		return
	}
	if !g.mayStop(e) {
		invariant := "I3"
		if g.hidden {
			invariant = "I7"
		}
		g.broken(e.At, invariant, "%s/%s is stopped without a reason", e.UID, e.Container)
	}
	p := g.pod(e.UID)
	if p.spec == nil || preStopOf(p.spec, e.Container) == nil || g.w.exemptions.noHook(e.ID) {
		return
	}
	if c.hooks == 0 {
		g.broken(e.At, "I4", "%s/%s is stopped before its preStop hook was started", e.UID, e.Container)
	}
}

// hook checks I4: a hook runs once, and only if the container is to be stopped.
func (g *Guard) hook(e Event) {
	if e.Detail == "postStart" && strings.HasSuffix(e.Text, " interrupted") {
		g.container(e).failedStart = true // the container is terminated next
	}
	if e.Detail != "preStop" {
		return
	}
	c := g.container(e)
	if !strings.HasSuffix(e.Text, " begins") {
		c.hookTook = e.At - c.hookBegan
		return
	}
	c.hookBegan = e.At
	c.hooks++
	if c.hooks > 1 {
		g.broken(e.At, "I4", "the preStop hook of %s/%s is started twice", e.UID, e.Container)
	}
	if c.done {
		g.broken(e.At, "I4", "the preStop hook of %s/%s is started after the container exited", e.UID, e.Container)
	}
	if !g.mayStop(e) {
		g.broken(e.At, "I4", "the preStop hook of %s/%s runs without a reason to stop the container", e.UID, e.Container)
	}
}

// checkVanished checks I1 when an object is removed.
func (g *Guard) checkVanished(p *v1.Pod, by string) {
	if by != "node" {
		return
	}
	if alive := g.w.Runtime.Running(p.UID); len(alive) > 0 {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.broken(time.Since(g.w.trace.begin), "I1", "the object of %s goes while %q run", p.UID, alive)
	}
}

// checkStatus checks I5 when a status is written by the node.
func (g *Guard) checkStatus(before, after *v1.Pod) {
	g.mu.Lock()
	defer g.mu.Unlock()
	at := time.Since(g.w.trace.begin)
	if terminal(before) && before.Status.Phase != after.Status.Phase {
		g.broken(at, "I5", "the phase of %s goes from %s to %s", after.UID, before.Status.Phase, after.Status.Phase)
	}
	for _, old := range containerStatuses(before) {
		if s := statusOf(after, old.Name); s != nil && s.RestartCount < old.RestartCount {
			g.broken(at, "I5", "the restart count of %s/%s falls from %d to %d", after.UID, old.Name, old.RestartCount, s.RestartCount)
		}
	}
	for _, s := range containerStatuses(after) {
		for _, id := range idsOf(s) {
			if c := g.containers[id]; c != nil {
				c.reported = true
			}
		}
		for _, end := range []*v1.ContainerStateTerminated{s.State.Terminated, s.LastTerminationState.Terminated} {
			if end != nil && end.ContainerID != "" {
				g.checkExit(at, after, s.Name, end)
			}
		}
	}
}

// idsOf returns the container ids in a status.
func idsOf(s v1.ContainerStatus) (ids []string) {
	reported := []string{s.ContainerID}
	for _, end := range []*v1.ContainerStateTerminated{s.State.Terminated, s.LastTerminationState.Terminated} {
		if end != nil {
			reported = append(reported, end.ContainerID)
		}
	}
	for _, id := range reported {
		if _, id, ok := strings.Cut(id, "://"); ok {
			ids = append(ids, id)
		}
	}
	return ids
}

func terminal(p *v1.Pod) bool {
	return p.Status.Phase == v1.PodSucceeded || p.Status.Phase == v1.PodFailed
}

// reasonGuess is the reason that accompanies an unknown exit code.
const reasonGuess = "ContainerStatusUnknown"

// stoppedEarly reports whether the container was stopped before it completed, and the status reports that instead of its exit code
// 0.
func (c *containerFacts) stoppedEarly(end *v1.ContainerStateTerminated) bool {
	return (c.stoppedAt > 0 || c.hooks > 0) && c.code == 0 && end.ExitCode == 137 && strings.HasPrefix(end.Message, "It was stopped before its work was done")
}

// checkExit checks that an exit code is the actual one. A guessed code may be replaced by the actual one; no other change is
// allowed.
func (g *Guard) checkExit(at time.Duration, p *v1.Pod, container string, end *v1.ContainerStateTerminated) {
	_, id, _ := strings.Cut(end.ContainerID, "://")
	if known, ok := g.published[id]; ok {
		if known != end.ExitCode {
			g.broken(at, "I5", "the exit code of %s/%s goes from %d to %d", p.UID, container, known, end.ExitCode)
		}
		return
	}
	if end.Reason == reasonGuess {
		return
	}
	g.published[id] = end.ExitCode
	c := g.containers[id]
	if c != nil && c.done && c.code != end.ExitCode && !c.stoppedEarly(end) {
		g.broken(at, "I5", "the exit code of %s/%s is %d, the API has %d (%s)", p.UID, container, c.code, end.ExitCode, end.Reason)
	}
}
