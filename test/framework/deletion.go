// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
)

// Deletion holds the observations during a pod's deletion.
type Deletion struct {
	Began, Gone time.Time
	// Last is the last version of the pod before its object vanished.
	Last *v1.Pod
	// runningAtEnd names the containers that still ran when the object vanished.
	runningAtEnd map[string]string
}

// WatchDeletion deletes the pod and watches it until it is gone.
func (f *Fixture) WatchDeletion(pod *v1.Pod, timeout time.Duration) Deletion {
	f.Helper()
	seconds := int64(timeout.Seconds())
	w, err := f.Client().CoreV1().Pods(f.Namespace).Watch(f.Context(), metav1.ListOptions{
		FieldSelector: "metadata.name=" + pod.Name, TimeoutSeconds: &seconds,
	})
	Must(f.T, err)
	defer w.Stop()
	d := Deletion{Began: time.Now()}
	f.DeletePod(pod)
	for ev := range w.ResultChan() {
		got, ok := ev.Object.(*v1.Pod)
		if !ok || got.UID != pod.UID {
			continue
		}
		d.Last = got
		if ev.Type == watch.Deleted {
			d.Gone = time.Now()
			d.runningAtEnd = f.RunningContainers(f.T, pod.UID)
			return d
		}
	}
	f.Fatalf("pod %s was not gone after %v; last status %+v", pod.Name, timeout, d.Last.Status)
	return d
}

// RequireStopped fails if the object vanished before its containers, or without their final states.
func (f *Fixture) RequireStopped(d Deletion) {
	f.Helper()
	if len(d.runningAtEnd) > 0 {
		f.Errorf("the object vanished while containers ran: %v", d.runningAtEnd)
	}
	for _, c := range append(d.Last.Status.InitContainerStatuses, d.Last.Status.ContainerStatuses...) {
		if c.State.Running != nil {
			f.Errorf("the last status says that container %s runs", c.Name)
		}
	}
}

// The grace period of the pod of StartStubbornPod, and the duration of its preStop hook.
const (
	StubbornGrace = 10 * time.Second
	StubbornHook  = 3 * time.Second
)

// StartStubbornPod starts a pod that ignores SIGTERM. It writes the marks hook-began, hook-ended and term.
func StartStubbornPod(f *Fixture) *v1.Pod {
	f.Helper()
	hook := fmt.Sprintf("touch /marks/hook-began; sleep %.0f; touch /marks/hook-ended", StubbornHook.Seconds())
	pod := f.AwaitPodReady(f.CreatePod(f.NewPod("stubborn", `trap "touch /marks/term" TERM; touch /marks/up; sleep 1d & while :; do wait; done`,
		WithGracePeriod(int64(StubbornGrace.Seconds())), WithPreStop(hook))))
	f.AwaitMark("up")
	return pod
}
