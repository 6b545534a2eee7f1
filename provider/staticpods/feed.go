// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package staticpods

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/lifecycle"
)

const (
	// readPeriod is the kubelet's fileCheckFrequency and httpCheckFrequency.
	readPeriod = 20 * time.Second
	// debounce is the delay between a change notification and the read, because files are often written in several steps.
	debounce = 100 * time.Millisecond
	// urlTimeout bounds one request for the manifest URL, as in the kubelet.
	urlTimeout = 10 * time.Second
)

// feed turns the manifests of one origin into pod events.
type feed struct {
	name   string
	origin origin
	node   string
	clock  clock.WithTicker
	log    *slog.Logger
	// recordEvent records a Warning event about an invalid manifest.
	recordEvent func(origin string, err error)

	// neverValid is true if some manifest has not been valid since this process started. It may define a running pod.
	neverValid atomic.Bool

	// The fields below belong to the goroutine that calls run.
	good     map[string][]*v1.Pod // pods from the last valid version of each manifest
	reported map[string]string    // last error reported for each manifest
	pods     map[types.UID]*v1.Pod
	synced   bool
}

// run polls the origin and sends events until ctx is canceled.
func (f *feed) run(ctx context.Context, send func(context.Context, lifecycle.PodEvent) error) {
	f.good, f.reported, f.pods = map[string][]*v1.Pod{}, map[string]string{}, map[types.UID]*v1.Pod{}
	hints := make(chan struct{}, 1)
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { f.origin.hint(ctx, func() { signal(hints) }) })
	timer := f.clock.NewTimer(readPeriod)
	defer timer.Stop()
	for {
		for _, event := range f.poll(ctx) {
			if send(ctx, event) != nil {
				return
			}
		}
		timer.Reset(readPeriod)
		select {
		case <-ctx.Done():
			return
		case <-timer.C():
		case <-hints:
			timer.Reset(debounce)
			select {
			case <-ctx.Done():
				return
			case <-timer.C():
			}
		}
	}
}

// poll reads the origin once and returns the resulting events. An unreadable origin yields none.
func (f *feed) poll(ctx context.Context) []lifecycle.PodEvent {
	errs := map[string]error{}
	docs, broken, err := f.origin.read(ctx)
	if errors.Is(err, fs.ErrNotExist) && !f.synced {
		errs[f.name], err = err, nil // a directory that is missing from the start counts as empty
	}
	if err != nil {
		if ctx.Err() == nil {
			f.report(f.name, err)
		}
		return nil
	}
	good := map[string][]*v1.Pod{}
	neverValid := false
	keep := func(origin string, err error) {
		errs[origin] = err
		if before, ok := f.good[origin]; ok {
			good[origin] = before
		} else {
			neverValid = true
		}
	}
	for path, err := range broken {
		keep(path, err)
	}
	for _, doc := range docs {
		pods, err := doc.pods(f.node)
		if err != nil {
			keep(doc.origin, err)
			continue
		}
		good[doc.origin] = pods
	}
	f.good = good
	f.neverValid.Store(neverValid)
	events := f.diff(f.merge(errs))
	f.reportAll(errs)
	if !f.synced {
		f.synced = true
		events = append(events, lifecycle.PodEvent{Type: lifecycle.SourceSynced})
	}
	return events
}

// reportAll reports the current manifest errors and forgets those that were resolved.
func (f *feed) reportAll(errs map[string]error) {
	maps.DeleteFunc(f.reported, func(origin, _ string) bool { return errs[origin] == nil })
	for _, origin := range slices.Sorted(maps.Keys(errs)) {
		f.report(origin, errs[origin])
	}
}

// report logs an error and records an event, unless the same error was already reported for this origin.
func (f *feed) report(origin string, err error) {
	if f.reported[origin] == err.Error() {
		return
	}
	f.reported[origin] = err.Error()
	f.log.Warn("Failed to load static pod manifest", "manifest", origin, "error", err)
	f.recordEvent(origin, err)
}

// merge combines the pods of all manifests. On a name conflict the first manifest in path order wins; the other gets an error.
func (f *feed) merge(errs map[string]error) map[types.UID]*v1.Pod {
	pods := map[types.UID]*v1.Pod{}
	names := map[types.NamespacedName]string{}
	for _, origin := range slices.Sorted(maps.Keys(f.good)) {
		for _, pod := range f.good[origin] {
			name := nameOf(pod)
			if other, taken := names[name]; taken {
				errs[origin] = errors.Join(errs[origin], errors.New("metadata.name: pod "+name.String()+" is already defined in "+other))
				continue
			}
			names[name] = origin
			pods[pod.UID] = pod
		}
	}
	return pods
}

// diff returns removal and addition events. There are no updates, because a changed manifest yields a new UID.
func (f *feed) diff(pods map[types.UID]*v1.Pod) []lifecycle.PodEvent {
	var events []lifecycle.PodEvent
	for uid, pod := range f.pods {
		if pods[uid] == nil {
			events = append(events, lifecycle.PodEvent{Type: lifecycle.PodRemoved, Pod: pod})
		}
	}
	now := f.clock.Now()
	var added []lifecycle.PodEvent
	for uid, pod := range pods {
		if before := f.pods[uid]; before != nil {
			pods[uid] = before
			continue
		}
		pod.CreationTimestamp = metav1.NewTime(now)
		pod.Annotations[AnnotationSeen] = now.Format(time.RFC3339Nano)
		added = append(added, lifecycle.PodEvent{Type: lifecycle.PodAdded, Pod: pod})
	}
	slices.SortFunc(added, func(a, b lifecycle.PodEvent) int { return cmp.Compare(a.Pod.Name, b.Pod.Name) })
	f.pods = pods
	return append(events, added...)
}
