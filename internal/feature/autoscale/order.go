// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"hash/fnv"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
)

const (
	offerVersion = "1"
	// maxOfferPods keeps both lists of an offer below the size limit of annotations.
	maxOfferPods = 8000
	// restartTime is how long an autoscaler may be down, or take to start, without losing its turn.
	restartTime = 45 * time.Second
)

// offer reports to the autoscalers of the other pools which pending pods this one serves. It is only a hint: its loss costs at most a
// second machine for a pod, which is deleted as idle.
type offer struct {
	Version string `json:"version"`
	Pool    string `json:"pool"`
	// Until is the time by which a working autoscaler has published its next offer.
	Until time.Time `json:"until"`
	// Starting has the pods for which a machine boots, and Declined those that get none. Both are sorted.
	Starting []podKey `json:"starting,omitempty"`
	Declined []podKey `json:"declined,omitempty"`
	// DeclinesRest replaces Declined if that would be too long.
	DeclinesRest bool `json:"declinesRest,omitempty"`
}

// podKey is a hash of a pod's UID.
type podKey uint32

func keyOf(pod *v1.Pod) podKey {
	hash := fnv.New32a()
	hash.Write([]byte(pod.UID))
	return podKey(hash.Sum32())
}

func listsPod(keys []podKey, pod *v1.Pod) bool {
	_, found := slices.BinarySearch(keys, keyOf(pod))
	return found
}

// order is what an autoscaler knows of the other pools. It is zero for a pool that has none.
type order struct {
	// before and after are the pools that are preferred to this one, and the others.
	before, after []peer
	// own is this pool's last offer, and since is when this process first read the offers.
	own   offer
	since time.Time
}

type peer struct {
	// offer has at least the field Pool.
	offer offer
	// renewed is when the pool's autoscaler last renewed its Lease.
	renewed time.Time
}

// turn is this pool's right to serve a pod. Pods with a lower turn are packed first, so that no other pod displaces them onto a new machine.
type turn int

const (
	// turnKept means that a machine of this pool is already booting for the pod.
	turnKept turn = iota
	turnOpen
	// turnNotYet means that a preferred pool has not declined the pod. It may use spare room, but starts no machine.
	turnNotYet
	// turnTaken means that a machine of another pool is booting for the pod.
	turnTaken
)

// turnFor returns this pool's right to serve a pod, and the pool that it must leave the pod to, or "".
func (o order) turnFor(pod *v1.Pod, now time.Time) (_ turn, other string) {
	kept := listsPod(o.own.Starting, pod)
	for i, p := range slices.Concat(o.before, o.after) {
		// If two pools have started a machine for the pod, the preferred one keeps the pod.
		if now.Before(p.offer.Until) && listsPod(p.offer.Starting, pod) && (i < len(o.before) || !kept) {
			return turnTaken, p.offer.Pool
		}
	}
	for _, p := range o.before {
		works := now.Before(p.offer.Until) && now.Before(p.renewed.Add(restartTime))
		declined := p.offer.DeclinesRest || listsPod(p.offer.Declined, pod)
		if other == "" && !declined && (works || now.Before(o.since.Add(restartTime))) {
			other = p.offer.Pool
		}
	}
	switch {
	case kept:
		return turnKept, other
	case other != "":
		return turnNotYet, other
	}
	return turnOpen, ""
}

// makeOffer derives the offer from the verdicts. It is zero if there is no other pool.
func makeOffer(in *snapshot, machines *machineSet, verdicts []verdict) offer {
	if len(in.order.before)+len(in.order.after) == 0 {
		return offer{}
	}
	// A call of create and one of list lie between two offers. The rounding limits the writes of an unchanged offer to one a minute.
	o := offer{Version: offerVersion, Pool: in.Pool, Until: in.now.Truncate(time.Minute).Add(2*time.Minute + 2*in.DriverTimeout).UTC()}
	for _, v := range verdicts {
		switch {
		case v.starting || in.listed == nil && listsPod(in.order.own.Starting, v.pod) && machines.anyBoots():
			o.Starting = append(o.Starting, keyOf(v.pod))
		case !v.deferred:
			o.Declined = append(o.Declined, keyOf(v.pod))
		}
	}
	o.Starting = o.Starting[:min(len(o.Starting), maxOfferPods)]
	if len(o.Declined) > maxOfferPods {
		o.Declined = nil
		o.DeclinesRest = true
	}
	slices.Sort(o.Starting)
	slices.Sort(o.Declined)
	return o
}
