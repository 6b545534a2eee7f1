// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package calllimit

import (
	"time"

	"google.golang.org/grpc"
)

// Limit is the server's limit on the calls of one method.
type Limit struct {
	// Timeout caps the caller's deadline. Zero means no cap.
	Timeout time.Duration
	// SurvivesSilence makes a stream last as long as its connection, and overrides Timeout and Watch. The client must pass SurviveSilence.
	SurvivesSilence bool
	// Watch marks a stream that never completes by itself. A server that shuts down cancels it, and waits only for the other calls.
	Watch bool
}

// Limits holds a service's limits by full method name.
type Limits map[string]Limit

// Declarer is an optional interface of the value that is registered as a gRPC service.
type Declarer interface {
	// CallLimits is called for each call to the service.
	CallLimits() Limits
}

// SurviveSilence is the call option that keeps the client's end of a stream open while the link is silent.
type SurviveSilence struct{ grpc.EmptyCallOption }
