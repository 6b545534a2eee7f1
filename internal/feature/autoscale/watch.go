// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	nodev1 "k8s.io/api/node/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/fit"
	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

const unfinishedPods = "status.phase!=Succeeded,status.phase!=Failed"

// These are the resources without whose RBAC permissions the autoscaler still works. They are keys of watches.optional.
const (
	resourceNamespaces     = "namespaces"
	resourceClaims         = "persistentvolumeclaims"
	resourceVolumes        = "persistentvolumes"
	resourceStorageClasses = "storageclasses"
	resourceLimitRanges    = "limitranges"
	resourceRuntimeClasses = "runtimeclasses"
)

// watches caches the cluster's objects, with only the fields that decisions use.
type watches struct {
	pods, nodes, daemonSets cache.SharedIndexInformer
	// optional holds, by resource, the informers that the RBAC rules of an older release do not permit. Scaling continues without them.
	optional map[string]cache.SharedIndexInformer
	// volumesDenied is true while the cache of the volumes is stale, because their permission has been withdrawn.
	volumesDenied *atomic.Bool
	// disruptions holds the optional informers that only consolidation needs.
	disruptions map[string]cache.SharedIndexInformer
	// wake signals that a pod has become unschedulable.
	wake chan struct{}
	// lastBusy holds, by node name, the time.Time at which a workload last ended there.
	lastBusy sync.Map
	ended    endedPods
}

type lister[L runtime.Object] interface {
	List(context.Context, metav1.ListOptions) (L, error)
	Watch(context.Context, metav1.ListOptions) (watch.Interface, error)
}

// denialRecorder is a lister that records whether RBAC denies its requests. Only an open watch proves that it does not.
type denialRecorder[L runtime.Object] struct {
	lister[L]
	denied atomic.Bool
}

func (d *denialRecorder[L]) List(ctx context.Context, o metav1.ListOptions) (L, error) {
	list, err := d.lister.List(ctx, o)
	if apierrors.IsForbidden(err) {
		d.denied.Store(true)
	}
	return list, err
}

func (d *denialRecorder[L]) Watch(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
	w, err := d.lister.Watch(ctx, o)
	if err == nil || apierrors.IsForbidden(err) {
		d.denied.Store(err != nil)
	}
	return w, err
}

func newInformer[L runtime.Object](client kubernetes.Interface, resource lister[L], example runtime.Object, fields string) cache.SharedIndexInformer {
	return cache.NewSharedIndexInformer(cache.ToListWatcherWithWatchListSemantics(&cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			o.FieldSelector = fields
			return resource.List(ctx, o)
		},
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			o.FieldSelector = fields
			return resource.Watch(ctx, o)
		},
	}, client), example, 0, nil)
}

