// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/test/fakecri"
)

// addOp generates one operation and, for a lasting fault, its recovery.
func (d generator) addOp() {
	ops := []func(generator, time.Duration){
		generator.gracefulDelete, generator.gracefulDelete, generator.forceDelete, generator.recreate, generator.newImage,
		generator.containerExit, generator.containerExit, generator.lose, generator.sandboxDeath, generator.cut, generator.hostDeath,
		generator.nodeDeath, generator.nodeDeath, generator.trap, generator.trap, generator.runtimeFault, generator.runtimeFault,
		generator.runtimeFault, generator.hostFault, generator.apiFault, generator.apiDown, generator.silence, generator.emptyLists,
		generator.touch, generator.probeFault, generator.probeFault, generator.debug, generator.clockStep, generator.runtimeRestart, generator.recordsVanish,
	}
	ops[d.IntN(len(ops))](d, d.within(busy))
}

// lasting returns the duration of a lasting fault.
func (d generator) lasting() time.Duration {
	return d.within([]time.Duration{2 * time.Second, 15 * time.Second, 90 * time.Second}[d.IntN(3)])
}

func (d generator) gracefulDelete(at time.Duration) {
	p, grace := d.pod(), time.Duration(1+d.IntN(40))*time.Second
	d.op(at, fmt.Sprintf("delete %s %s", p.Name, grace), func(pl *player) { pl.API.Delete(nameOf(p), grace) })
}

func (d generator) forceDelete(at time.Duration) {
	p := d.pod()
	d.op(at, "force delete "+p.Name, func(pl *player) { pl.API.Delete(nameOf(p), 0) })
}

// recreate creates another pod with the same name, force-deleting the old one if it still exists.
func (d generator) recreate(at time.Duration) {
	d.addPod(d.pod().Name, len(d.h.Pods)+1, at)
}

func (d generator) newImage(at time.Duration) {
	p, image := d.pod(), fmt.Sprintf("busybox:%d", 2+d.IntN(3))
	d.op(at, "image of "+p.Name, func(pl *player) {
		pl.API.Edit(nameOf(p), func(p *v1.Pod) { p.Spec.Containers[0].Image = image })
	})
}

// touch makes an update that requires no action.
func (d generator) touch(at time.Duration) {
	p, value := d.pod(), fmt.Sprint(d.IntN(1000))
	d.op(at, "label of "+p.Name, func(pl *player) {
		pl.API.Edit(nameOf(p), func(p *v1.Pod) { p.Labels = map[string]string{"touched": value} })
	})
}

// some picks one of the running containers by a previously generated number.
func (p *player) some(n int) (fakecri.Container, bool) {
	var alive []fakecri.Container
	for _, c := range p.Runtime.Containers("") {
		if c.Alive {
			alive = append(alive, c)
		}
	}
	if len(alive) == 0 {
		return fakecri.Container{}, false
	}
	return alive[n%len(alive)], true
}

func (d generator) containerExit(at time.Duration) {
	n, code := d.IntN(100), []int32{0, 1, 137}[d.IntN(3)]
	d.op(at, "a container exits", func(pl *player) {
		if c, ok := pl.some(n); ok {
			pl.Runtime.Exit(c.ID, code)
		}
	})
}

func (d generator) lose(at time.Duration) {
	n := d.IntN(100)
	d.op(at, "a container is lost", func(pl *player) {
		// The node never acts on an ephemeral container.
		if c, ok := pl.some(n); ok && c.Name != debugContainer {
			pl.exemptions.lose(c.UID, c.ID)
			pl.note(fmt.Sprintf("lost %s/%s", c.UID, c.Name))
			pl.Runtime.Lose(c.ID)
		}
	})
}

func (d generator) sandboxDeath(at time.Duration) {
	p := d.pod()
	d.op(at, "the sandbox of "+string(p.UID)+" dies", func(pl *player) {
		for _, s := range pl.Runtime.Sandboxes(p.UID) {
			if s.Ready {
				pl.note("sandbox of " + string(p.UID) + " dies")
				pl.Runtime.KillSandbox(s.ID)
			}
		}
	})
}

func (d generator) cut(at time.Duration) {
	d.op(at, "cut", func(pl *player) { pl.Cut() })
	d.op(at+d.lasting(), "mend", func(pl *player) { pl.Mend() })
}

func (d generator) hostDeath(at time.Duration) {
	d.op(at, "host dies", func(pl *player) { pl.KillHost() })
	d.op(at+d.lasting(), "mend", func(pl *player) { pl.Mend() })
}

