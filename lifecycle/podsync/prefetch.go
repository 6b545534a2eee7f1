// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/image"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/containermap"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/podmap"
)

const (
	// prefetchTimeout limits how long a hung prefetch delays the ordinary call, whose failure is reported.
	prefetchTimeout = 5 * time.Second
	// prefetchLifetime is how long a result waits for the containers before it. A longer pull or hook may outlast the image that was found.
	prefetchLifetime = 5 * time.Second
)

// prefetched holds the results of the idempotent host calls that precede the creation of a container. They depend neither on each
// other nor on the sandbox, so they share one round trip. A call that fails leaves its field empty, and is repeated in its turn.
type prefetched struct {
	// image is the result for imageName, which an update of the pod can change.
	image     *image.Found
	imageName string
	// loggedRestarts is the result of Logs.RestartCount.
	loggedRestarts *int32
	// terminationLog is the termination message file for the expected restartCount.
	terminationLog string
	restartCount   int32
	// hostsPath is the pod's hosts file. hosts is its content, or "" if a container may have changed that since.
	hostsPath, hosts string
}

// prefetch is a set of calls for the containers that start next.
type prefetch struct {
	calls  sync.WaitGroup
	cancel context.CancelFunc
	// results are the unused ones by container name. They lack the hosts file, which the containers share.
	results          map[string]*prefetched
	hostsPath, hosts string
	// firstUsed is when the first result was taken.
	firstUsed time.Time
}

// prefetcher runs the prefetches of one sync, one at a time.
type prefetcher struct {
	*scope
	reasons *containermap.Map[waiting]
	// kept has the prefetches between syncs, for the containers that follow an init container.
	kept    *podmap.Map[*prefetch]
	current *prefetch // may be nil
}

// newPrefetcher returns a prefetcher that continues with the results that the pod's previous sync has left.
func (s *Syncer) newPrefetcher(sc *scope) *prefetcher {
	current, _ := s.prefetches.Get(sc.pod.UID)
	return &prefetcher{scope: sc, reasons: &s.reasons, kept: &s.prefetches, current: current}
}

// toStart returns the init and regular containers that a sync starts, in their order.
func toStart(pod *v1.Pod, a *Actions) (containers []*v1.Container) {
	for _, i := range a.InitToStart {
		containers = append(containers, &pod.Spec.InitContainers[i])
	}
	for _, i := range a.ToStart {
		containers = append(containers, &pod.Spec.Containers[i])
	}
	return containers
}

// toStartInNewSandbox returns the containers of toStart, followed by those that have never been created and that a later sync starts.
func toStartInNewSandbox(pod *v1.Pod, status *cri.PodStatus, a *Actions) []*v1.Container {
	containers := toStart(pod, a)
	for _, group := range [][]v1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range group {
			if c := &group[i]; status.Newest(c.Name) == nil && !slices.Contains(containers, c) {
				containers = append(containers, c)
			}
		}
	}
	return containers
}

// begin starts the calls for the containers. It skips one that is waiting, because that start will probably fail again. Before a new
// sandbox exists, the hosts file is written without the pod's IPs; no container runs that could read it.
func (p *prefetcher) begin(ctx context.Context, containers []*v1.Container, newSandbox bool) {
	p.end()
	containers = slices.DeleteFunc(containers, p.isWaiting)
	if len(containers) == 0 {
		return
	}
	f := &prefetch{results: map[string]*prefetched{}}
	p.current = f
	ctx, f.cancel = context.WithTimeout(ctx, prefetchTimeout)
	for _, c := range containers {
		f.results[c.Name] = p.fetchFor(ctx, c)
	}
	switch {
	case newSandbox:
		f.hosts = p.hostsFile(nil)
	case cri.NeedsHostsFile(p.pod, containers[0], p.ips):
		f.hosts = p.hostsFile(p.ips)
	default:
		return
	}
	f.calls.Go(func() {
		if path, err := p.opts.Files.EnsureHostsFile(ctx, p.pod.UID, []byte(f.hosts)); err == nil {
			f.hostsPath = path
		}
	})
}

func (p *prefetcher) isWaiting(c *v1.Container) bool {
	return p.reasons.Get(p.pod.UID, c.Name) != waiting{}
}

// fetchFor adds the calls for one container to the current prefetch. The result may be read once they have returned.
func (p *prefetcher) fetchFor(ctx context.Context, c *v1.Container) *prefetched {
	calls, newest, published := &p.current.calls, p.status.Newest(c.Name), p.publishedRestarts(c)
	out := &prefetched{imageName: c.Image, restartCount: restartNumber(newest, published, 0)}
	if !p.opts.ReuseImages {
		calls.Go(func() { out.image = p.opts.Images.Find(ctx, c) })
	}
	if logsNeeded(newest, published) {
		calls.Go(func() {
			if n, err := p.opts.Logs.RestartCount(ctx, p.hostPod(), c.Name); err == nil {
				out.loggedRestarts = &n
			}
		})
	}
	calls.Go(func() {
		if path, err := p.opts.Volumes.TerminationLog(ctx, p.pod, c, out.restartCount); err == nil {
			out.terminationLog = path
		}
	})
	return out
}

// await returns the results for c. Unless the current prefetch has them, it makes the calls for c and the containers after it now.
func (p *prefetcher) await(ctx context.Context, c *v1.Container) prefetched {
	if p.isWaiting(c) {
		p.end() // the ordinary write of the hosts file must not overtake a prefetched one
		return prefetched{}
	}
	if !p.covers(c) {
		containers := []*v1.Container{c} // an ephemeral container is not in the list
		if all := toStart(p.pod, &p.actions); slices.Contains(all, c) {
			containers = all[slices.Index(all, c):]
		}
		p.begin(ctx, containers, false)
	}
	if !p.covers(c) {
		return prefetched{}
	}
	f := p.current
	f.calls.Wait()
	result := *f.results[c.Name]
	delete(f.results, c.Name)
	result.hostsPath = f.hostsPath
	if f.firstUsed.IsZero() {
		f.firstUsed = p.opts.Clock.Now()
		result.hosts = f.hosts
	}
	if result.image == nil { // this container may pull, which can move a tag that the others have found
		for _, other := range f.results {
			other.image = nil
		}
	}
	return result
}

// covers reports whether the current prefetch has recent results for c.
func (p *prefetcher) covers(c *v1.Container) bool {
	f := p.current
	if f == nil || p.expired(f) {
		return false
	}
	result := f.results[c.Name]
	return result != nil && result.imageName == c.Image
}

func (p *prefetcher) expired(f *prefetch) bool {
	return !f.firstUsed.IsZero() && p.opts.Clock.Since(f.firstUsed) >= prefetchLifetime
}

// finish ends the sync's prefetch, and keeps its unused results for the next sync. It drops a result without an image, because one new
// prefetch for all such containers is faster than a lookup for each.
func (p *prefetcher) finish() {
	f := p.current
	p.end()
	p.kept.Forget(p.pod.UID)
	if f == nil || f.firstUsed.IsZero() || p.expired(f) { // without a first use, the results would never expire
		return
	}
	maps.DeleteFunc(f.results, func(_ string, result *prefetched) bool { return result.image == nil })
	if len(f.results) > 0 {
		p.kept.Set(p.pod.UID, f)
	}
}

// end waits for the calls in flight. It does not cancel them: the host could then apply a write after a later one.
func (p *prefetcher) end() {
	if f := p.current; f != nil {
		f.calls.Wait()
		f.cancel()
		p.current = nil
	}
}
