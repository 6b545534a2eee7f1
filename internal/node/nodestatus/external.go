// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"context"
	"sync/atomic"

	v1 "k8s.io/api/core/v1"
)

// External connects a Controller to a virtual-kubelet NodeController that the caller runs. That NodeController registers the
// Node, renews its Lease and writes the status that the Controller computes. An External serves one Controller.
type External struct {
	initial    chan *v1.Node
	callback   chan func(*v1.Node)
	controller atomic.Pointer[Controller]
}

// NewExternal returns a value for Options.External.
func NewExternal() *External {
	return &External{initial: make(chan *v1.Node, 1), callback: make(chan func(*v1.Node), 1)}
}

// Initial delivers the Node to register, once the Controller has computed it.
func (e *External) Initial() <-chan *v1.Node { return e.initial }

// NotifyNodeStatus makes the Controller submit its status updates to callback. Only the first call has an effect.
func (e *External) NotifyNodeStatus(_ context.Context, callback func(*v1.Node)) {
	select {
	case e.callback <- callback:
	default:
	}
}

// Recreate is a node.ErrorHandler that registers the Node again after it was deleted.
func (e *External) Recreate(ctx context.Context, err error) error {
	if c := e.controller.Load(); c != nil {
		return c.recreate(ctx, err)
	}
	return err
}

// registerWith registers the Node through e or, if e is nil, through a NodeController of the Controller's own.
func (c *Controller) registerWith(ctx context.Context, e *External) {
	if e == nil {
		c.register(ctx)
		return
	}
	e.controller.Store(c)
	e.initial <- c.newestNode()
	select {
	case callback := <-e.callback:
		c.setRegistered(&registration{callback: callback})
	case <-ctx.Done():
	}
}
