// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/hostd/watchdog"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// RequireNeverRestarted fails if the pod is not running its first containers.
func (f *Fixture) RequireNeverRestarted(pod *v1.Pod) {
	f.Helper()
	got, err := f.GetPod(pod)
	Must(f.T, err)
	if err := PodReady(got); err != nil {
		f.Errorf("pod %s: %v", pod.Name, err)
	}
	for _, c := range got.Status.ContainerStatuses {
		if c.RestartCount != 0 {
			f.Errorf("container %s of pod %s was restarted %d times", c.Name, pod.Name, c.RestartCount)
		}
	}
	if records := f.Containers(f.T, pod.UID); len(records) != len(got.Status.ContainerStatuses)+len(got.Status.InitContainerStatuses) {
		f.Errorf("pod %s has %d container records", pod.Name, len(records))
	}
}

// Containers are all container records of a pod on the host.
func (n *Node) Containers(t *testing.T, uid types.UID) []*runtimeapi.Container {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	resp, err := n.Runtime.ListContainers(ctx, &runtimeapi.ListContainersRequest{Filter: &runtimeapi.ContainerFilter{
		LabelSelector: map[string]string{"io.kubernetes.pod.uid": string(uid)},
	}})
	Must(t, err)
	return resp.GetContainers()
}

// RunningContainers names the running containers of a pod, each with its id.
func (n *Node) RunningContainers(t *testing.T, uid types.UID) map[string]string {
	t.Helper()
	out := map[string]string{}
	for _, c := range n.Containers(t, uid) {
		if c.GetState() != runtimeapi.ContainerState_CONTAINER_RUNNING {
			continue
		}
		name := c.GetMetadata().GetName()
		if other, twice := out[name]; twice {
			t.Errorf("container %s of pod %s runs twice: %s and %s", name, uid, other, c.GetId())
		}
		out[name] = c.GetId()
	}
	return out
}

// PodsWithSandboxes returns the namespace and name of each sandbox on the host. It omits the test sandbox, which a host process runs
// and removes when it starts.
func (n *Node) PodsWithSandboxes(t *testing.T) []string {
	t.Helper()
	resp, err := n.Runtime.ListPodSandbox(t.Context(), &runtimeapi.ListPodSandboxRequest{})
	Must(t, err)
	var pods []string
	for _, sandbox := range resp.GetItems() {
		if sandbox.GetLabels()[watchdog.LabelTestSandbox] == "" {
			pods = append(pods, sandbox.GetMetadata().GetNamespace()+"/"+sandbox.GetMetadata().GetName())
		}
	}
	return pods
}

// Sandboxes are all sandbox records of a pod on the host.
func (f *Fixture) Sandboxes(pod *v1.Pod) []*runtimeapi.PodSandbox {
	f.Helper()
	resp, err := f.Runtime.ListPodSandbox(f.Context(), &runtimeapi.ListPodSandboxRequest{Filter: &runtimeapi.PodSandboxFilter{
		LabelSelector: map[string]string{"io.kubernetes.pod.uid": string(pod.UID)},
	}})
	Must(f.T, err)
	return resp.GetItems()
}

// AwaitPodCollected waits until nothing of the pod is left on the host: no container, no sandbox, no directory, no log.
func (f *Fixture) AwaitPodCollected(pod *v1.Pod) {
	f.Helper()
	poll.Eventually(f.T, Timeout, "everything of pod "+pod.Name+" is removed from the host", func() error {
		if left := f.Containers(f.T, pod.UID); len(left) > 0 {
			return fmt.Errorf("%d containers", len(left))
		}
		if left := f.Sandboxes(pod); len(left) > 0 {
			return fmt.Errorf("%d sandboxes", len(left))
		}
		for _, pattern := range []string{
			filepath.Join(f.RootDir(), "pods", string(pod.UID)), filepath.Join(f.LogsDir(), "*_"+string(pod.UID)),
		} {
			if left, _ := filepath.Glob(pattern); len(left) > 0 {
				return fmt.Errorf("%v", left)
			}
		}
		return nil
	})
}

// ContainerPID returns the process ID of a pod's first container.
func ContainerPID(f *Fixture, pod *v1.Pod) string {
	f.Helper()
	pid, err := f.Host.Crictl(f.Context(), "inspect", "-o", "go-template", "--template", "{{.info.pid}}", f.RunningContainers(f.T, pod.UID)[pod.Spec.Containers[0].Name])
	Must(f.T, err)
	return strings.TrimSpace(pid)
}

// A PodSnapshot has a pod's status and its running containers, for [Fixture.RequireUnchanged].
type PodSnapshot struct {
	Pod     *v1.Pod
	Running map[string]string
}

// SnapshotPod remembers a Ready pod.
func (f *Fixture) SnapshotPod(pod *v1.Pod) PodSnapshot {
	f.Helper()
	pod = f.AwaitPodReady(pod)
	return PodSnapshot{Pod: pod, Running: f.RunningContainers(f.T, pod.UID)}
}

// RequireUnchanged fails if a container of the pod has stopped or was restarted, or its status shows a restart.
func (f *Fixture) RequireUnchanged(u PodSnapshot) {
	f.Helper()
	pod := f.AwaitPodReady(u.Pod)
	running := f.RunningContainers(f.T, pod.UID)
	// The Ready condition may be stale, for example while the node process is down.
	for _, c := range pod.Spec.Containers {
		if running[c.Name] == "" {
			f.Errorf("container %s of pod %s is not running on the host of node %s", c.Name, pod.Name, f.NodeName)
		}
	}
	for name, id := range running {
		if u.Running[name] != id {
			f.Errorf("container %s of pod %s was %s and is %s", name, pod.Name, u.Running[name], id)
		}
	}
	for i, c := range pod.Status.ContainerStatuses {
		if was := u.Pod.Status.ContainerStatuses[i]; c.RestartCount != was.RestartCount || c.ContainerID != was.ContainerID {
			f.Errorf("container %s of pod %s: %d restarts and id %s, was %d and %s", c.Name, pod.Name, c.RestartCount, c.ContainerID, was.RestartCount, was.ContainerID)
		}
	}
}
