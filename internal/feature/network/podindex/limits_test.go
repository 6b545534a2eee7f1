// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podindex

import (
	"fmt"
	"net/netip"
	"testing"

	v1 "k8s.io/api/core/v1"
)

func TestRecordOfAHugePodIsSmall(t *testing.T) {
	pod := &v1.Pod{Spec: v1.PodSpec{Containers: []v1.Container{{}}}}
	pod.Labels = map[string]string{}
	for i := range 20_000 {
		pod.Labels[fmt.Sprint("label-", i)] = "value"
		port := v1.ContainerPort{Name: fmt.Sprint("port-", i), ContainerPort: int32(1 + i)}
		pod.Spec.Containers[0].Ports = append(pod.Spec.Containers[0].Ports, port)
	}
	record := NewPod(pod, netip.MustParseAddr("10.0.0.1"))
	shared := record.traits.layout.Value()
	if bytes := len(shared.keys) + len(shared.ports) + len(record.traits.values); bytes > 4<<10 {
		t.Errorf("the record has %d bytes", bytes)
	}
	if got := record.NamedPorts("port-127", v1.ProtocolTCP); len(got) != 1 {
		t.Errorf("the last named port within the limit has the numbers %v", got)
	}
}
