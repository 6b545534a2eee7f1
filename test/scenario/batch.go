// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"context"
	"time"

	"github.com/containerd/errdefs"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
)

// inspectTimeout is the host's limit for the inspection of a batch.
const inspectTimeout = 2 * time.Second

// nodeBatches is the node's connection to a host with BatchService. The host finishes a batch even if the node dies meanwhile.
type nodeBatches struct {
	w *World
	n *node
}

// RunSandboxAndInspect calls the host.
func (b nodeBatches) RunSandboxAndInspect(
	ctx context.Context, _ types.UID, cfg *runtimeapi.PodSandboxConfig, handler string,
) (sandbox batch.Sandbox, err error) {
	err = b.w.do(b.n, "RunPodSandbox", func() error {
		if sandbox.ID, err = b.runtime().RunSandbox(ctx, cfg, handler); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
		defer cancel()
		sandbox.Status, _ = b.runtime().SandboxStatus(ctx, sandbox.ID)
		return nil
	})
	return sandbox, err
}

// CreateAndStart calls the host. If the link fails during the start, the whole response is lost.
func (b nodeBatches) CreateAndStart(ctx context.Context, uid types.UID, c batch.Creation) (created batch.Created, err error) {
	sent := time.Now()
	err = b.w.do(b.n, "CreateContainer", func() error {
		if created.ID, err = b.runtime().CreateContainer(ctx, c.SandboxID, c.Container, c.Sandbox); err != nil {
			return err
		}
		if !b.writeHostsFile(ctx, uid, c.HostsFile) || time.Since(sent) >= batch.StartWithin {
			return nil
		}
		created.StartCalled = true
		created.StartErr = b.runtime().StartContainer(ctx, created.ID)
		if errdefs.IsUnavailable(created.StartErr) {
			return created.StartErr
		}
		if created.StartErr == nil {
			created.Inspection = b.inspect(ctx, uid, sent)
		}
		return nil
	})
	if err == nil && created.StartCalled { // a trap at the start kills the node before it has seen the result
		err = b.w.do(b.n, "StartContainer", func() error { return nil })
	}
	return created, err
}

func (b nodeBatches) writeHostsFile(ctx context.Context, uid types.UID, content []byte) (ok bool) {
	if len(content) == 0 {
		return true
	}
	_, err := b.w.Host.EnsureHostsFile(ctx, uid, content)
	return err == nil
}

// StartAndInspect calls the host.
func (b nodeBatches) StartAndInspect(ctx context.Context, uid types.UID, id string) (*batch.Inspection, error) {
	return b.callAndInspect(ctx, uid, "StartContainer", func() error { return b.runtime().StartContainer(ctx, id) })
}

// StopSandboxAndInspect calls the host.
func (b nodeBatches) StopSandboxAndInspect(ctx context.Context, uid types.UID, id string) (*batch.Inspection, error) {
	return b.callAndInspect(ctx, uid, "StopPodSandbox", func() error { return b.runtime().StopSandbox(ctx, id) })
}

// ListSandboxesAndInspect calls the host.
func (b nodeBatches) ListSandboxesAndInspect(ctx context.Context, uid types.UID) ([]*runtimeapi.PodSandbox, *batch.Inspection, error) {
	var sandboxes []*runtimeapi.PodSandbox
	inspection, err := b.callAndInspect(ctx, uid, "ListPodSandbox", func() (err error) {
		sandboxes, err = b.runtime().ListSandboxes(ctx, uid)
		return err
	})
	return sandboxes, inspection, err
}

func (b nodeBatches) callAndInspect(ctx context.Context, uid types.UID, method string, call func() error) (*batch.Inspection, error) {
	var inspection *batch.Inspection
	sent := time.Now()
	err := b.w.do(b.n, method, func() error {
		if err := call(); err != nil {
			return err
		}
		inspection = b.inspect(ctx, uid, sent)
		return nil
	})
	return inspection, err
}

// inspect returns nil if the inspection fails.
func (b nodeBatches) inspect(ctx context.Context, uid types.UID, sent time.Time) *batch.Inspection {
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	pod, err := batch.Inspect(ctx, b.runtime(), b.runtime().Selector(uid))
	if err != nil {
		return nil
	}
	pod.ReadMessages(ctx, b.w.Host.ReadTail)
	return &batch.Inspection{UID: uid, Sent: sent, Pod: pod}
}

func (b nodeBatches) runtime() *cri.Client { return b.w.Runtime.Client() }
