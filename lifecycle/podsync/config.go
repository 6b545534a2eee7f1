// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/budget"
	"github.com/tombolo-dev/tombolo/lifecycle/podenv"
	"github.com/tombolo-dev/tombolo/lifecycle/volume"
)

// configBytes bounds the container configs of all pods that are being built or sent.
const configBytes = 24 << 20

// configBuilder builds the CRI configs of a pod's sandbox and containers, and writes the files that they refer to.
type configBuilder struct {
	*scope
	images *podImages
	// ids is the ID mapping of the pod's user namespace, or nil if the pod uses the host's. sandboxConfig sets it.
	ids *runtimeapi.IDMapping
	// ahead holds the prefetched results for the container that is being created.
	ahead prefetched
}

func newConfigBuilder(sc *scope) *configBuilder {
	return &configBuilder{scope: sc, images: &podImages{scope: sc}}
}

// sandboxConfig returns the config of the pod's sandbox. podCgroup is "" if Tombolo does not manage the pod's cgroup.
func (b *configBuilder) sandboxConfig(ctx context.Context, podCgroup string) (*runtimeapi.PodSandboxConfig, error) {
	if err := b.ensureIDs(ctx); err != nil {
		return nil, err
	}
	hostname, err := cri.SandboxHostname(b.pod, b.opts.Settings.ClusterDomain)
	if err != nil {
		return nil, err
	}
	in, err := b.dnsInput(ctx)
	if err != nil {
		return nil, err
	}
	dns, problems := cri.DNSConfig(in)
	if b.actions.CreateSandbox {
		for _, problem := range problems {
			b.event(v1.EventTypeWarning, problem.Reason, problem.Message)
			if problem.OfNode != "" {
				node := &v1.ObjectReference{Kind: "Node", Name: b.opts.Identity.Node}
				b.opts.Recorder.Event(node, v1.EventTypeWarning, problem.Reason, problem.OfNode)
			}
		}
	}
	cfg, err := cri.SandboxConfig(cri.SandboxInput{
		Pod: b.pod, Attempt: b.actions.Attempt, Identity: b.opts.Identity, PodLogsDir: b.facts.PodLogsDir,
		DNS: dns, Hostname: hostname, CgroupParent: sandboxCgroupParent(podCgroup, b.facts), IDs: b.ids,
	})
	if err != nil {
		return nil, err
	}
	security := cfg.GetLinux().GetSecurityContext()
	security.SupplementalGroups = append(security.SupplementalGroups, b.opts.Volumes.SupplementalGroups(b.pod)...)
	return cfg, nil
}

// dnsInput reads the configured resolv.conf and adds the discovered cluster DNS only for a new sandbox, because the runtime writes
// the pod's resolv.conf once.
func (b *configBuilder) dnsInput(ctx context.Context) (cri.DNSInput, error) {
	in := cri.DNSInput{
		Pod: b.pod, ClusterDNS: b.opts.Settings.ClusterDNS, ClusterDomain: b.opts.Settings.ClusterDomain, ResolvConf: b.facts.ResolvConf,
	}
	in.NoResolvConf, in.HostIPs = b.opts.ResolvConf.None, b.opts.HostIPs()
	if read := b.opts.ResolvConf.Read; read != nil && b.actions.CreateSandbox {
		var err error
		if in.ResolvConf, err = read(ctx); err != nil {
			return in, err
		}
	}
	spec, discover := &b.pod.Spec, b.opts.DiscoverDNS
	if spec.HostNetwork {
		if discover = nil; spec.DNSPolicy == v1.DNSClusterFirstWithHostNet {
			discover = b.opts.DiscoverHostDNS
		}
	}
	if discover == nil || !b.actions.CreateSandbox || spec.DNSPolicy == v1.DNSDefault || spec.DNSPolicy == v1.DNSNone {
		return in, nil
	}
	servers, domain, err := discover(ctx)
	if in.ClusterDomain = cmp.Or(in.ClusterDomain, domain); len(in.ClusterDNS) == 0 {
		in.ClusterDNS = servers
	}
	return in, err
}

