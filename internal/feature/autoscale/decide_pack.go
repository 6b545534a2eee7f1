// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/fit"
)

// candidate is a pending pod that may get a machine.
type candidate struct {
	pod         *v1.Pod
	cpu, memory int64
	turn        turn
	// other is the pool that has the first claim to the pod, or "".
	other string
	// blocked is true if the pod depends on other pods and fits no existing node, so that placing others may make it fit one.
	blocked bool
}

// candidates returns the pods to pack: by turn, by priority, and then the largest first, which packs tightly.
func (d *decision) candidates() (candidates []candidate) {
	blind := slices.ContainsFunc(d.cluster.unreadable, func(resource string) bool {
		return resource == resourceClaims || resource == resourceVolumes || resource == resourceStorageClasses
	})
	for _, pod := range d.pending {
		turn, other := d.order.turnFor(pod, d.now)
		switch {
		case d.belowCutoff(pod):
			d.reject(pod, fmt.Sprintf("the pod's priority is below %d (autoscale.priorityCutoff)", d.PriorityCutoff))
		case turn == turnTaken:
			d.leave(pod, "pool "+other+" starts one")
		default:
			if blind {
				pod = new(*pod)
				pod.Spec.Volumes = nil
			}
			requests := fit.Requests(pod)
			candidates = append(candidates, candidate{pod: pod, cpu: requests.Cpu().MilliValue(), memory: requests.Memory().Value(), turn: turn, other: other})
		}
	}
	slices.SortFunc(candidates, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(a.turn, b.turn), cmp.Compare(corev1helpers.PodPriority(b.pod), corev1helpers.PodPriority(a.pod)),
			cmp.Compare(b.cpu, a.cpu), cmp.Compare(b.memory, a.memory), cmp.Compare(a.pod.UID, b.pod.UID))
	})
	return candidates
}

// packing places the pending pods in a simulation of the cluster.
type packing struct {
	*decision
	sim   *fit.Cluster
	shape shape
	// configured is the shape from the values. It is nil unless shape is learned.
	configured *shape
	// allowed and limit are the results of allowance.
	allowed int
	limit   string
	// bins names the nodes of the idle, booting and new machines, and binMachines those machines. others names the remaining nodes, whose
	// room the scheduler has already found useless.
	bins, binMachines, others []string
	needed                    map[string]bool
}

func (p *packing) pack(candidates []candidate) {
	p.findBins(candidates)
	var later []candidate
	for _, c := range candidates {
		if why := p.place(c); why != "" && dependsOnOthers(c.pod) {
			later = append(later, c)
		} else if why != "" {
			p.reject(c.pod, why)
		}
	}
	// The pods that these must be near to may have been placed since.
	for _, c := range later {
		if why := p.place(c); why != "" {
			p.reject(c.pod, why)
		}
	}
}

// findBins adds the booting machines to the simulation, and removes the autoscaler's cordon from the idle ones.
func (p *packing) findBins(candidates []candidate) {
	idle := slices.DeleteFunc(slices.Clone(p.names), func(name string) bool { return !p.usable(name) || p.members[name].busy() })
	// During a possible outage, no pod waits for a machine that has yet to connect, so that the next pool takes over.
	outage := p.creationPause() != ""
	booting := slices.DeleteFunc(slices.Clone(p.names), func(name string) bool {
		return !p.boots(name) || outage && !p.members[name].connected()
	})
	isBin := map[string]bool{}
	for _, name := range slices.Concat(idle, booting) {
		if node := p.members[name].node; node != nil {
			isBin[node.Name] = true
		}
	}
	for _, node := range p.cluster.nodes {
		if !isBin[node.Name] {
			p.others = append(p.others, node.Name)
		}
	}
	for i, c := range candidates {
		candidates[i].blocked = dependsOnOthers(c.pod) && p.sim.FirstFit(c.pod, p.others) < 0
	}
	for _, name := range idle {
		view := p.members[name]
		p.addBin(name, uncordoned(view.node), view.pods)
	}
	for _, name := range booting {
		node, pods := p.shape.expected(name, p.members[name])
		p.addBin(name, node, pods)
	}
}

func (p *packing) addBin(machine string, node *v1.Node, pods []*v1.Pod) {
	p.sim.AddNode(node, pods...)
	p.bins, p.binMachines = append(p.bins, node.Name), append(p.binMachines, machine)
}

// place finds room for a pod, on a new machine if need be. It returns why the pool declines the pod, or "".
func (p *packing) place(c candidate) (why string) {
	if until := p.plan.state.Groups[groupOf(c.pod)].Until; p.now.Before(until) {
		return cmp.Or(p.misfit(c.pod, p.shape),
			"a new node left it Pending, for example because of DRA or a CSI driver's limits; the next attempt is at "+timestamp(until))
	}
	if i := p.sim.FirstFit(c.pod, p.bins); i >= 0 {
		p.use(i, c.pod)
		return ""
	}
	if c.blocked {
		if i := p.sim.FirstFit(c.pod, p.others); i >= 0 {
			p.sim.Place(c.pod, p.others[i])
			return ""
		}
	}
	shape := p.shape
	if why := p.misfit(c.pod, shape); why != "" {
		if p.configured == nil || p.misfit(c.pod, *p.configured) != "" {
			return why
		}
		if !p.lasted(p.plan.state.Learned.Confirmed, trustTime) || p.booting() {
			return why + "; the pool's Nodes have shown this, although the pod fits its values"
		}
		shape = *p.configured
	}
	if p.mayStart(c) {
		name := p.start("pod " + podName(c.pod))
		p.addBin(name, shape.node(name), shape.daemons)
		p.use(len(p.bins)-1, c.pod)
	} else if len(p.plan.create) >= p.allowed {
		return p.limit
	}
	return ""
}

// mayStart reports whether a pod may start a machine in this step. Otherwise it schedules the step in which the pod may.
func (p *packing) mayStart(c candidate) bool {
	wait := dueAt(c.pod, p.ScaleUpDelay).Sub(p.now)
	switch {
	case len(p.plan.create) >= p.allowed:
	case wait > 0:
		p.plan.next = min(p.plan.next, max(wait, shortPeriod))
	case c.other != "":
		p.leave(c.pod, "pool "+c.other+" comes first")
		if wait > -period { // the other pool is deciding at this moment
			p.plan.next = shortPeriod
		}
	default:
		return true
	}
	return false
}

func (p *packing) use(bin int, pod *v1.Pod) {
	p.sim.Place(pod, p.bins[bin])
	name := p.binMachines[bin]
	p.needed[name] = true
	if !p.machines[name].Settled {
		p.plan.verdicts = append(p.plan.verdicts, verdict{pod: pod, starting: true, message: "Pool " + p.Pool + " starts machine " + name + " for this pod"})
	}
}

// misfit returns why a pod cannot run on one more machine, or "".
func (p *packing) misfit(pod *v1.Pod, s shape) string {
	defer p.sim.Undo(p.sim.Mark())
	p.sim.AddNode(s.unborn, s.daemons...)
	err := p.sim.Check(pod, unbornName)
	switch shortage, short := errors.AsType[*fit.ShortageError](err); {
	case err == nil:
		return ""
	case !short:
		return err.Error()
	case shortage.Absent:
		return fmt.Sprintf("the pod requests %s, which the pool's machines do not have", shortage.Resource)
	default:
		return fmt.Sprintf("the pod requests %s=%s, but a machine has %s after reservations and DaemonSets",
			shortage.Resource, &shortage.Requested, &shortage.Free)
	}
}
