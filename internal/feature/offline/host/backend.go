// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"sync"

	"google.golang.org/grpc"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/host/remote"
	evictionengine "github.com/tombolo-dev/tombolo/internal/feature/eviction/engine"
	imagecredsengine "github.com/tombolo-dev/tombolo/internal/feature/imagecreds/engine"
	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
	pluginsengine "github.com/tombolo-dev/tombolo/internal/feature/plugins/engine"
	resolvconfengine "github.com/tombolo-dev/tombolo/internal/feature/resolvconf/engine"
	"github.com/tombolo-dev/tombolo/lifecycle"
	"github.com/tombolo-dev/tombolo/lifecycle/podsync"
	"github.com/tombolo-dev/tombolo/provider/machine"
)

// ServerBackend returns the Backend for a connection to the host's own server; see remote.Server.Local.
func ServerBackend(connect func() (conn *grpc.ClientConn, closeConn func(), err error)) Backend {
	return func(s *Session, o *lifecycle.Options) (func(context.Context), error) {
		conn, closeConn, err := connect()
		if err != nil {
			return nil, err
		}
		runtime := cri.NewClient(conn, cri.ClientOptions{Identity: o.Identity, Clock: s.Clock})
		resolv := resolvconfengine.NewSource(conn, s.Node.ResolvConf)
		o.Runtime, o.Host, o.CredentialProviders = runtime, remote.NewClient(conn, remote.ClientOptions{}), imagecredsengine.NewClient(conn)
		monitor := machine.New(machine.Options{
			Target: "localhost", HostIPs: s.Node.HostIPs, Facts: resolv.Facts(o.Host), Runtime: runtime, Clock: s.Clock,
			Logger: s.Logger.With("part", "machine"),
		})
		o.Machine = offlineMachine{monitor, s.Node.DetectedIPs}
		o.ResolvConf = podsync.ResolvConf{Read: resolv.Reader(), None: resolv.Path == ""}
		if s.Node.Eviction != nil {
			o.NodePressure = &lifecycle.NodePressure{
				Policy: s.Node.Eviction, Stats: runtime, ReclaimImages: func(ctx context.Context) error { return evictionengine.ReclaimImages(ctx, conn) },
				Warn: func(reason, message string) { o.Recorder.Event(o.Node(), v1.EventTypeWarning, reason, message) },
			}
		}
		podNetwork := newNetwork(s, o, networkpb.NewNetworkServiceClient(conn), runtime)
		pluginSet := pluginsengine.New(pluginsengine.Options{
			Conn: conn, NodeName: s.Node.Name, Node: o.Node, Recorder: o.Recorder, Clock: s.Clock, Logger: s.Logger.With("part", "plugins"),
			Refresh: func(pods []types.UID) { s.Engine.Refresh(pods) },
			Pods:    func() ([]*v1.Pod, bool) { return s.Engine.UnfinishedPods() }, ResourcesChanged: func() {},
			Warn: func(reason, message string) { o.Recorder.Event(o.Node(), v1.EventTypeWarning, reason, message) },
		})
		o.Plugins = pluginSet.ForEngine()
		return func(ctx context.Context) {
			defer closeConn()
			var running sync.WaitGroup
			defer running.Wait()
			running.Go(func() { podNetwork.run(ctx) })
			running.Go(func() { pluginSet.Run(ctx) })
			monitor.Run(ctx)
		}, nil
	}
}

// offlineMachine falls back to the last known IPs, because a host without an uplink may have no default route.
type offlineMachine struct {
	*machine.Monitor
	lastIPs []string
}

// HostIPs implements lifecycle.Machine.
func (m offlineMachine) HostIPs() []string {
	if ips := m.Monitor.HostIPs(); len(ips) > 0 {
		return ips
	}
	return m.lastIPs
}
