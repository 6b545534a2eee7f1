// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"net/netip"
	goruntime "runtime"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/test/bubble"
)

// policyAllocations returns the allocations with which the policies follow a new pod on another node, in a cluster with one policy in
// each namespace.
func policyAllocations(t *testing.T, namespaces int) (fewest uint64) {
	bubble.Test(t, func(t *testing.T) {
		objects := []runtime.Object{isolating("own", "client")}
		for i := range namespaces {
			policy := isolating("db", "web")
			policy.Namespace = fmt.Sprint("team-", i)
			objects = append(objects, policy, &v1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: policy.Namespace}})
		}
		n := newFullNode(t, objects...)
		for i := range 5 {
			pod := podOn("worker", "client", fmt.Sprint("198.51.100.", 10+i))
			pod.Name = fmt.Sprint("client-", i)
			pod.UID = types.UID(pod.Name)
			n.create(pod)
			var before, after goruntime.MemStats
			goruntime.ReadMemStats(&before)
			n.policies.Rebuild(n.tables.table, n.network.OwnCIDRs)
			goruntime.ReadMemStats(&after)
			if count := after.Mallocs - before.Mallocs; i == 0 || count < fewest {
				fewest = count
			}
			if !n.dialer.Policies.Load().Allows(tcp, netip.MustParseAddr(pod.Status.PodIPs[0].IP), netip.AddrPortFrom(n.ip, 80)) {
				t.Errorf("the policies do not admit %s", pod.Name)
			}
		}
	})
	return fewest
}

func TestPodOnAnotherNodeCostsThePoliciesTheSameInAnyCluster(t *testing.T) {
	if small, large := policyAllocations(t, 5), policyAllocations(t, 500); large > small+10 {
		t.Errorf("a new pod takes %d allocations with 5 policies, and %d with 500", small, large)
	}
}
