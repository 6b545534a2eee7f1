// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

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
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// hostCloud is a cloud whose machines are testbed hosts. It fails the test if it is made to exceed max or to delete a busy machine.
type hostCloud struct {
	t        *testing.T
	endpoint *site
	max      int
	url      string
	work     sync.WaitGroup
	lists    atomic.Int32

	mu       sync.Mutex
	machines map[string]*cloudMachine
	// history has every machine that was created, in order.
	history []*cloudMachine
	// broken keeps new machines from booting.
	broken bool
	// The next call of hangVerb closes hanging, and does not return while its caller lives.
	hangVerb string
	hanging  chan struct{}
}

// cloudMachine is a machine of a hostCloud. Its site and booted may be read once settled is closed.
type cloudMachine struct {
	*site
	created, booted time.Time
	settled         chan struct{}
}

// startHostCloud serves the cloud at the testbed's address. Its machines connect to endpoint.
func startHostCloud(t *testing.T, endpoint *site, maxMachines int) *hostCloud {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", net.JoinHostPort(endpoint.env.cluster.Address().String(), "0"))
	must(t, err)
	c := &hostCloud{t: t, endpoint: endpoint, max: maxMachines, url: "http://" + listener.Addr().String(), machines: map[string]*cloudMachine{}}
	server := &http.Server{Handler: c, ReadHeaderTimeout: usual, BaseContext: func(net.Listener) context.Context { return t.Context() }}
	c.work.Go(func() { _ = server.Serve(listener) })
	t.Cleanup(func() {
		must(t, server.Shutdown(context.WithoutCancel(t.Context())))
		c.work.Wait()
		for _, name := range c.names() {
			c.powerOff(name)
		}
	})
	return c
}

// ServeHTTP lets a hanging call have its worst outcome: a create takes effect, and a delete does not.
func (c *hostCloud) ServeHTTP(w http.ResponseWriter, r *http.Request) {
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
		c.powerOff(name)
	case "list":
		c.lists.Add(1)
		for _, name := range c.names() {
			fmt.Fprintln(w, name)
		}
	}
}

func (c *hostCloud) create(name, userData string) {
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
	m := &cloudMachine{site: c.endpoint.env.newSite(fmt.Sprint("vm-", len(c.history))), created: time.Now(), settled: make(chan struct{})}
	m.reverse, m.joins, m.listen = true, true, c.endpoint.listen
	c.machines[name], c.history = m, append(c.history, m)
	if c.broken {
		close(m.settled)
		return
	}
	c.work.Go(func() {
		defer close(m.settled)
		if err := m.boot(c.t.Context(), invitation[1]); err != nil && c.t.Context().Err() == nil {
			c.t.Errorf("booting %s: %v", name, err)
		}
	})
}

// boot starts the host. The testbed's hosts have no systemd, so it joins and starts tombolo host in place of the join line.
func (m *cloudMachine) boot(ctx context.Context, invitation string) (err error) {
	if m.host, err = m.env.cluster.AddHost(ctx, m.name, testbed.HostOptions{BehindNAT: true, Bare: true}); err != nil {
		return err
	}
	m.booted = time.Now()
	if err := errors.Join(m.attach(), joinHost(ctx, m.site, invitation)); err != nil {
		return err
	}
	return m.startHost()
}

// settledMachine returns a machine that no longer boots, or nil if there is none of that name.
func (c *hostCloud) settledMachine(name string) *cloudMachine {
	c.mu.Lock()
	m := c.machines[name]
	c.mu.Unlock()
	if m != nil {
		<-m.settled
	}
	return m
}

func (c *hostCloud) requireIdle(name string) {
	m := c.settledMachine(name)
	if m == nil || m.runtime == nil {
		return
	}
	running, err := m.runtime.ListContainers(c.t.Context(), &runtimeapi.ListContainersRequest{
		Filter: &runtimeapi.ContainerFilter{State: &runtimeapi.ContainerStateValue{State: runtimeapi.ContainerState_CONTAINER_RUNNING}},
	})
	if err == nil && len(running.GetContainers()) > 0 {
		c.t.Errorf("the autoscaler deletes %s, which runs %v", name, running.GetContainers())
	}
}

// powerOff removes a machine without notice.
func (c *hostCloud) powerOff(name string) {
	m := c.settledMachine(name)
	c.mu.Lock()
	present := m != nil && c.machines[name] == m
	delete(c.machines, name)
	c.mu.Unlock()
	if !present || m.host == nil {
		return
	}
	ctx := context.WithoutCancel(c.t.Context())
	if err := errors.Join(m.close(), m.host.Disconnect(ctx), m.host.Remove(ctx)); err != nil {
		c.t.Errorf("removing %s: %v", name, err)
	}
}

func (c *hostCloud) names() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Sorted(maps.Keys(c.machines))
}

// awaitLists waits for n more calls of list.
func (c *hostCloud) awaitLists(n int32) {
	c.t.Helper()
	want := c.lists.Load() + n
	eventually(c.t, usual, "further steps of the autoscaler", func() error {
		if c.lists.Load() < want {
			return errNotYet
		}
		return nil
	})
}

func (c *hostCloud) created() []*cloudMachine {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.history)
}

func (c *hostCloud) breakNewMachines() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.broken = true
}

func (c *hostCloud) repairNewMachines() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.broken = false
}

// hangIn makes the next call of verb hang. The result is closed when that call has arrived.
func (c *hostCloud) hangIn(verb string) <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hangVerb, c.hanging = verb, make(chan struct{})
	return c.hanging
}

func (c *hostCloud) startsHanging(verb string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if verb != c.hangVerb {
		return false
	}
	c.hangVerb = ""
	close(c.hanging)
	return true
}
