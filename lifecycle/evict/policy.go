// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package evict

import (
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// Signal is an eviction signal, with the kubelet's name.
type Signal string

// The eviction signals. AllocatableMemoryAvailable is the memory that is not reserved, less the pods' working sets.
const (
	MemoryAvailable            Signal = "memory.available"
	AllocatableMemoryAvailable Signal = "allocatableMemory.available"
	NodeFSAvailable            Signal = "nodefs.available"
	NodeFSInodesFree           Signal = "nodefs.inodesFree"
	ImageFSAvailable           Signal = "imagefs.available"
	ImageFSInodesFree          Signal = "imagefs.inodesFree"
	PIDAvailable               Signal = "pid.available"
)

// Amount is an absolute quantity or, if Quantity is zero, a fraction of a signal's capacity.
type Amount struct {
	Quantity resource.Quantity
	Fraction float64
}

// Of returns the amount for a signal with the given capacity.
func (a Amount) Of(capacity int64) int64 {
	if !a.Quantity.IsZero() {
		return a.Quantity.Value()
	}
	return int64(a.Fraction * float64(capacity))
}

// Threshold is met while less than Value of a signal is available.
type Threshold struct {
	Signal Signal
	Value  Amount
	// GracePeriod is how long a soft threshold must be met before pods are evicted. It is zero for a hard threshold.
	GracePeriod time.Duration
	// MinReclaim is how far the signal must rise above Value before eviction stops.
	MinReclaim Amount
}

// Policy configures node-pressure eviction and the resources that are not allocatable to pods.
type Policy struct {
	Thresholds []Threshold
	// MaxPodGracePeriod caps a pod's grace period in a soft eviction. A negative value means no cap.
	MaxPodGracePeriod time.Duration
	// TransitionPeriod is how long a pressure condition stays true after its thresholds were last met.
	TransitionPeriod time.Duration
	// SystemReserved and KubeReserved are subtracted from the node's capacity.
	SystemReserved, KubeReserved v1.ResourceList
}

// DefaultPolicy returns the kubelet's defaults.
func DefaultPolicy() *Policy {
	return &Policy{
		Thresholds: []Threshold{
			{Signal: MemoryAvailable, Value: Amount{Quantity: resource.MustParse("100Mi")}},
			{Signal: NodeFSAvailable, Value: Amount{Fraction: host.EvictNodeFS}},
			{Signal: NodeFSInodesFree, Value: Amount{Fraction: host.EvictInodes}},
			{Signal: ImageFSAvailable, Value: Amount{Fraction: host.EvictImageFS}},
			{Signal: ImageFSInodesFree, Value: Amount{Fraction: host.EvictInodes}},
		},
		TransitionPeriod: 5 * time.Minute,
	}
}
