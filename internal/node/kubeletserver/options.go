// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	authenticationv1 "k8s.io/client-go/kubernetes/typed/authentication/v1"
	authorizationv1 "k8s.io/client-go/kubernetes/typed/authorization/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	kubeletconfig "k8s.io/kubelet/config/v1beta1"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/protocol/statspb"
	"github.com/tombolo-dev/tombolo/provider/kubeletapi"
)

const (
	// DefaultStreamIdleTimeout is the kubelet's default streamingConnectionIdleTimeout.
	DefaultStreamIdleTimeout = 4 * time.Hour
	// DefaultCallTimeout is how long a request waits for the host before it fails. It is short so that an interactive user gets
	// an error about the unreachable host instead of a hang.
	DefaultCallTimeout = 10 * time.Second
)

// PodView is the server's read-only view of the node's pods. Results are shared and never modified. No method may block on the
// host or the API server.
type PodView interface {
	// Pods returns the pods bound to the node, including their status, as last received from the API server.
	Pods() []*v1.Pod
	// Pod returns a pod by name. If several pods share the name, it returns the one that currently exists in the API.
	Pod(namespace, name string) (*v1.Pod, bool)
	// RuntimeStatus returns the pod's last observed runtime state. A pod that is absent from the runtime is not an error.
	RuntimeStatus(uid types.UID) (*cri.PodStatus, error)
	// Status returns the pod's most recently computed status, which may be newer than the status in the API.
	Status(uid types.UID) (v1.PodStatus, bool)
}

// Runtime is the streaming subset of CRI. Each method returns a single-use URL on the runtime's streaming server. Errors have an
// errdefs class, and calls are not retried.
type Runtime interface {
	Exec(ctx context.Context, req *runtimeapi.ExecRequest) (url string, err error)
	Attach(ctx context.Context, req *runtimeapi.AttachRequest) (url string, err error)
	PortForward(ctx context.Context, req *runtimeapi.PortForwardRequest) (url string, err error)
}

// LogReader is the part of host.LogReader that serves logs.
type LogReader interface {
	ReadLog(ctx context.Context, req host.LogRequest, stdout, stderr io.Writer) error
	ReadTail(ctx context.Context, path string, limit int64) ([]byte, error)
}

var (
	_ Runtime   = (*cri.Client)(nil)
	_ LogReader = host.Host(nil)
)

// Reviewer provides the clients for TokenReviews and SubjectAccessReviews. kubernetes.Interface implements it.
type Reviewer interface {
	AuthenticationV1() authenticationv1.AuthenticationV1Interface
	AuthorizationV1() authorizationv1.AuthorizationV1Interface
}

