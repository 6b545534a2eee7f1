// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"
)

// CloudDriver is an autoscaler driver that forwards each call to the [Cloud] whose URL is in $CLOUD. It needs only busybox.
const CloudDriver = `#!/bin/sh
set -eu
data=none
if [ "$1" = create ]; then data=$(cat); fi
exec wget -q -O - --post-data "$data" "$CLOUD/$1?name=${2:-}"
`

// A CloudMachine is a machine of a [Cloud].
type CloudMachine interface {
	// Boot starts the machine and joins it to the pool. ctx is canceled when the machine is deleted.
	Boot(ctx context.Context, invitation string)
	// RequireIdle reports the pods that a deletion would kill. It may be called while Boot runs.
	RequireIdle()
	// Remove destroys the machine. It is called once, after Boot has returned.
	Remove()
}

// CloudOptions configure a [Cloud].
type CloudOptions[M CloudMachine] struct {
	// Address is where the cloud listens, on a free port.
	Address     netip.Addr
	MaxMachines int
	// NewMachine returns a machine that has not booted. The cloud never calls it concurrently.
	NewMachine func(name string) M
	// ReportViolation receives each create call that exceeds MaxMachines or has invalid user data.
	ReportViolation func(message string)
	// InjectFault runs in each call, and may block or fail it. Such a call has its worst outcome: a create takes effect, and a delete does not.
	InjectFault func(ctx context.Context, verb string) error
}

// A Cloud serves the calls of [CloudDriver]. It is safe for concurrent use.
type Cloud[M CloudMachine] struct {
	URL string

	options CloudOptions[M]
	server  *http.Server
	work    sync.WaitGroup

	mu        sync.Mutex
	instances map[string]*instance[M]
	created   []M
	// stock, if positive, is the number of machines beyond which the cloud refuses a create.
	stock int
}

// An instance is a machine that has not been deleted.
type instance[M CloudMachine] struct {
	machine    M
	cancelBoot context.CancelFunc
	// settled is closed when the machine's Boot has returned.
	settled chan struct{}
}

// StartCloud starts a cloud without machines. The caller must close the result.
func StartCloud[M CloudMachine](ctx context.Context, options CloudOptions[M]) (*Cloud[M], error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", netip.AddrPortFrom(options.Address, 0).String())
	if err != nil {
		return nil, fmt.Errorf("starting the cloud: %w", err)
	}
	c := &Cloud[M]{URL: "http://" + listener.Addr().String(), options: options, instances: map[string]*instance[M]{}}
	c.server = &http.Server{
		Handler:           http.HandlerFunc(c.serve),
		ReadHeaderTimeout: time.Minute,
		BaseContext:       func(net.Listener) context.Context { return ctx },
	}
	c.work.Go(func() { _ = c.server.Serve(listener) }) // Serve returns only after Close
	return c, nil
}

// Close waits for the calls in flight, and then deletes all machines. A call that blocks in InjectFault needs a canceled context first.
func (c *Cloud[M]) Close() error {
	err := c.server.Shutdown(context.Background())
	for _, name := range c.Names() {
		c.Delete(name)
	}
	c.work.Wait()
	return err
}

func (c *Cloud[M]) serve(w http.ResponseWriter, request *http.Request) {
	verb := strings.TrimPrefix(request.URL.Path, "/")
	name := request.URL.Query().Get("name")
	userData, err := io.ReadAll(request.Body)
	if err != nil {
		return
	}
	refused := verb == "create" && c.create(request.Context(), name, string(userData))
	if err := c.options.InjectFault(request.Context(), verb); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	if refused {
		http.Error(w, "insufficient capacity", http.StatusServiceUnavailable)
		return
	}
	switch verb {
	case "delete":
		if machine, ok := c.Machine(name); ok {
			machine.RequireIdle()
		}
		c.Delete(name)
	case "list":
		for _, name := range c.Names() {
			fmt.Fprintln(w, name)
		}
	}
}

// create does nothing if the machine exists, because the autoscaler repeats a call whose result it does not know.
func (c *Cloud[M]) create(ctx context.Context, name, userData string) (refused bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.instances[name] != nil {
		return false
	}
	if c.stock > 0 && len(c.instances) >= c.stock {
		return true
	}
	if len(c.instances) >= c.options.MaxMachines {
		c.options.ReportViolation(fmt.Sprintf("the autoscaler creates %s in addition to %d machines", name, len(c.instances)))
	}
	invitation := invitationInUserData.FindStringSubmatch(userData)
	if invitation == nil || !cloudInitArchive.MatchString(userData) {
		c.options.ReportViolation(fmt.Sprintf("the user data of %s is not for cloud-init, or lacks a join line", name))
		return false
	}

	bootCtx, cancelBoot := context.WithCancel(context.WithoutCancel(ctx)) //nolint:gosec // Delete cancels it
	i := &instance[M]{machine: c.options.NewMachine(name), cancelBoot: cancelBoot, settled: make(chan struct{})}
	c.instances[name] = i
	c.created = append(c.created, i.machine)
	c.work.Go(func() {
		defer close(i.settled)
		i.machine.Boot(bootCtx, invitation[1])
	})
	return false
}

// SetStock makes the cloud refuse a create while it has n machines. Zero ends that shortage.
func (c *Cloud[M]) SetStock(n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stock = n
}

// Delete removes a machine, even if it runs pods. It does nothing if the machine does not exist.
func (c *Cloud[M]) Delete(name string) {
	c.mu.Lock()
	i := c.instances[name]
	delete(c.instances, name)
	c.mu.Unlock()
	if i == nil {
		return
	}
	i.cancelBoot()
	<-i.settled
	i.machine.Remove()
}

// Machine returns the machine with a name, if it exists.
func (c *Cloud[M]) Machine(name string) (machine M, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	i, ok := c.instances[name]
	if !ok {
		return machine, false
	}
	return i.machine, true
}

// Names returns the sorted names of the machines that exist.
func (c *Cloud[M]) Names() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Sorted(maps.Keys(c.instances))
}

// Created returns every machine that was created, including the deleted ones, oldest first.
func (c *Cloud[M]) Created() []M {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.created)
}
