// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"context"
	"errors"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"
)

func TestAutoscalerCreatesItsLeaseByPUT(t *testing.T) {
	r := newRig(t)
	leases := r.api.CoordinationV1().Leases("ns")
	r.must(leases.Delete(t.Context(), "state-autoscaler", metav1.DeleteOptions{}))
	r.api.PrependReactor("create", "leases", func(action clienttesting.Action) (bool, runtime.Object, error) {
		return true, nil, apierrors.NewForbidden(action.GetResource().GroupResource(), "", errors.New("a POST names no object"))
	})
	r.api.PrependReactor("update", "leases", func(action clienttesting.Action) (bool, runtime.Object, error) {
		lease := action.(clienttesting.UpdateAction).GetObject().(*coordinationv1.Lease)
		return r.api.Tracker().Create(action.GetResource(), lease, "ns") == nil, lease, nil
	})
	r.Min = 1
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- Run(ctx, r.Options) }()
	r.eventually("the minimum exists", func() bool { return len(r.machines()) == 1 })
	cancel()
	<-done
	lease, err := leases.Get(t.Context(), "state-autoscaler", metav1.GetOptions{})
	r.must(err)
	if lease.Spec.RenewTime == nil || len(lease.OwnerReferences) != 1 || lease.OwnerReferences[0].Kind != "ConfigMap" {
		t.Errorf("the Lease is %+v", lease)
	}
}

func TestUninstallIgnoresTheClaimOfALeaseLeftByAShrink(t *testing.T) {
	r := newRig(t)
	r.must(r.api.Tracker().Add(&coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "state-2", Annotations: map[string]string{
		"tombolo.dev/pool-claim": `{"version":"1","id":"a-b","machine":"gone"}`,
	}}}))
	configMaps := r.api.CoreV1().ConfigMaps("ns")
	for size, want := range map[string]int{"2": 0, "3": 1} {
		object, err := configMaps.Get(t.Context(), "state-autoscaler", metav1.GetOptions{})
		r.must(err)
		object.Annotations["tombolo.dev/pool-size"] = size
		_, err = configMaps.Update(t.Context(), object, metav1.UpdateOptions{})
		r.must(err)
		machines, _, err := Uninstall{Client: r.api, Clock: r.clock}.poll(t.Context(), r.Secret, uninstallRequest{})
		if err != nil || len(machines) != want {
			t.Errorf("with the size %s, the uninstall waits for the machines %q: %v", size, machines, err)
		}
	}
}
