// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volumes

import (
	"context"
	"sync"

	"k8s.io/apimachinery/pkg/types"
)

// tasks tracks the fsGroup ownership changes and the NFS mounts in flight. A task can outlast its caller's deadline or the link; it
// then continues in the background and the next call joins it. The zero value is ready to use.
type tasks struct {
	mu      sync.Mutex
	running map[taskKey]*runningTask
}

type taskKey struct {
	uid    types.UID
	volume string
}

type runningTask struct {
	cancel context.CancelFunc
	done   chan struct{} // closed when err is set
	err    error
}

type task func(context.Context) error

// join waits for the task of a volume. If none is in flight, it starts the task that prepare returns.
func (c *tasks) join(ctx context.Context, key taskKey, prepare func() (task, error)) error {
	run, err := c.start(ctx, key, prepare)
	if err != nil {
		return err
	}
	select {
	case <-run.done:
		return run.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (c *tasks) start(ctx context.Context, key taskKey, prepare func() (task, error)) (*runningTask, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if run := c.running[key]; run != nil {
		return run, nil
	}
	do, err := prepare()
	if err != nil {
		return nil, err
	}
	own, cancel := context.WithCancel(context.WithoutCancel(ctx))
	run := &runningTask{cancel: cancel, done: make(chan struct{})}
	if c.running == nil {
		c.running = map[taskKey]*runningTask{}
	}
	c.running[key] = run
	go func() { // stop waits for this goroutine
		defer cancel()
		run.err = do(own)
		c.mu.Lock()
		delete(c.running, key)
		c.mu.Unlock()
		close(run.done)
	}()
	return run, nil
}

// stop cancels the tasks of a pod, or of all pods if uid is "". It waits for them only until ctx is done: a disk may hang.
func (c *tasks) stop(ctx context.Context, uid types.UID) {
	c.mu.Lock()
	var stopping []*runningTask
	for key, run := range c.running {
		if uid == "" || key.uid == uid {
			run.cancel()
			stopping = append(stopping, run)
		}
	}
	c.mu.Unlock()
	for _, run := range stopping {
		select {
		case <-run.done:
		case <-ctx.Done():
			return
		}
	}
}
