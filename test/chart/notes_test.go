// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package chart

import (
	"strings"
	"testing"
)

func TestNotesNameTheGatewaysRequirementOnOpenShift(t *testing.T) {
	needHelm(t)
	for values, want := range map[string]bool{"platform=openshift,gateway.enabled=true": true, "platform=openshift": false, "gateway.enabled=true": false} {
		out, err := Helm(t.Context(), append([]string{"install", "--dry-run=client", "--set", values}, release("one").Args()...)...)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(out, "routingViaHost: true"); got != want {
			t.Errorf("%s: the notes name routingViaHost: %t, want %t", values, got, want)
		}
	}
}
