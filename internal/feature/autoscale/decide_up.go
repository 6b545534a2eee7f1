// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
)

// maxGroups keeps the state far below the size limit of a ConfigMap.
const maxGroups = 5000

// candidate is a pending pod that fits the template.
type candidate struct {
	pod      *v1.Pod
	requests amounts
}

// bin is a machine that pending pods can expect to run on.
type bin struct {
	name string
	room amounts
	// node is set for an idle node, whose taints may differ from the template's.
	node *v1.Node
}

func (b bin) fits(c candidate) bool {
	return b.room.covers(c.requests) && (b.node == nil || untolerated(c.pod, b.node) == "")
}

func (d *decision) reject(pod *v1.Pod, why string) {
	d.plan.verdicts = append(d.plan.verdicts, verdict{pod: pod, message: "Pool " + d.Pool + " starts no machine for this pod: " + why})
}

// scaleUp packs the pending pods onto booting and new machines, keeps the minimum, and returns the machines that pods wait for.
func (d *decision) scaleUp() (needed map[string]bool) {
	shape := newShape(d.Template, d.daemons)
	candidates := d.candidates(shape)
	d.keepBackoffs(candidates)
	bins := d.bins(shape, candidates)
	needed = map[string]bool{}
	allowed, limit := d.allowance()
	start := func(why string) {
		name := d.newNames[len(d.plan.create)]
		d.machines[name], d.plan.create, d.plan.next = d.newMachine(), append(d.plan.create, name), shortPeriod
		bins = append(bins, bin{name: name, room: slices.Clone(shape.room)})
		d.notify(v1.EventTypeNormal, "ScaleUp", "Creating machine %s for %s", name, why)
	}
	for _, c := range candidates {
		if until := d.plan.state.Groups[groupOf(c.pod)].Until; d.now.Before(until) {
			d.reject(c.pod, "a new node left it Pending, for example because of its volumes or pod affinity; the next attempt is at "+timestamp(until))
			continue
		}
		i := slices.IndexFunc(bins, func(b bin) bool { return b.fits(c) })
		if wait := unschedulableSince(c.pod).Add(d.ScaleUpDelay).Sub(d.now); i < 0 && wait > 0 {
			d.plan.next = min(d.plan.next, max(wait, shortPeriod))
			continue
		}
		if i < 0 && len(d.plan.create) < allowed {
			i = len(bins)
			start("pod " + c.pod.Namespace + "/" + c.pod.Name)
		}
		switch {
		case i >= 0:
			bins[i].room.subtract(c.requests)
			if needed[bins[i].name] = true; bins[i].node == nil {
				d.plan.verdicts = append(d.plan.verdicts, verdict{c.pod, true, "Pool " + d.Pool + " starts machine " + bins[i].name + " for this pod"})
			}
		case limit != "":
			d.reject(c.pod, limit)
		}
	}
	for d.count(func(m machine, _ member) bool { return m.Phase != deleting }) < d.Min && len(d.plan.create) < allowed {
		start(fmt.Sprintf("the minimum of %d", d.Min))
	}
	return needed
}

func timestamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

func (d *decision) count(match func(machine, member) bool) (n int) {
	for name, m := range d.machines {
		if match(m, d.members[name]) {
			n++
		}
	}
	return n
}

// allowance returns how many machines this step may create, and why no more. The reason is empty if the next step may continue.
func (d *decision) allowance() (allowed int, limit string) {
	allowed = len(d.newNames)
	bound := func(n int, why string) {
		if n = max(n, 0); n < allowed || n == allowed && limit == "" {
			allowed, limit = n, why
		}
	}
	if r := d.plan.state.Create; d.now.Before(r.Until) {
		bound(0, "the last machine failed to start; the next attempt is at "+timestamp(r.Until))
	} else if r.Failures > 0 {
		bound(1-d.count(func(m machine, _ member) bool { return m.Ready.IsZero() && m.Phase == running }),
			"after a failure, it starts one machine at a time")
	}
	bound(d.Max-len(d.machines), fmt.Sprintf("it has reached its maximum of %d machines", d.Max))
	bound(d.freeSlots-d.count(func(m machine, view member) bool { return m.Phase == running && len(view.claims) == 0 }),
		"it has no free slot; raise its size")
	return allowed, limit
}

