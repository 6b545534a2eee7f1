// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package objects

import (
	"context"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/util/apierr"
)

// claimTimeout bounds one GET of a PersistentVolumeClaim or PersistentVolume.
const claimTimeout = 10 * time.Second

// Claim returns a PersistentVolumeClaim in the pod's namespace. It is not cached, because a node may get but not watch the
// claims of its pods. Errors keep the API server's message and have an errdefs class.
func (o *Objects) Claim(ctx context.Context, pod *v1.Pod, name string) (*v1.PersistentVolumeClaim, error) {
	ctx, cancel := context.WithTimeout(ctx, claimTimeout)
	defer cancel()
	claim, err := o.client.CoreV1().PersistentVolumeClaims(pod.Namespace).Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return nil, apierr.Classify(err)
	}
	return claim, nil
}

// PersistentVolume returns a PersistentVolume that is bound to a pod's claim. Caching and errors are as for Claim.
func (o *Objects) PersistentVolume(ctx context.Context, name string) (*v1.PersistentVolume, error) {
	ctx, cancel := context.WithTimeout(ctx, claimTimeout)
	defer cancel()
	pv, err := o.client.CoreV1().PersistentVolumes().Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return nil, apierr.Classify(err)
	}
	return pv, nil
}
