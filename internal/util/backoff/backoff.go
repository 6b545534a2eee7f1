// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package backoff

import (
	"math"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// Exponential returns a backoff whose Step method yields initial, doubles the delay up to limit, and then keeps yielding limit.
// Assign a new one to reset it. The result is not safe for concurrent use.
func Exponential(initial, limit time.Duration) wait.Backoff {
	return wait.Backoff{Duration: min(initial, limit), Factor: 2, Steps: math.MaxInt, Cap: limit}
}
