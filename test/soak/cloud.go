// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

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
	"sync/atomic"
	"time"

	"github.com/tombolo-dev/tombolo/test/fleet"
)

// A cloud creates and deletes the machines of the burst pool. It is safe for concurrent use.
type cloud struct {
	run    *run
	url    string
	server *http.Server
	work   sync.WaitGroup
	// failing counts the driver faults that are in progress.
	failing atomic.Int32

	mu        sync.Mutex
	instances map[string]*instance
	// joined has every machine that ever joined.
	joined  []*machine
	created int
}

// An instance is a machine of the cloud, from its creation on.
type instance struct {
	cancelBoot context.CancelFunc
	// booted is closed when machine is valid. It stays nil if the boot fails or is canceled.
	booted  chan struct{}
	machine *machine
}

func startCloud(r *run) (*cloud, error) {
	listener, err := net.Listen("tcp", netip.AddrPortFrom(r.cluster.Address(), 0).String())
	if err != nil {
		return nil, err
	}
	c := &cloud{run: r, url: "http://" + listener.Addr().String(), instances: map[string]*instance{}}
	c.server = &http.Server{Handler: c, ReadHeaderTimeout: time.Minute}
	c.work.Go(func() { _ = c.server.Serve(listener) }) // it fails only after close
	return c, nil
}

func (c *cloud) close() {
	c.server.Close()
	for _, name := range c.names() {
		c.delete(name)
	}
	c.work.Wait()
}

// ServeHTTP lets a failing call have its worst outcome: a create takes effect, and a delete does not.
func (c *cloud) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	verb, name := strings.TrimPrefix(request.URL.Path, "/"), request.URL.Query().Get("name")
	userData, err := io.ReadAll(request.Body)
	if err != nil {
		return
	}
	if invitation := fleet.InvitationInUserData.FindSubmatch(userData); verb == "create" && invitation != nil {
		c.create(name, string(invitation[1]))
	}
	switch {
	case c.failing.Load() > 0:
		http.Error(w, "injected failure", http.StatusServiceUnavailable)
	case verb == "delete":
		c.requireIdle(name)
		c.delete(name)
	case verb == "list":
		for _, name := range c.names() {
			fmt.Fprintln(w, name)
		}
	}
}

func (c *cloud) create(name, invitation string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.instances[name] != nil {
		return
	}
	if len(c.instances) >= poolSize {
		c.run.report.add(violated(checkMachines, "the autoscaler creates %s in addition to %d machines", name, len(c.instances)))
	}
	ctx, cancel := context.WithCancel(context.Background())
	i := &instance{cancelBoot: cancel, booted: make(chan struct{})}
	host := fmt.Sprint("vm-", c.created)
	c.instances[name], c.created = i, c.created+1
	c.run.report.logf("cloud: creating %s as %s", name, host)
	c.work.Go(func() {
		defer close(i.booted)
		m, err := c.run.addMachine(ctx, host, invitation)
		if err != nil {
			c.run.report.logf("cloud: %v", err) // the autoscaler must delete the machine
			return
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		i.machine, c.joined = m, append(c.joined, m)
	})
}

// requireIdle reports the pods that the deletion of a machine would kill, except those that are being deleted.
func (c *cloud) requireIdle(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := c.instances[name]; i != nil && i.machine != nil {
		if pods := c.run.history.wantedPodsOn(i.machine.node); len(pods) > 0 {
			c.run.report.add(violated(checkDecision, "the autoscaler deletes %s, which runs %v", i.machine, pods))
		}
	}
}

func (c *cloud) delete(name string) {
	c.mu.Lock()
	i := c.instances[name]
	delete(c.instances, name)
	c.mu.Unlock()
	if i == nil {
		return
	}
	c.run.report.logf("cloud: deleting %s", name)
	i.cancelBoot()
	if <-i.booted; i.machine != nil {
		if err := i.machine.remove(context.Background()); err != nil {
			c.run.report.logf("cloud: %v", err)
		}
	}
}

func (c *cloud) names() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Sorted(maps.Keys(c.instances))
}

// machines returns the machines that have joined and were not deleted, oldest first.
func (c *cloud) machines() []*machine {
	c.mu.Lock()
	defer c.mu.Unlock()
	current := map[*machine]bool{}
	for _, i := range c.instances {
		current[i.machine] = true
	}
	return slices.DeleteFunc(slices.Clone(c.joined), func(m *machine) bool { return !current[m] })
}

// allMachines is like machines, but includes the deleted ones.
func (c *cloud) allMachines() []*machine {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.joined)
}
