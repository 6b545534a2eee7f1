// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hostd

import (
	"context"
	"errors"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

func TestWaitingProcessIsASuccessor(t *testing.T) {
	o := testOptions(t)
	o.LockTimeout = time.Hour
	first := mustOpen(t, o)
	defer mustClose(t, first)
	if hasSuccessor(o.RootDir) {
		t.Error("the process that holds the root directory is its own successor")
	}
	ctx, cancel := context.WithCancel(t.Context())
	opened := make(chan error)
	go func() {
		_, err := Open(ctx, o)
		opened <- err
	}()
	if wait.PollUntilContextTimeout(ctx, time.Millisecond, time.Minute, true, func(context.Context) (bool, error) { return hasSuccessor(o.RootDir), nil }) != nil {
		t.Error("a waiting process is not reported")
	}
	cancel()
	if err := <-opened; !errors.Is(err, context.Canceled) || hasSuccessor(o.RootDir) {
		t.Errorf("after the wait returned %v, the successor is reported: %t", err, hasSuccessor(o.RootDir))
	}
}
