// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/admission"
)

func TestMultusHandler(t *testing.T) {
	const admitted, waits, undecided = "admitted", "waits", "undecided"
	yes, no, unknown := [2]bool{true, true}, [2]bool{false, true}, [2]bool{}
	report := func(r [2]bool) func() (bool, bool) { return func() (bool, bool) { return r[0], r[1] } }
	multus := []*v1.Pod{podOf("ghcr.io/k8snetworkplumbingwg/multus-cni:v4")}
	for name, tc := range map[string]struct {
		key, value          string
		hostNetwork         bool
		builtIn, metaPlugin [2]bool
		active              []*v1.Pod
		want                string
	}{
		"a name":           {key: annotationNetworks, value: "cameras", builtIn: yes, metaPlugin: no, want: waits},
		"JSON":             {key: annotationNetworks, value: `[{"name": "a"}]`, builtIn: yes, metaPlugin: no, want: waits},
		"default network":  {key: annotationDefaultNetwork, value: "lan", builtIn: yes, metaPlugin: no, want: waits},
		"an empty list":    {key: annotationNetworks, value: "[ ]", want: admitted},
		"host network":     {key: annotationNetworks, value: "a", hostNetwork: true, want: admitted},
		"own CNI":          {key: annotationNetworks, value: "a", builtIn: no, metaPlugin: no, want: admitted},
		"unknown network":  {key: annotationNetworks, value: "a", builtIn: unknown, want: undecided},
		"Multus is set up": {key: annotationNetworks, value: "a", builtIn: yes, metaPlugin: yes, want: admitted},
		"Multus starts":    {key: annotationNetworks, value: "a", builtIn: yes, metaPlugin: no, active: multus, want: waits},
		"old host":         {key: annotationNetworks, value: "a", builtIn: yes, want: waits},
		"old host, Multus": {key: annotationNetworks, value: "a", builtIn: yes, active: multus, want: admitted},
	} {
		pod := &v1.Pod{Spec: v1.PodSpec{HostNetwork: tc.hostNetwork}}
		pod.Annotations = map[string]string{tc.key: tc.value}
		r := MultusHandler(report(tc.builtIn), report(tc.metaPlugin))(pod, admission.Facts{ActivePods: tc.active})
		if (r == nil) != (tc.want == admitted) || r != nil && (r.Waits != (tc.want == waits) || r.Undecided != (tc.want == undecided)) {
			t.Errorf("%s: got %+v, want the pod %s", name, r, tc.want)
		}
	}
}
