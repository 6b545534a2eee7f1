// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"fmt"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// withHostsFile adds the pod's /etc/hosts to the mounts of a container that does not mount its own. As in the kubelet, each
// container start rewrites the file and discards changes made by containers. A prefetched file may still be stale; see hostsStale.
func (b *configBuilder) withHostsFile(ctx context.Context, c *v1.Container, mounts []*runtimeapi.Mount) ([]*runtimeapi.Mount, error) {
	if !cri.NeedsHostsFile(b.pod, c, b.ips) {
		return mounts, nil
	}
	file := b.ahead.hostsPath
	if file == "" {
		var err error
		if file, err = b.writeHostsFile(ctx, c); err != nil {
			return nil, err
		}
	}
	return append(mounts, &runtimeapi.Mount{HostPath: file, ContainerPath: cri.HostsPath, SelinuxRelabel: true}), nil
}

// hostsStale reports whether the container mounts a hosts file that was written before the pod had its IPs, or for another container. The
// file must be rewritten before the container starts.
func (b *configBuilder) hostsStale(c *v1.Container) bool {
	return b.ahead.hostsPath != "" && cri.NeedsHostsFile(b.pod, c, b.ips) && b.ahead.hosts != b.hostsFile(b.ips)
}

func (b *configBuilder) writeHostsFile(ctx context.Context, c *v1.Container) (path string, err error) {
	timed, cancel := context.WithTimeout(ctx, hostTimeout)
	defer cancel()
	if path, err = b.opts.Files.EnsureHostsFile(timed, b.pod.UID, []byte(b.hostsFile(b.ips))); err != nil {
		return "", fmt.Errorf("writing the hosts file of container %q: %w", c.Name, err)
	}
	return path, nil
}
