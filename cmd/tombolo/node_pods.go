// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"net/netip"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/validation"

	resolvconfengine "github.com/tombolo-dev/tombolo/internal/feature/resolvconf/engine"
	"github.com/tombolo-dev/tombolo/lifecycle/admission"
	"github.com/tombolo-dev/tombolo/provider"
)

// defaultMaxPods matches the kubelet.
const defaultMaxPods = 110

// Values of --memory-swap-behavior, as in the kubelet's memorySwap.swapBehavior.
const (
	noSwap      = "NoSwap"
	limitedSwap = "LimitedSwap"
)

// addPodFlags registers the flags that apply to all pods of the node.
func (o *nodeOptions) addPodFlags(fs *pflag.FlagSet) {
	fs.IntVar(&o.MaxPods, "max-pods", defaultMaxPods, "maximum number of pods on the node")
	fs.IntVar(&o.MaxParallelStarts, "max-parallel-starts", 0,
		"maximum number of new pods that start in parallel; 0 selects 8 or more, depending on the host's CPU count and network latency")
	fs.IntVar(&o.MaxParallelPulls, "max-parallel-pulls", provider.DefaultParallelPulls,
		"maximum number of images that are pulled in parallel; further ones are queued. The kubelet's default is 1")
	acceptKubeletKey(fs, "max-parallel-pulls", "maxParallelImagePulls")
	fs.StringVar(&o.SeccompProfileDir, "seccomp-profile-dir", "", "directory of seccomp profiles that the node process copies to the host "+
		"when a pod references one (localhostProfile). Other profiles must already be on the host, in the seccomp subdirectory of "+
		"Tombolo's state directory")
	fs.BoolVar(&o.cgroupsPerQOS, "cgroups-per-qos", true, "create QoS and pod cgroups on the host; if false, only the runtime's "+
		"container cgroups exist and pod-level limits are not enforced")
	fs.Int64Var(&o.MaxPIDs, "pod-max-pids", -1, "maximum number of PIDs (processes and threads) per pod; -1 or 0 for no limit")
	acceptKubeletKey(fs, "pod-max-pids", "podPidsLimit")
	fs.StringVar(&o.swapBehavior, "memory-swap-behavior", noSwap, "swap available to containers: NoSwap, or LimitedSwap for a share "+
		"proportional to the memory request (Burstable pods on cgroup v2 hosts only)")
	fs.BoolVar(&o.SingleProcessOOMKill, "single-process-oom-kill", false, "on cgroup v2, kill only one process of a container that runs "+
		"out of memory, instead of all of them")
	acceptKubeletKey(fs, "single-process-oom-kill", "singleProcessOOMKill")
	fs.StringSliceVar(&o.UnsafeSysctls, "allowed-unsafe-sysctls", nil,
		"comma-separated unsafe sysctls, or patterns ending in *, that pods may set in addition to the safe sysctls")
	fs.StringSliceVar(&o.ClusterDNS, "cluster-dns", nil, "comma-separated IP addresses of the cluster DNS service; discovered by "+
		"default if --cluster-network is in effect")
	fs.StringVar(&o.ClusterDomain, "cluster-domain", "", "DNS domain of the cluster; defaults to the one in the search list of this "+
		"process's pod, or else to cluster.local in a pod or if --cluster-network is in effect")
	o.ResolvConf = fs.String("resolv-conf", resolvconfengine.DefaultPath,
		"resolver configuration file on the host that is the basis for the pods' DNS configuration; \"\" to inherit nothing. If the default "+
			"file points to the local stub of systemd-resolved, pods get systemd-resolved's upstream DNS servers instead")
}

func (o *nodeOptions) checkPods() []error {
	problems := slices.Concat(
		o.checkDNS(),
		checkAtLeast("max-pods", o.MaxPods, 0),
		checkAtLeast("max-parallel-starts", o.MaxParallelStarts, 0),
		checkAtLeast("max-parallel-pulls", o.MaxParallelPulls, 1),
		errorIf(o.MaxPIDs > 0 && !o.cgroupsPerQOS,
			"--pod-max-pids requires pod cgroups, which --cgroups-per-qos=false disables: omit one of them"),
		errorIf(o.swapBehavior != noSwap && o.swapBehavior != limitedSwap,
			"--memory-swap-behavior %q: must be %s or %s", o.swapBehavior, noSwap, limitedSwap),
	)
	for _, pattern := range o.UnsafeSysctls {
		if err := admission.ValidateSysctlPattern(pattern); err != nil {
			problems = append(problems, fmt.Errorf("--allowed-unsafe-sysctls: %w", err))
		}
	}
	return problems
}

func (o *nodeOptions) checkDNS() (problems []error) {
	for _, server := range o.ClusterDNS {
		if addr, err := netip.ParseAddr(server); err != nil || addr.Zone() != "" {
			problems = append(problems, fmt.Errorf("--cluster-dns %q: must be IP addresses, without a zone", server))
		}
	}
	if o.ClusterDomain != "" {
		domain := strings.TrimSuffix(o.ClusterDomain, ".")
		problems = append(problems, checkFormat("cluster-domain", o.ClusterDomain, validation.IsDNS1123Subdomain(domain))...)
	}
	if file := *o.ResolvConf; file != "" && (!path.IsAbs(file) || !utf8.ValidString(file) || strings.ContainsRune(file, 0)) {
		problems = append(problems, fmt.Errorf(`--resolv-conf %q: must be an absolute path on the host, or "" to inherit nothing`, file))
	}
	return problems
}
