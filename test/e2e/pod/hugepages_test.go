// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pod

import (
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// TestPodUsesHugePages uses a huge pages volume, which cannot exceed its limit.
func TestPodUsesHugePages(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	framework.RequireHugePages(t)
	f.AwaitPodReady(f.CreatePod(f.NewPod("huge", `grep ' /huge ' /proc/mounts > /marks/huge; fallocate -l 2M /huge/one && echo one >> /marks/huge
		fallocate -l 2M /huge/two 2>> /marks/huge; exec sleep 1d`, framework.WithSizedEmptyDir("huge", "2Mi", v1.StorageMediumHugePages), func(p *v1.Pod) {
		p.Spec.Containers[0].Resources.Limits = v1.ResourceList{
			"hugepages-2Mi": resource.MustParse("4Mi"), v1.ResourceMemory: resource.MustParse("16Mi"),
		}
	})))
	f.AwaitMarkText("huge", "hugetlbfs /huge hugetlbfs ", framework.Timeout)
	f.AwaitMarkText("huge", "one\n", framework.Timeout)
	f.AwaitMarkText("huge", "No space left on device", framework.Timeout)
}
