// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package chartlease

import (
	"context"
	"errors"
	"maps"
	"strings"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// oneLease responds like the API server to a PUT without a resource version.
type oneLease struct {
	stored *coordinationv1.Lease
	denial error
}

func (c *oneLease) Get(_ context.Context, name string, _ metav1.GetOptions) (*coordinationv1.Lease, error) {
	if c.stored == nil {
		return nil, apierrors.NewNotFound(coordinationv1.Resource("leases"), name)
	}
	return c.stored, nil
}

func (c *oneLease) Update(_ context.Context, lease *coordinationv1.Lease, _ metav1.UpdateOptions) (*coordinationv1.Lease, error) {
	if c.denial != nil {
		return nil, c.denial
	}
	if c.stored != nil {
		return nil, errInvalid
	}
	c.stored = lease
	return lease, nil
}

var (
	errInvalid = apierrors.NewInvalid(coordinationv1.SchemeGroupVersion.WithKind("Lease").GroupKind(), "state-0", nil)
	missing    = &coordinationv1.Lease{Name: "state-0"}
)

func chartSecret() Owner {
	return Owner{Kind: "Secret",
		Namespace:   "coast",
		Name:        "state",
		UID:         "uid",
		Labels:      map[string]string{"app.kubernetes.io/instance": "app", "tombolo.dev/pool": "burst", "helm.sh/chart": "tombolo-0.4.0"},
		Annotations: map[string]string{annotationRelease: "shore", "argocd.argoproj.io/tracking-id": "app:/Secret:coast/state"}}
}

func TestCreatedLeaseHasOnlyStableMetadata(t *testing.T) {
	lease, err := Create(t.Context(), &oneLease{}, missing, chartSecret(), 0)
	if err != nil {
		t.Fatal(err)
	}
	labels := map[string]string{"app.kubernetes.io/instance": "app", "tombolo.dev/pool": "burst", labelManagedBy: "Helm"}
	annotations := map[string]string{annotationHelmRelease: "shore", annotationHelmNamespace: "coast"}
	if !maps.Equal(lease.Labels, labels) || !maps.Equal(lease.Annotations, annotations) || lease.OwnerReferences[0].UID != "uid" {
		t.Errorf("the metadata is %+v", lease.ObjectMeta)
	}
}

func TestCreateLeavesTheLeaseToHelmAtFirst(t *testing.T) {
	client, owner := &oneLease{}, chartSecret()
	owner.Annotations[annotationHelmRelease] = "shore"
	if _, err := Create(t.Context(), client, missing, owner, HelmGrace-1); !errors.Is(err, ErrAwaitingHelm) || client.stored != nil {
		t.Errorf("a new process got %v, and stored %v", err, client.stored)
	}
	if _, err := Create(t.Context(), client, missing, owner, HelmGrace); err != nil {
		t.Error(err)
	}
}

func TestCreateExplainsARejection(t *testing.T) {
	forbidden := apierrors.NewForbidden(coordinationv1.Resource("leases"), "state-0", errors.New("RBAC"))
	if _, err := Create(t.Context(), &oneLease{denial: forbidden}, missing, chartSecret(), 0); err == nil || !strings.Contains(err.Error(), "grant the verbs") {
		t.Errorf("without the permission: %v", err)
	}
	if _, err := Create(t.Context(), &oneLease{stored: missing}, missing, chartSecret(), 0); !apierrors.IsAlreadyExists(err) {
		t.Errorf("after another client: %v", err)
	}
	if _, err := Create(t.Context(), &oneLease{denial: errInvalid}, missing, chartSecret(), 0); !apierrors.IsInvalid(err) {
		t.Errorf("with an admission policy that denies the Lease: %v", err)
	}
}
