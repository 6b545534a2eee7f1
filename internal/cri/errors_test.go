// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func TestRuntimeFailureIsNotAnUnknownOutcome(t *testing.T) {
	for text, unknown := range map[string]bool{
		`connection error: desc = "transport: Error while dialing: dial unix /run/containerd/containerd.sock: connect: connection refused"`: true,
		"error reading from server: EOF":                           true,
		"server is not initialized yet":                            true,
		"failed to prepare extraction snapshot: socket is away":    false,
		"failed to pull and unpack image: 503 Service Unavailable": false,
	} {
		err := classify(t.Context(), status.Error(codes.Unavailable, text), 0)
		if OutcomeUnknown(err) != unknown {
			t.Errorf("%v: outcome unknown: %v, want %v", err, !unknown, unknown)
		}
	}
}
