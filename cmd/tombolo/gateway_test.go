// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestInboundFlagsValidation(t *testing.T) {
	for args, want := range map[string]string{
		"--peer-port=70000":                            "must be a port, 0 for a free one",
		"--gateway-service-account=gateway":            "must be namespace/name",
		"--gateway-service-account=a/b --peer-port=-1": "needs the peer port",
		"--expose=443=webhook":                         "must be port=namespace/service:port",
		"--expose=443=a/b:https,443=a/c:1":             "port 443 is already in use",
		"--pod-to-pod --cluster-network=off":           "need the cluster network",
	} {
		if err := parseNode(t, strings.Fields(args)...).validate(); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: error %v, want %q", args, err, want)
		}
	}
	err := (&gatewayOptions{pool: []string{"10.251.0.0/28"}}).validate()
	for _, want := range []string{"--service-account is required", "--pod-network-pool: 10.251.0.0/28 is smaller"} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("gateway: error %v, want %q", err, want)
		}
	}
}
