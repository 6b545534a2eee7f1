// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// hugePages is the sysctl for the number of reserved 2 MiB pages.
const hugePages = "/sys/kernel/mm/hugepages/hugepages-2048kB/nr_hugepages"

// reserveHugePages reserves two more pages until done is called. All hosts share the kernel, and their nodes report less memory as a
// result, so the reservation covers the whole suite.
func reserveHugePages() (done func() error, err error) {
	before, err := os.ReadFile(hugePages)
	if err != nil {
		return nil, err
	}
	count, err := strconv.Atoi(strings.TrimSpace(string(before)))
	if err != nil {
		return nil, err
	}
	want := fmt.Sprintln(count + 2)
	if err := os.WriteFile(hugePages, []byte(want), 0); err != nil {
		return nil, err
	}
	done = func() error { return os.WriteFile(hugePages, before, 0) }
	got, err := os.ReadFile(hugePages)
	if err == nil && string(got) != want {
		err = fmt.Errorf("there are %q instead of %q", got, want)
	}
	return done, err
}

// TestPodUsesHugePages uses a huge pages volume, which cannot exceed its limit.
func TestPodUsesHugePages(t *testing.T) {
	t.Parallel()
	k := on(t, require(t).calm)
	if k.env.noHugePages != nil {
		t.Skipf("the kernel has no two huge pages to spare: %v", k.env.noHugePages)
	}
	k.awaitPodReady(k.create(k.pod("huge", `grep ' /huge ' /proc/mounts > /marks/huge; fallocate -l 2M /huge/one && echo one >> /marks/huge
		fallocate -l 2M /huge/two 2>> /marks/huge; exec sleep 1d`, sized("huge", "2Mi", v1.StorageMediumHugePages), func(p *v1.Pod) {
		p.Spec.Containers[0].Resources.Limits = v1.ResourceList{
			"hugepages-2Mi": resource.MustParse("4Mi"), v1.ResourceMemory: resource.MustParse("16Mi"),
		}
	})))
	k.saw("huge", "hugetlbfs /huge hugetlbfs ", usual)
	k.saw("huge", "one\n", usual)
	k.saw("huge", "No space left on device", usual)
}
