// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testplugin

import (
	"context"
	"fmt"
	"path"
	"path/filepath"
	"strings"
	"sync"

	"google.golang.org/grpc"
	registerapi "k8s.io/kubelet/pkg/apis/pluginregistration/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/pluginrig"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// servePlugin serves gRPC from the test process on a socket in the host's root directory, until stop is called or the test ends.
func servePlugin(f *framework.Fixture, socket string, gate *CallGate, register func(*grpc.Server)) (stop func()) {
	f.Helper()
	return pluginrig.Serve(f.T, filepath.Join(f.RootDir(), socket), register, grpc.UnaryInterceptor(gate.intercept))
}

// RegisterPlugin creates a registration socket, and returns the first registration status that arrives there.
func RegisterPlugin(f *framework.Fixture, gate *CallGate, info *registerapi.PluginInfo) (*pluginrig.Registration, *registerapi.RegistrationStatus) {
	f.Helper()
	r := OfferPlugin(f, gate, info)
	return r, AwaitRegistration(f, r)
}

// OfferPlugin creates a registration socket.
func OfferPlugin(f *framework.Fixture, gate *CallGate, info *registerapi.PluginInfo) *pluginrig.Registration {
	f.Helper()
	r := pluginrig.NewRegistration(info)
	r.Stop = servePlugin(f, "plugins_registry/"+strings.ReplaceAll(info.GetName(), "/", "-")+"-reg.sock", gate, func(server *grpc.Server) {
		registerapi.RegisterRegistrationServer(server, r)
	})
	return r
}

// AwaitRegistration waits for a registration status, and returns the newest.
func AwaitRegistration(f *framework.Fixture, r *pluginrig.Registration) (status *registerapi.RegistrationStatus) {
	f.Helper()
	poll.Eventually(f.T, framework.Timeout, "the registration status of "+r.Info.GetName(), func() error {
		for len(r.Statuses) > 0 {
			status = <-r.Statuses
		}
		if status == nil {
			return poll.ErrNotYet
		}
		return nil
	})
	return status
}

// CallGate holds calls to a plugin. The zero value holds none.
type CallGate struct {
	// volume, if set, limits the gate to the calls about this CSI volume.
	volume string

	mu   sync.Mutex
	next map[string]*HeldCall // by method name, without the service
}

// HeldCall is a call that waits until the test closes Released.
type HeldCall struct {
	Arrived, Released, Finished chan struct{}
}

// HoldNext holds the next call of a method.
func (g *CallGate) HoldNext(method string) *HeldCall {
	g.mu.Lock()
	defer g.mu.Unlock()
	held := &HeldCall{make(chan struct{}), make(chan struct{}), make(chan struct{})}
	g.next = map[string]*HeldCall{method: held}
	return held
}

// intercept lets a held call take effect even if its caller is gone, as it would in a real plugin.
func (g *CallGate) intercept(ctx context.Context, request any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	if r, ok := request.(interface{ GetVolumeId() string }); ok && g.volume != "" && r.GetVolumeId() != g.volume {
		return handle(ctx, request)
	}
	g.mu.Lock()
	held := g.next[path.Base(info.FullMethod)]
	delete(g.next, path.Base(info.FullMethod))
	g.mu.Unlock()
	if held != nil {
		defer close(held.Finished)
		close(held.Arrived)
		<-held.Released
		ctx = context.WithoutCancel(ctx)
	}
	return handle(ctx, request)
}

// AwaitRecords waits until the host has this many plugin records of a kind.
func AwaitRecords(f *framework.Fixture, kind string, count int) {
	f.Helper()
	poll.Eventually(f.T, framework.Timeout, fmt.Sprintf("%d records of %s", count, kind), func() error {
		files, err := filepath.Glob(filepath.Join(f.RootDir(), "plugin-records", kind, "*.json"))
		if err == nil && len(files) != count {
			err = fmt.Errorf("there are %q", files)
		}
		return err
	})
}
