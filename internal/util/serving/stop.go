// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package serving

import (
	"context"
	"log/slog"
	"time"
)

// stopTimeout is how long in-flight calls get to finish at shutdown.
const stopTimeout = 5 * time.Second

// BoundedStop runs do and, once ctx is canceled, waits at most stopTimeout for it to return. A call that is stuck in the
// kernel, for example on a dead network filesystem, is abandoned so that the process can exit.
func BoundedStop(ctx context.Context, logger *slog.Logger, do func() error) error {
	done := make(chan error, 1)
	go func() { done <- do() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
	}
	late, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout)
	defer cancel()
	select {
	case err := <-done:
		return err
	case <-late.Done():
		logger.Warn("Timed out waiting for in-flight calls to finish; abandoning them", "waited", stopTimeout.String())
		return nil
	}
}