// containerConfig returns the config of the container's next instance. The caller calls release when the runtime has it.
func (b *configBuilder) containerConfig(
	ctx context.Context, c *v1.Container, newest *cri.ContainerStatus, imageRef string,
) (config *runtimeapi.ContainerConfig, release func(), err error) {
	timed, cancel := context.WithTimeout(ctx, hostTimeout)
	defer cancel()
	number, err := b.restartNumber(timed, c, newest)
	if err != nil {
		return nil, nil, err
	}
	if err := b.opts.Volumes.EnsureShares(timed, b.pod, c); err != nil {
		return nil, nil, err
	}
	release, err = b.configs.Build(timed, podenv.Limit, func(meter *budget.Meter) error {
		in, err := b.containerInput(timed, meter, c, number, imageRef)
		if err != nil {
			return err
		}
		built, err := cri.ContainerConfig(in)
		if err != nil {
			return err
		}
		if err := b.addDevices(timed, meter, c, built); err != nil {
			return err
		}
		config = built
		return nil
	})
	return config, release, err
}

func (b *configBuilder) containerInput(
	ctx context.Context, meter *budget.Meter, c *v1.Container, number int32, imageRef string,
) (cri.ContainerInput, error) {
	env, err := b.environment(ctx, meter, c)
	if err != nil {
		return cri.ContainerInput{}, err
	}
	meter.Shrink() // the remaining steps call the host and its plugins
	recursive, err := b.recursiveReadOnly(ctx, c)
	if err != nil {
		return cri.ContainerInput{}, err
	}
	mountInput := volume.MountInput{
		Pod:               b.pod,
		Container:         c,
		RestartCount:      number,
		Env:               env.Env,
		Images:            b.images.volumeRefs,
		WholeImages:       ignoresImageSubPath(b.opts.Node()),
		RecursiveReadOnly: recursive,
		Meter:             meter,
	}
	if number == b.ahead.restartCount {
		mountInput.TerminationLog = b.ahead.terminationLog
	}
	mounts, err := b.opts.Volumes.Mounts(ctx, mountInput)
	if err != nil {
		return cri.ContainerInput{}, err
	}
	mounts, err = b.withHostsFile(ctx, c, mounts)
	if err != nil {
		return cri.ContainerInput{}, err
	}
	devices, err := b.opts.Volumes.Devices(b.pod, c)
	if err != nil {
		return cri.ContainerInput{}, err
	}
	target, err := targetOf(b.pod, b.status, c.Name)
	if err != nil {
		return cri.ContainerInput{}, err
	}
	image, err := b.imageUser(ctx, c, imageRef)
	if err != nil {
		return cri.ContainerInput{}, err
	}
	profiles, err := b.seccompDir(ctx, c)
	if err != nil {
		return cri.ContainerInput{}, err
	}
	return cri.ContainerInput{
		Pod: b.pod, Container: c, RestartCount: number, ImageRef: imageRef, Image: image,
		Env: env.Env, Command: env.Command, Args: env.Args, Mounts: mounts, Devices: devices, Identity: b.opts.Identity, TargetID: target,
		NodeMemoryBytes: b.facts.MemoryBytes, NodeCPUIDs: max(b.facts.CPUs, b.facts.CPUIDs), CgroupVersion: b.facts.CgroupVersion,
		HugePageSizes: hugePageSizes(b.facts), IDs: b.ids, SeccompDir: profiles, VolumeGroups: b.opts.Volumes.SupplementalGroups(b.pod),
		Swap: b.opts.Settings.Swap(b.facts), SingleProcessOOMKill: b.opts.Settings.SingleProcessOOMKill,
	}, nil
}

func hugePageSizes(facts *host.Facts) []int64 {
	var out []int64
	for _, pages := range facts.HugePages {
		out = append(out, int64(min(pages.PageBytes, math.MaxInt64)))
	}
	return out
}

