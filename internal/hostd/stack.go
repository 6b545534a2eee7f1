// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hostd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/containerd/errdefs"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sys/unix"
	"google.golang.org/grpc"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/host"
	"github.com/tombolo-dev/tombolo/host/local"
	"github.com/tombolo-dev/tombolo/host/remote"
	imagecredshost "github.com/tombolo-dev/tombolo/internal/feature/imagecreds/host"
	networkhost "github.com/tombolo-dev/tombolo/internal/feature/network/host"
	pluginshost "github.com/tombolo-dev/tombolo/internal/feature/plugins/host"
	"github.com/tombolo-dev/tombolo/internal/feature/plugins/host/rootmount"
	shutdownhost "github.com/tombolo-dev/tombolo/internal/feature/shutdown/host"
	"github.com/tombolo-dev/tombolo/internal/hostd/connholder"
	"github.com/tombolo-dev/tombolo/link"
)

const lockPollPeriod = 200 * time.Millisecond

// Options configure a Stack. Socket, RootDir, PodLogsDir, Clock, Logger and LinkLogger are required.
type Options struct {
	Socket     string // path of containerd's socket
	RootDir    string
	PodLogsDir string
	Disk       local.Disk
	Version    string
	// ImageCredentials configures the image credential providers.
	ImageCredentials imagecredshost.Options
	// Program is the tombolo binary, which serves as the connection holder, the CNI plugin and the DNS fallback. Without it, in-flight
	// calls are canceled at exit, and the host's network is left alone.
	Program string
	// NoPlugins turns off CSI drivers, device plugins, DRA drivers and the mapping of /var/lib/kubelet.
	NoPlugins bool
	// Inspect opens a read-only stack that neither creates nor locks RootDir.
	Inspect bool
	// LockTimeout is how long to wait for another process to release RootDir. Zero fails immediately.
	LockTimeout time.Duration
	// CheckSocketAccess makes Open fail, instead of retrying in the background, if access to Socket is denied. Inspect skips it.
	CheckSocketAccess bool

	Clock  clock.WithTickerAndDelayedExecution
	Logger *slog.Logger
	// CRIObserver, if set, observes the CRI calls that the stack itself issues.
	CRIObserver cri.Observer
	// LinkLogger and the optional LinkRegisterer receive the state changes and metrics of the connection to containerd.
	LinkLogger     *slog.Logger
	LinkRegisterer prometheus.Registerer
	// NetworkRegisterer, if set, receives the metrics of the host's end of the cluster network.
	NetworkRegisterer prometheus.Registerer
}

// Stack is the assembled host side.
type Stack struct {
	// CRI is the connection for the node's CRI calls. Unless Options.Inspect is set, sandbox and container starts outlive this process.
	CRI grpc.ClientConnInterface
	// Host is nil with Options.Inspect; Facts is always set.
	Host  host.Host
	Facts host.FactsReader
	// Link reports the state of the connection to containerd.
	Link *link.Link

	options Options
	conn    *grpc.ClientConn
	holder  *connholder.Holder
	machine *local.Host
	network *networkhost.Agent
	// credentials is nil if start failed to load it.
	credentials *imagecredshost.Providers
	// inhibitor is nil with Options.Inspect.
	inhibitor *shutdownhost.Inhibitor
	// plugins has no Mount with Options.NoPlugins, and no Host with that or Options.Inspect.
	plugins pluginshost.Service
	// closeExtensions is set by Extensions.
	closeExtensions func()
}

// Open assembles a Stack without waiting for containerd. It returns FailedPrecondition if another process holds the root
// directory. ctx limits only the wait for that lock.
func Open(ctx context.Context, o Options) (*Stack, error) {
	containerd, err := link.New(link.Options{
		Target:    link.Target{Scheme: link.SchemeUnix, Address: o.Socket},
		Recognize: remote.CheckServerPreface, Clock: o.Clock, Logger: o.LinkLogger, Registerer: o.LinkRegisterer,
	})
	if err != nil {
		return nil, err
	}
	conn, err := remote.NewConn(remote.ConnOptions{Name: "containerd at " + o.Socket, Dial: containerd.Dial, Down: containerd.PeerError, Local: true})
	if err != nil {
		containerd.Close()
		return nil, err
	}
	holder := connholder.New(connholder.Options{Socket: o.Socket, Program: o.Program, Observer: o.CRIObserver, Clock: o.Clock, Logger: o.Logger})
	s := &Stack{CRI: conn, Link: containerd, options: o, conn: conn, holder: holder}
	if err := s.start(ctx); err != nil {
		return nil, errors.Join(err, s.Close(ctx))
	}
	return s, nil
}