// Options configure a Server. Fields without a default are required.
type Options struct {
	// NodeName is the name of the Node against which requests are authorized.
	NodeName string
	// Address is the host:port to listen on. If Listener is set, it is used instead, and Run closes it.
	Address  string
	Listener net.Listener
	TLS      kubeletapi.TLSOptions
	// Reviews authenticates and authorizes callers through the API server.
	Reviews Reviewer

	Pods PodView
	// PodsKnown reports whether Pods has synced with the API server since startup. By default it is always true.
	PodsKnown func() bool

	Runtime Runtime
	Logs    LogReader
	Streams host.Dialer
	// RunStream, if set, starts the relay of an established exec, attach or port-forward stream in a goroutine. The stream then ends
	// with the context that RunStream provides, and can outlive the Server. So can a followed log.
	RunStream func(relay func(context.Context))
	// FollowLog, if set, reads followed logs instead of Logs. It writes both stdout and stderr to out.
	FollowLog func(ctx context.Context, req host.LogRequest, out io.Writer) error

	// PodLogsDir, if set, returns the pod log directory on the host, or "" while it is unknown. It is used to find the log of a
	// container that has been removed from the runtime.
	PodLogsDir func() string
	// LinkDown returns since when and why the host has been unreachable, or nil if no outage is known. Requests that need the
	// host fail immediately with that error. By default they wait for the host.
	LinkDown func() error
	// LinkExpected, if set, reports whether the host was reachable so recently that it is likely to return. A new request for a
	// container's log or a stream then waits up to 30 s for an unreachable host, whatever LinkDown returns.
	LinkExpected func() bool
	// Observed returns the pods in the runtime, including those deleted from the API. It defaults to the pods in Pods.
	Observed func() []types.UID
	// HostTime returns the current time by the host's clock, which timestamps log lines. It defaults to Clock.Now.
	HostTime func() time.Time
	// SyncLoop, if set, is the /healthz/syncloop check. It returns nil while the lifecycle engine is making progress.
	SyncLoop func(*http.Request) error
	// Gatherer, if set, is served at /metrics and /metrics/probes.
	Gatherer prometheus.Gatherer
	// Stats returns container stats, SandboxStats pod cgroup and network stats, and Facts the host's facts (nil while unknown).
	// They back /metrics/resource, /metrics/cadvisor and /stats/summary. Set all three, or none to disable these routes.
	Stats        func(context.Context) ([]*runtimeapi.ContainerStats, error)
	SandboxStats func(context.Context) ([]*runtimeapi.PodSandboxStats, error)
	Facts        func() *host.Facts
	// HostServices, if set, reaches the host's gRPC services, which provide /logs/ and the stats that CRI lacks.
	HostServices grpc.ClientConnInterface
	// VolumeStats, if set, returns the usage of a pod's CSI volumes by name, which is nil where the driver reports none.
	VolumeStats func(context.Context, *v1.Pod) map[string]*statspb.Usage

	// Config, if set, returns a new object with the node's settings for /configz. The server adds its own settings.
	Config func(context.Context) *kubeletconfig.KubeletConfiguration
	// Version is the node's kubeletVersion. If it is set, /statusz is served.
	Version string
	Debug   kubeletapi.DebugOptions
	// Status and Checks, if set, serve /tombolo/status and /tombolo/checks.
	Status, Checks http.HandlerFunc

	// StreamIdleTimeout closes a stream with no traffic for this long. It defaults to DefaultStreamIdleTimeout.
	StreamIdleTimeout time.Duration
	// CallTimeout is how long the host may take to start responding. It defaults to DefaultCallTimeout.
	CallTimeout time.Duration

	// Clock defaults to the real clock.
	Clock clock.Clock
	// Logger defaults to discarding all output.
	Logger *slog.Logger
	// Registerer, if set, receives the server's own metrics.
	Registerer prometheus.Registerer
}

func (o *Options) validate() error {
	switch {
	case o.NodeName == "":
		return errors.New("kubelet API: NodeName is empty; set it to the node that requests are authorized against")
	case o.Reviews == nil:
		return errors.New("kubelet API: Reviews is nil; an API server client is required to authenticate callers")
	case o.Pods == nil, o.Runtime == nil, o.Logs == nil, o.Streams == nil:
		return errors.New("kubelet API: Pods, Runtime, Logs and Streams must all be set")
	case (o.Stats == nil) != (o.SandboxStats == nil), (o.Stats == nil) != (o.Facts == nil):
		return errors.New("kubelet API: Stats, SandboxStats and Facts must be set together; set all or none")
	case (o.TLS.CertFile == "") != (o.TLS.KeyFile == ""):
		return fmt.Errorf("kubelet API: tls-cert-file %q and tls-private-key-file %q must be set together; set both or neither",
			o.TLS.CertFile, o.TLS.KeyFile)
	case o.Debug.SystemLogs && o.HostServices == nil:
		return errors.New("kubelet API: Debug.SystemLogs requires HostServices; set both or neither")
	case o.StreamIdleTimeout < 0, o.CallTimeout < 0:
		return errors.New("kubelet API: StreamIdleTimeout and CallTimeout must not be negative")
	}
	return nil
}

func (o *Options) complete() error {
	if err := o.validate(); err != nil {
		return err
	}
	o.StreamIdleTimeout = cmp.Or(o.StreamIdleTimeout, DefaultStreamIdleTimeout)
	o.CallTimeout = cmp.Or(o.CallTimeout, DefaultCallTimeout)
	if o.Clock == nil {
		o.Clock = clock.RealClock{}
	}
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	if o.PodsKnown == nil {
		o.PodsKnown = func() bool { return true }
	}
	if o.HostTime == nil {
		o.HostTime = o.Clock.Now
	}
	if o.LinkDown == nil {
		o.LinkDown = func() error { return nil }
	}
	if o.LinkExpected == nil {
		o.LinkExpected = func() bool { return false }
	}
	if o.PodLogsDir == nil {
		o.PodLogsDir = func() string { return "" }
	}
	if o.Observed == nil {
		o.Observed = observedOf(o.Pods)
	}
	return nil
}

// observedOf returns the default for Options.Observed, which lists the UIDs of the pods in view.
func observedOf(view PodView) func() []types.UID {
	return func() []types.UID {
		pods := view.Pods()
		uids := make([]types.UID, 0, len(pods))
		for _, pod := range pods {
			uids = append(uids, pod.UID)
		}
		return uids
	}
}
