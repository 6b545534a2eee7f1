// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// podFinder resolves the pod and the container that a request names.
type podFinder struct {
	view  PodView
	known func() bool
}

func (f podFinder) pod(r *http.Request) (*v1.Pod, error) {
	known := f.known() // read before the lookup, since the pod list may sync in between
	pod, ok := f.view.Pod(r.PathValue("namespace"), r.PathValue("pod"))
	switch {
	case ok:
		return pod, nil
	case !known:
		return nil, fmt.Errorf("%w synced its pods from the API server: %w", errJustStarted, errdefs.ErrUnavailable)
	default:
		return nil, statusErrorf(http.StatusNotFound, "pod %q does not exist", r.PathValue("pod"))
	}
}

// streamPod returns the pod named in a stream request. A UID in the path must match, so that a request for a deleted pod does not
// reach a new pod with the same name.
func (f podFinder) streamPod(r *http.Request) (*v1.Pod, error) {
	pod, err := f.pod(r)
	if err != nil {
		return nil, err
	}
	if uid := types.UID(r.PathValue("uid")); uid != "" && uid != pod.UID {
		return nil, statusErrorf(http.StatusNotFound, "pod not found: %s/%s has the UID %s", pod.Namespace, pod.Name, pod.UID)
	}
	if status := f.podStatus(pod); podrules.Substituted(&status) {
		return nil, statusErrorf(http.StatusBadRequest, "pod %q has no containers: %s", pod.Name, status.Message)
	}
	return pod, nil
}

func (f podFinder) streamContainer(r *http.Request) (*v1.Pod, *v1.Container, error) {
	pod, err := f.streamPod(r)
	if err != nil {
		return nil, nil, err
	}
	container, _ := podrules.Find(pod, r.PathValue("container"))
	if container == nil {
		return nil, nil, errNoContainer(pod, r.PathValue("container"))
	}
	return pod, container, nil
}

func errNoContainer(pod *v1.Pod, name string) error {
	return statusErrorf(http.StatusNotFound, "container %q not found in pod %q", name, pod.Name)
}

// runningContainer returns the ID of the container's running instance, or "". It prefers the last observed runtime state, and
// falls back to the pod status if there is none, for example after a restart of this process.
func (f podFinder) runningContainer(pod *v1.Pod, name string) (string, error) {
	observed, err := f.view.RuntimeStatus(pod.UID)
	if err == nil {
		if newest := observed.Newest(name); newest != nil {
			if newest.State != cri.ContainerRunning {
				return "", nil
			}
			return newest.ID, nil
		}
	}
	status := f.podStatus(pod)
	if c := findContainerStatus(&status, name); c != nil && c.State.Running != nil {
		return bareID(c.ContainerID), nil
	}
	if err != nil {
		return "", fmt.Errorf("looking up container %q of pod %q in the runtime: %w", name, pod.Name, err)
	}
	return "", nil
}

// podStatus returns the pod's most recently computed status, or else its status from the API.
func (f podFinder) podStatus(pod *v1.Pod) v1.PodStatus {
	if status, ok := f.view.Status(pod.UID); ok {
		return status
	}
	return pod.Status
}

// bareID strips the "<runtime>://" prefix from a container ID in a pod status.
func bareID(id string) string {
	if _, bare, ok := strings.Cut(id, "://"); ok {
		return bare
	}
	return id
}
