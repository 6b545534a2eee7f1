// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package failover

import (
	"slices"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// A podStart is the time in which no process of Tombolo can act, because Kubernetes and containerd are replacing its pod. No limit counts
// it. The zero value is empty.
type podStart struct{ from, to time.Time }

func (s podStart) duration() time.Duration { return s.within(s.from, s.to) }

// within returns how much of the start lies between two times.
func (s podStart) within(from, to time.Time) time.Duration {
	if s.from.After(from) {
		from = s.from
	}
	if s.to.Before(to) {
		to = s.to
	}
	return max(to.Sub(from), 0)
}

// firstContainerStart returns when containerd on f's node first started a container of the pod, or the zero time if it has not. The
// pod's status has that time only in seconds.
func firstContainerStart(f *framework.Fixture, pod *v1.Pod) time.Time {
	f.Helper()
	var starts []int64
	for _, container := range f.Containers(f.T, pod.UID) {
		response, err := f.Runtime.ContainerStatus(f.Context(), &runtimeapi.ContainerStatusRequest{ContainerId: container.GetId()})
		framework.Must(f.T, err)
		if started := response.GetStatus().GetStartedAt(); started != 0 {
			starts = append(starts, started)
		}
	}
	if len(starts) == 0 {
		return time.Time{}
	}
	return time.Unix(0, slices.Min(starts))
}

// watchPodDeletions watches the namespace until the test ends. The returned function reports when a pod's object vanished.
func watchPodDeletions(f *framework.Fixture) (deletedAt func(*v1.Pod) time.Time) {
	f.Helper()
	var mu sync.Mutex
	times := map[types.UID]time.Time{}
	factory := informers.NewSharedInformerFactoryWithOptions(f.Client(), 0, informers.WithNamespace(f.Namespace))
	_, err := factory.Core().V1().Pods().Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{DeleteFunc: func(object any) {
		if missed, ok := object.(cache.DeletedFinalStateUnknown); ok {
			object = missed.Obj
		}
		mu.Lock()
		defer mu.Unlock()
		times[object.(*v1.Pod).UID] = time.Now()
	}})
	framework.Must(f.T, err)
	factory.Start(f.Context().Done())
	f.Cleanup(factory.Shutdown)
	factory.WaitForCacheSync(f.Context().Done())
	return func(pod *v1.Pod) time.Time {
		f.Helper()
		mu.Lock()
		defer mu.Unlock()
		at, seen := times[pod.UID]
		if !seen {
			f.Fatalf("the watch has not reported the deletion of pod %s", pod.Name)
		}
		return at
	}
}
