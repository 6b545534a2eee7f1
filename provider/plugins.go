// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/plugins/pluginset"
	"github.com/tombolo-dev/tombolo/provider/hostconn"
)

// pluginSet returns the node's end of the CSI drivers, device plugins and DRA drivers.
func (o *Options) pluginSet(n *assembly, clients *clients, conn *hostconn.Connection) *pluginset.Set {
	return pluginset.New(pluginset.Options{
		Conn: conn.Extensions, API: clients.objects, NodeName: o.Name, Node: n.status.Node,
		Refresh: func(pods []types.UID) { n.engine.Refresh(pods) },
		Pods:    func() ([]*v1.Pod, bool) { return n.engine.UnfinishedPods() }, ResourcesChanged: n.status.SyncNow,
		Warn:     func(reason, message string) { n.status.Event(v1.EventTypeWarning, reason, message) },
		Recorder: n.recorder, Clock: o.Clock, Logger: o.Logger.With("part", "plugins"), Registerer: n.metrics,
	})
}
