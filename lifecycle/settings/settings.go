// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/evict"
)

// Pods are the settings that both engines apply to pods. The JSON is part of the offline checkpoint, so a field's zero value must mean what
// a checkpoint without that field meant.
type Pods struct {
	// ClusterDNS and ClusterDomain are the kubelet settings of the same names.
	ClusterDNS    []string `json:"clusterDNS,omitempty"`
	ClusterDomain string   `json:"clusterDomain,omitempty"`
	// ResolvConf is a file on the host, or "" for none. Nil means /etc/resolv.conf.
	ResolvConf *string `json:"resolvConf,omitempty"`
	// MaxPods is the maximum number of active pods. Zero means the Node's allocatable pod count, and a negative value none.
	MaxPods int `json:"maxPods,omitempty"`
	// MaxParallelStarts limits how many new pods start concurrently. Zero derives the limit from the host's CPUs and distance.
	MaxParallelStarts int `json:"maxParallelStarts,omitempty"`
	// MaxPIDs is the per-pod PID limit. Zero means no limit.
	MaxPIDs int64 `json:"maxPIDs,omitempty"`
	// NoPodCgroups disables pod and QoS cgroups and leaves cgroup placement to the runtime.
	NoPodCgroups bool `json:"noPodCgroups,omitempty"`
	// LimitedSwap gives the containers of Burstable pods a share of the host's swap. See cri.Swap.
	LimitedSwap bool `json:"limitedSwap,omitempty"`
	// SingleProcessOOMKill is the kubelet setting of that name.
	SingleProcessOOMKill bool `json:"singleProcessOOMKill,omitempty"`
	// UnsafeSysctls lists the sysctls that pods may set in addition to the safe ones. See admission.ValidateSysctlPattern.
	UnsafeSysctls []string `json:"unsafeSysctls,omitempty"`
	// Eviction, if set, enables node-pressure eviction.
	Eviction *evict.Policy `json:"eviction,omitempty"`
	// PrimaryFamily is the cluster's first IP family, which comes first in a new pod's addresses. It is empty if the host's IPs are
	// configured, because their order then decides.
	PrimaryFamily v1.IPFamily `json:"primaryFamily,omitempty"`
}

// Swap returns the swap that containers may use on a host.
func (p *Pods) Swap(facts *host.Facts) cri.Swap {
	return cri.Swap{Bytes: facts.SwapBytes, Control: facts.SwapControl, Limited: p.LimitedSwap}
}
