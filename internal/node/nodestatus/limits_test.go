// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/engine/machine"
	"github.com/tombolo-dev/tombolo/internal/host"
)

func TestNodeSizeIsBounded(t *testing.T) {
	long, s, config := strings.Repeat("x", 100_000), testState(), testConfig()
	f := s.Facts
	f.MachineID, f.SystemUUID, f.BootID, f.KernelVersion, f.OSImage, f.OS, f.Architecture = long, long, long, long, long, long, long
	f.Hostname, f.SerialNumber = long, long
	s.Version.RuntimeVersion, s.FactsDown = long, &machine.Outage{Err: errors.New(long)}
	for i := range uint64(5000) {
		f.HugePages = append(f.HugePages, host.HugePages{PageBytes: (i + 1) << 20})
		s.Runtime.RuntimeHandlers = append(s.Runtime.RuntimeHandlers, &runtimeapi.RuntimeHandler{Name: long})
	}
	node := config.describe(&s)
	node.Status.Conditions = []v1.NodeCondition{ready(&s, node.Status.Capacity, nil, v1.ConditionFalse)}
	node.Status.Images = images([]*runtimeapi.Image{{RepoTags: []string{long}}})
	if data, err := json.Marshal(node); err != nil || len(data) > 32<<10 {
		t.Errorf("the Node has %d bytes: %v", len(data), err)
	}
}

func TestExtendedResourcesAreBounded(t *testing.T) {
	api := &v1.Node{Status: v1.NodeStatus{Capacity: v1.ResourceList{"example.com/zz": resource.MustParse("1")}}}
	d := devices{known: true, capacity: v1.ResourceList{"example.com/zz": resource.MustParse("2")}}
	for i := range 1000 {
		d.capacity[v1.ResourceName(fmt.Sprint("example.com/r", i))] = resource.MustParse("1")
	}
	got := d.limited(api).patch(api).Status.Capacity
	if _, kept := got["example.com/zz"]; !kept || len(got) != maxExtendedResources {
		t.Errorf("the patch has %d resources, and the existing one: %t", len(got), kept)
	}
}
