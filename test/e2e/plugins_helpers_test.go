// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"google.golang.org/grpc"
	v1 "k8s.io/api/core/v1"
	registerapi "k8s.io/kubelet/pkg/apis/pluginregistration/v1"

	"github.com/tombolo-dev/tombolo/test/pluginrig"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// servePlugin serves gRPC from the test process on a socket in the host's root directory, until stop is called or the test ends.
func servePlugin(k *tester, socket string, gate *callGate, register func(*grpc.Server)) (stop func()) {
	k.Helper()
	return pluginrig.Serve(k.T, filepath.Join(k.rootDir(), socket), register, grpc.UnaryInterceptor(gate.intercept))
}

// registerPlugin creates a registration socket, and returns the first registration status that arrives there.
func registerPlugin(k *tester, gate *callGate, info *registerapi.PluginInfo) (*pluginrig.Registration, *registerapi.RegistrationStatus) {
	k.Helper()
	r := offerPlugin(k, gate, info)
	return r, awaitRegistration(k, r)
}

// offerPlugin creates a registration socket.
func offerPlugin(k *tester, gate *callGate, info *registerapi.PluginInfo) *pluginrig.Registration {
	k.Helper()
	r := pluginrig.NewRegistration(info)
	r.Stop = servePlugin(k, "plugins_registry/"+strings.ReplaceAll(info.GetName(), "/", "-")+"-reg.sock", gate, func(server *grpc.Server) {
		registerapi.RegisterRegistrationServer(server, r)
	})
	return r
}

// awaitRegistration waits for a registration status, and returns the newest.
func awaitRegistration(k *tester, r *pluginrig.Registration) (status *registerapi.RegistrationStatus) {
	k.Helper()
	eventually(k.T, usual, "the registration status of "+r.Info.GetName(), func() error {
		for len(r.Statuses) > 0 {
			status = <-r.Statuses
		}
		if status == nil {
			return errNotYet
		}
		return nil
	})
	return status
}

// callGate holds calls to a plugin. The zero value holds none.
type callGate struct {
	// volume, if set, limits the gate to the calls about this CSI volume.
	volume string

	mu   sync.Mutex
	next map[string]*heldCall // by method name, without the service
}

type heldCall struct {
	arrived, released, finished chan struct{}
}

// holdNext holds the next call of a method.
func (g *callGate) holdNext(method string) *heldCall {
	g.mu.Lock()
	defer g.mu.Unlock()
	held := &heldCall{make(chan struct{}), make(chan struct{}), make(chan struct{})}
	g.next = map[string]*heldCall{method: held}
	return held
}

// intercept lets a held call take effect even if its caller is gone, as it would in a real plugin.
func (g *callGate) intercept(ctx context.Context, request any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	if r, ok := request.(interface{ GetVolumeId() string }); ok && g.volume != "" && r.GetVolumeId() != g.volume {
		return handle(ctx, request)
	}
	g.mu.Lock()
	held := g.next[path.Base(info.FullMethod)]
	delete(g.next, path.Base(info.FullMethod))
	g.mu.Unlock()
	if held != nil {
		defer close(held.finished)
		close(held.arrived)
		<-held.released
		ctx = context.WithoutCancel(ctx)
	}
	return handle(ctx, request)
}

// pluginFault is an outage between the node and a plugin.
type pluginFault struct {
	name       string
	begin, end func(*tester)
}

var killNodeFault = pluginFault{"kill-node", func(k *tester) { k.killNode(k.T) }, func(k *tester) { k.restartNode(k.T) }}

var cutLinkFault = pluginFault{"cut-link", func(k *tester) {
	must(k.T, k.host.Disconnect(k.Context()))
	awaitNotReady(k)
}, func(k *tester) { must(k.T, k.host.Reconnect(k.Context())) }}

var pluginFaults = []pluginFault{
	cutLinkFault,
	killNodeFault,
	{"kill-host", func(k *tester) { k.killHost(k.T) }, func(k *tester) { must(k.T, k.reviveHost(context.WithoutCancel(k.Context()))) }},
}

func awaitNotReady(k *tester) {
	k.Helper()
	eventually(k.T, usual, "the node is NotReady", func() error {
		condition, err := k.readyCondition(k.Context())
		if err == nil && condition.Status == v1.ConditionTrue {
			return errNotYet
		}
		return err
	})
}

// onEachLink runs a long test in parallel on a site of its own for each of tls://, ssh:// and reverse://.
func onEachLink(t *testing.T, sitePrefix string, test func(*tester)) {
	t.Helper()
	testbed.Long(t)
	t.Parallel()
	e := require(t)
	for _, kind := range []string{"tls", "ssh", "reverse"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			s := e.newSite(sitePrefix + "-" + kind)
			must(t, s.reachBy(kind))
			s.startFor(t)
			test(on(t, s))
		})
	}
}

// interruptCall runs trigger, which must cause a call of the method, and begins the fault during that call. The plugin then completes the
// call, whose response is lost. meanwhile, if not nil, runs before the fault ends.
func interruptCall(k *tester, fault pluginFault, gate *callGate, method string, trigger, meanwhile func()) {
	k.Helper()
	k.Logf("%s during %s", fault.name, method)
	held := gate.holdNext(method)
	release := sync.OnceFunc(func() { close(held.released) })
	defer release()
	trigger()
	awaitClosed(k, held.arrived, "a call of "+method)
	fault.begin(k)
	release()
	awaitClosed(k, held.finished, "the end of "+method)
	if meanwhile != nil {
		meanwhile()
	}
	fault.end(k)
	must(k.T, k.awaitReady(k.Context()))
}

func awaitClosed(k *tester, channel <-chan struct{}, what string) {
	k.Helper()
	eventually(k.T, usual, what, func() error {
		select {
		case <-channel:
			return nil
		default:
			return errNotYet
		}
	})
}

// awaitRecords waits until the host has this many plugin records of a kind.
func awaitRecords(k *tester, kind string, count int) {
	k.Helper()
	eventually(k.T, usual, fmt.Sprintf("%d records of %s", count, kind), func() error {
		files, err := filepath.Glob(filepath.Join(k.rootDir(), "plugin-records", kind, "*.json"))
		if err == nil && len(files) != count {
			err = fmt.Errorf("there are %q", files)
		}
		return err
	})
}