func (d generator) nodeDeath(at time.Duration) {
	d.op(at, "node dies", func(pl *player) { pl.KillNode() })
	d.op(at+d.lasting(), "node starts", func(pl *player) { pl.StartNode() })
}

func (d generator) trap(at time.Duration) {
	methods := []string{
		"RunPodSandbox", "CreateContainer", "StartContainer", "StopContainer", "StopPodSandbox", "RemoveContainer", "RunHook",
		"PatchPodStatus", "DeletePod", "RemovePod", "PullImage", "EnsurePod",
	}
	t, pause := Trap{Method: methods[d.IntN(len(methods))], After: d.chance(2)}, d.within(10*time.Second)
	d.op(at, fmt.Sprintf("trap %+v", t), func(pl *player) { pl.SetTrap(t, pause) })
}

var errBroken = errors.New("it is broken")

func (d generator) runtimeFault(at time.Duration) {
	methods := []string{
		"RunPodSandbox", "CreateContainer", "StartContainer", "StopContainer", "StopPodSandbox", "RemoveContainer",
		"RemovePodSandbox", "ContainerStatus", "PodSandboxStatus", "ListContainers", "ListPodSandbox", "PullImage", "ImageStatus",
	}
	f := fakecri.Fault{Method: methods[d.IntN(len(methods))], Times: 1 + d.IntN(3)}
	if d.chance(2) {
		f.Selector.UID = d.pod().UID
	}
	switch d.IntN(5) {
	case 0:
		f.Err = errBroken
	case 1:
		f.Err = errdefs.ErrUnavailable
	case 2:
		f.Lost = true
	case 3:
		f.Hang = true
	case 4:
		f.Delay, f.Late = d.lasting(), d.chance(2)
	}
	f.Dies = f.Method == "StartContainer" && f.Times > 1 && !f.Lost && !f.Late
	d.lastingFault(at, sideHost, fmt.Sprintf("runtime fault %+v", f), func(pl *player) func() { return pl.Runtime.Inject(f).Remove })
}

func (d generator) lastingFault(at time.Duration, side, name string, begin func(*player) func()) {
	var end func()
	key := fmt.Sprintf("%s %d", name, len(d.h.Ops))
	d.op(at, name, func(pl *player) {
		pl.beginOutage(side, key, "fault "+name)
		undo := begin(pl)
		end = func() {
			undo()
			pl.endOutage(side, key, "fault ends "+name)
		}
		pl.heals[key] = end
	})
	d.op(at+d.lasting(), "end of "+name, func(pl *player) {
		if pl.heals[key] != nil {
			end()
			delete(pl.heals, key)
		}
	})
}

// hostFault breaks a host method. The node may abandon a hanging hook, so the hook is exempted.
func (d generator) hostFault(at time.Duration) {
	methods := []string{"RunHook", "RunHook", "EnsurePod", "RemovePod", "ListPods", "EnsureTerminationLog", "EnsureHostsFile", "ReadTail", "RestartCount", "WatchPods", "Probe"}
	f := Fault{Method: methods[d.IntN(len(methods))], Times: 1 + d.IntN(3)}
	d.breakCall(&f)
	if f.Method == "RunHook" {
		f.Hang, f.Delay = false, 0
		if !f.Lost {
			f.Err = errdefs.ErrUnavailable
		}
	}
	d.lastingFault(at, sideHost, fmt.Sprintf("host fault %+v", f), func(pl *player) func() { return pl.Host.inject(f) })
}

func (d generator) breakCall(f *Fault) {
	switch d.IntN(4) {
	case 0:
		f.Err = []error{errdefs.ErrUnavailable, context.DeadlineExceeded}[d.IntN(2)]
	case 1:
		f.Lost = true
	case 2:
		f.Hang = true
	case 3:
		f.Delay = d.lasting()
	}
}

func (d generator) apiFault(at time.Duration) {
	methods := []string{"GetPod", "PatchPodStatus", "DeletePod", "Watch"}
	f := Fault{Method: methods[d.IntN(len(methods))], Times: 1 + d.IntN(5)}
	d.breakCall(&f)
	d.lastingFault(at, sideAPI, fmt.Sprintf("API fault %+v", f), func(pl *player) func() { return pl.API.inject(f) })
}

