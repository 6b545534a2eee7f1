// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/tombolo-dev/tombolo/test/poll"
)

// ManyPodsTimeout is for many pods to start, to end, and to be removed.
const ManyPodsTimeout = 10 * time.Minute

// CreatePod creates the pod in the API.
func (f *Fixture) CreatePod(pod *v1.Pod) *v1.Pod {
	f.Helper()
	created, err := f.Client().CoreV1().Pods(f.Namespace).Create(f.Context(), pod, metav1.CreateOptions{})
	Must(f.T, err)
	return created
}

// GetPod returns the newest version of the pod; NotFound also if the name belongs to another pod by now.
func (f *Fixture) GetPod(pod *v1.Pod) (*v1.Pod, error) {
	got, err := f.Client().CoreV1().Pods(f.Namespace).Get(f.Context(), pod.Name, metav1.GetOptions{})
	if err == nil && got.UID != pod.UID {
		return nil, apierrors.NewNotFound(v1.Resource("pods"), pod.Name)
	}
	return got, err
}

// AwaitPod waits until the pod fulfils the check and returns it.
func (f *Fixture) AwaitPod(pod *v1.Pod, timeout time.Duration, what string, check func(*v1.Pod) error) *v1.Pod {
	f.Helper()
	var last *v1.Pod
	poll.Eventually(f.T, timeout, "pod "+pod.Name+" "+what, func() error {
		got, err := f.GetPod(pod)
		if err != nil {
			return err
		}
		last = got
		return check(got)
	})
	return last
}

// AwaitPodReady waits until the pod is Ready.
func (f *Fixture) AwaitPodReady(pod *v1.Pod) *v1.Pod {
	f.Helper()
	return f.AwaitPod(pod, Timeout, "is Ready", PodReady)
}

// PodReady returns nil if the pod is Ready.
func PodReady(pod *v1.Pod) error {
	for _, c := range pod.Status.Conditions {
		if c.Type == v1.PodReady && c.Status == v1.ConditionTrue {
			return nil
		}
	}
	return fmt.Errorf("it is %s, with containers %+v", pod.Status.Phase, pod.Status.ContainerStatuses)
}

// AwaitPhase waits until the pod has the phase.
func (f *Fixture) AwaitPhase(pod *v1.Pod, phase v1.PodPhase) *v1.Pod {
	f.Helper()
	return f.AwaitPod(pod, Timeout, "is "+string(phase), func(p *v1.Pod) error {
		if p.Status.Phase != phase {
			return fmt.Errorf("it is %s, with containers %+v", p.Status.Phase, p.Status.ContainerStatuses)
		}
		return nil
	})
}

// DeletePod deletes the pod with its own grace period and returns without waiting.
func (f *Fixture) DeletePod(pod *v1.Pod) {
	f.Helper()
	Must(f.T, f.Client().CoreV1().Pods(f.Namespace).Delete(f.Context(), pod.Name, metav1.DeleteOptions{
		Preconditions: metav1.NewUIDPreconditions(string(pod.UID)),
	}))
}

// ForceDeletePod deletes the pod's object at once.
func (f *Fixture) ForceDeletePod(pod *v1.Pod) {
	f.Helper()
	zero := int64(0)
	Must(f.T, f.Client().CoreV1().Pods(f.Namespace).Delete(f.Context(), pod.Name, metav1.DeleteOptions{
		Preconditions: metav1.NewUIDPreconditions(string(pod.UID)), GracePeriodSeconds: &zero,
	}))
}

// AwaitPodTerminating waits until the pod's deletion has been requested, and returns the pod.
func (f *Fixture) AwaitPodTerminating(pod *v1.Pod) *v1.Pod {
	f.Helper()
	return f.AwaitPod(pod, Timeout, "is terminating", func(p *v1.Pod) error {
		if p.DeletionTimestamp == nil {
			return poll.ErrNotYet
		}
		return nil
	})
}

