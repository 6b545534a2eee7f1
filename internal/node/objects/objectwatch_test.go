// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package objects

import (
	"testing"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgotesting "k8s.io/client-go/testing"
)

func inPhase(phase v1.PodPhase) func(*v1.Pod) {
	return func(pod *v1.Pod) { pod.Status.Phase = phase }
}

func TestOnlyAPendingPodReadsAnObjectAheadOfItsWatch(t *testing.T) {
	const listDelay = 100 * time.Millisecond
	for _, tc := range []struct {
		phase v1.PodPhase
		gets  int
		wait  time.Duration
	}{
		{v1.PodPending, 1, 0},
		{v1.PodRunning, 0, listDelay},
	} {
		t.Run(string(tc.phase), func(t *testing.T) {
			inBubble(t, []runtime.Object{configMap("m", "1")}, func(t *testing.T, a *api, o *Objects) {
				a.client.PrependReactor("list", "configmaps", func(clientgotesting.Action) (bool, runtime.Object, error) {
					time.Sleep(listDelay)
					return false, nil, nil
				})
				pod := podOf("a", inPhase(tc.phase))
				begin := time.Now()
				if got := value(o, pod, "m"); got != "1" || time.Since(begin) != tc.wait {
					t.Errorf("the pod read %q after %v, want 1 after %v", got, time.Since(begin), tc.wait)
				}
				time.Sleep(2 * listDelay)
				if got := a.notifications(); got != "" {
					t.Errorf("the watch's first result notified %q, although the object had not changed", got)
				}
				a.update(configMap("m", "2"))
				if got := a.notifications(); got != "a" {
					t.Errorf("the update notified %q, want a", got)
				}
				if got := value(o, pod, "m"); got != "2" || a.gets["configmaps"] != tc.gets {
					t.Errorf("the pod read %q after %d gets, want 2 after %d", got, a.gets["configmaps"], tc.gets)
				}
			})
		})
	}
}

func TestLaggingAPIServerDoesNotRevertAnObjectThatAPendingPodHasRead(t *testing.T) {
	inBubble(t, []runtime.Object{configMap("m", "2")}, func(t *testing.T, a *api, o *Objects) {
		a.client.PrependReactor("list", "configmaps", func(action clientgotesting.Action) (bool, runtime.Object, error) {
			list, _ := action.(clientgotesting.ListActionImpl)
			current := list.ListOptions.ResourceVersion == "rv-2" && list.ListOptions.ResourceVersionMatch == metav1.ResourceVersionMatchNotOlderThan
			return !current, &v1.ConfigMapList{Items: []v1.ConfigMap{*configMap("m", "1")}}, nil
		})
		pod := podOf("a", inPhase(v1.PodPending))
		value(o, pod, "m")
		if watches := a.watched("configmaps"); watches != 1 {
			t.Fatalf("%d watches are open, want 1", watches)
		}
		if got := value(o, pod, "m"); got != "2" {
			t.Errorf("the pod read %q after the list, want 2", got)
		}
	})
}

func TestWatchReportsWhatAPendingPodCouldNotGet(t *testing.T) {
	inBubble(t, []runtime.Object{configMap("m", "1")}, func(t *testing.T, a *api, o *Objects) {
		pod := podOf("a", inPhase(v1.PodPending))
		if _, err := o.Secret(t.Context(), pod, "missing"); !errdefs.IsNotFound(err) {
			t.Errorf("the read of a missing Secret returned %v, want NotFound", err)
		}
		a.fail(errUnreachable)
		if _, err := o.ConfigMap(t.Context(), pod, "m"); !errdefs.IsUnavailable(err) {
			t.Errorf("the read during an outage returned %v, want Unavailable", err)
		}
		a.fail(nil)
		time.Sleep(10 * time.Second)
		if got := a.notifications(); got != "a" {
			t.Errorf("the API server's recovery notified %q, want a", got)
		}
		if got := value(o, pod, "m"); got != "1" {
			t.Errorf("the pod read %q, want 1", got)
		}
	})
}
