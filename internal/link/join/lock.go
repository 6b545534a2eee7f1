// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/gofrs/flock"
)

const (
	// lockTimeout bounds the wait for the lock, so that a hung process cannot block the others forever.
	lockTimeout      = 10 * time.Second
	lockPollInterval = 20 * time.Millisecond
)

// locked calls do while holding an exclusive flock on path, which excludes other processes and other goroutines.
func locked(ctx context.Context, path string, do func() error) error {
	ctx, cancel := context.WithTimeout(ctx, lockTimeout)
	defer cancel()
	lock := flock.New(path, flock.SetFlag(os.O_CREATE|os.O_RDWR))
	acquired, err := lock.TryLock() // even if ctx has ended, so that a certificate that has just arrived is not lost
	if !acquired {
		_, err = lock.TryLockContext(ctx, lockPollInterval)
	}
	if err != nil {
		return fmt.Errorf("waiting for the lock %s: %w", path, err)
	}
	defer lock.Close()
	return do()
}
