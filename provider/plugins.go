// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	pluginsengine "github.com/tombolo-dev/tombolo/internal/feature/plugins/engine"
	"github.com/tombolo-dev/tombolo/internal/feature/plugins/engine/csi"
	"github.com/tombolo-dev/tombolo/provider/hostconn"
)

// CSIPolicy restricts the host's CSI drivers. Each entry is a name, or a prefix that ends in "*". The zero value allows every driver and
// topology key.
type CSIPolicy struct {
	// Drivers, if not empty, are the only drivers that may register and receive volumes.
	Drivers []string
	// RestrictTopology limits the labels that a driver adds to the Node to the well-known topology keys, those in the driver's own
	// domain, and TopologyKeys.
	RestrictTopology bool
	TopologyKeys     []string
}

// pluginSet returns the node's end of the CSI drivers, device plugins and DRA drivers.
func (o *Options) pluginSet(n *assembly, clients *clients, conn *hostconn.Connection) *pluginsengine.Set {
	return pluginsengine.New(pluginsengine.Options{
		Conn: conn.Extensions, API: clients.objects, NodeName: o.Name, Node: n.status.Node,
		CSIPolicy: csi.Policy(o.CSI),
		Refresh:   func(pods []types.UID) { n.engine.Refresh(pods) },
		Pods:      func() ([]*v1.Pod, bool) { return n.engine.UnfinishedPods() }, ResourcesChanged: n.status.SyncNow,
		Warn:     func(reason, message string) { n.status.Event(v1.EventTypeWarning, reason, message) },
		Recorder: n.recorder, Clock: o.Clock, Logger: o.Logger.With("part", "plugins"), Registerer: n.metrics,
	})
}