// start creates the components that use the connection to containerd.
func (s *Stack) start(ctx context.Context) (err error) {
	o := s.options
	runtime := cri.NewClient(s.conn, cri.ClientOptions{Observer: o.CRIObserver, Clock: o.Clock})
	s.network = networkhost.New(networkhost.Options{
		RootDir: filepath.Clean(o.RootDir), Program: o.Program, ReadOnly: o.Inspect, Runtime: runtime,
		Clock: o.Clock, Logger: o.Logger, Registerer: o.NetworkRegisterer,
	})
	if s.credentials, err = imagecredshost.Load(ctx, o.ImageCredentials, o.Clock, o.Logger); err != nil {
		return err
	}
	options := local.Options{
		RootDir: o.RootDir, PodLogsDir: o.PodLogsDir, Disk: o.Disk, Version: o.Version, Clock: o.Clock, Logger: o.Logger,
		Runtime: runtime, Commands: s.holder,
	}
	if !o.NoPlugins {
		s.plugins.Mount = &rootmount.Mount{Dir: filepath.Clean(o.RootDir)}
		options.SharedRoot, options.MapKubeletDir = s.plugins.Mount, true
	}
	if o.Inspect {
		s.Facts, err = local.NewReader(options)
		return err
	}
	if s.machine, err = openHost(ctx, options, o.LockTimeout); err != nil {
		return err
	}
	if o.CheckSocketAccess {
		if err := unix.Access(o.Socket, unix.W_OK); errors.Is(err, unix.EACCES) {
			return fmt.Errorf("--containerd %s: %w", o.Socket, err)
		}
	}
	if err := s.openPlugins(); err != nil {
		return err
	}
	s.Host, s.Facts, s.CRI = s.machine, s.machine, s.machine.ObserveStreaming(s.machine.LinkLogs(s.credentials.Conn(s.holder.Conn(s.conn))))
	s.inhibitor = shutdownhost.New(shutdownhost.Options{Connect: shutdownhost.ConnectSystemBus, Clock: o.Clock, Logger: o.Logger})
	s.machine.TendDisk()
	return nil
}

// openHost calls local.New and retries for up to timeout while another process holds the root directory.
func openHost(ctx context.Context, o local.Options, timeout time.Duration) (*local.Host, error) {
	if timeout > 0 {
		defer announceWaiting(o.RootDir)()
	}
	start := o.Clock.Now()
	for first := true; ; first = false {
		machine, err := local.New(o)
		if !errdefs.IsFailedPrecondition(err) || o.Clock.Since(start) >= timeout {
			return machine, err
		}
		if first {
			o.Logger.Info("Waiting for the previous host process to exit", "error", err)
		}
		timer := o.Clock.NewTimer(lockPollPeriod)
		select {
		case <-timer.C():
		case <-ctx.Done():
			timer.Stop()
			return nil, ctx.Err()
		}
	}
}

// Close shuts the stack down; pods keep running. Lifecycle hooks get until ctx is done to finish. They need the connection holder
// and containerd, so those are closed last. The holder takes over the calls that are still in flight.
func (s *Stack) Close(ctx context.Context) (err error) {
	if s.closeExtensions != nil {
		s.closeExtensions()
	}
	if s.credentials != nil {
		s.credentials.Close()
	}
	if s.plugins.Host != nil {
		err = s.plugins.Host.Close()
	}
	s.network.Close() // before the root directory is unlocked, so that the next process finds the router's sockets free
	if s.machine != nil {
		err = errors.Join(err, s.machine.Close(ctx))
	}
	if s.inhibitor != nil {
		s.inhibitor.Close()
	}
	s.holder.Close()
	s.Link.Close()
	return errors.Join(err, s.conn.Close())
}