func (d generator) apiDown(at time.Duration) {
	d.op(at, "API down", func(pl *player) { pl.API.Down() })
	d.op(at+d.lasting(), "API up", func(pl *player) { pl.API.Up() })
}

func (d generator) silence(at time.Duration) {
	d.op(at, "watch silent", func(pl *player) { pl.API.SetGap(true) })
	d.op(at+d.lasting(), "watch on", func(pl *player) { pl.API.SetGap(false) })
}

// emptyLists restarts the node while the API returns empty lists.
func (d generator) emptyLists(at time.Duration) {
	d.op(at, "empty lists", func(pl *player) {
		pl.API.SetHidden(true)
		pl.KillNode()
		pl.StartNode()
	})
	d.op(at+d.lasting(), "full lists", func(pl *player) { pl.API.SetHidden(false) })
}

// probeFault makes probes fail for a while. That allows a restart of their container, except for a readiness probe.
func (d generator) probeFault(at time.Duration) {
	p, kind := d.pod(), []string{"readiness", "liveness", "startup"}[d.IntN(3)]
	path, key := probePath(p, kind), fmt.Sprintf("probe %d", len(d.h.Ops))
	traceHook := func(outcome host.ProbeOutcome) func(*player) {
		return func(pl *player) {
			pl.note(fmt.Sprintf("probe %s of %s: %v", kind, p.UID, outcome == host.ProbeSuccess))
			pl.Host.OnProbe(path, func(int) host.ProbeResult { return host.ProbeResult{Outcome: outcome, Output: "refused"} })
		}
	}
	well := traceHook(host.ProbeSuccess)
	d.op(at, kind+" of "+string(p.UID)+" fails", func(pl *player) {
		if kind != "readiness" {
			pl.exemptions.container(p.UID, p.Spec.Containers[0].Name)
			if p.Spec.RestartPolicy == v1.RestartPolicyNever {
				pl.exemptions.mayEnd(p.UID)
			}
		}
		traceHook(host.ProbeFailure)(pl)
		pl.heals[key] = func() { well(pl) }
	})
	d.op(at+d.lasting(), kind+" of "+string(p.UID)+" is well", func(pl *player) {
		delete(pl.heals, key)
		well(pl)
	})
}

// debugContainer is the name of the generated ephemeral container.
const debugContainer = "debug"

// debug adds an ephemeral container, once.
func (d generator) debug(at time.Duration) {
	p := d.pod()
	d.op(at, "debug "+string(p.UID), func(pl *player) {
		stored := pl.API.Pod(nameOf(p))
		if stored == nil || stored.UID != p.UID || len(stored.Spec.EphemeralContainers) > 0 {
			return
		}
		pl.note("debug " + string(p.UID))
		pl.API.Edit(nameOf(p), func(p *v1.Pod) {
			p.Spec.EphemeralContainers = make([]v1.EphemeralContainer, 1)
			p.Spec.EphemeralContainers[0].Name = debugContainer
			fillDefaults(p)
		})
	})
}

// clockStep makes the host's clock jump.
func (d generator) clockStep(at time.Duration) {
	skew := time.Duration(d.Int64N(int64(2*time.Hour))) - time.Hour
	d.op(at, "clock step", func(pl *player) {
		pl.note(fmt.Sprintf("clock of the host is wrong by %s", skew))
		pl.Runtime.SetSkew(skew)
	})
}

// runtimeRestart makes only the runtime unreachable for a while.
func (d generator) runtimeRestart(at time.Duration) {
	d.op(at, "runtime stops", func(pl *player) {
		pl.beginOutage(sideHost, "runtime", "runtime stops")
		pl.Runtime.Cut()
	})
	d.op(at+d.within(30*time.Second), "runtime starts", func(pl *player) {
		pl.Runtime.Mend()
		pl.endOutage(sideHost, "runtime", "runtime starts")
	})
}

// recordsVanish removes the records of all exited containers of a pod.
func (d generator) recordsVanish(at time.Duration) {
	p := d.pod()
	d.op(at, "records of "+string(p.UID)+" vanish", func(pl *player) {
		for _, c := range pl.Runtime.Containers(p.UID) {
			if !c.Alive && !c.FinishedAt.IsZero() {
				pl.Runtime.ForgetContainer(c.ID)
			}
		}
	})
}

// shuffleSeed spreads neighbouring numbers.
func shuffleSeed(n uint64) uint64 { return rand.New(rand.NewPCG(n, 7)).Uint64() } //nolint:gosec // a test.