// AwaitPodGone waits until the pod's object is gone.
func (f *Fixture) AwaitPodGone(pod *v1.Pod, timeout time.Duration) {
	f.Helper()
	poll.Eventually(f.T, timeout, "pod "+pod.Name+" is gone from the API", func() error {
		_, err := f.GetPod(pod)
		if apierrors.IsNotFound(err) {
			return nil
		}
		return errors.Join(err, errors.New("it is there"))
	})
}

// AwaitEvent waits for an event about the pod whose reason is as given and whose message contains the text.
func (f *Fixture) AwaitEvent(pod *v1.Pod, reason, text string) {
	f.Helper()
	poll.Eventually(f.T, Timeout, fmt.Sprintf("event %s %q of pod %s", reason, text, pod.Name), func() error {
		list, err := f.Client().CoreV1().Events(f.Namespace).List(f.Context(), metav1.ListOptions{
			FieldSelector: "involvedObject.uid=" + string(pod.UID),
		})
		if err != nil {
			return err
		}
		var seen []string
		for _, e := range list.Items {
			if e.Reason == reason && strings.Contains(e.Message, text) {
				return nil
			}
			seen = append(seen, e.Reason+": "+e.Message)
		}
		return fmt.Errorf("there are only %q", seen)
	})
}

// AwaitRunning waits until exactly n containers of the pod run, and returns their IDs by name.
func AwaitRunning(f *Fixture, pod *v1.Pod, n int) (running map[string]string) {
	f.Helper()
	poll.Eventually(f.T, Timeout, fmt.Sprintf("%d containers of pod %s run", n, pod.Name), func() error {
		if running = f.RunningContainers(f.T, pod.UID); len(running) != n {
			return fmt.Errorf("running: %v", running)
		}
		return nil
	})
	return running
}

// AwaitRestarts waits until the API shows a container as running, with that restart count and the exit code of its previous run.
func AwaitRestarts(f *Fixture, pod *v1.Pod, container string, count, exitCode int32) {
	f.Helper()
	f.AwaitPod(pod, Timeout, fmt.Sprintf("shows %d restarts of container %s", count, container), func(p *v1.Pod) error {
		for _, c := range p.Status.ContainerStatuses {
			last := c.LastTerminationState.Terminated
			if c.Name == container && c.State.Running != nil && c.RestartCount == count && last != nil && last.ExitCode == exitCode {
				return nil
			}
		}
		return fmt.Errorf("its containers are %+v", p.Status.ContainerStatuses)
	})
}

// EventsOf are the events about the pod with the reason.
func (f *Fixture) EventsOf(pod *v1.Pod, reason string) []v1.Event {
	f.Helper()
	list, err := f.Client().CoreV1().Events(f.Namespace).List(f.Context(), metav1.ListOptions{
		FieldSelector: "reason=" + reason + ",involvedObject.uid=" + string(pod.UID),
	})
	Must(f.T, err)
	return list.Items
}

// WatchPods watches the pods of the namespace until stop is called. If the watch has ended before that or has delivered no pod, stop
// fails the test, because the checks in seen would pass by mistake.
func WatchPods(f *Fixture, seen func(*v1.Pod)) (stop func()) {
	f.Helper()
	w, err := f.Client().CoreV1().Pods(f.Namespace).Watch(f.Context(), metav1.ListOptions{TimeoutSeconds: new(int64(3600))})
	Must(f.T, err)
	var delivered, ended atomic.Bool
	var wg sync.WaitGroup
	wg.Go(func() {
		defer ended.Store(true)
		for ev := range w.ResultChan() {
			if pod, ok := ev.Object.(*v1.Pod); ok && ev.Type != watch.Deleted {
				delivered.Store(true)
				seen(pod)
			}
		}
	})
	return func() {
		f.Helper()
		if ended.Load() {
			f.Error("the watch of the pods has ended early")
		}
		w.Stop()
		wg.Wait()
		if !delivered.Load() {
			f.Error("the watch of the pods has delivered no pod")
		}
	}
}
