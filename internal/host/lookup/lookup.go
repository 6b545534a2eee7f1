// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lookup

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sync/singleflight"
)

var inFlight singleflight.Group

// Once runs fn, or joins an in-flight call with the same key, and waits for the result until ctx is done. The key names the
// operation in errors.
func Once[T any](ctx context.Context, key string, fn func() (T, error)) (T, error) {
	var none T
	if err := ctx.Err(); err != nil {
		return none, err
	}
	select {
	case result := <-inFlight.DoChan(key, func() (any, error) { return fn() }):
		value, _ := result.Val.(T)
		return value, result.Err
	case <-ctx.Done():
		return none, fmt.Errorf("waiting for the filesystem (%s): %w", key, ctx.Err())
	}
}

// Stat is a cancelable os.Stat.
func Stat(ctx context.Context, path string) (fs.FileInfo, error) {
	return Once(ctx, "stat "+path, func() (fs.FileInfo, error) { return os.Stat(path) })
}

// EvalSymlinks is a cancelable filepath.EvalSymlinks.
func EvalSymlinks(ctx context.Context, path string) (string, error) {
	return Once(ctx, "evaluate symlinks in "+path, func() (string, error) { return filepath.EvalSymlinks(path) })
}
