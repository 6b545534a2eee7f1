// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package embedded

import (
	"cmp"
	"context"
	"errors"

	"github.com/virtual-kubelet/virtual-kubelet/node"
	"github.com/virtual-kubelet/virtual-kubelet/node/nodeutil"

	"github.com/tombolo-dev/tombolo/internal/node/kubeletserver"
	"github.com/tombolo-dev/tombolo/provider"
)

// roleLabel is one of nodeutil's default labels. The NodeRestriction admission plugin rejects a node that sets it.
const roleLabel = "kubernetes.io/role"

// Node is one node for nodeutil.NewNode.
type Node struct {
	ctx     context.Context // a nodeutil.NewProviderFunc receives no context
	options provider.Options
	// config is nil unless Configure was called, and started until NewProvider has succeeded.
	config  *nodeutil.NodeConfig
	started *provider.Embedded
}

var (
	_ nodeutil.NewProviderFunc = (*Node)(nil).NewProvider
	_ nodeutil.NodeOpt         = (*Node)(nil).Configure
)

// New returns a node that starts when nodeutil.NewNode calls its NewProvider method, and stops when ctx is canceled.
// provider.NewEmbedded describes the options.
func New(ctx context.Context, o provider.Options) *Node { return &Node{ctx: ctx, options: o} }

// Configure is a nodeutil.NodeOpt that replaces the defaults of nodeutil under which valid pods, idle streams or a node's own
// credentials fail. Later options can override its settings.
func (n *Node) Configure(c *nodeutil.NodeConfig) error {
	n.config = c
	c.HTTPListenAddr = cmp.Or(n.options.Listen, c.HTTPListenAddr)
	// The engine resolves environment variables. The PodController would never pass a pod that reads status.podIP.
	c.SkipDownwardAPIResolution = true
	// virtual-kubelet swaps these two timeouts for port forwarding, so both need the value of the idle timeout.
	c.StreamIdleTimeout = cmp.Or(c.StreamIdleTimeout, kubeletserver.DefaultStreamIdleTimeout)
	c.StreamCreationTimeout = cmp.Or(c.StreamCreationTimeout, kubeletserver.DefaultStreamIdleTimeout)
	if c.NodeStatusUpdateErrorHandler == nil {
		c.NodeStatusUpdateErrorHandler = func(ctx context.Context, err error) error { return n.started.RecreateNode(ctx, err) }
	}
	delete(c.NodeSpec.Labels, roleLabel)
	return nil
}

// NewProvider is a nodeutil.NewProviderFunc. It starts the node and blocks until the host's status is known. Both results are the
// same *provider.Embedded.
func (n *Node) NewProvider(c nodeutil.ProviderConfig) (nodeutil.Provider, node.NodeProvider, error) {
	if n.started != nil {
		return nil, nil, errors.New("the node is already started; call embedded.New once for each node")
	}
	o := n.options
	if n.config != nil {
		o.Listen = n.config.HTTPListenAddr
	}
	var err error
	if n.started, err = provider.NewEmbedded(n.ctx, o, c.Pods, c.Node); err != nil {
		return nil, nil, err
	}
	return n.started, n.started, nil
}

// Wait waits until the node has stopped and its host connection is closed. It returns nil if the node stopped because the context
// was canceled, or was never started.
func (n *Node) Wait() error {
	if n.started == nil {
		return nil
	}
	return n.started.Wait()
}
