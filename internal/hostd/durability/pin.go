// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package durability

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/containerd/errdefs"
	"google.golang.org/grpc"
	"k8s.io/apimachinery/pkg/util/sets"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// PinningClient is a CRI client that reports the sandbox images as pinned. Some supported versions of containerd pin none.
type PinningClient struct {
	*cri.Client
	containerd containerd
}

// NewPinningClient wraps client, which uses conn.
func NewPinningClient(conn grpc.ClientConnInterface, client *cri.Client) PinningClient {
	return PinningClient{Client: client, containerd: newContainerd(conn, client)}
}

// ListImages pins the configured sandbox image, and the images of the existing sandboxes, which can substitute for it.
func (c PinningClient) ListImages(ctx context.Context) ([]*runtimeapi.Image, error) {
	images, err := c.Client.ListImages(ctx)
	if err != nil {
		return nil, err
	}
	sandboxes, err := c.containerd.listSandboxes(ctx)
	if errdefs.IsNotImplemented(err) {
		return images, nil
	}
	if err != nil {
		return nil, err
	}
	configured, err := c.containerd.configuredSandboxImage(ctx)
	if err != nil {
		return nil, err
	}
	names := sets.New(configured)
	for _, sandbox := range sandboxes {
		names.Insert(sandbox.GetImage())
	}
	for _, image := range images {
		if names.Has(image.GetId()) || names.HasAny(image.GetRepoTags()...) || names.HasAny(image.GetRepoDigests()...) {
			image.Pinned = true
		}
	}
	return images, nil
}

// configuredSandboxImage returns the normalized name of the sandbox image, or "" for containerd 2.x, which does not report it.
func (c containerd) configuredSandboxImage(ctx context.Context) (string, error) {
	status, err := c.runtime.Status(ctx, &runtimeapi.StatusRequest{Verbose: true})
	if err != nil {
		return "", fmt.Errorf("reading containerd's configuration: %w", err)
	}
	var config struct {
		SandboxImage string `json:"sandboxImage"`
	}
	_ = json.Unmarshal([]byte(status.GetInfo()["config"]), &config) // CRI does not define the format of verbose info
	return normalize(config.SandboxImage), nil
}