// prefetchEnv waits for the objects that the container's environment refers to, so that the pod does not wait for them while it
// holds a start slot. The environment is resolved again when the container is created.
func (b *configBuilder) prefetchEnv(ctx context.Context, c *v1.Container) error {
	timed, cancel := context.WithTimeout(ctx, hostTimeout)
	defer cancel()
	release, err := b.configs.Build(timed, podenv.Limit, func(meter *budget.Meter) error {
		_, err := b.environment(timed, meter, c)
		return err
	})
	if err == nil {
		release()
	}
	return err
}

// environment resolves the container's environment variables, command and arguments from the current state.
func (b *configBuilder) environment(ctx context.Context, meter *budget.Meter, c *v1.Container) (*podenv.Output, error) {
	in := podenv.Input{Pod: b.pod, Container: c, Objects: b.opts.Objects, Files: b.opts.Volumes, Meter: meter}
	families, hostIPs := b.opts.Families(), b.opts.HostIPs()
	in.HostIPs = families.HostIPs(b.pod, hostIPs)
	in.PodIPs = families.PodIPs(b.pod, b.ips, hostIPs)
	in.Node = b.opts.Node()
	out, err := podenv.Resolve(ctx, in)
	var hostErr *podenv.HostError
	if err != nil && ctx.Err() == nil && !errors.As(err, &hostErr) {
		return nil, &referenceError{err}
	}
	return out, err
}

// targetOf returns the ID of the named ephemeral container's target container, or "" if it has no target.
func targetOf(pod *v1.Pod, status *cri.PodStatus, name string) (string, error) {
	for i := range pod.Spec.EphemeralContainers {
		ec := &pod.Spec.EphemeralContainers[i]
		if ec.Name != name || ec.TargetContainerName == "" {
			continue
		}
		target := status.Newest(ec.TargetContainerName)
		if target == nil {
			return "", fmt.Errorf("unable to find target container %s", ec.TargetContainerName)
		}
		return target.ID, nil
	}
	return "", nil
}

// restartNumber returns the restart count for the next instance of the container.
func (b *configBuilder) restartNumber(ctx context.Context, c *v1.Container, newest *cri.ContainerStatus) (int32, error) {
	published := b.publishedRestarts(c)
	logs := ptr.Deref(b.ahead.loggedRestarts, 0)
	if b.ahead.loggedRestarts == nil && logsNeeded(newest, published) {
		var err error
		if logs, err = b.loggedRestarts(ctx, c); err != nil {
			return 0, err
		}
	}
	return restartNumber(newest, published, logs), nil
}

// loggedRestarts returns the lowest restart count above those of the container's log files.
func (b *configBuilder) loggedRestarts(ctx context.Context, c *v1.Container) (int32, error) {
	ctx, cancel := context.WithTimeout(ctx, hostTimeout)
	defer cancel()
	n, err := b.opts.Logs.RestartCount(ctx, b.hostPod(), c.Name)
	if err != nil {
		return 0, fmt.Errorf("listing log files of container %q: %w", c.Name, err)
	}
	return n, nil
}

// imageUser returns the image's status if runAsUser is unset. The image's user must be passed explicitly: the runtime's default
// would also apply the image's group, which a container gets only if the pod requests it.
func (b *configBuilder) imageUser(ctx context.Context, c *v1.Container, ref string) (*runtimeapi.Image, error) {
	own, podContext := ptr.Deref(c.SecurityContext, v1.SecurityContext{}), ptr.Deref(b.pod.Spec.SecurityContext, v1.PodSecurityContext{})
	if own.RunAsUser != nil || podContext.RunAsUser != nil {
		return nil, nil
	}
	if status := b.ahead.image.Status(ref); status != nil {
		return status, nil
	}
	return b.opts.Runtime.ImageStatus(ctx, ref)
}
