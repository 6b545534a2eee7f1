// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hostd

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"k8s.io/utils/clock"

	publiclocal "github.com/tombolo-dev/tombolo/host/local"
	"github.com/tombolo-dev/tombolo/internal/cri"
	imagecredshost "github.com/tombolo-dev/tombolo/internal/feature/imagecreds/host"
	imagemirrorhost "github.com/tombolo-dev/tombolo/internal/feature/imagemirror/host"
	upgradehost "github.com/tombolo-dev/tombolo/internal/feature/upgrade/host"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local"
	"github.com/tombolo-dev/tombolo/internal/host/remote"
	"github.com/tombolo-dev/tombolo/internal/hostd/connholder"
	"github.com/tombolo-dev/tombolo/internal/protocol/lanes"
	"github.com/tombolo-dev/tombolo/internal/rootmount"
	"github.com/tombolo-dev/tombolo/internal/util/logtail"
	"github.com/tombolo-dev/tombolo/link"
)

// Options configure a Stack. Socket, RootDir, PodLogsDir, Clock, Logger and LinkLogger are required.
type Options struct {
	Socket     string // path of containerd's socket
	RootDir    string
	PodLogsDir string
	Disk       publiclocal.Disk
	Version    string
	// ImageCredentials configures the image credential providers.
	ImageCredentials imagecredshost.Options
	// RegistryConfig is where the host may add its registry mirror.
	RegistryConfig imagemirrorhost.Config
	// Program is the tombolo binary, which serves as the connection holder, the CNI plugin and the DNS fallback. Without it, in-flight
	// calls are canceled at exit, and the host's network is left alone.
	Program string
	// Upgrade is nil for ssh:// and unix://, where the host runs the node's binary.
	Upgrade *upgradehost.Service
	// Endpoints receives the addresses of the host's pool. It is nil unless the host has joined with a token.
	Endpoints remote.Extensions
	// Lanes is nil for ssh:// and unix://, where the host side does not outlive the link.
	Lanes *lanes.Hub
	// NoPlugins turns off CSI drivers, device plugins, DRA drivers and the mapping of /var/lib/kubelet.
	NoPlugins bool
	// SiteCIDR, if valid, is the LAN in which the host may exchange pod traffic directly with other hosts.
	SiteCIDR netip.Prefix
	// BlockedMetadata has the addresses of the metadata services to which pods must not connect.
	BlockedMetadata []netip.Addr
	// Inspect opens a read-only stack that neither creates nor locks RootDir.
	Inspect bool
	// LockTimeout is how long to wait for another process to release RootDir. Zero fails immediately.
	LockTimeout time.Duration
	// CheckSocketAccess makes Open fail, instead of retrying in the background, if access to Socket is denied. Inspect skips it.
	CheckSocketAccess bool

	Clock  clock.WithTickerAndDelayedExecution
	Logger *slog.Logger
	// LogTail, if set, holds the end of Logger's output, which the node may read.
	LogTail *logtail.Buffer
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

	// The environment that the components share.
	options   Options
	conn      *grpc.ClientConn
	runtime   *cri.Client
	holder    *connholder.Holder
	rootMount *rootmount.Mount // nil with Options.NoPlugins
	machine   *local.Host      // nil with Options.Inspect

	components []component
	// closeExtensions is set by Extensions or ServeInProcess.
	closeExtensions func()
}

// Open assembles a Stack without waiting for containerd. It returns FailedPrecondition if another process holds the root
// directory. ctx limits only the wait for that lock, and receives the components' prestop hooks.
func Open(ctx context.Context, o Options) (*Stack, error) {
	containerd, err := link.New(link.Options{
		Target:    link.Target{Scheme: link.SchemeUnix, Address: o.Socket},
		Recognize: remote.CheckServerPreface, Clock: o.Clock, Logger: o.LinkLogger, Registerer: o.LinkRegisterer,
	})
	if err != nil {
		return nil, err
	}
	conn, err := remote.NewConn(remote.ConnOptions{
		Name:  "containerd at " + o.Socket,
		Dial:  containerd.Dial,
		Down:  containerd.PeerError,
		Local: true,
	})
	if err != nil {
		containerd.Close()
		return nil, err
	}
	holder := connholder.New(connholder.Options{
		Socket:   o.Socket,
		Program:  o.Program,
		Observer: o.CRIObserver,
		Clock:    o.Clock,
		Logger:   o.Logger,
	})
	s := &Stack{CRI: conn, Link: containerd, options: o, conn: conn, holder: holder}
	s.runtime = cri.NewClient(conn, cri.ClientOptions{Observer: o.CRIObserver, Clock: o.Clock})
	if !o.NoPlugins {
		s.rootMount = &rootmount.Mount{Dir: filepath.Clean(o.RootDir)}
	}
	if err := s.start(ctx); err != nil {
		return nil, errors.Join(err, s.Close(ctx))
	}
	return s, nil
}

// start opens the built-in components and, unless the stack is read-only, applies their CRI interceptors.
func (s *Stack) start(ctx context.Context) error {
	for _, builtin := range builtins {
		if s.options.Inspect && !builtin.inspect {
			continue
		}
		c, err := builtin.open(ctx, s)
		if err != nil {
			return err
		}
		s.components = append(s.components, c)
	}
	if s.options.Inspect {
		return nil
	}
	s.CRI = s.holder.Conn(s.conn)
	for _, c := range s.components {
		if c.interceptCRI != nil {
			s.CRI = c.interceptCRI(s.CRI)
		}
	}
	s.machine.StartDiskMaintenance()
	return nil
}

// Close shuts the stack down; pods keep running. Lifecycle hooks get until ctx is done to finish. They need the connection holder
// and containerd, so those are closed last. The holder takes over the calls that are still in flight.
func (s *Stack) Close(ctx context.Context) (err error) {
	if s.closeExtensions != nil {
		s.closeExtensions()
	}
	for phase := closeFirst; phase <= closeAfterUnlock; phase++ {
		for _, c := range s.components {
			if c.close != nil && c.closePhase == phase {
				err = errors.Join(err, c.close(ctx))
			}
		}
	}
	s.holder.Close()
	s.Link.Close()
	return errors.Join(err, s.conn.Close())
}
