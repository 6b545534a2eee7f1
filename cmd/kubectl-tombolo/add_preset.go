// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"fmt"
	"net/url"

	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/tombolo-dev/tombolo/internal/platform"
)

// annotationPlatform is the preset that the chart has applied, on the pool's Secret.
const annotationPlatform = "tombolo.dev/platform"

// warnOfMissingPreset does not fail, because other values may have the same effect as the preset.
func (p *process) warnOfMissingPreset(ctx context.Context, client kubernetes.Interface, secret *v1.Secret) {
	server, err := platform.Discover(ctx, client.Discovery())
	if err != nil {
		return
	}
	if address, err := url.Parse(p.cluster.server); err == nil {
		server.Names = []string{address.Hostname()}
	}
	nodes, err := platform.ListNodes(ctx, server, []kubernetes.Interface{client})
	if err != nil {
		return
	}
	if needed := cmp.Or(server.Platform(), platform.OfNodes(nodes)); needed != "" && needed != secret.Annotations[annotationPlatform] {
		fmt.Fprintf(p.stderr, "Warning: the cluster's platform is %[1]s, but the pool lacks that preset. "+
			"Upgrade the Helm release with platform=%[1]s; see docs/platforms.md.\n", needed)
	}
}
