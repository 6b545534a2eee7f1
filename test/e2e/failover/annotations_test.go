// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package failover

import (
	"strings"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testpool"
)

// annotationChanges records the new values of Tombolo's annotations. It is safe for concurrent use.
type annotationChanges struct {
	mu      sync.Mutex
	values  map[objectAnnotation][]string
	deleted []string
}

type objectAnnotation struct{ object, key string }

// watchAnnotations watches the Nodes and the slot's Lease until the test ends.
func watchAnnotations(c *testpool.TwoWorkers) *annotationChanges {
	c.Helper()
	changes := &annotationChanges{values: map[objectAnnotation][]string{}}
	factory := informers.NewSharedInformerFactoryWithOptions(c.Client(), 0, informers.WithNamespace(c.Namespace))
	leases := factory.Coordination().V1().Leases().Informer()
	for _, informer := range []cache.SharedIndexInformer{leases, factory.Core().V1().Nodes().Informer()} {
		framework.Must(c.T, informer.SetWatchErrorHandler(func(*cache.Reflector, error) {})) // the API server may be down
		_, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
			UpdateFunc: func(before, after any) { changes.record(before.(metav1.Object), after.(metav1.Object)) },
			DeleteFunc: changes.recordDeletion,
		})
		framework.Must(c.T, err)
	}
	factory.Start(c.Context().Done())
	c.Cleanup(factory.Shutdown)
	factory.WaitForCacheSync(c.Context().Done())
	return changes
}

func (a *annotationChanges) record(before, after metav1.Object) {
	a.mu.Lock()
	defer a.mu.Unlock()
	was, is := before.GetAnnotations(), after.GetAnnotations()
	for key := range sets.KeySet(was).Union(sets.KeySet(is)) {
		if strings.HasPrefix(key, "tombolo.dev/") && was[key] != is[key] {
			changed := objectAnnotation{after.GetName(), key}
			a.values[changed] = append(a.values[changed], time.Now().Format(time.TimeOnly)+" "+is[key])
		}
	}
}

func (a *annotationChanges) recordDeletion(object any) {
	name, _ := cache.DeletionHandlingMetaNamespaceKeyFunc(object) // it fails only for an object without metadata
	a.mu.Lock()
	defer a.mu.Unlock()
	a.deleted = append(a.deleted, name)
}

// requireAtMost checks that a number of pod replacements explains the changes since the last call.
func (a *annotationChanges) requireAtMost(t *testing.T, replacements int) {
	t.Helper()
	a.mu.Lock()
	defer a.mu.Unlock()
	if replacements > 0 && len(a.values) == 0 {
		t.Error("the watch has reported no change, although a new pod publishes its address")
	}
	for changed, values := range a.values {
		if limit := replacements * changesPerReplacement(changed.key); len(values) > limit {
			t.Errorf("%s of %s has changed more than %d times: %q", changed.key, changed.object, limit, values)
		}
	}
	if len(a.deleted) > 0 {
		t.Errorf("these Nodes or Leases were deleted: %q", a.deleted)
	}
	clear(a.values)
}

// changesPerReplacement is how often an annotation may change when a node pod is replaced.
func changesPerReplacement(key string) int {
	switch key {
	case "tombolo.dev/pool-claim":
		return 0
	case "tombolo.dev/pool-address", "tombolo.dev/pool-recorder", "tombolo.dev/peer":
		return 1
	default:
		return 2 // a transient state begins and ends
	}
}
