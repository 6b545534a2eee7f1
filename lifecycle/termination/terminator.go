// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"context"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/record"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/containermap"
)

// Runtime stops containers and sandboxes. Each method applies its own timeout, is idempotent, and returns
// github.com/containerd/errdefs error classes. Unavailable means that no response arrived: the effect is unknown and the call is retried.
type Runtime interface {
	// StopContainer sends the stop signal, kills the container after grace, and returns once it has stopped. Of concurrent
	// calls, the one with the shorter grace takes precedence.
	StopContainer(ctx context.Context, id string, grace time.Duration) error
	// StopSandbox tears down the sandbox and its network, and kills any containers left in it.
	StopSandbox(ctx context.Context, id string) error
	// ContainerStatus returns NotFound if the container does not exist.
	ContainerStatus(ctx context.Context, id string) (*runtimeapi.ContainerStatus, error)
}

// Options configure New. Runtime, Hooks, PodIP, Clock, Recorder and Logger are required.
type Options struct {
	Runtime Runtime
	Hooks   host.HookRunner
	// PodIP returns the target of an httpGet hook that does not set host, or "" if it is unknown.
	PodIP func(*v1.Pod, *cri.PodStatus) string
	// LastSeen returns the time of the last traffic from the host. If nil, an outage is dated from the call failure that reveals it.
	LastSeen func() time.Time
	// Clock measures deadlines.
	Clock    clock.Clock
	Recorder record.EventRecorder
	Logger   *slog.Logger
	// Registerer may be nil.
	Registerer prometheus.Registerer
}

// Terminator stops containers and pods.
type Terminator struct {
	opts    Options
	metrics *metrics
	kills   containermap.Map[killState] // by container ID
}

// New returns a Terminator.
func New(o Options) *Terminator {
	return &Terminator{opts: o, metrics: newMetrics(o.Registerer)}
}

// Forget drops the cached state of a pod whose containers have all stopped.
func (t *Terminator) Forget(uid types.UID) { t.kills.Forget(uid) }
