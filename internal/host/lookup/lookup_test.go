// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lookup

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestHungLookupIsNotRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var asked atomic.Int32
		answer := make(chan string)
		ask := func(ctx context.Context) (string, error) {
			return Once(ctx, "what", func() (string, error) {
				asked.Add(1)
				return <-answer, nil
			})
		}
		for range 5 {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			if _, err := ask(ctx); !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("got %v", err)
			}
			cancel()
		}
		time.AfterFunc(time.Second, func() { answer <- "this" })
		if got, err := ask(t.Context()); got != "this" || err != nil || asked.Load() != 1 {
			t.Errorf("%q, %v, %d lookups", got, err, asked.Load())
		}
		synctest.Wait()
		time.AfterFunc(time.Second, func() { answer <- "that" })
		if got, err := ask(t.Context()); got != "that" || err != nil || asked.Load() != 2 {
			t.Errorf("later: %q, %v, %d lookups", got, err, asked.Load())
		}
	})
}

func TestLookupReturnsKernelErrors(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	if _, err := Stat(t.Context(), missing); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("stat: %v", err)
	}
	if _, err := EvalSymlinks(t.Context(), missing); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("links: %v", err)
	}
}
