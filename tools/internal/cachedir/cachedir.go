// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package cachedir manages the locks, logs and links of the parts' cache directory. Several processes may use one cache at once.
package cachedir

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

// Lock takes the lock of that name, and reports to out when it has to wait.
func Lock(ctx context.Context, cache, name string, out io.Writer) (unlock func(), err error) {
	f, err := create(filepath.Join(cache, "locks", name))
	if err != nil {
		return nil, fmt.Errorf("locking %s: %w", name, err)
	}
	for reported := false; ; reported = true {
		err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		if err == nil {
			return func() { f.Close() }, nil
		}
		if err != syscall.EWOULDBLOCK {
			f.Close()
			return nil, fmt.Errorf("locking %s: %w", name, err)
		}
		if !reported {
			fmt.Fprintf(out, "%s: waiting for another build of it\n", name)
		}
		select {
		case <-ctx.Done():
			f.Close()
			return nil, ctx.Err()
		case <-time.After(500 * time.Millisecond):
		}
	}
}

// CreateLog creates or truncates the log of that name.
func CreateLog(cache, name string) (*os.File, error) {
	return create(filepath.Join(cache, "logs", name+".log"))
}

func create(name string) (*os.File, error) {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return nil, err
	}
	return os.Create(name)
}

// Link puts a link to the binary into the directory bin, and replaces one that points elsewhere.
func Link(bin, binary string) error {
	name := filepath.Join(bin, filepath.Base(binary))
	relative, err := filepath.Rel(bin, binary)
	if err != nil {
		return fmt.Errorf("linking %s: %w", binary, err)
	}
	if current, err := os.Readlink(name); err == nil && current == relative {
		return nil
	}
	if err := os.MkdirAll(bin, 0o755); err != nil {
		return fmt.Errorf("linking %s: %w", binary, err)
	}
	// The rename is atomic for concurrent users of the directory.
	temporary := fmt.Sprintf("%s.%d", name, os.Getpid())
	if err := os.Symlink(relative, temporary); err != nil && !errors.Is(err, os.ErrExist) {
		return fmt.Errorf("linking %s: %w", binary, err)
	}
	if err := os.Rename(temporary, name); err != nil {
		return fmt.Errorf("linking %s: %w", binary, err)
	}
	return nil
}
