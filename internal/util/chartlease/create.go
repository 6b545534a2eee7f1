// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package chartlease

import (
	"context"
	"errors"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// HelmGrace is how long after its start a process leaves the Lease to Helm, if Helm manages the objects. Helm creates Leases after the
// workloads, and fails if one appears in the meantime.
const HelmGrace = time.Minute

const (
	// annotationRelease holds the name of the Helm release. The chart sets it on each Owner.
	annotationRelease = "tombolo.dev/release"
	// Helm sets these on the objects that it applies, and adopts an object that has them.
	annotationHelmRelease   = "meta.helm.sh/release-name"
	annotationHelmNamespace = "meta.helm.sh/release-namespace"
	labelManagedBy          = "app.kubernetes.io/managed-by"
)

// inheritedLabels are the labels by which users and the kubectl plugin select the Leases of a Helm release or a pool.
var inheritedLabels = []string{"app.kubernetes.io/name", "app.kubernetes.io/instance", "tombolo.dev/pool"}

// ErrAwaitingHelm means that HelmGrace has not passed yet.
var ErrAwaitingHelm = errors.New("waiting for Helm to create it")

// Client is the part of a namespace's Lease client that Create uses.
type Client interface {
	Get(context.Context, string, metav1.GetOptions) (*coordinationv1.Lease, error)
	Update(context.Context, *coordinationv1.Lease, metav1.UpdateOptions) (*coordinationv1.Lease, error)
}

// Owner is the Secret or ConfigMap of the chart that a Lease belongs to. Its deletion deletes the Lease.
type Owner struct {
	Kind string
	metav1.ObjectMeta
}

// Create creates lease with the metadata that follows from owner, and returns it. uptime is how long the caller has run. If another
// client was faster, the error is AlreadyExists. The caller retries.
func Create(ctx context.Context, client Client, lease *coordinationv1.Lease, owner Owner, uptime time.Duration) (*coordinationv1.Lease, error) {
	if metav1.HasAnnotation(owner.ObjectMeta, annotationHelmRelease) && uptime < HelmGrace {
		return nil, fmt.Errorf("the Lease %s does not exist: %w", lease.Name, ErrAwaitingHelm)
	}
	created, err := client.Update(ctx, inherit(lease, owner), metav1.UpdateOptions{})
	switch {
	case err == nil:
		return created, nil
	case apierrors.IsForbidden(err):
		return nil, fmt.Errorf("the Lease %s does not exist: create it, or grant the verbs create and update for its name, as the chart does: %w", lease.Name, err)
	case apierrors.IsInvalid(err), apierrors.IsConflict(err):
		if _, getErr := client.Get(ctx, lease.Name, metav1.GetOptions{}); getErr == nil {
			err = apierrors.NewAlreadyExists(coordinationv1.Resource("leases"), lease.Name)
		}
	}
	return nil, fmt.Errorf("creating the Lease %s: %w", lease.Name, err)
}

// inherit returns a copy of lease that belongs to owner and to its Helm release.
func inherit(lease *coordinationv1.Lease, owner Owner) *coordinationv1.Lease {
	lease = lease.DeepCopy()
	lease.Namespace = owner.Namespace
	lease.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: owner.Kind, Name: owner.Name, UID: owner.UID}}
	for _, key := range inheritedLabels {
		if value, ok := owner.Labels[key]; ok {
			metav1.SetMetaDataLabel(&lease.ObjectMeta, key, value)
		}
	}
	if release := owner.Annotations[annotationRelease]; release != "" {
		metav1.SetMetaDataLabel(&lease.ObjectMeta, labelManagedBy, "Helm")
		metav1.SetMetaDataAnnotation(&lease.ObjectMeta, annotationHelmRelease, release)
		metav1.SetMetaDataAnnotation(&lease.ObjectMeta, annotationHelmNamespace, owner.Namespace)
	}
	return lease
}