// candidates returns the pending pods that fit the template: by priority, and then the largest first, which packs tightly.
func (d *decision) candidates(shape shape) (candidates []candidate) {
	for _, pod := range d.pending {
		if why := shape.misfit(pod); why != "" {
			d.reject(pod, why)
		} else {
			candidates = append(candidates, candidate{pod, shape.requests(pod)})
		}
	}
	slices.SortFunc(candidates, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(corev1helpers.PodPriority(b.pod), corev1helpers.PodPriority(a.pod)),
			slices.Compare(b.requests, a.requests), cmp.Compare(a.pod.UID, b.pod.UID))
	})
	return candidates
}

// keepBackoffs drops the backoffs that have expired, unless their group has a pending pod, whose next backoff must be longer.
func (d *decision) keepBackoffs(candidates []candidate) {
	d.plan.state.Groups = map[string]retry{}
	for group, b := range d.state.Groups {
		if d.now.Before(b.Until) {
			d.plan.state.Groups[group] = b
		}
	}
	for _, c := range candidates {
		if b, ok := d.state.Groups[groupOf(c.pod)]; ok {
			d.plan.state.Groups[groupOf(c.pod)] = b
		}
	}
}

// settle reports whether the scheduler's time to use a new node ends in this step.
func (d *decision) settle(name string, shape shape) bool {
	m := d.machines[name]
	// A device plugin publishes its resources only some time after the node is Ready.
	if m.Settled || !d.lasted(m.Ready, settleTime) || !shape.offeredBy(d.members[name].node) && !d.lasted(m.Created, d.JoinTimeout) {
		return false
	}
	m.Settled = true
	d.machines[name] = m
	return true
}

// bins returns the room on the machines that are idle, new or booting. It backs off the pods that the scheduler has declined to place
// on such a node. The room on other nodes is not counted, because the scheduler knows of it.
func (d *decision) bins(shape shape, candidates []candidate) (bins []bin) {
	for _, name := range d.names {
		settles := d.settle(name, shape)
		m, view := d.machines[name], d.members[name]
		b := bin{name: name, room: shape.roomAfter(view.pods)}
		switch {
		case m.Phase == deleting || !m.Missing.IsZero() && !view.connected():
		case !m.Settled:
			if (view.token || len(view.claims) > 0) && !d.lasted(m.Created, d.JoinTimeout) {
				bins = append(bins, b)
			}
		case !view.connected() || view.node.Spec.Unschedulable && m.Phase == running && !slices.Contains(d.cordoned, view.node.Name):
		case !view.busy():
			if settles { // a taint that every new node gets must cause a backoff too
				d.backOff(candidates, b, nil)
			}
			if b.node = view.node; d.lasted(m.Idle, settleTime) && !view.node.Spec.Unschedulable {
				d.backOff(candidates, b, nil)
			}
			bins = append([]bin{b}, bins...)
		case settles:
			d.backOff(candidates, bin{room: shape.roomOn(view.node, view.pods)}, view.pods)
		}
	}
	return bins
}

// backOff delays the candidates that fit b, but have stayed Pending. It exempts a group with a pod among placed: if its pods repel each
// other, another node does help.
func (d *decision) backOff(candidates []candidate, b bin, placed []*v1.Pod) {
	helped, groups := map[string]bool{}, d.plan.state.Groups
	for _, pod := range placed {
		helped[groupOf(pod)] = true
	}
	for _, c := range candidates {
		group := groupOf(c.pod)
		if helped[group] || !d.lasted(unschedulableSince(c.pod), settleTime) || !b.fits(c) {
			continue
		}
		if _, known := groups[group]; known || len(groups) < maxGroups {
			groups[group] = groups[group].fail(d.now, groupBackoff, maxGroupBackoff)
		} else {
			d.plan.state.Create = d.plan.state.Create.fail(d.now, groupBackoff, maxGroupBackoff)
		}
	}
}
