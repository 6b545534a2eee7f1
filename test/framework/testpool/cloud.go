// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testpool

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/test/fleet"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// Cloud is a cloud whose machines are testbed hosts. It fails the test if it is made to exceed max or to delete a busy machine.
type Cloud struct {
	t        *testing.T
	Endpoint *framework.Node
	max      int
	URL      string
	work     sync.WaitGroup
	lists    atomic.Int32

	mu       sync.Mutex
	machines map[string]*CloudMachine
	// history has every machine that was created, in order.
	history []*CloudMachine
	// broken keeps new machines from booting.
	broken bool
	// bootTime is added to the boot of each new machine.
	bootTime time.Duration
	// The next call of hangVerb closes hanging, and does not return while its caller lives.
	hangVerb string
	hanging  chan struct{}
}

// CloudMachine is a machine of a Cloud. Its node and booted may be read once settled is closed.
type CloudMachine struct {
	*framework.Node
	Created, Booted time.Time
	Settled         chan struct{}
}

// StartCloud serves the cloud at the testbed's address. Its machines connect to endpoint.
func StartCloud(t *testing.T, endpoint *framework.Node, maxMachines int) *Cloud {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", net.JoinHostPort(endpoint.Env.Cluster.Address().String(), "0"))
	framework.Must(t, err)
	c := &Cloud{t: t, Endpoint: endpoint, max: maxMachines, URL: "http://" + listener.Addr().String(), machines: map[string]*CloudMachine{}}
	server := &http.Server{Handler: c, ReadHeaderTimeout: framework.Timeout, BaseContext: func(net.Listener) context.Context { return t.Context() }}
	c.work.Go(func() { _ = server.Serve(listener) })
	t.Cleanup(func() {
		framework.Must(t, server.Shutdown(context.WithoutCancel(t.Context())))
		c.work.Wait()
		for _, name := range c.Names() {
			c.PowerOff(name)
		}
	})
	return c
}

// ServeHTTP lets a hanging call have its worst outcome: a create takes effect, and a delete does not.
func (c *Cloud) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	verb, name := strings.TrimPrefix(r.URL.Path, "/"), r.URL.Query().Get("name")
	userData, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	if verb == "create" {
		c.create(name, string(userData))
	}
	if c.startsHanging(verb) {
		<-r.Context().Done()
		return
	}
	switch verb {
	case "delete":
		c.requireIdle(name)
		c.PowerOff(name)
	case "list":
		c.lists.Add(1)
		for _, name := range c.Names() {
			fmt.Fprintln(w, name)
		}
	}
}

func (c *Cloud) create(name, userData string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.machines[name] != nil {
		return
	}
	if len(c.machines) >= c.max {
		c.t.Errorf("the autoscaler creates %s in addition to %d machines", name, len(c.machines))
	}
	invitation := fleet.InvitationInUserData.FindStringSubmatch(userData)
	if invitation == nil || !strings.HasPrefix(userData, "#cloud-config\n") {
		c.t.Errorf("the user data of %s is no cloud-config with a join line", name)
		return
	}
	m := &CloudMachine{Node: c.Endpoint.Env.NewJoiningHost(framework.UniqueName(c.t), c.Endpoint.ListenPort), Created: time.Now(), Settled: make(chan struct{})}
	c.machines[name], c.history = m, append(c.history, m)
	if c.broken {
		close(m.Settled)
		return
	}
	bootTime := c.bootTime
	c.work.Go(func() {
		defer close(m.Settled)
		select {
		case <-time.After(bootTime):
		case <-c.t.Context().Done():
			return
		}
		if err := m.boot(c.t.Context(), invitation[1]); err != nil && c.t.Context().Err() == nil {
			c.t.Errorf("booting %s: %v", name, err)
		}
	})
}

// boot starts the host. The testbed's hosts have no systemd, so it joins and starts tombolo host in place of the join line.
func (m *CloudMachine) boot(ctx context.Context, invitation string) (err error) {
	if m.Host, err = m.Env.Cluster.AddHost(ctx, m.NodeName, testbed.HostOptions{BehindNAT: true, Bare: true}); err != nil {
		return err
	}
	m.Booted = time.Now()
	if err := errors.Join(m.ConnectCRI(), framework.JoinHost(ctx, m.Node, invitation)); err != nil {
		return err
	}
	return m.StartHostProcess()
}

// SettledMachine returns a machine that no longer boots, or nil if there is none of that name.
func (c *Cloud) SettledMachine(name string) *CloudMachine {
	c.mu.Lock()
	m := c.machines[name]
	c.mu.Unlock()
	if m != nil {
		<-m.Settled
	}
	return m
}

func (c *Cloud) requireIdle(name string) {
	m := c.SettledMachine(name)
	if m == nil || m.Runtime == nil {
		return
	}
	running, err := m.Runtime.ListContainers(c.t.Context(), &runtimeapi.ListContainersRequest{
		Filter: &runtimeapi.ContainerFilter{State: &runtimeapi.ContainerStateValue{State: runtimeapi.ContainerState_CONTAINER_RUNNING}},
	})
	if err == nil && len(running.GetContainers()) > 0 {
		c.t.Errorf("the autoscaler deletes %s, which runs %v", name, running.GetContainers())
	}
}

// PowerOff removes a machine without notice.
func (c *Cloud) PowerOff(name string) {
	m := c.SettledMachine(name)
	c.mu.Lock()
	present := m != nil && c.machines[name] == m
	delete(c.machines, name)
	c.mu.Unlock()
	if !present || m.Host == nil {
		return
	}
	ctx := context.WithoutCancel(c.t.Context())
	if err := errors.Join(m.CloseCRI(), m.Host.Disconnect(ctx), m.Host.Remove(ctx)); err != nil {
		c.t.Errorf("removing %s: %v", name, err)
	}
}

// Names returns the sorted names of the machines that exist.
func (c *Cloud) Names() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Sorted(maps.Keys(c.machines))
}

// AwaitLists waits for n more calls of list.
func (c *Cloud) AwaitLists(n int32) {
	c.t.Helper()
	want := c.lists.Load() + n
	poll.Eventually(c.t, framework.Timeout, "further steps of the autoscaler", func() error {
		if c.lists.Load() < want {
			return poll.ErrNotYet
		}
		return nil
	})
}

// Created returns every machine that was created, in order.
func (c *Cloud) Created() []*CloudMachine {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.history)
}

// SetBootTime delays the boot of each new machine.
func (c *Cloud) SetBootTime(bootTime time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.bootTime = bootTime
}

// BreakNewMachines keeps new machines from booting.
func (c *Cloud) BreakNewMachines() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.broken = true
}

// RepairNewMachines undoes BreakNewMachines.
func (c *Cloud) RepairNewMachines() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.broken = false
}

// HangIn makes the next call of verb hang. The result is closed when that call has arrived.
func (c *Cloud) HangIn(verb string) <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hangVerb, c.hanging = verb, make(chan struct{})
	return c.hanging
}

func (c *Cloud) startsHanging(verb string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if verb != c.hangVerb {
		return false
	}
	c.hangVerb = ""
	close(c.hanging)
	return true
}
