// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package statussink

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"

	"github.com/tombolo-dev/tombolo/internal/node/podsource"
	"github.com/tombolo-dev/tombolo/internal/util/apierr"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

// Sink writes pod statuses with a Kubernetes client.
type Sink struct {
	client kubernetes.Interface
	node   string
}

var _ status.Sink = (*Sink)(nil)

// New returns a Sink for one node's pods. The client needs RBAC permissions to get, list and delete pods and to patch pods/status.
func New(client kubernetes.Interface, node string) *Sink {
	return &Sink{client: client, node: node}
}

// GetPod reads a pod directly from the API server. The Node authorizer returns Forbidden for a deleted pod, so on that error
// GetPod falls back to podsource.Live, which can distinguish the two cases.
func (s *Sink) GetPod(ctx context.Context, namespace, name string) (*v1.Pod, error) {
	pod, err := s.client.CoreV1().Pods(namespace).Get(ctx, name, metav1.GetOptions{})
	err = apierr.Classify(err)
	if errdefs.IsPermissionDenied(err) {
		return podsource.Live(ctx, s.client.CoreV1(), s.node, namespace, name)
	}
	if err != nil {
		return nil, err
	}
	podsource.Trim(pod)
	return pod, nil
}

// PatchPodStatus applies a strategic merge patch to the pod's status and returns the updated pod. It fails with Conflict if
// the pod's UID differs, or if version is set and differs from the pod's resourceVersion.
func (s *Sink) PatchPodStatus(
	ctx context.Context, pod types.NamespacedName, uid types.UID, version string, patch []byte,
) (*v1.Pod, error) {
	body, err := withPreconditions(uid, version, patch)
	if err != nil {
		return nil, err
	}
	// An older API server drops newer status fields. Without Ignore, it also returns a warning for each patch, which is logged.
	patched, err := s.client.CoreV1().Pods(pod.Namespace).Patch(ctx, pod.Name, types.StrategicMergePatchType, body,
		metav1.PatchOptions{FieldValidation: metav1.FieldValidationIgnore}, "status")
	if err != nil {
		return nil, apierr.Classify(err)
	}
	podsource.Trim(patched)
	return patched, nil
}

// DeletePod deletes the Pod object with a zero grace period. It fails with Conflict if the pod's UID differs.
func (s *Sink) DeletePod(ctx context.Context, pod types.NamespacedName, uid types.UID) error {
	err := s.client.CoreV1().Pods(pod.Namespace).Delete(ctx, pod.Name, metav1.DeleteOptions{
		GracePeriodSeconds: new(int64(0)),
		Preconditions:      metav1.NewUIDPreconditions(string(uid)),
	})
	return apierr.Classify(err)
}

// withPreconditions wraps a status patch in a pod patch. The API server treats the patch's uid and resourceVersion as
// preconditions, because clients cannot change them.
func withPreconditions(uid types.UID, version string, statusPatch []byte) ([]byte, error) {
	type metadata struct {
		UID             types.UID `json:"uid"`
		ResourceVersion string    `json:"resourceVersion,omitempty"`
	}
	body, err := json.Marshal(struct {
		Metadata metadata        `json:"metadata"`
		Status   json.RawMessage `json:"status"`
	}{metadata{uid, version}, statusPatch})
	if err != nil {
		return nil, fmt.Errorf("encoding the status patch: %w", err)
	}
	return body, nil
}
