// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"net/netip"
	goruntime "runtime"
	"testing"
	"testing/synctest"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
)

// updateAllocations returns the allocations with which the Controller follows a new pod on another node. For each namespace, the cluster has
// a policy, a Service, a Node and a pod.
func updateAllocations(t *testing.T, namespaces int) (fewest uint64) {
	synctest.Test(t, func(t *testing.T) {
		objects := []runtime.Object{isolating("own", "client")}
		for i := range namespaces {
			policy := isolating("db", "web")
			policy.Namespace = fmt.Sprint("team-", i)
			objects = append(objects, policy, &v1.Namespace{Name: policy.Namespace})
			subnet := fmt.Sprintf("10.%d.%d.", 100+i/256, i%256)
			objects = append(objects,
				machineAt(policy.Namespace, fmt.Sprintf("172.16.%d.%d", i/256, i%256), "v1.37.0", subnet+"0/24"),
				podOn(policy.Namespace, policy.Namespace, subnet+"2"),
				&v1.Service{ObjectMeta: policy.ObjectMeta, Spec: v1.ServiceSpec{ClusterIPs: []string{fmt.Sprintf("10.96.%d.%d", 1+i/256, i%256)}}},
			)
		}
		n := newFullNode(t, objects...)
		n.env.SnapshotChanged = func() {}
		for i := range 5 {
			pod := podOn("worker", "client", fmt.Sprint("198.51.100.", 10+i))
			pod.Name = fmt.Sprint("client-", i)
			pod.UID = types.UID(pod.Name)
			n.create(pod)
			var before, after goruntime.MemStats
			goruntime.ReadMemStats(&before)
			if err := n.update(t.Context()); err != nil {
				t.Fatal(err)
			}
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

func TestPodOnAnotherNodeCostsTheSameInAnyCluster(t *testing.T) {
	// The margin covers the deeper B-trees.
	if small, large := updateAllocations(t, 5), updateAllocations(t, 500); large > small*3/2 {
		t.Errorf("a new pod takes %d allocations with 5 namespaces, and %d with 500", small, large)
	}
}
