// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"encoding/json"
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/test/poll"
)

// configHash is the annotation of a mirror pod with the UID of its static pod.
const configHash = "kubernetes.io/config.hash"

// RestartNodeWith restarts tombolo node with more flags, each of which wins over an earlier one, until the end of the test.
func RestartNodeWith(f *Fixture, flags ...string) {
	f.Helper()
	before := f.NodeCommand
	f.Cleanup(func() {
		f.NodeCommand = before
		f.KillNodeProcess(f.T)
		f.RestartNodeProcess(f.T)
	})
	f.NodeCommand = slices.Concat(before, flags)
	f.KillNodeProcess(f.T)
	f.RestartNodeProcess(f.T)
}

// StaticManifest is a version of a static pod. It marks each start of the version and each stop.
func StaticManifest(f *Fixture, name, version string) []byte {
	f.Helper()
	pod := f.NewPod(name, fmt.Sprintf(`trap "echo x >> /marks/%[1]s-term; exit 0" TERM; echo here I am; echo x >> /marks/%[1]s-%[2]s; sleep 1d & while :; do wait; done`,
		name, version), WithGracePeriod(20))
	pod.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}
	text, err := json.Marshal(pod)
	Must(f.T, err)
	return text
}

// StaticPod is a static pod as its mirror pod shows it.
type StaticPod struct {
	name    string
	UID     types.UID
	Mirror  *v1.Pod
	running map[string]string
}

// AwaitMirror waits until the API shows the static pod, in a version that differs from the argument but, as Ready.
func AwaitMirror(f *Fixture, name string, but types.UID) StaticPod {
	f.Helper()
	s := StaticPod{name: name}
	poll.Eventually(f.T, Timeout, "a mirror pod of "+name+" that is Ready", func() (err error) {
		s.Mirror, err = f.Client().CoreV1().Pods(f.Namespace).Get(f.Context(), name+"-"+f.NodeName, metav1.GetOptions{})
		if err != nil {
			return err
		}
		s.UID = types.UID(s.Mirror.Annotations[configHash])
		if s.Mirror.Annotations[v1.MirrorPodAnnotationKey] == "" || s.UID == "" {
			return fmt.Errorf("it is no mirror pod: %v", s.Mirror.Annotations)
		}
		if s.UID == but || s.Mirror.DeletionTimestamp != nil {
			return poll.ErrNotYet
		}
		return PodReady(s.Mirror)
	})
	if s.running = f.RunningContainers(f.T, s.UID); len(s.running) != 1 {
		f.Errorf("containers %v of static pod %s", s.running, name)
	}
	return s
}

// RequireStaticPodUnchanged fails if a static pod was started more than once, was signaled to stop, or its status shows either.
func RequireStaticPodUnchanged(f *Fixture, s StaticPod, version string) {
	f.Helper()
	f.AwaitMarkLines(s.name+"-"+version, 1)
	if starts, stops := f.MarkLines(s.name+"-"+version), f.MarkLines(s.name+"-term"); starts != 1 || stops != 0 {
		f.Errorf("static pod %s was started %d times and told to stop %d times", s.name, starts, stops)
	}
	if now := f.RunningContainers(f.T, s.UID); len(now) != 1 || now["main"] != s.running["main"] {
		f.Errorf("static pod %s: containers %v, were %v", s.name, now, s.running)
	}
	mirror, err := f.Client().CoreV1().Pods(f.Namespace).Get(f.Context(), s.Mirror.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		mirror, err = s.Mirror, nil // the node may be replacing the mirror pod
	}
	Must(f.T, err)
	for _, c := range mirror.Status.ContainerStatuses {
		if c.RestartCount != 0 {
			f.Errorf("static pod %s: %d restarts are told", s.name, c.RestartCount)
		}
	}
}

// AwaitNoMirror waits until a static pod is removed from both the host and the API.
func AwaitNoMirror(f *Fixture, s StaticPod) {
	f.Helper()
	f.AwaitPodCollected(&v1.Pod{Name: s.name, UID: s.UID})
	poll.Eventually(f.T, Timeout, "the mirror pod of "+s.name+" is gone", func() error {
		_, err := f.Client().CoreV1().Pods(f.Namespace).Get(f.Context(), s.Mirror.Name, metav1.GetOptions{})
		if apierrors.IsNotFound(err) {
			return nil
		}
		return poll.ErrNotYet
	})
}
