// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"context"
	"fmt"
	"os"
	"time"

	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/util/backoff"
)

const (
	// lockTimeout bounds the wait for the lock, so that a hung process cannot block the others forever.
	lockTimeout      = 10 * time.Second
	lockPollInterval = 20 * time.Millisecond
)

// locked calls do while holding an exclusive flock on path, which excludes other processes and other goroutines.
func locked(ctx context.Context, clk clock.Clock, path string, do func() error) error {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return fmt.Errorf("locking %s: %w", path, err)
	}
	defer file.Close() // releases the lock
	ctx, cancel := context.WithTimeout(ctx, lockTimeout)
	defer cancel()
	for {
		acquired, err := tryLock(file)
		if err != nil {
			return fmt.Errorf("locking %s: %w", path, err)
		}
		if acquired {
			return do()
		}
		if !backoff.Sleep(ctx, clk, lockPollInterval) {
			return fmt.Errorf("waiting for another process to release the lock %s: %w", path, ctx.Err())
		}
	}
}
