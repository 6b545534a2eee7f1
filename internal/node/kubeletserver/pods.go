// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// podListHandler serves /pods and /runningpods.
type podListHandler struct {
	pods     podFinder
	observed func() []types.UID
	log      *slog.Logger
}

// servePods lists the node's pods as received from the API server. Static pod manifests have no status, so they get the most
// recently computed one.
func (h *podListHandler) servePods(w http.ResponseWriter, _ *http.Request) {
	pods := h.pods.view.Pods()
	items := make([]v1.Pod, 0, len(pods))
	for _, pod := range pods {
		item := *pod
		if cri.Static(pod) {
			item.Status = h.pods.podStatus(pod)
		}
		items = append(items, item)
	}
	h.writePods(w, items)
}

// serveRunningPods lists the pods that have a running container or are substituted, with only their names, UIDs and images.
func (h *podListHandler) serveRunningPods(w http.ResponseWriter, _ *http.Request) {
	items := []v1.Pod{}
	for _, uid := range h.observed() {
		status, err := h.pods.view.RuntimeStatus(uid)
		if err != nil {
			writeText(w, http.StatusInternalServerError, fmt.Sprintf("getting the runtime status of pod %s: %v", uid, err))
			return
		}
		if running := status.Running(); len(running) > 0 {
			items = append(items, runningPod(status, running))
		}
	}
	for _, pod := range h.pods.substitutedPods() {
		status := substitutedRuntimeStatus(pod)
		items = append(items, runningPod(status, status.Running()))
	}
	h.writePods(w, items)
}

func runningPod(status *cri.PodStatus, running []*cri.ContainerStatus) v1.Pod {
	pod := v1.Pod{Name: status.Name, Namespace: status.Namespace, UID: status.UID}
	for _, c := range running {
		pod.Spec.Containers = append(pod.Spec.Containers, v1.Container{Name: c.Name, Image: c.Image})
	}
	return pod
}

func (h *podListHandler) writePods(w http.ResponseWriter, items []v1.Pod) {
	data, err := json.Marshal(v1.PodList{Kind: "PodList", APIVersion: "v1", Items: items})
	if err != nil {
		writeText(w, http.StatusInternalServerError, fmt.Sprintf("encoding the pod list: %v", err))
		return
	}
	w.Header().Set("Content-Type", "application/json")
	if _, err := w.Write(data); err != nil {
		h.log.Debug("Failed to write the pod list", "err", err)
	}
}
