// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/image"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/containermap"
	"github.com/tombolo-dev/tombolo/lifecycle/volume"
)

// prefetchTimeout limits how long a hung prefetch delays the ordinary call, whose failure is reported.
const prefetchTimeout = 5 * time.Second

// imageFinder and terminationLogs are optional extensions of Images and Volumes. A sync prefetches only if it has both.
type (
	imageFinder interface {
		Find(ctx context.Context, c *v1.Container) *image.Found
		EnsureFound(ctx context.Context, pod *v1.Pod, c *v1.Container, sandbox *runtimeapi.PodSandboxConfig, found *image.Found) (string, error)
	}
	terminationLogs interface {
		TerminationLog(ctx context.Context, pod *v1.Pod, c *v1.Container, restartCount int32) (path string, err error)
	}
)

var (
	_ imageFinder     = (*image.Manager)(nil)
	_ terminationLogs = (*volume.Manager)(nil)
)

// prefetched holds the results of the idempotent host calls that precede the creation of a container. They depend neither on each
// other nor on the sandbox, so they share one round trip. A call that fails leaves its field empty, and is repeated in its turn.
type prefetched struct {
	image *image.Found
	// loggedRestarts is the result of Logs.RestartCount.
	loggedRestarts *int32
	// terminationLog is the termination message file for the expected restartCount.
	terminationLog string
	restartCount   int32
	// hostsPath is the pod's hosts file, and hosts is the content that it was given.
	hostsPath, hosts string
}

// prefetch is a set of calls in flight for one container.
type prefetch struct {
	container string
	calls     sync.WaitGroup
	cancel    context.CancelFunc
	result    prefetched
}

// prefetcher runs the prefetches of one sync, one at a time.
type prefetcher struct {
	*scope
	reasons  *containermap.Map[waiting]
	inFlight *prefetch // may be nil
}

// firstToStart returns the first container that this sync starts in a new sandbox, or nil.
func firstToStart(pod *v1.Pod, a *Actions) *v1.Container {
	switch {
	case len(a.InitToStart) > 0:
		return &pod.Spec.InitContainers[a.InitToStart[0]]
	case len(a.ToStart) > 0:
		return &pod.Spec.Containers[a.ToStart[0]]
	default:
		return nil
	}
}

// begin starts the calls for c, which may be nil. It skips a container that is waiting, because that start will probably
// fail again. Before a new sandbox exists, the hosts file is written without the pod's IPs; no container runs that could read it.
func (p *prefetcher) begin(ctx context.Context, c *v1.Container, newSandbox bool) {
	p.end()
	images, canFind := p.opts.Images.(imageFinder)
	volumes, canLog := p.opts.Volumes.(terminationLogs)
	if c == nil || !canFind || !canLog || p.reasons.Get(p.pod.UID, c.Name) != (waiting{}) {
		return
	}
	f := &prefetch{container: c.Name}
	p.inFlight = f
	ctx, f.cancel = context.WithTimeout(ctx, prefetchTimeout)
	out, newest, published := &f.result, p.status.Newest(c.Name), p.publishedRestarts(c)
	out.restartCount = restartNumber(newest, published, 0)
	if !p.opts.ReuseImages {
		f.calls.Go(func() { out.image = images.Find(ctx, c) })
	}
	if logsNeeded(newest, published) {
		f.calls.Go(func() {
			if n, err := p.opts.Logs.RestartCount(ctx, p.hostPod(), c.Name); err == nil {
				out.loggedRestarts = &n
			}
		})
	}
	f.calls.Go(func() {
		if path, err := volumes.TerminationLog(ctx, p.pod, c, out.restartCount); err == nil {
			out.terminationLog = path
		}
	})
	switch {
	case newSandbox:
		out.hosts = p.hostsFile(nil)
	case cri.NeedsHostsFile(p.pod, c, p.ips):
		out.hosts = p.hostsFile(p.ips)
	default:
		return
	}
	f.calls.Go(func() {
		if path, err := p.opts.Files.EnsureHostsFile(ctx, p.pod.UID, []byte(out.hosts)); err == nil {
			out.hostsPath = path
		}
	})
}

// await returns the results for c, and makes the calls now unless they began with the sandbox.
func (p *prefetcher) await(ctx context.Context, c *v1.Container) prefetched {
	if p.inFlight == nil || p.inFlight.container != c.Name {
		p.begin(ctx, c, false)
	}
	f := p.inFlight
	if f == nil {
		return prefetched{}
	}
	p.end()
	return f.result
}

// end waits for the calls in flight. It does not cancel them: the host could then apply a write after a later one.
func (p *prefetcher) end() {
	if f := p.inFlight; f != nil {
		f.calls.Wait()
		f.cancel()
		p.inFlight = nil
	}
}