// startWatches starts the informers in the WaitGroup running, and returns when they have synced. They stop when ctx is canceled.
func startWatches(ctx context.Context, o Options, running *sync.WaitGroup) (*watches, error) {
	core := o.Client.CoreV1()
	volumes := &denialRecorder[*v1.PersistentVolumeList]{lister: core.PersistentVolumes()}
	w := &watches{
		pods:       newInformer(o.Client, core.Pods(metav1.NamespaceAll), &v1.Pod{}, unfinishedPods),
		nodes:      newInformer(o.Client, core.Nodes(), &v1.Node{}, ""),
		daemonSets: newInformer(o.Client, o.Client.AppsV1().DaemonSets(metav1.NamespaceAll), &appsv1.DaemonSet{}, ""),
		optional: map[string]cache.SharedIndexInformer{
			resourceNamespaces:     newInformer(o.Client, core.Namespaces(), &v1.Namespace{}, ""),
			resourceClaims:         newInformer(o.Client, core.PersistentVolumeClaims(metav1.NamespaceAll), &v1.PersistentVolumeClaim{}, ""),
			resourceVolumes:        newInformer(o.Client, volumes, &v1.PersistentVolume{}, ""),
			resourceStorageClasses: newInformer(o.Client, o.Client.StorageV1().StorageClasses(), &storagev1.StorageClass{}, ""),
			resourceLimitRanges:    newInformer(o.Client, core.LimitRanges(metav1.NamespaceAll), &v1.LimitRange{}, ""),
			resourceRuntimeClasses: newInformer(o.Client, o.Client.NodeV1().RuntimeClasses(), &nodev1.RuntimeClass{}, ""),
		},
		volumesDenied: &volumes.denied,
		wake:          make(chan struct{}, 1),
	}
	if o.ConsolidateAfter > 0 {
		w.disruptions = disruptionInformers(o.Client)
		maps.Copy(w.optional, w.disruptions)
	}
	changed := func(before, after any) {
		old, _ := before.(*v1.Pod)
		if pod, _ := after.(*v1.Pod); pod != nil && isPending(pod) && (old == nil || !isPending(old)) {
			wakeup.Send(w.wake)
		}
		if old == nil || !strings.HasPrefix(old.Spec.NodeName, o.Pool+"-") {
			return
		}
		if after == nil {
			w.ended.add(old)
		}
		if o.keepsMachine(old, o.Clock.Now()) {
			w.lastBusy.Store(old.Spec.NodeName, o.Clock.Now())
		}
	}
	// AddEventHandler and SetTransform fail only on an informer that has started.
	_, _ = w.pods.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: func(pod any) { changed(nil, pod) }, UpdateFunc: changed, DeleteFunc: func(pod any) { changed(pod, nil) },
	})
	forbidden := map[cache.SharedIndexInformer]<-chan struct{}{}
	for _, informer := range w.optional {
		forbidden[informer] = whenForbidden(informer)
	}
	all := slices.AppendSeq([]cache.SharedIndexInformer{w.pods, w.nodes, w.daemonSets}, maps.Values(w.optional))
	for _, informer := range all {
		_ = informer.SetTransform(func(object any) (any, error) { return strip(object), nil })
		running.Go(func() { informer.RunWithContext(ctx) })
	}
	for _, informer := range all {
		select {
		case <-informer.HasSyncedChecker().Done():
		case <-forbidden[informer]:
		case <-ctx.Done():
			return nil, fmt.Errorf("listing the cluster's objects: %w", ctx.Err())
		}
	}
	return w, nil
}

// whenForbidden returns a channel that is closed when the API server first denies an informer's request. The informer keeps trying.
func whenForbidden(informer cache.SharedIndexInformer) <-chan struct{} {
	forbidden := make(chan struct{})
	signal := sync.OnceFunc(func() { close(forbidden) })
	// Setting the error handler fails only on an informer that has started.
	_ = informer.SetWatchErrorHandlerWithContext(func(ctx context.Context, r *cache.Reflector, err error) {
		if apierrors.IsForbidden(err) {
			signal()
		}
		cache.DefaultWatchErrorHandler(ctx, r, err)
	})
	return forbidden
}

// cluster returns the cached objects, and the pods that wait for a new node.
func (w *watches) cluster() (c cluster, pending []*v1.Pod) {
	for _, resource := range slices.Sorted(maps.Keys(w.optional)) {
		if !w.optional[resource].HasSynced() || resource == resourceVolumes && w.volumesDenied.Load() {
			c.unreadable = append(c.unreadable, resource)
		}
	}
	c.nodes = cached[*v1.Node](w.nodes)
	slices.SortFunc(c.nodes, func(a, b *v1.Node) int { return strings.Compare(a.Name, b.Name) })
	for _, pod := range cached[*v1.Pod](w.pods) {
		if isPending(pod) {
			pending = append(pending, pod)
		} else if pod.Spec.NodeName != "" || pod.Status.NominatedNodeName != "" {
			c.pods = append(c.pods, pod)
		}
	}
	c.objects = fit.Objects{
		Namespaces:     cached[*v1.Namespace](w.optional[resourceNamespaces]),
		Claims:         cached[*v1.PersistentVolumeClaim](w.optional[resourceClaims]),
		Volumes:        cached[*v1.PersistentVolume](w.optional[resourceVolumes]),
		StorageClasses: cached[*storagev1.StorageClass](w.optional[resourceStorageClasses]),
	}
	c.limitRanges = cached[*v1.LimitRange](w.optional[resourceLimitRanges])
	c.runtimeClasses = cached[*nodev1.RuntimeClass](w.optional[resourceRuntimeClasses])
	c.budgets, c.controllers = w.disruptionObjects()
	return c, pending
}

func (w *watches) busyAt(node string) time.Time {
	value, _ := w.lastBusy.Load(node)
	at, _ := value.(time.Time)
	return at
}

func cached[T any](informer cache.SharedIndexInformer) (objects []T) {
	for _, item := range informer.GetStore().List() {
		if object, ok := item.(T); ok {
			objects = append(objects, object)
		}
	}
	return objects
}
