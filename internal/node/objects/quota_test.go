// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package objects

import (
	"fmt"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clientgotesting "k8s.io/client-go/testing"

	"github.com/tombolo-dev/tombolo/test/heap"
)

// withLargeObjects runs body under the chart's memory limit, on an API in which every ConfigMap named large-* has 1 MB. Like a decoder,
// each read allocates its own copy.
func withLargeObjects(t *testing.T, body func(t *testing.T, a *api, o *Objects)) {
	t.Helper()
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(384 << 20))
	inBubble(t, nil, func(t *testing.T, a *api, o *Objects) {
		a.client.PrependReactor("list", "configmaps", func(action clientgotesting.Action) (bool, runtime.Object, error) {
			name, _ := action.(clientgotesting.ListActionImpl).ListRestrictions.Fields.RequiresExactMatch("metadata.name")
			object := configMap(name, "x")
			if strings.HasPrefix(name, "large-") {
				object.Data["data"] = strings.Repeat("x", 1e6)
			}
			return true, &v1.ConfigMapList{ResourceVersion: "1", Items: []v1.ConfigMap{*object}}, nil
		})
		body(t, a, o)
	})
}

// readLarge reads n large objects that only this pod references, and returns the errors.
func readLarge(o *Objects, uid string, n int) (failures []string) {
	for i := range n {
		if got := value(o, podOf(uid), fmt.Sprintf("large-%s-%03d", uid, i)); got != "x" {
			failures = append(failures, got)
		}
	}
	return failures
}

func TestPodWithTooManyObjectsFailsAlone(t *testing.T) {
	withLargeObjects(t, func(t *testing.T, a *api, o *Objects) {
		before := heap.LiveMiB()
		failures := readLarge(o, "greedy", 200)
		if held := heap.LiveMiB() - before; held > 40 {
			t.Errorf("the cache holds %d MiB", held)
		}
		const want = `error: configmap "large-greedy-033": the ConfigMaps and Secrets that the pod references exceed 32 MiB: `
		if len(failures) != 200-33 || !strings.HasPrefix(failures[0], want) {
			t.Fatalf("%d reads failed: %.200s", len(failures), strings.Join(failures, "\n"))
		}
		if open := a.watched("configmaps"); open != 33 {
			t.Errorf("%d watches are open, want one for each cached object", open)
		}
		a.client.ClearActions()
		if again := readLarge(o, "greedy", 200); len(again) != len(failures) || len(a.client.Actions()) > 0 {
			t.Errorf("the next sync had %d failures and made %d requests", len(again), len(a.client.Actions()))
		}
		if got := value(o, podOf("greedy"), "kube-root-ca.crt"); got != "x" {
			t.Errorf("the pod's token volume gets %s", got)
		}
		if got := value(o, podOf("neighbor"), "large-greedy-199"); got != "x" {
			t.Errorf("a pod that shares an evicted object gets %s", got)
		}
	})
}

func TestAllPodsShareTheQuotaFairly(t *testing.T) {
	withLargeObjects(t, func(t *testing.T, _ *api, o *Objects) {
		if got := value(o, podOf("early"), "small-early"); got != "x" {
			t.Fatal(got)
		}
		before := heap.LiveMiB()
		var pods sync.WaitGroup
		for i := range 110 {
			pods.Go(func() { readLarge(o, fmt.Sprintf("%03d", i), 5) })
		}
		pods.Wait()
		synctest.Wait()
		if held := heap.LiveMiB() - before; held > 80 {
			t.Errorf("the cache holds %d MiB", held)
		}
		for _, uid := range []string{"early", "late"} {
			if got := value(o, podOf(uid), "small-"+uid); got != "x" {
				t.Errorf("the %s neighbor gets %s", uid, got)
			}
		}
		if failures := readLarge(o, "000", 5); len(failures) == 0 || !strings.Contains(failures[0], "node's pods exceed 64 MiB") {
			t.Errorf("a large pod gets %q", failures)
		}
		for i := 1; i < 110; i++ {
			o.Forget(types.UID(fmt.Sprintf("%03d", i)))
		}
		if failures := readLarge(o, "000", 5); len(failures) > 0 {
			t.Errorf("after the others are gone, the pod gets %q", failures)
		}
	})
}

func TestEvictedObjectIsReadAgainAfterItHasShrunk(t *testing.T) {
	grown := configMap("grown", "x")
	grown.Data["data"] = strings.Repeat("x", 33<<20)
	inBubble(t, []runtime.Object{grown}, func(t *testing.T, a *api, o *Objects) {
		if got := value(o, podOf("a"), "grown"); !strings.Contains(got, "exceed 32 MiB") {
			t.Fatalf("got %s", got)
		}
		a.update(configMap("grown", "shrunk"))
		time.Sleep(5 * time.Minute)
		if got := value(o, podOf("a"), "grown"); got != "shrunk" {
			t.Errorf("got %s", got)
		}
	})
}

func TestExpectLoadsOnlyAFewObjectsAhead(t *testing.T) {
	withLargeObjects(t, func(t *testing.T, a *api, o *Objects) {
		pod := podOf("a")
		pod.Spec.Containers = make([]v1.Container, 100)
		for i := range pod.Spec.Containers {
			name := v1.LocalObjectReference{Name: fmt.Sprint("small-", i)}
			pod.Spec.Containers[i].EnvFrom = []v1.EnvFromSource{{ConfigMapRef: &v1.ConfigMapEnvSource{LocalObjectReference: name}}}
		}
		o.Expect(pod)
		if open := a.watched("configmaps"); open != 8 {
			t.Errorf("%d watches are open, want 8", open)
		}
	})
}

func TestTinyKeysAndMetadataCannotEvadeTheQuota(t *testing.T) {
	tiny := func() map[string]string {
		entries := map[string]string{}
		for i := range 60_000 {
			entries[strconv.FormatInt(int64(i), 36)] = ""
		}
		return entries
	}
	for name, fill := range map[string]func(*v1.ConfigMap){
		"keys":     func(m *v1.ConfigMap) { m.Data = tiny() },
		"metadata": func(m *v1.ConfigMap) { m.Labels, m.Annotations = tiny(), tiny() },
	} {
		inBubble(t, nil, func(t *testing.T, a *api, o *Objects) {
			a.client.PrependReactor("list", "configmaps", func(action clientgotesting.Action) (bool, runtime.Object, error) {
				wanted, _ := action.(clientgotesting.ListActionImpl).ListRestrictions.Fields.RequiresExactMatch("metadata.name")
				return true, &v1.ConfigMapList{Items: []v1.ConfigMap{*configMap(wanted, "x", fill)}}, nil
			})
			before := heap.LiveMiB()
			readLarge(o, "greedy", 15)
			synctest.Wait()
			if held := heap.LiveMiB() - before; held > 40 {
				t.Errorf("%s: the cache holds %d MiB", name, held)
			}
		})
	}
}

func TestHeaviestNamespaceLosesItsObjectsFirst(t *testing.T) {
	withLargeObjects(t, func(t *testing.T, _ *api, o *Objects) {
		neighbor := podOf("neighbor", func(p *v1.Pod) { p.Namespace = "monitoring" })
		read := func() {
			for _, name := range []string{"large-config", "large-rules"} {
				if got := value(o, neighbor, name); got != "x" {
					t.Errorf("the neighbor gets %s", got)
				}
			}
		}
		read()
		for i := range 70 {
			readLarge(o, fmt.Sprint(i), 1)
		}
		read()
	})
}
