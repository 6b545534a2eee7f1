// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package warn

import (
	"fmt"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/network/node/netconfig"
	"github.com/tombolo-dev/tombolo/internal/feature/network/podindex"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

func TestPodWithTooManyLabelsGetsAnEvent(t *testing.T) {
	for count, want := range map[int]bool{podindex.MaxLabels: false, podindex.MaxLabels + 1: true} {
		pod := &v1.Pod{}
		pod.Labels = map[string]string{}
		for i := range count {
			pod.Labels[fmt.Sprint(i)] = ""
		}
		env := &netconfig.Env{Settings: &netconfig.Settings{NetworkPolicy: true}, Pods: func() []*v1.Pod { return []*v1.Pod{pod} }}
		found := (&Pods{Env: env}).podWarnings(netconfig.Host{}, &services.Table{})
		if _, got := found[podWarning{referenceTo(pod), networkpb.ReasonNetworkPolicyFailed}]; got != want {
			t.Errorf("with %d labels, the warnings are %v", count, found)
		}
	}
}
